package survey

import (
	"context"
	"encoding/json"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
)

// AddUsage fills in the missing CPU usage of a namespace's rows. It reads the usage from the
// metrics API, as kubectl top does. The given function requests a path from the API server.
func AddUsage(ctx context.Context, get func(ctx context.Context, path string) (io.ReadCloser, error), namespace string, rows []*Row) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	body, err := get(ctx, "/apis/metrics.k8s.io/v1beta1/namespaces/"+namespace+"/pods")
	if err != nil {
		return fmt.Errorf("reading the metrics API: %w", err)
	}
	defer body.Close()

	var list struct {
		Items []struct {
			Metadata   struct{ Name string }
			Containers []struct {
				Name  string
				Usage corev1.ResourceList
			}
		}
	}

	if err := json.NewDecoder(body).Decode(&list); err != nil {
		return fmt.Errorf("decoding the response of the metrics API: %w", err)
	}

	usage := map[cgroup]float64{}
	for _, pod := range list.Items {
		for _, c := range pod.Containers {
			if cpu, ok := c.Usage[corev1.ResourceCPU]; ok {
				usage[cgroup{namespace, pod.Metadata.Name, c.Name}] = cpu.AsApproximateFloat64()
				usage[cgroup{namespace, pod.Metadata.Name, WholePod}] += cpu.AsApproximateFloat64()
			}
		}
	}

	fillUsage(rows, usage)
	return nil
}

// fillUsage gives each row without a usage the average of its replicas.
func fillUsage(rows []*Row, usage map[cgroup]float64) {
	for _, r := range rows {
		var cores, measured float64
		for _, c := range r.Replicas {
			if used, ok := usage[c.cgroup()]; ok {
				cores += used
				measured++
			}
		}

		if r.Usage == nil && measured > 0 {
			r.Usage = new(cores / measured)
		}
	}
}
