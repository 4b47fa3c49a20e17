package operator

import (
	"log"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/apiserver"
)

// setUp starts an API server for one test. A test needs its own server if it interrupts the server,
// examines all namespaces or takes long. Other tests use borrow.
func setUp(t *testing.T) *bed {
	t.Helper()
	b := startBed(t)
	t.Cleanup(func() { assert.NoError(t, b.server.Stop()) })

	b.namespace(t, namespace)
	return b
}

// starting lets one API server start at a time, because a start keeps a CPU busy and has a timeout.
var starting sync.Mutex

func startBed(t *testing.T) *bed {
	t.Helper()
	binary := build(t, "cmd/kernel-gossip-operator")

	starting.Lock()
	defer starting.Unlock()
	server, err := apiserver.Start(t.Context(), apiserver.Options{CRDs: []string{"../../../deploy/crds"}})
	require.NoError(t, err)

	api, err := server.Client()
	require.NoError(t, err)
	return &bed{server, api, binary}
}

var sharedServer struct {
	sync.Mutex
	bed *bed
}

// borrow returns the shared API server, in which the test must create its own namespaces. The tests
// take turns, because an operator acts on the whole cluster.
func borrow(t *testing.T) *bed {
	t.Helper()
	sharedServer.Lock()
	t.Cleanup(sharedServer.Unlock)

	if sharedServer.bed == nil {
		sharedServer.bed = startBed(t)
		sharedServer.bed.namespace(t, namespace)
	}

	// Otherwise, this test's operator would wait until the lease of the previous one expires.
	b := sharedServer.bed
	var leases coordinationv1.LeaseList
	require.NoError(t, b.api.List(t.Context(), &leases))
	for _, lease := range leases.Items {
		require.NoError(t, client.IgnoreNotFound(b.api.Delete(t.Context(), &lease)))
	}
	return b
}

func stopSharedServer() {
	if sharedServer.bed == nil {
		return
	}
	if err := sharedServer.bed.server.Stop(); err != nil {
		log.Print(err)
	}
}
