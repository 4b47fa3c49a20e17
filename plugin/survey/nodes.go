package survey

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"slices"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
)

// AddNodes reads the size of each node that runs a throttled container. The given function requests
// a path from the API server. If a Node cannot be read, only cAdvisor's count of its CPUs is known,
// and [Caveats] reports if that count is missing too.
func AddNodes(ctx context.Context, get func(ctx context.Context, path string) (io.ReadCloser, error), all []*Container) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	throttled := slices.DeleteFunc(withPodSums(all), func(c *Container) bool { return !c.Verdict().Listed() })

	var group errgroup.Group
	group.SetLimit(Concurrency)
	for name, containers := range groupByNode(throttled) {
		group.Go(func() error {
			body, err := get(ctx, "/api/v1/nodes/"+name)
			if err != nil {
				return err
			}
			defer body.Close()

			var node corev1.Node
			if err := json.NewDecoder(body).Decode(&node); err != nil {
				return err
			}

			for _, c := range containers {
				c.NodeCPUs = cmp.Or(c.NodeCPUs, int(node.Status.Capacity.Cpu().Value()))
				c.allocatable = node.Status.Allocatable.Cpu().AsApproximateFloat64()
			}

			return nil
		})
	}

	_ = group.Wait() // many users may not read Nodes
}
