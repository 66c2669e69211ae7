package tidy

import (
	"strconv"
	"strings"
)

// floors say which packages must not import which, whatever ImportRules allow.
var floors = []struct {
	of, not []string // without of, the rule is for the whole product
	except  []string
	why     string
}{
	{of: []string{"internal/...", "sim/..."}, not: []string{"cmd/...", "try/...", "examples/...", "seeds/..."}, why: "only commands and tests build on these"},
	{of: []string{"internal/..."}, except: features, not: []string{"sim/...", "host/..."}, why: "a tool belongs to tools, and a suite to tests"},
	{not: forDevelopers, why: "the product imports no tool and no suite"},
}

// features are the internal packages that build on the simulator. All others are libraries below it.
var features = []string{"sim/brokers/...", "sim/lessons/...", "sim/linux/...", "sim/report/...", "sim/service/..."}

// forDevelopers are the packages that are no part of the product.
var forDevelopers = []string{"tools/...", "tests/..."}

// Ground reports imports of a higher floor. The lowest floor has the internal libraries, and the highest has the tools and the suites.
func (t *Tree) Ground() []string {
	var bad []string
	for _, f := range t.Files {
		if f.Test || under(f.Pkg, forDevelopers...) {
			continue
		}
		for _, im := range f.AST.Imports {
			path, _ := strconv.Unquote(im.Path.Value)
			own, isOwn := strings.CutPrefix(path, Module+"/")
			for _, floor := range floors {
				if isOwn && under(own, floor.not...) && (floor.of == nil || under(f.Pkg, floor.of...)) && !under(f.Pkg, floor.except...) {
					bad = append(bad, t.Pos(im)+": "+f.Pkg+" must not import "+own+"; "+floor.why)
				}
			}
		}
	}
	return bad
}
