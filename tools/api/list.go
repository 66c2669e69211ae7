package api

import (
	"fmt"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// Packages are the directories of the packages for users.
var Packages = []string{
	"checks", "checks/history", "client", "clock", "engine", "faults", "host", "host/serve", "seeds",
	"sim/bubble", "sim/bubble/acked", "sim/bubble/kfake", "sim/cluster", "sim/linear", "sim/simtest", "sim/simtest/gen", "sim/simtest/realbroker", "sim/strimzi", "sim/trialrun",
	"sim/trialtest", "sim/trialtest/gen", "try",
}

// Exported lists the exported names of packages. dirs are their directories below root, the root of
// the module. It also lists a type of another package if one of these packages exports something of
// that type.
func Exported(root string, dirs []string) (*List, error) {
	l := &lister{List: List{implied: map[string]bool{}, alias: map[string]string{}}, dirs: dirs, names: map[*types.TypeName]string{}, shown: map[*types.TypeName]bool{}}
	// Without syntax trees the types come from compiled packages, which is fast. Load all packages:
	// one that is only imported has only a part of its exported names.
	cfg := &packages.Config{Dir: root, BuildFlags: []string{"-tags="}, Mode: packages.NeedName | packages.NeedTypes | packages.NeedModule}
	pkgs, err := packages.Load(cfg, "./...")
	if err != nil {
		return nil, err
	}
	for _, p := range pkgs {
		if len(p.Errors) > 0 {
			return nil, p.Errors[0]
		}
		l.module = p.Module.Path + "/"
	}
	pkgs = slices.DeleteFunc(pkgs, func(p *packages.Package) bool { return !l.forUsers(p.Types) })
	if len(pkgs) != len(dirs) {
		return nil, fmt.Errorf("%d packages of %q are there: a package for users must stay where it is", len(pkgs), dirs)
	}
	slices.SortFunc(pkgs, func(a, b *packages.Package) int { return strings.Compare(a.PkgPath, b.PkgPath) })
	for _, p := range pkgs {
		l.nameAliases(p.Types.Scope())
	}
	for _, p := range pkgs {
		l.scope(p.Types)
	}
	for t := range maps.Clone(l.shown) { // only one level: not the types that these types refer to
		l.typeName(t, l.add)
		l.constants(t)
	}
	slices.Sort(l.Entries)
	l.Entries = slices.Compact(l.Entries)
	return &l.List, nil
}

type lister struct {
	List
	module string // module path with a slash at the end
	dirs   []string
	names  map[*types.TypeName]string // aliases through which users get types of internal packages
	shown  map[*types.TypeName]bool   // types of other packages that entries refer to
}

// nameAliases finds the aliases that make a type of an internal package available.
func (l *lister) nameAliases(scope *types.Scope) {
	for _, name := range scope.Names() {
		t, ok := scope.Lookup(name).(*types.TypeName)
		if !ok || !t.IsAlias() || !t.Exported() {
			continue
		}
		if of, ok := types.Unalias(t.Type()).(*types.Named); ok && !l.forUsers(of.Obj().Pkg()) && l.names[of.Obj()] == "" {
			l.names[of.Obj()] = l.dir(t.Pkg()) + "." + name
		}
	}
}

func (l *lister) scope(p *types.Package) {
	for _, name := range p.Scope().Names() {
		if !token.IsExported(name) {
			continue
		}
		switch o := p.Scope().Lookup(name).(type) {
		case *types.Const:
			l.add(p, "const %s %s", name, l.text(o.Type()))
		case *types.Var:
			l.add(p, "var %s %s", name, l.text(o.Type()))
		case *types.Func:
			l.add(p, "func %s%s", name, l.signature(o.Signature()))
			for _, narrower := range l.narrower(o.Signature()) {
				l.also(p, "func %s%s", name, narrower)
			}
		case *types.TypeName:
			l.typeName(o, l.add)
		}
	}
}

// add adds an entry that a file must contain.
func (l *lister) add(p *types.Package, format string, args ...any) {
	l.Entries = append(l.Entries, l.entry(p, format, args...))
}

// also adds a valid entry that a file need not contain.
func (l *lister) also(p *types.Package, format string, args ...any) {
	l.implied[l.entry(p, format, args...)] = true
}

func (l *lister) entry(p *types.Package, format string, args ...any) string {
	return "pkg " + l.dir(p) + ", " + fmt.Sprintf(format, args...)
}

func (l *lister) dir(p *types.Package) string { return strings.TrimPrefix(p.Path(), l.module) }

func (l *lister) ours(p *types.Package) bool {
	return p != nil && strings.HasPrefix(p.Path(), l.module)
}

func (l *lister) forUsers(p *types.Package) bool {
	return l.ours(p) && slices.Contains(l.dirs, l.dir(p))
}
