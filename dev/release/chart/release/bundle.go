package release

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/blang/semver/v4"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	operatorversion "github.com/operator-framework/api/pkg/lib/version"
	"github.com/operator-framework/api/pkg/operators/v1alpha1"
	chartv2 "helm.sh/helm/v4/pkg/chart/v2"
	appsv1 "k8s.io/api/apps/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/dev/release/chart"
	"github.com/kernel-gossip/kernel-gossip/dev/release/images"
)

// channel is the name of OLM's update channel. It also states the maturity of the API.
const channel = "alpha"

const description = `KernelWhisper resources say why a container is slow although its average metrics look good, and which change helps.

The operator writes them from alerts and from reports of the exporters. The Operator Lifecycle Manager installs no DaemonSets, so
install the exporters with the Helm chart, where NAMESPACE is the operator's:

    helm install kernel-gossip oci://` + images.Registry + `/charts/kernel-gossip --version %s -n kernel-gossip --create-namespace \
      --set exporter.profile=production,operator.enabled=false,crds.install=false,exporter.whisperURL=http://kernel-gossip-operator.NAMESPACE.svc:8080
`

// bundle creates the files of an OLM bundle from the objects that the chart renders for the
// operator. See https://olm.operatorframework.io/docs/tasks/creating-operator-bundle/.
func bundle(ctx context.Context, c *chartv2.Chart) (map[string]string, error) {
	rendered, err := chart.RenderChart(ctx, c, nil)
	if err != nil {
		return nil, err
	}
	version, err := semver.Parse(c.Metadata.Version)
	if err != nil {
		return nil, fmt.Errorf("version %q of the chart: %w", c.Metadata.Version, err)
	}
	csv := v1alpha1.ClusterServiceVersion{
		TypeMeta: metav1.TypeMeta{APIVersion: v1alpha1.ClusterServiceVersionAPIVersion, Kind: v1alpha1.ClusterServiceVersionKind},
		ObjectMeta: metav1.ObjectMeta{
			Name: "kernel-gossip.v" + version.String(), Namespace: "placeholder", // OLM replaces the namespace.
			Annotations: map[string]string{
				"capabilities": "Basic Install", "categories": "Monitoring", "support": "kernel-gossip",
				"description": c.Metadata.Description, "repository": c.Metadata.Home, "alm-examples": "[]",
			},
		},
		Spec: v1alpha1.ClusterServiceVersionSpec{
			DisplayName: "kernel-gossip", Description: fmt.Sprintf(description, version), Keywords: c.Metadata.Keywords,
			Version:        operatorversion.OperatorVersion{Version: version},
			Maturity:       channel,
			MinKubeVersion: strings.TrimSuffix(strings.TrimPrefix(c.Metadata.KubeVersion, ">="), "-0"),
			Provider:       v1alpha1.AppLink{Name: "kernel-gossip", URL: c.Metadata.Home},
			Links:          []v1alpha1.AppLink{{Name: "Documentation", URL: c.Metadata.Home + "/tree/main/docs"}},
			Maintainers:    []v1alpha1.Maintainer{{Name: "kernel-gossip maintainers", Email: "kernel-gossip@users.noreply.github.com"}},
			InstallModes: []v1alpha1.InstallMode{ // The operator watches all namespaces.
				{Type: v1alpha1.InstallModeTypeOwnNamespace},
				{Type: v1alpha1.InstallModeTypeSingleNamespace},
				{Type: v1alpha1.InstallModeTypeMultiNamespace},
				{Type: v1alpha1.InstallModeTypeAllNamespaces, Supported: true},
			},
			InstallStrategy: v1alpha1.NamedInstallStrategy{StrategyName: v1alpha1.InstallStrategyNameDeployment},
		},
	}
	files := map[string]string{}
	for _, template := range []string{"crds.yaml", "operator.yaml", "operator-rbac.yaml"} {
		for document := range strings.SplitSeq(rendered[template], "\n---\n") {
			if err := place(&csv, files, document); err != nil {
				return nil, fmt.Errorf("%s: %w", template, err)
			}
		}
	}
	text, err := yaml.Marshal(csv)
	if err != nil {
		return nil, err
	}
	files["manifests/kernel-gossip.clusterserviceversion.yaml"] = string(text)
	text, err = yaml.Marshal(map[string]any{"annotations": labels()})
	if err != nil {
		return nil, err
	}
	files["metadata/annotations.yaml"] = string(text)
	return files, nil
}

