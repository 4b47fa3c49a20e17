package podtemplate

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/version"
)

// serverVersion returns the version of Kubernetes, or nil if it is unknown.
func (r *Reader) serverVersion(ctx context.Context) *version.Version {
	const key = "version"
	const keep = 10 * time.Minute // The cached version expires, because the cluster can be upgraded.
	if known, ok := r.versions.Get(key); ok || r.ReadVersion == nil {
		v, _ := known.(*version.Version)
		return v
	}

	var v *version.Version
	text, err := r.ReadVersion(ctx)
	if err == nil {
		v, err = version.ParseGeneric(text)
	}
	if err != nil {
		r.logger.WarnContext(ctx, "Failed to read the version of Kubernetes; assuming that pods can be resized", "err", err)
	}

	r.versions.Add(key, v, keep)
	return v
}
