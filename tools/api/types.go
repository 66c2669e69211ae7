package api

import (
	"go/types"
	"slices"
	"strconv"
	"strings"
)

type adder func(p *types.Package, format string, args ...any)

// typeName adds a type with its fields and methods.
func (l *lister) typeName(o *types.TypeName, add adder) {
	t, name := types.Unalias(o.Type()), o.Name()
	named, ok := t.(*types.Named)
	if o.IsAlias() {
		l.alias[l.dir(o.Pkg())+"."+name] = l.text(t)
	}
	if !ok || !l.ours(named.Obj().Pkg()) {
		add(o.Pkg(), "type %s = %s", name, l.text(t))
		return
	}
	if o.IsAlias() && l.forUsers(named.Obj().Pkg()) {
		add(o.Pkg(), "type %s = %s", name, l.text(t))
		add = l.also // its fields and methods are listed where it is declared
	} else {
		l.also(o.Pkg(), "type %s = %s", name, l.text(t))
	}
	name += l.params(named.TypeParams())
	switch u := named.Underlying().(type) {
	case *types.Struct:
		add(o.Pkg(), "type %s struct", name)
		l.fields(o.Pkg(), name, u, add)
	case *types.Interface:
		add(o.Pkg(), "type %s %s", name, l.text(u))
		return
	default:
		add(o.Pkg(), "type %s %s", name, l.text(u))
	}
	l.methods(o.Pkg(), name, named, add)
}

// fields adds the exported fields of a struct, and those that are promoted from an embedded type
// without an exported name.
func (l *lister) fields(p *types.Package, name string, s *types.Struct, add adder) {
	for i := range s.NumFields() {
		f := s.Field(i)
		switch {
		case f.Exported() && f.Embedded():
			add(p, "type %s struct, embedded %s", name, l.text(f.Type()))
		case f.Exported():
			add(p, "type %s struct, %s %s", name, f.Name(), l.text(f.Type()))
		case f.Embedded():
			t := f.Type()
			if ptr, ok := t.(*types.Pointer); ok {
				t = ptr.Elem()
			}
			if in, ok := t.Underlying().(*types.Struct); ok {
				l.fields(p, name, in, add)
			}
		}
	}
}

// methods adds the methods of a type and of pointers to it, including promoted ones.
func (l *lister) methods(p *types.Package, name string, t *types.Named, add adder) {
	values := types.NewMethodSet(t)
	set := types.NewMethodSet(types.NewPointer(t))
	for i := range set.Len() {
		m := set.At(i).Obj().(*types.Func)
		if !m.Exported() {
			continue
		}
		text := m.Name() + l.signature(set.At(i).Type().(*types.Signature))
		if values.Lookup(m.Pkg(), m.Name()) == nil {
			add(p, "method (*%s) %s", name, text)
			continue
		}
		add(p, "method (%s) %s", name, text)
		l.also(p, "method (*%s) %s", name, text)
	}
}

// constants adds the exported constants of a type, because users need their names.
func (l *lister) constants(t *types.TypeName) {
	for _, name := range t.Pkg().Scope().Names() {
		if c, ok := t.Pkg().Scope().Lookup(name).(*types.Const); ok && c.Exported() && types.Identical(c.Type(), t.Type()) {
			l.add(t.Pkg(), "const %s %s", name, l.text(c.Type()))
		}
	}
}

// text returns the text of a type without parameter names. Types have the names that users see.
func (l *lister) text(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		return l.named(t)
	case *types.Pointer:
		return "*" + l.text(t.Elem())
	case *types.Slice:
		return "[]" + l.text(t.Elem())
	case *types.Array:
		return "[" + strconv.FormatInt(t.Len(), 10) + "]" + l.text(t.Elem())
	case *types.Map:
		return "map[" + l.text(t.Key()) + "]" + l.text(t.Elem())
	case *types.Chan:
		return [...]string{"chan ", "chan<- ", "<-chan "}[t.Dir()] + l.text(t.Elem())
	case *types.Signature:
		return "func" + l.signature(t)
	case *types.Struct:
		var fields []string
		for i := range t.NumFields() {
			fields = append(fields, t.Field(i).Name()+" "+l.text(t.Field(i).Type()))
		}
		return "struct{" + strings.Join(fields, "; ") + "}"
	case *types.Interface:
		return l.methodsOf(t)
	default: // basic types, type parameters, unions
		return types.TypeString(t, l.dir)
	}
}

func (l *lister) named(t *types.Named) string {
	o := t.Obj()
	if o.Pkg() == nil {
		return o.Name() // the type error
	}
	if l.ours(o.Pkg()) && !l.forUsers(o.Pkg()) && o.Exported() && l.names[o] == "" {
		l.shown[o] = true
	}
	name := l.names[o]
	if name == "" {
		name = l.dir(o.Pkg()) + "." + o.Name()
	}
	if t.TypeArgs().Len() == 0 {
		return name
	}
	var args []string
	for a := range t.TypeArgs().Types() {
		args = append(args, l.text(a))
	}
	return name + "[" + strings.Join(args, ", ") + "]"
}

func (l *lister) methodsOf(t *types.Interface) string {
	var methods []string
	for m := range t.Methods() {
		if m.Exported() {
			methods = append(methods, m.Name()+l.signature(m.Signature()))
		} else {
			methods = append(methods, "unexported")
		}
	}
	for e := range t.EmbeddedTypes() {
		if _, ok := e.Underlying().(*types.Interface); !ok {
			methods = append(methods, l.text(e))
		}
	}
	slices.Sort(methods)
	if len(methods) == 0 {
		return "any"
	}
	return "interface{ " + strings.Join(slices.Compact(methods), "; ") + " }"
}

// signature returns the text of type parameters, parameters and results.
func (l *lister) signature(s *types.Signature) string {
	var in, out []string
	for i := range s.Params().Len() {
		t := s.Params().At(i).Type()
		if s.Variadic() && i == s.Params().Len()-1 {
			in = append(in, "..."+strings.TrimPrefix(l.text(t), "[]"))
			continue
		}
		in = append(in, l.text(t))
	}
	for r := range s.Results().Variables() {
		out = append(out, l.text(r.Type()))
	}
	text := l.params(s.TypeParams()) + "(" + strings.Join(in, ", ") + ")"
	switch len(out) {
	case 0:
		return text
	case 1:
		return text + " " + out[0]
	default:
		return text + " (" + strings.Join(out, ", ") + ")"
	}
}

func (l *lister) params(list *types.TypeParamList) string {
	if list.Len() == 0 {
		return ""
	}
	var params []string
	for p := range list.TypeParams() {
		params = append(params, p.Obj().Name()+" "+l.text(p.Constraint()))
	}
	return "[" + strings.Join(params, ", ") + "]"
}

// narrower returns the signatures that have one term of a union as their constraint. Each call that fits them fits the function.
func (l *lister) narrower(s *types.Signature) (list []string) {
	for p := range s.TypeParams().TypeParams() {
		constraint, ok := p.Constraint().(*types.Interface)
		if !ok || !constraint.IsImplicit() {
			continue
		}
		if union, ok := constraint.EmbeddedType(0).(*types.Union); ok {
			for term := range union.Terms() {
				list = append(list, strings.Replace(l.signature(s), l.text(constraint), l.text(term.Type()), 1))
			}
		}
	}
	return list
}
