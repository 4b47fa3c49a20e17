package identity

import (
	"context"
	"time"
)

const (
	// MaxNamespaces is the maximum number of namespaces that are checked for one viewer.
	MaxNamespaces = 100
	// permissionsTTL is how long the result of a permission check is cached.
	permissionsTTL = time.Minute
)

// View caches which namespaces a viewer is allowed to see in a list.
type View struct {
	// Visible reports whether the viewer may see a namespace, or all namespaces ("").
	Visible func(ctx context.Context, namespace string) (bool, error)
	Now     func() time.Time

	seesAll   bool
	known     map[string]bool
	checkedAt time.Time
}

// Sees reports whether the viewer may see a namespace. If MaxNamespaces other namespaces were
// checked already, Sees skips the check and its second result is false.
func (v *View) Sees(ctx context.Context, namespace string) (may, checked bool, err error) {
	if v.known == nil || v.Now().Sub(v.checkedAt) > permissionsTTL {
		v.seesAll, err = v.Visible(ctx, "") // all namespaces
		if err != nil {
			return false, false, err
		}
		v.known = map[string]bool{}
		v.checkedAt = v.Now()
	}

	if v.seesAll {
		return true, true, nil
	}

	may, checked = v.known[namespace]
	switch {
	case checked:
		return may, true, nil
	case len(v.known) >= MaxNamespaces:
		return false, false, nil
	}

	may, err = v.Visible(ctx, namespace)
	if err == nil {
		v.known[namespace] = may
	}

	return may, true, err
}
