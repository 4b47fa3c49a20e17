package source

import (
	"context"
	"fmt"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
)

// pagingServer returns only as many objects as a request asks for.
type pagingServer struct {
	*apitest.Server
	requests int
}

func (s *pagingServer) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	s.requests++
	if err := s.Server.List(ctx, list, options...); err != nil {
		return err
	}
	all, err := meta.ExtractList(list)
	if err != nil {
		return err
	}

	wanted := new(client.ListOptions).ApplyOptions(options)
	start, _ := strconv.Atoi(wanted.Continue)
	end := min(start+int(wanted.Limit), len(all))
	if start < end && end < len(all) {
		list.SetContinue(strconv.Itoa(end))
	}
	return meta.SetList(list, all[start:end])
}

func TestFindingsAreListedInPages(t *testing.T) {
	api := &pagingServer{Server: apitest.NewServer()}
	for i := range 2*pageSize + 1 {
		m := metav1.ObjectMeta{Namespace: "shop", Name: fmt.Sprint("web-", i)}
		api.Put(&v1alpha1.KernelWhisper{ObjectMeta: m})
		api.Put(&v1alpha1.WorkloadWhisper{ObjectMeta: m})
	}

	found, err := listFindings(t.Context(), api, "", labels.Everything())
	require.NoError(t, err)
	assert.Len(t, found.pods, 2*pageSize+1)
	assert.Len(t, found.workloads, 2*pageSize+1)
	assert.Equal(t, 6, api.requests)
}
