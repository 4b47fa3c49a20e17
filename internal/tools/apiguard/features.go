package main

import (
	"fmt"
	"go/constant"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"
)

// features returns a sorted list of everything that an importer of the packages can depend on.
func features(public []*types.Package) []string {
	l := lister{aliases: map[*types.TypeName]string{}}
	for _, pkg := range public {
		for _, object := range exported(pkg) {
			if name, ok := object.(*types.TypeName); ok && name.IsAlias() {
				if target, ok := types.Unalias(name.Type()).(*types.Named); ok && !slices.Contains(public, target.Obj().Pkg()) {
					l.aliases[target.Obj()] = qualified(name)
				}
			}
		}
	}
	for _, pkg := range public {
		for _, object := range exported(pkg) {
			l.object(object)
		}
	}
	slices.Sort(l.features)
	return slices.Compact(l.features)
}

func exported(pkg *types.Package) []types.Object {
	var objects []types.Object
	for _, name := range pkg.Scope().Names() {
		if object := pkg.Scope().Lookup(name); object.Exported() {
			objects = append(objects, object)
		}
	}
	return objects
}

func qualified(object types.Object) string {
	if object.Pkg() == nil {
		return object.Name()
	}
	return packageName(object.Pkg()) + "." + object.Name()
}

func packageName(pkg *types.Package) string { return strings.TrimPrefix(pkg.Path(), module+"/") }

type lister struct {
	features []string
	// aliases maps types that are declared in internal packages to their public names. A type can
	// therefore move to an internal package, as long as the public package keeps an alias for it.
	aliases map[*types.TypeName]string
}

func (l *lister) add(name, feature string) { l.features = append(l.features, name+" "+feature) }

func (l *lister) object(object types.Object) {
	name := qualified(object)
	switch o := object.(type) {
	case *types.Const:
		value := o.Val().ExactString()
		if o.Val().Kind() == constant.String {
			value = o.Val().String() // String shortens long string constants
		}
		l.add(name, fmt.Sprintf("const %s = %s", l.format(o.Type()), value))
	case *types.Var:
		l.add(name, "var "+l.format(o.Type()))
	case *types.Func:
		l.add(name, l.format(o.Type()))
	case *types.TypeName:
		l.namedType(name, types.Unalias(o.Type()))
	}
}

func (l *lister) namedType(name string, t types.Type) {
	switch u := t.Underlying().(type) {
	case *types.Struct:
		l.add(name, "type struct")
		l.fields(name, u)
	case *types.Interface:
		// The whole method set counts as one feature, because a new method breaks all
		// implementations.
		l.add(name, "type "+l.format(u))
		return
	default:
		l.add(name, "type "+l.format(u))
	}
	if types.Comparable(t) {
		l.add(name, "comparable")
	}
	onValue := types.NewMethodSet(t)
	for _, selection := range typeutil.IntuitiveMethodSet(t, nil) {
		if method := selection.Obj(); method.Exported() {
			l.add(name+"."+method.Name(), "method "+l.format(method.Type()))
			if onValue.Lookup(method.Pkg(), method.Name()) != nil {
				l.add(name+"."+method.Name(), "has a value receiver")
			}
		}
	}
}

func (l *lister) fields(name string, s *types.Struct) {
	for field := range s.Fields() {
		if field.Exported() {
			l.add(name+"."+field.Name(), "field "+l.format(field.Type()))
		} else if inner, ok := field.Type().Underlying().(*types.Struct); ok && field.Embedded() {
			l.fields(name, inner)
		}
	}
}

// format is like types.TypeString, but omits the names of parameters and resolves aliases.
func (l *lister) format(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		name, aliased := l.aliases[t.Obj()]
		if !aliased {
			name = qualified(t.Obj())
		}
		if t.TypeArgs().Len() > 0 {
			name += "[" + l.list(slices.Collect(t.TypeArgs().Types())) + "]"
		}
		return name
	case *types.Pointer:
		return "*" + l.format(t.Elem())
	case *types.Slice:
		return "[]" + l.format(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), l.format(t.Elem()))
	case *types.Map:
		return "map[" + l.format(t.Key()) + "]" + l.format(t.Elem())
	case *types.Signature:
		variadic := ""
		if t.Variadic() {
			variadic = "..."
		}
		return strings.TrimSuffix("func("+l.tuple(t.Params())+variadic+") ("+l.tuple(t.Results())+")", " ()")
	case *types.Interface:
		var methods []string
		for method := range t.Methods() {
			methods = append(methods, method.Name()+strings.TrimPrefix(l.format(method.Type()), "func"))
		}
		return "interface{" + strings.Join(methods, "; ") + "}"
	default:
		return types.TypeString(t, packageName)
	}
}

func (l *lister) tuple(t *types.Tuple) string {
	var all []types.Type
	for v := range t.Variables() {
		all = append(all, v.Type())
	}
	return l.list(all)
}

func (l *lister) list(all []types.Type) string {
	names := make([]string, len(all))
	for i, t := range all {
		names[i] = l.format(t)
	}
	return strings.Join(names, ", ")
}
