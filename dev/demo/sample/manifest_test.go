package sample

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"
)

func TestManifestHasTheImageAndTheLimitOfTheDemo(t *testing.T) {
	const image = "[::1]:5000/team/sample:try"

	var d appsv1.Deployment
	require.NoError(t, yaml.UnmarshalStrict([]byte(Manifest(image)), &d))

	containers := d.Spec.Template.Spec.Containers
	require.Len(t, containers, 2)
	assert.Equal(t, image, containers[0].Image)
	assert.Equal(t, image, containers[1].Image)
	assert.Equal(t, LimitCores, containers[0].Resources.Limits.Cpu().AsApproximateFloat64())
}
