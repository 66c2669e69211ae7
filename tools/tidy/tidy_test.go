package tidy

import (
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
)

func load(t *testing.T, root string) *Tree {
	t.Helper()
	tree, err := Load(root)
	if err != nil {
		t.Fatal(err)
	}
	if len(tree.Files) == 0 {
		t.Fatalf("no Go file below %s", root)
	}
	return tree
}

const root0 = "../.."

// house reads the tree once for all rules. Nearly all of its memory stays in use, so garbage collections would only cost time.
var house = sync.OnceValues(func() (*Tree, error) {
	debug.SetGCPercent(-1)
	return Load(root0)
})

func ours(t *testing.T) *Tree {
	t.Helper()
	tree, err := house()
	if err != nil {
		t.Fatal(err)
	}
	if len(tree.Files) == 0 {
		t.Fatal("no Go file found")
	}
	return tree
}

func report(t *testing.T, bad []string) {
	t.Helper()
	for _, b := range bad {
		t.Error(b)
	}
}

func TestImportsKeepTheirDirections(t *testing.T)    { report(t, ours(t).Imports()) }
func TestNothingUnorderedBelowTheSeed(t *testing.T)  { report(t, ours(t).Banned()) }
func TestPackagesSayWhatTheyAre(t *testing.T)        { report(t, ours(t).Docs()) }
func TestCheckersReadWholeHistories(t *testing.T)    { report(t, ours(t).WholeHistories()) }
func TestAnOlderFranzGoIsEnough(t *testing.T)        { report(t, ours(t).NewKerr()) }
func TestFilesAndFunctionsStayReadable(t *testing.T) { report(t, ours(t).Sizes()) }

func TestDocumentsNameOnlyWhatIsThere(t *testing.T) {
	bad, err := ours(t).Documents()
	if err != nil {
		t.Fatal(err)
	}
	report(t, bad)
}

// Each rule must report a violation at least once.
func TestRulesNoticeViolations(t *testing.T) {
	dir := t.TempDir()
	write := func(path, text string) {
		t.Helper()
		full := filepath.Join(dir, path)
		if err := os.MkdirAll(filepath.Dir(full), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(full, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("go.mod", "module trial\n\ngo 1.27\n")
	write("faults/bad.go", `package faults

import (
	"time"

	_ "trial/engine/kafka"
)

var count int

func Now() int64 {
	count++
	go func() {}()
	c := make(chan int)
	c <- 1
	_ = 1.5
	_ = "%p"
	return time.Now().Unix()
}
`+"\nfunc long() {\n"+strings.Repeat("\tNow()\n", MaxFuncLines+2)+"}\n"+strings.Repeat("\n", MaxFileLines))
	write("engine/kafka/kafka.go", "// Package kafka is a dummy.\n//\n// Not here: all.\npackage kafka\n")
	write("stray/stray.go", "package stray\n\nvar kerr struct{ New int }\nvar _ = kerr.New\n")
	write("internal/kafka/xkerr/xkerr.go", "package xkerr\n\nvar New int\n")
	write("net/net.go", "// Package net is a dummy.\n//\n// Not here: all.\npackage net\n")
	write("clock/clock.go", "// Package clock (internal) is a dummy.\n//\n// Not here: all.\npackage clock\n")
	write("sim/sim.go", "package sim\n\nimport (\n\t\"runtime\"\n\t_ \"testing\"\n)\n\nvar N = runtime.NumCPU()\n")
	write("CONTRIBUTING.md", "")
	write("CHANGELOG.md", "")
	write("docs/reference/go.md", "\n## The supported API\n\n| `clock` | all |\n")
	write("README.md", "[a](docs/gone.md) and `faults/gone.go` and `faults.Gone` and `faults.Now`, [docs](docs)\n\n    go run ./cmd/gone\n")
	tree := load(t, dir)
	docs, err := tree.Documents()
	if err != nil {
		t.Fatal(err)
	}
	if len(docs) != 4 {
		t.Errorf("%d reports about documents, want 4", len(docs))
	}
	for name, c := range map[string]struct {
		got  []string
		want []string
	}{
		"imports":   {tree.Imports(), []string{"must not import trial/engine/kafka", "stray is in no layer"}},
		"banned":    {tree.Banned(), []string{"import of time", "go statement", "channel:", "channel send", "float literal", "%p", "package variable count changes", "import of runtime", "import of testing"}},
		"docs":      {tree.Docs(), []string{"faults: no package doc", "exported Now has no doc comment", "net: the first line", "clock: the first line"}},
		"sizes":     {tree.Sizes(), []string{"one concept a file", "long has"}},
		"documents": {docs, []string{"link to docs/gone.md", "`faults/gone.go`", "`faults.Gone`", "./cmd/gone"}},
		"kerr":      {tree.NewKerr(), []string{"use xkerr.New"}},
	} {
		all := strings.Join(c.got, "\n")
		for _, w := range c.want {
			if !strings.Contains(all, w) {
				t.Errorf("%s: nobody said %q; said was:\n%s", name, w, all)
			}
		}
	}
}

// The commands of the README leave such files in a clone.
func TestFilesThatGitIgnoresChangeNoResult(t *testing.T) {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		".gitignore":            {Data: []byte("/billing\n/dist/\n")},
		"README.md":             {Data: []byte("`dist/python`\n./billing")},
		"CONTRIBUTING.md":       {},
		"CHANGELOG.md":          {},
		"docs/.gitignore":       {Data: []byte("simrun-*/\r\n")},
		"docs/simrun-try/a.md":  {Data: []byte("[a](missing.md)")},
		"billing":               {},
		"dist/broken/broken.go": {Data: []byte("no Go")},
		"main.go":               {Data: []byte("package main")},
	})
	if err != nil {
		t.Fatal(err)
	}
	bad, err := load(t, dir).Documents()
	if want := "README.md:2: ./billing: no such path"; err != nil || strings.Join(bad, "\n") != want {
		t.Errorf("%q, %v; want %q", bad, err, want)
	}
}
