package tidy

import (
	"go/token"
	"go/types"
	"path/filepath"
	"strconv"
	"strings"
)

// insides are parts of the Kafka engine, the checkers and the simulator that Go lets other modules import, but that only this
// module needs. They may show internal types.
var insides = []string{"engine/kafka/control/...", "engine/kafka/plog", "engine/kafka/coord", "checks/all", "checks/responses", "try/command"}

// features are no part of the supported API, although commands and suites must be able to import them.
var features = []string{"sim/brokers/...", "sim/detruntime", "sim/kafkadist", "sim/lessons/...", "sim/linux/...", "sim/page", "sim/report/...",
	"sim/service/...", "sim/testkit/...", "sim/verdict", "host/clientfile", "host/configfile", "host/kafkaenv", "checks/wiretap", "engine/timers",
	"cmd/simrun/bench", "cmd/simrun/check", "cmd/simrun/explore", "cmd/simrun/sizing"}

// tapOf gives the tap of a run to sim/bubble and sim/simtest. It is a function so that no type for users shows the tap.
var tapOf = Module + "/sim/cluster/run.TapOf"

// Exposed reports exported functions, methods, fields and types of public packages whose signatures
// contain a type of an internal package. Another module could call them, but should not name the types of
// their arguments and results.
func Exposed(root string) ([]string, error) {
	pkgs, err := typed(root)
	if err != nil {
		return nil, err
	}
	var bad []string
	for _, p := range pkgs {
		for _, e := range p.Errors {
			bad = append(bad, e.Error())
		}
		if isInternal(p.PkgPath) || p.Types == nil || p.Name == "main" || under(strings.TrimPrefix(p.PkgPath, Module+"/"), insides...) {
			continue
		}
		x := exposure{fset: p.Fset, root: root}
		scope := p.Types.Scope()
		for _, name := range scope.Names() { // sorted
			if token.IsExported(name) && p.PkgPath+"."+name != tapOf {
				x.object(scope.Lookup(name), p.PkgPath+"."+name)
			}
		}
		bad = append(bad, x.bad...)
	}
	return bad, nil
}

func isInternal(path string) bool {
	own, isOwn := strings.CutPrefix(path, Module+"/")
	return isOwn && (strings.Contains("/"+own+"/", "/internal/") || under(own, features...))
}

// exposure checks the exported names of one package.
type exposure struct {
	fset *token.FileSet
	root string
	bad  []string
}

func (x *exposure) object(o types.Object, name string) {
	t, isType := o.(*types.TypeName)
	if !isType || t.IsAlias() {
		x.look(o, name, o.Type())
		return
	}
	named, ok := t.Type().(*types.Named)
	if !ok {
		return
	}
	for i := range named.NumMethods() {
		if m := named.Method(i); m.Exported() {
			x.look(m, name+"."+m.Name(), m.Type())
		}
	}
	x.look(o, name, named.Underlying())
}

// look checks a type as far as other packages can see it.
func (x *exposure) look(o types.Object, name string, t types.Type) {
	switch t := t.(type) {
	case *types.Alias:
		x.name(o, name, t.Obj())
	case *types.Named:
		x.name(o, name, t.Obj())
		for i := range t.TypeArgs().Len() {
			x.look(o, name, t.TypeArgs().At(i))
		}
	case *types.Pointer:
		x.look(o, name, t.Elem())
	case *types.Slice:
		x.look(o, name, t.Elem())
	case *types.Array:
		x.look(o, name, t.Elem())
	case *types.Chan:
		x.look(o, name, t.Elem())
	case *types.Map:
		x.look(o, name, t.Key())
		x.look(o, name, t.Elem())
	case *types.Tuple:
		for i := range t.Len() {
			x.look(o, name, t.At(i).Type())
		}
	case *types.Signature:
		x.look(o, name, t.Params())
		x.look(o, name, t.Results())
	case *types.Struct:
		for i := range t.NumFields() {
			if f := t.Field(i); f.Exported() {
				x.look(f, name+"."+f.Name(), f.Type())
			}
		}
	case *types.Interface:
		for i := range t.NumExplicitMethods() {
			m := t.ExplicitMethod(i)
			x.look(m, name+"."+m.Name(), m.Type())
		}
		for i := range t.NumEmbeddeds() {
			x.look(o, name, t.EmbeddedType(i))
		}
	}
}

func (x *exposure) name(o types.Object, name string, t *types.TypeName) {
	if t.Pkg() == nil || !isInternal(t.Pkg().Path()) {
		return
	}
	p := x.fset.Position(o.Pos())
	if root, err := filepath.Abs(x.root); err == nil {
		if rel, err := filepath.Rel(root, p.Filename); err == nil {
			p.Filename = filepath.ToSlash(rel)
		}
	}
	x.bad = append(x.bad, p.Filename+":"+strconv.Itoa(p.Line)+": "+strings.TrimPrefix(name, Module+"/")+" shows the internal type "+t.Pkg().Path()+"."+t.Name()+
		": users should not need its name")
}
