package gobuild

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// moduleFlag matches the flags that let the go command write a go.mod, or read another one.
var moduleFlag = regexp.MustCompile(`(^|\s)--?(mod=mod|modfile=\S+)\b`)

// InOwnModule returns the package as its own module builds it, if its path leads out of the module of the folder from. So a test in
// a nested module gets the application with the versions, the vendor folder and the workspace of production.
func (p Package) InOwnModule(ctx context.Context, from string) Package {
	first := p.Names[0]
	top, _, _ := strings.Cut(filepath.ToSlash(first), "/") // build.IsLocalImport would make each Go test compile go/parser
	isPath := top == "." || top == ".." || filepath.IsAbs(first) || isGoFile(first)
	ours, theirs := moduleOf(from), moduleOf(resolve(p.Dir, first))
	if !isPath || theirs == "" || theirs == ours {
		return p
	}
	own := p
	own.Dir, own.Names = theirs, slices.Clone(p.Names)
	for i, name := range p.Names {
		own.Names[i] = resolve(p.Dir, name)
	}
	flags, _ := Package{Dir: from, Names: p.Names}.Settings(ctx, "GOFLAGS") // the build reports a missing go command
	if ours != "" && moduleFlag.MatchString(flags) {
		// They are meant for the module of the test. The space keeps go from reading an empty value from its own file.
		own.Env = append([]string{"GOFLAGS= " + moduleFlag.ReplaceAllString(flags, "")}, p.Env...)
	}
	if p.Dir == from && p.loads(ctx) && !own.loads(ctx) { // a folder that replaces a module need not be complete
		return p
	}
	return own
}

func (p Package) loads(ctx context.Context) bool {
	_, err := p.Run(ctx, "list", "-deps")
	return err == nil
}

// moduleOf returns the nearest folder with a go.mod at or above an absolute path, or "".
func moduleOf(path string) string {
	for {
		_, err := os.Stat(filepath.Join(path, "go.mod"))
		if err == nil {
			return path
		} else if filepath.Dir(path) == path {
			return ""
		}
		path = filepath.Dir(path)
	}
}

var variable = regexp.MustCompile(`^(CGO_\w+|GO(FLAGS|WORK|EXPERIMENT|TOOLCHAIN))=`)

// IsVariable reports whether a NAME=VALUE of a service is meant for the go command.
func IsVariable(x string) bool { return variable.MatchString(x) }
