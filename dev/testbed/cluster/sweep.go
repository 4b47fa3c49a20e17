package cluster

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	cri "k8s.io/cri-api/pkg/apis/runtime/v1"
)

const runtimeSocket = "/run/containerd/containerd.sock"

// Sweep removes the sandboxes of terminated pods, as the kubelet does once a minute.
func (c *Cluster) Sweep(ctx context.Context) (err error) {
	conn, err := grpc.NewClient("unix://"+runtimeSocket, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return fmt.Errorf("calling the container runtime: %w", err)
	}
	defer func() { err = errors.Join(err, conn.Close()) }()
	runtime := cri.NewRuntimeServiceClient(conn)
	ended := &cri.PodSandboxFilter{State: &cri.PodSandboxStateValue{State: cri.PodSandboxState_SANDBOX_NOTREADY}}
	pods, err := runtime.ListPodSandbox(ctx, &cri.ListPodSandboxRequest{Filter: ended})
	if err != nil {
		return fmt.Errorf("listing the sandboxes of terminated pods: %w", err)
	}
	for _, p := range pods.Items {
		if _, err := runtime.RemovePodSandbox(ctx, &cri.RemovePodSandboxRequest{PodSandboxId: p.Id}); err != nil {
			return fmt.Errorf("removing the sandbox of pod %s: %w", p.Metadata.GetName(), err)
		}
	}
	return nil
}
