package manifest

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// Difference is everything that differs between two renderings.
type Difference struct {
	// Objects lists the objects that exist in only one rendering, or whose containers differ in
	// name or order.
	Objects []ObjectID
	// Containers lists the containers whose resources differ.
	Containers []ContainerChange
	// Fields are all other fields that differ. Their values are left out, because they may be secret.
	Fields []FieldChange
}

// ContainerChange is a container before and after its resources changed.
type ContainerChange struct{ Before, After *Container }

// Field identifies a field of an object. The object is from the first of the two compared
// renderings.
type Field struct {
	Object ObjectID
	Path   string
}

func (f Field) String() string { return f.Path + " of " + f.Object.String() }

// FieldChange is a field that was added, changed or removed.
type FieldChange struct {
	Field
	Removed bool
	// lost identifies the settings that have disappeared from the field's text. They may be secret.
	lost []string
}

// LosesSettings reports whether a setting has disappeared from the field's text, such as a key of
// a configuration file or a command-line flag.
func (f FieldChange) LosesSettings() bool { return len(f.lost) > 0 }

// Without returns the difference without the objects, fields and settings of another difference.
// Both must start from the same rendering.
func (d Difference) Without(noise Difference) Difference {
	rest := Difference{Containers: d.Containers}
	rest.Objects = slices.DeleteFunc(slices.Clone(d.Objects), func(id ObjectID) bool { return slices.Contains(noise.Objects, id) })
	for _, f := range d.Fields {
		isSameChange := func(n FieldChange) bool { return n.Field == f.Field && n.Removed == f.Removed }
		if i := slices.IndexFunc(noise.Fields, isSameChange); i >= 0 {
			// The noise changes this field too. Keep the field only if it loses further settings.
			f.lost = missingFrom(noise.Fields[i].lost, f.lost)
			if !f.LosesSettings() {
				continue
			}
		}
		rest.Fields = append(rest.Fields, f)
	}
	return rest
}

// Compare returns the difference between two renderings.
func Compare(before, after Rendering) Difference {
	pairs, isPaired := pairObjects(before, after)

	var d Difference
	for _, a := range before {
		d.compareObjects(a, pairs[a])
	}
	for _, b := range after {
		if !isPaired[b] {
			d.Objects = append(d.Objects, b.ObjectID)
		}
	}
	return d
}

// pairObjects maps the objects of the first rendering to their counterparts in the second. It also
// returns the set of those counterparts.
func pairObjects(before, after Rendering) (pairs map[*Object]*Object, isPaired map[*Object]bool) {
	pairs = map[*Object]*Object{}
	isPaired = map[*Object]bool{}

	// Pair objects by ID first. Then pair the rest by kind, because names can be random or contain
	// a hash.
	byID := func(o *Object) ObjectID { return o.ObjectID }
	byKind := func(o *Object) ObjectID { return ObjectID{Kind: o.Kind} }
	for _, key := range []func(*Object) ObjectID{byID, byKind} {
		waiting := map[ObjectID][]*Object{}
		for _, b := range after {
			if !isPaired[b] {
				waiting[key(b)] = append(waiting[key(b)], b)
			}
		}

		for _, a := range before {
			if queue := waiting[key(a)]; pairs[a] == nil && len(queue) > 0 {
				pairs[a] = queue[0]
				isPaired[queue[0]] = true
				waiting[key(a)] = queue[1:]
			}
		}
	}
	return pairs, isPaired
}

