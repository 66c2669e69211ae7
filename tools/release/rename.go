package main

import (
	"bytes"
	"errors"
	"fmt"
	"go/format"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

// exampleAddress is the example address of a release in the documentation of this repository. In a
// release, commands that install a version have its address and version instead.
const exampleAddress = "example.test/kafka/trial"

// renamer changes the module path in files.
type renamer struct {
	packages  *regexp.Regexp // a package or a directory of packages, with the character before it
	modFile   *regexp.Regexp // the module in a line of a go.mod file, or in an argument of go mod edit
	required  *regexp.Regexp // the same in a block
	installed *regexp.Regexp // an address with a version, in documents
	to        string
	version   string
}

func newRenamer(files []file, to, version string) (*renamer, error) {
	i := slices.IndexFunc(files, func(f file) bool { return f.path == "go.mod" })
	if i < 0 {
		return nil, errors.New("the commit has no go.mod in its top directory")
	}
	from := modfile.ModulePath(files[i].data)
	if from == "" {
		return nil, errors.New("go.mod names no module")
	}
	address := from
	if !strings.Contains(from, ".") {
		address = exampleAddress
	}
	old := regexp.QuoteMeta(from)
	return &renamer{
		packages:  regexp.MustCompile(`(^|[^\w./-]|\\[nt])` + old + `/(` + strings.Join(packageDirs(files, from), "|") + `)\b`),
		modFile:   regexp.MustCompile(`(?m)((?:\b|\\[nt])(?:module|require|replace)[ =])` + old + `([^\w./-]|$)`),
		required:  regexp.MustCompile(`(?m)^(\s+)` + old + `( v\d| =>)`),
		installed: regexp.MustCompile(regexp.QuoteMeta(address) + `(/[\w/]*)?@v\d+\.\d+\.\d+[\w.-]*`),
		to:        to,
		version:   version,
	}, nil
}

// packageDirs lists the top-level directories with packages whose paths begin with that of the module. A nested module counts
// if it has such a path.
func packageDirs(files []file, module string) []string {
	var nested, dirs []string
	for _, f := range files {
		if dir, name := path.Split(f.path); name == "go.mod" && dir != "" && modfile.ModulePath(f.data) != path.Join(module, dir) {
			nested = append(nested, dir)
		}
	}
	for _, f := range files {
		top, _, deep := strings.Cut(f.path, "/")
		in := func(dir string) bool { return strings.HasPrefix(f.path, dir) }
		if deep && strings.HasSuffix(f.path, ".go") && !slices.ContainsFunc(nested, in) {
			dirs = append(dirs, regexp.QuoteMeta(top))
		}
	}
	return slices.Compact(dirs) // files are sorted
}

// rename returns the content of a file in the release.
func (r *renamer) rename(name string, data []byte) []byte {
	if bytes.IndexByte(data, 0) >= 0 {
		return data // not text
	}
	out := r.packages.ReplaceAll(data, fmt.Appendf(nil, "${1}%s/${2}", r.to))
	for range 2 { // the end of one match may be the start of the next one
		out = r.modFile.ReplaceAll(out, fmt.Appendf(nil, "${1}%s${2}", r.to))
	}
	out = r.required.ReplaceAll(out, fmt.Appendf(nil, "${1}%s${2}", r.to))
	if major := semver.Major(r.version); major != "v0" && major != "v1" { // the go command rejects v0.0.0 for such a path
		out = bytes.ReplaceAll(out, []byte(r.to+" v0.0.0\n"), []byte(r.to+" "+major+".0.0\n"))
	}
	if path.Ext(name) == ".md" {
		out = r.installed.ReplaceAll(out, fmt.Appendf(nil, "%s${1}@%s", r.to, r.version))
	}
	if bytes.Equal(out, data) {
		return data
	}
	return sorted(name, out)
}

// sorted sorts imports and requirements again. Invalid files, which are test data, are not changed.
func sorted(name string, data []byte) []byte {
	switch {
	case path.Ext(name) == ".go":
		if out, err := format.Source(data); err == nil {
			return out
		}
	case path.Base(name) == "go.mod":
		if mod, err := modfile.ParseLax(name, data, nil); err == nil {
			mod.SortBlocks()
			return modfile.Format(mod.Syntax)
		}
	}
	return data
}
