// Package manifest reads rendered Kubernetes objects and compares two renderings field by field.
package manifest

import (
	"cmp"
	"strings"

	"go.yaml.in/yaml/v3"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// ObjectID identifies an object. Namespace is empty if the manifest has none.
type ObjectID struct{ Kind, Namespace, Name string }

// String returns the form that kubectl prints, such as deployment/web.
func (id ObjectID) String() string { return strings.ToLower(id.Kind) + "/" + id.Name }

// ID identifies a container of a workload. The empty container name stands for the pod-level
// resources.
type ID struct {
	ObjectID
	Container string
}

// IsPod reports whether the ID stands for the pod-level resources.
func (id ID) IsPod() bool { return id.Container == "" }

func (id ID) String() string {
	if id.IsPod() {
		return id.ObjectID.String() + " " + limit.WholePod
	}
	return id.ObjectID.String() + " (container " + id.Container + ")"
}

// Rendering is the output of Helm or Kustomize, or the content of plain manifests.
type Rendering []*Object

// Object is a rendered object.
type Object struct {
	ObjectID
	Root *yaml.Node
	// Containers lists the init containers first, and then the regular containers. If the pod has
	// pod-level resources, they are the last item.
	Containers []*Container
	podSpec    *yaml.Node
}

// Container is a container in the pod template of an Object.
type Container struct {
	ID
	Object *Object
	// Path leads from the root of the object to the container.
	Path yamledit.Path
	// Resources is nil if the container has none.
	Resources     *yaml.Node
	Init, Sidecar bool
}

// Section is limits or requests.
type Section string

// The sections of a container's resources.
const (
	Limits   Section = "limits"
	Requests Section = "requests"
)

// Singular returns "limit" or "request".
func (s Section) Singular() string { return strings.TrimSuffix(string(s), "s") }

// Read returns the objects in YAML documents. It skips documents that are not objects, and unpacks lists.
func Read(documents []*yaml.Node) Rendering {
	var all Rendering
	for _, root := range documents {
		kind := yamledit.Text(root, "kind")
		if items := yamledit.Items(yamledit.Get(root, "items")); strings.HasSuffix(kind, "List") && items != nil {
			all = append(all, Read(items)...)
		} else if kind != "" {
			all = append(all, readObject(kind, root))
		}
	}
	return all
}

func readObject(kind string, root *yaml.Node) *Object {
	name := cmp.Or(yamledit.Text(root, "metadata", "name"), yamledit.Text(root, "metadata", "generateName"))
	namespace := yamledit.Text(root, "metadata", "namespace")
	o := &Object{ObjectID: ObjectID{kind, namespace, name}, Root: root}

	path := yamledit.Keys("spec", "template", "spec")
	switch kind {
	case "CronJob":
		path = yamledit.Keys("spec", "jobTemplate", "spec", "template", "spec")
	case "Pod":
		path = yamledit.Keys("spec")
	}
	o.podSpec = path.In(root)

	for _, list := range []string{"initContainers", "containers"} {
		for i, n := range yamledit.Items(yamledit.Get(o.podSpec, list)) {
			c := &Container{
				ID:        ID{o.ObjectID, yamledit.Text(n, "name")},
				Object:    o,
				Path:      path.Key(list).Index(i),
				Resources: yamledit.Get(n, "resources"),
				Init:      list == "initContainers",
			}
			c.Sidecar = c.Init && yamledit.Text(n, "restartPolicy") == string(corev1.ContainerRestartPolicyAlways)
			if !c.IsPod() { // A container without a name would be mistaken for the pod-level resources.
				o.Containers = append(o.Containers, c)
			}
		}
	}

	podResources := yamledit.Get(o.podSpec, "resources")
	if len(o.Containers) > 0 && len(flattenFields(podResources, false)) > 0 {
		wholePod := &Container{ID: ID{ObjectID: o.ObjectID}, Object: o, Path: path, Resources: podResources}
		o.Containers = append(o.Containers, wholePod)
	}
	return o
}

// Containers returns the containers of all objects.
func (r Rendering) Containers() []*Container {
	var all []*Container
	for _, o := range r {
		all = append(all, o.Containers...)
	}
	return all
}

// Find returns a container, or nil.
func (r Rendering) Find(id ID) *Container {
	for _, o := range r {
		for _, c := range o.Containers {
			if c.ID == id {
				return c
			}
		}
	}
	return nil
}

// CPUText returns the CPU limit or request as it was rendered, or "". The container may be nil.
func (c *Container) CPUText(section Section) string {
	if c == nil {
		return ""
	}
	return yamledit.Text(c.Resources, string(section), "cpu")
}

// CPU returns the CPU limit or request, or nil if it is absent or not a quantity. The container may be nil.
func (c *Container) CPU(section Section) *resource.Quantity { return Quantity(c.CPUText(section)) }

// UnknownQuantity returns a CPU or memory value that is not a quantity, such as a variable, or "".
func (c *Container) UnknownQuantity() string {
	for _, section := range []Section{Limits, Requests} {
		for _, name := range []string{"cpu", "memory"} {
			if text := yamledit.Text(c.Resources, string(section), name); text != "" && Quantity(text) == nil {
				return text
			}
		}
	}
	return ""
}

// Quantity parses a quantity. It returns nil for other text.
func Quantity(text string) *resource.Quantity {
	// Reject these inputs early. ParseQuantity takes minutes for an exponent such as 1e999999999,
	// and it reads "." and "m" as zero.
	_, exponent, _ := strings.Cut(strings.ToLower(text), "e")
	hasLongExponent := len(exponent) > 3
	hasDigit := strings.ContainsAny(text, "0123456789")
	if hasLongExponent || !hasDigit {
		return nil
	}
	q, err := resource.ParseQuantity(strings.TrimSpace(text))
	if err != nil {
		return nil
	}
	return &q
}

// Format returns a quantity in its canonical form, or "none".
func Format(q *resource.Quantity) string {
	if q == nil {
		return "none"
	}
	return q.String()
}

// Same reports whether two quantities are equal or both absent.
func Same(a, b *resource.Quantity) bool {
	if a == nil || b == nil {
		return a == nil && b == nil
	}
	return a.Cmp(*b) == 0
}

// PodSpec returns the parts of the pod template that affect resources.
func (o *Object) PodSpec() *corev1.PodSpec {
	spec := &corev1.PodSpec{PriorityClassName: yamledit.Text(o.podSpec, "priorityClassName")}
	for _, c := range o.Containers {
		container := corev1.Container{Name: c.Container, Resources: readRequirements(c.Resources)}
		if c.Sidecar {
			container.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
		}
		switch {
		case c.IsPod():
			spec.Resources = &container.Resources
		case c.Init:
			spec.InitContainers = append(spec.InitContainers, container)
		default:
			spec.Containers = append(spec.Containers, container)
		}
	}
	return spec
}

func readRequirements(resources *yaml.Node) corev1.ResourceRequirements {
	list := func(section Section) corev1.ResourceList {
		all := corev1.ResourceList{}
		for name, value := range yamledit.Entries(yamledit.Get(resources, string(section))) {
			if q := Quantity(value.Value); q != nil {
				all[corev1.ResourceName(name)] = *q
			}
		}
		return all
	}
	return corev1.ResourceRequirements{Limits: list(Limits), Requests: list(Requests)}
}
