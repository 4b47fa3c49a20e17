package operator

import (
	"context"
	"encoding/json"
	"time"

	"k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/rest"
)

// serverVersion returns the version of the API server, such as v1.33.2.
func serverVersion(ctx context.Context, c rest.Interface) (string, error) {
	ctx = context.WithoutCancel(ctx) // A failure is cached, so one aborted report must not cause it.
	body, err := c.Get().AbsPath("/version").Timeout(2 * time.Second).DoRaw(ctx)
	if err != nil {
		return "", err
	}
	var info version.Info
	err = json.Unmarshal(body, &info)
	return info.GitVersion, err
}
