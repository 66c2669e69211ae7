package api_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/tests/internal/suite"
	"trial/tools/api"
)

// The exported API for users must stay compatible.
func TestWhatUsersImportStays(t *testing.T) {
	suite.Tool(t, "go")
	l, err := api.Exported(suite.Path(), api.Packages)
	if err != nil {
		t.Fatal(err)
	}
	if err := l.Check(suite.Path("api/packages"), "go test -C tests ./e2e/api -run WhatUsers"); err != nil {
		t.Error(err)
	}
}

// module returns the folder of a new module example.com/m with these files.
func module(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	files["go.mod"] = "module example.com/m\n\ngo 1.26\n"
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// listed returns the entries of packages a and b in a module with these files.
func listed(t *testing.T, files map[string]string) *api.List {
	t.Helper()
	l, err := api.Exported(module(t, files), []string{"a", "b"})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func TestOnlyChangesThatBreakProgramsAreReported(t *testing.T) {
	const bGo = `package b

import "example.com/m/a"

type Plan = a.Plan

func Last() a.Plan { return a.Plan{} }
`
	before := listed(t, map[string]string{"b/b.go": bGo, "a/a.go": `package a

import ("example.com/m/inner"; "io")

type common struct{ Seed int }
type Plan struct { common; Name string; Size, Gone int; spare int }
func (p Plan) Run(w io.Writer, times int) error { return nil }
func (p *Plan) Stop() {}
type Moved struct{ A int }
func Use(m Moved, more ...inner.Kind) map[string]*Moved { return nil }
type World interface{ Now() int64 }
const Limit = 5
var Default Plan
func Dropped() {}
type Number interface{ int | uint }
func Wider[T Number](T) {}
`, "inner/inner.go": "package inner\n\ntype Kind int\n\nconst First Kind = 1\n\nfunc Free() {}\n"})
	after := listed(t, map[string]string{"b/b.go": bGo, "a/a.go": `package a

import ("example.com/m/inner"; "example.com/m/moved"; "io")

type Plan struct { Name string; Size int64; Seed, More int }
func (p Plan) Run(out io.Writer, n int) error { return nil }
func (p Plan) Stop() {}
type Moved = moved.Here
func Use(m moved.Here, kinds ...inner.Kind) map[string]*Moved { return nil }
type World interface{ Now() int64; Nodes() int }
const Limit = 6
var Default *Plan
type Number interface{ int | uint }
func Wider[T Number | string](T) {}
`, "inner/inner.go": "package inner\n\ntype Kind int\n", "moved/moved.go": "package moved\n\ntype Here struct{ A int }\n"})
	gone, added := after.Compare(before.Entries)
	want := []string{
		"pkg a, func Dropped()",
		"pkg a, type Plan struct, Gone int",
		"pkg a, type Plan struct, Size int\n    now: pkg a, type Plan struct, Size int64",
		"pkg a, type World interface{ Now() int64 }\n    now: pkg a, type World interface{ Nodes() int; Now() int64 }",
		"pkg a, var Default a.Plan\n    now: pkg a, var Default *a.Plan",
		"pkg inner, const First inner.Kind",
	}
	if !slices.Equal(gone, want) {
		t.Errorf("reported are\n%s\nwant\n%s", strings.Join(gone, "\n"), strings.Join(want, "\n"))
	}
	if !slices.Contains(added, "pkg a, type Plan struct, More int") {
		t.Errorf("a new field is not among the new entries:\n%s", strings.Join(added, "\n"))
	}
	if gone, added := before.Compare(before.Entries); len(gone)+len(added) > 0 {
		t.Errorf("a list differs from itself: %q %q", gone, added)
	}
}
