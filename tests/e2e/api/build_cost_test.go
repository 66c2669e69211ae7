package api_test

import (
	"go/types"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"trial/tests/internal/suite"
)

// Each user compiles all that simtest imports before their first test runs.
func TestSimtestImportsLittle(t *testing.T) {
	const mostPackages = 163 // of Trial
	modules := []string{"trial", "github.com/anishathalye/porcupine", "github.com/klauspost/compress", "github.com/pierrec/lz4/v4",
		"github.com/twmb/franz-go", "github.com/twmb/franz-go/pkg/kmsg", "github.com/xdg-go/scram", "github.com/xdg-go/stringprep",
		"al.essio.dev/pkg/shellescape", "github.com/gofrs/flock", "go.yaml.in/yaml/v3", "golang.org/x/net", "golang.org/x/sys", "golang.org/x/text"}
	costly := []string{"go/ast", "go/types", "net/http", "text/template", "github.com/twmb/franz-go/pkg/kgo", "trial/sim/service/spec"}

	list := exec.Command("go", "list", "-deps", "-tags=", "-f", "{{.ImportPath}} {{with .Module}}{{.Path}}{{end}}", "trial/sim/simtest")
	own := 0
	for line := range strings.Lines(suite.Must(t, list)) {
		pkg, module, _ := strings.Cut(strings.TrimSpace(line), " ")
		if slices.Contains(costly, pkg) || module != "" && !slices.Contains(modules, module) {
			t.Errorf("simtest depends on %s; put it behind an interface, as linux.HTTPCodec does", pkg)
		}
		if module == "trial" {
			own++
		}
	}
	if own > mostPackages {
		t.Errorf("simtest depends on %d packages of Trial, want at most %d", own, mostPackages)
	}
}

// A package that mentions a type compiles the methods of each generic type that this type reaches, even through unexported fields
// and the signatures of unexported methods. Dozens of packages mention run.Stage, and so does every test of a user.
func TestStageReachesFewGenericTypes(t *testing.T) {
	const most = 14
	pkgs, err := packages.Load(&packages.Config{Mode: packages.NeedTypes}, "trial/sim/cluster/run")
	if err != nil || packages.PrintErrors(pkgs) > 0 {
		t.Fatal("cannot load the package:", err)
	}
	paths := genericTypesBehind(pkgs[0].Types.Scope().Lookup("Stage").Type())
	if len(paths) == 0 || len(paths) > most {
		t.Errorf("Stage reaches %d generic types, want 1 to %d. Hide a field behind an interface, or make a method a function:\n%s",
			len(paths), most, strings.Join(paths, "\n"))
	}
}

// genericTypesBehind returns the shortest path from root to each instantiated type that has methods.
func genericTypesBehind(root types.Type) (paths []string) {
	type step struct {
		typ  types.Type
		path string
	}
	seen := map[string]bool{}
	for queue := []step{{root, ""}}; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		follow := func(typ types.Type, name string) { queue = append(queue, step{typ, at.path + name}) }
		switch typ := types.Unalias(at.typ).(type) {
		case *types.Named:
			if seen[typ.String()] {
				continue
			}
			seen[typ.String()] = true
			if typ.TypeArgs().Len() > 0 && typ.NumMethods() > 0 {
				paths = append(paths, typ.Obj().Name()+" at "+at.path)
			}
			follow(typ.Underlying(), "")
			for m := range typ.Methods() {
				follow(m.Type(), "."+m.Name()+"()")
			}
		case *types.Struct:
			for f := range typ.Fields() {
				follow(f.Type(), "."+f.Name())
			}
		case *types.Interface:
			for m := range typ.Methods() {
				follow(m.Type(), "."+m.Name()+"()")
			}
		case *types.Signature:
			follow(typ.Params(), "")
			follow(typ.Results(), "")
		case *types.Tuple:
			for v := range typ.Variables() {
				follow(v.Type(), "")
			}
		case *types.Map:
			follow(typ.Key(), "")
			follow(typ.Elem(), "")
		case interface{ Elem() types.Type }:
			follow(typ.Elem(), "")
		}
	}
	return paths
}
