package tidy

import (
	"strconv"
	"strings"
)

// top are the packages that put the parts together, and the tools of Trial's developers. The tool tools/site keeps
// its path, because users run it.
var top = []string{"cmd/...", "try/...", "sim/...", "host/...", "examples/...", "seeds", "internal/dev/...", "internal/testkit/...", "tools/site/..."}

// Ground reports the packages of internal that import the top, whatever ImportRules allow. Any package may use the ground.
func (t *Tree) Ground() []string {
	var bad []string
	for _, f := range t.Files {
		if f.Test || !under(f.Pkg, "internal/...") || under(f.Pkg, top...) {
			continue
		}
		for _, im := range f.AST.Imports {
			path, _ := strconv.Unquote(im.Path.Value)
			own, isOwn := strings.CutPrefix(path, Module+"/")
			if isOwn && under(own, top...) {
				bad = append(bad, t.Pos(im)+": "+f.Pkg+" must not import "+own+"; a tool belongs to internal/dev, and a helper of tests to internal/testkit")
			}
		}
	}
	return bad
}