// labels returns the labels that describe a bundle. They appear in the bundle's metadata and on its
// image.
func labels() map[string]string {
	const prefix = "operators.operatorframework.io.bundle."
	return map[string]string{
		prefix + "mediatype.v1": "registry+v1", prefix + "manifests.v1": "manifests/", prefix + "metadata.v1": "metadata/",
		prefix + "package.v1": "kernel-gossip", prefix + "channels.v1": channel, prefix + "channel.default.v1": channel,
	}
}

// place puts an object of the chart where OLM expects it. The Deployment and the permissions of its
// ServiceAccount go into the ClusterServiceVersion. Other objects go into separate files.
func place(csv *v1alpha1.ClusterServiceVersion, files map[string]string, document string) error {
	var o metav1.PartialObjectMetadata
	if err := yaml.Unmarshal([]byte(document), &o); err != nil {
		return err
	}
	const operator = "kernel-gossip-operator"
	install := &csv.Spec.InstallStrategy.StrategySpec
	switch {
	case o.Kind == "Deployment":
		var d appsv1.Deployment
		if err := yaml.UnmarshalStrict([]byte(document), &d); err != nil {
			return err
		}
		install.DeploymentSpecs = append(install.DeploymentSpecs, v1alpha1.StrategyDeploymentSpec{Name: d.Name, Label: d.Labels, Spec: d.Spec})
		image := d.Spec.Template.Spec.Containers[0].Image
		csv.Annotations["containerImage"] = image
		csv.Spec.RelatedImages = append(csv.Spec.RelatedImages, v1alpha1.RelatedImage{Name: "operator", Image: image})
		return nil
	case o.Name == operator && (o.Kind == "ClusterRole" || o.Kind == "Role"):
		var role rbacv1.ClusterRole // A Role has the same rules field.
		if err := yaml.Unmarshal([]byte(document), &role); err != nil {
			return err
		}
		permissions := v1alpha1.StrategyDeploymentPermissions{ServiceAccountName: operator, Rules: role.Rules}
		if o.Kind == "Role" {
			install.Permissions = append(install.Permissions, permissions)
		} else {
			install.ClusterPermissions = append(install.ClusterPermissions, permissions)
		}
		return nil
	case o.Name == operator && slices.Contains([]string{"ServiceAccount", "ClusterRoleBinding", "RoleBinding"}, o.Kind):
		return nil // OLM creates these objects.
	case o.Kind == "CustomResourceDefinition":
		var crd apiextensionsv1.CustomResourceDefinition
		if err := yaml.UnmarshalStrict([]byte(document), &crd); err != nil {
			return err
		}
		for _, version := range crd.Spec.Versions {
			csv.Spec.CustomResourceDefinitions.Owned = append(csv.Spec.CustomResourceDefinitions.Owned, v1alpha1.CRDDescription{
				Name: crd.Name, Version: version.Name, Kind: crd.Spec.Names.Kind, DisplayName: crd.Spec.Names.Kind,
				Description: version.Schema.OpenAPIV3Schema.Description,
			})
		}
	}
	var object map[string]any
	if err := yaml.UnmarshalStrict([]byte(document), &object); err != nil {
		return err
	}
	if metadata, ok := object["metadata"].(map[string]any); ok {
		delete(metadata, "namespace") // OLM chooses the namespace.
	}
	text, err := yaml.Marshal(object)
	if err != nil {
		return err
	}
	files[fmt.Sprintf("manifests/%s.%s.yaml", o.Name, strings.ToLower(o.Kind))] = string(text)
	return nil
}

// writeBundle writes the bundle as an image. The image contains only manifests, so its architecture
// does not matter.
func writeBundle(ctx context.Context, c *chartv2.Chart, out string) error {
	files, err := bundle(ctx, c)
	if err != nil {
		return fmt.Errorf("making the OLM bundle: %w", err)
	}
	content := make([]images.File, 0, len(files))
	for _, name := range slices.Sorted(maps.Keys(files)) {
		content = append(content, images.File{Name: name, Mode: 0o644, Body: []byte(files[name])})
	}
	image, err := images.Image("amd64", v1.Config{Labels: labels()}, content...)
	if err != nil {
		return err
	}
	return images.Write(filepath.Join(out, "images", "kernel-gossip-bundle"), c.Metadata.AppVersion, image)
}