// compareObjects records how an object a differs from its later version b, which is nil if the
// object has disappeared.
func (d *Difference) compareObjects(a, b *Object) {
	if b != nil && a.Root == b.Root {
		return
	}

	// If the object's name differs, ignore the container names. The containers of a Helm test pod
	// can have the pod's random name.
	isRenamed := b != nil && a.Name != b.Name
	isSameContainer := func(x, y *Container) bool { return x.Container == y.Container || isRenamed }
	if b == nil || !slices.EqualFunc(a.Containers, b.Containers, isSameContainer) {
		d.Objects = append(d.Objects, a.ObjectID)
		return
	}

	for i, c := range a.Containers {
		if len(changedResources(c, b.Containers[i])) > 0 {
			d.Containers = append(d.Containers, ContainerChange{c, b.Containers[i]})
		}
	}

	oldFields := a.otherFields(isRenamed)
	newFields := b.otherFields(isRenamed)
	for _, path := range changedKeys(oldFields, newFields, func(x, y string) bool { return x == y }) {
		text, remains := newFields[path]
		change := FieldChange{Field: Field{a.ObjectID, path}, Removed: !remains}
		if remains {
			change.lost = lostSettings(a.decodeField(path, oldFields[path]), a.decodeField(path, text))
		}
		d.Fields = append(d.Fields, change)
	}
}

// OtherResources returns the resource fields that changed, such as limits.memory. It leaves out the
// CPU limit and the CPU request.
func (c ContainerChange) OtherResources() []string {
	isCPU := func(path string) bool { return path == "limits.cpu" || path == "requests.cpu" }
	return slices.DeleteFunc(changedResources(c.Before, c.After), isCPU)
}

// changedResources returns the paths that differ, such as limits.cpu. Equal quantities, such as 1 and 1000m,
// do not differ.
func changedResources(a, b *Container) []string {
	return changedKeys(flattenFields(a.Resources, false), flattenFields(b.Resources, false), func(x, y string) bool {
		if x == y {
			return true
		}
		return Quantity(x) != nil && Same(Quantity(x), Quantity(y))
	})
}

// changedKeys returns the sorted keys that only one map has, or whose values are not the same.
func changedKeys(a, b map[string]string, same func(x, y string) bool) []string {
	changed := maps.Clone(a)
	maps.Copy(changed, b)
	maps.DeleteFunc(changed, func(key, _ string) bool {
		x, inA := a[key]
		y, inB := b[key]
		return inA && inB && same(x, y)
	})
	return slices.Sorted(maps.Keys(changed))
}

// otherFields returns all fields except for the resources of containers. If byIndex is set, the paths
// identify list items by index instead of by name.
func (o *Object) otherFields(byIndex bool) map[string]string {
	all := flattenFields(o.Root, byIndex)
	for _, c := range o.Containers {
		container := c.Path.String()
		if !byIndex && !c.IsPod() {
			container = fmt.Sprintf("%s[%s]", c.Path.LeadingKeys(), c.Container)
		}
		for path := range flattenFields(c.Resources, byIndex) {
			delete(all, container+".resources."+path)
		}
	}
	return all
}

// flattenFields returns the scalars below a node by their paths. It treats null as absent, as Kubernetes
// does. Unless byIndex is set, a list item is identified by its name if it has one, so that
// inserting an item does not change the paths of the other items. For the same reason, a list of
// scalars counts as one text.
func flattenFields(root *yaml.Node, byIndex bool) map[string]string {
	all := map[string]string{}
	var visit func(*yaml.Node, string)
	visit = func(n *yaml.Node, path string) {
		if !yamledit.IsNull(n) && n.Kind == yaml.ScalarNode {
			all[strings.TrimPrefix(path, ".")] = n.Value
		}
		for key, value := range yamledit.Entries(n) {
			visit(value, path+"."+key)
		}

		var scalars []string
		used := map[string]bool{"": true} // An item without a name gets its index too.
		for i, item := range yamledit.Items(n) {
			if item.Kind == yaml.ScalarNode {
				scalars = append(scalars, item.Value+"\n")
				continue
			}

			name := yamledit.Text(item, "name")
			if used[name] || byIndex {
				name = strconv.Itoa(i)
			}
			used[name] = true
			visit(item, path+"["+name+"]")
		}
		if len(scalars) > 0 {
			all[strings.TrimPrefix(path, ".")] = strings.Join(scalars, "")
		}
	}

	visit(root, "")
	return all
}
