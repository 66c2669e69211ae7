package unittests_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"trial/sim/service/gobuild"
)

func TestACommandNamesAPackage(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{"gobuild/main.go": {Data: []byte("package main\n")}}); err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{
		"go run . -v a.go":                    "[] [.] [-v a.go]",
		"go run -tags a -race -mod=mod ./x y": "[-tags a -race -mod=mod] [./x] [y]",
		"go run -- a.go b.go c":               "[] [a.go b.go] [c]",
		"./gobuild x":                         "gobuild] [x]",
		"gobuild":                             "<nil>", // a program in PATH
		".":                                   "<nil>", // it has no Go files
		"go version":                          "<nil>",
		"go run -tags":                        "needs a package",
		"go run -C=x .":                       "working_dir",
		"go run example.com/x@v1":             "go install",
	} {
		p, args, err := gobuild.OfCommand(dir, strings.Fields(line))
		got := fmt.Sprint(err)
		if p != nil {
			got = fmt.Sprint(p.Flags, p.Names, args)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", line, got, want)
		}
	}
}
