package gotest

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"trial/internal/escape"
)

// A Store is named after its test, so renaming a test or a subtest would silently retire its regression cases.

// claimed has the stores that tests have opened, and the top-level tests of these.
var claimed sync.Map

var checkSources sync.Once

// claim notes that a test runs the cases of a store. The source files show which top-level tests exist, but only the end of such a
// test shows which subtests it has.
func claim(t testing.TB, s Store) {
	claimed.Store(s, true)
	checkSources.Do(func() {
		for _, orphan := range withoutTest() {
			warn("the regression cases in %s belong to no test; rename the folder after its test, or delete it", orphan)
		}
	})
	top := topLevel(t)
	if _, isKnown := claimed.LoadOrStore(top, true); isKnown {
		return
	}
	top.Cleanup(func() {
		if top.Failed() || top.Skipped() || testing.Short() || strings.Contains(Flag("test.run")+Flag("test.skip"), "/") {
			return
		}
		for _, s := range stores() {
			if _, isClaimed := claimed.Load(s); !isClaimed && s.topLevel() == top.Name() {
				warn("%s didn't run the regression cases in %s; if it has changed, rename the folder after its subtest, or delete it", top.Name(), s)
			}
		}
	})
}

func warn(format string, args ...any) {
	fmt.Fprintln(os.Stderr, "warning: "+escape.Text(fmt.Sprintf(format, args...)))
}

// stores returns those that have regression cases.
func stores() (all []Store) {
	entries, _ := os.ReadDir(filepath.Join(FirstDir, storesDir)) // most packages have none
	for _, e := range entries {
		s := Store(filepath.Join(storesDir, e.Name()))
		if files, _ := s.files(); len(files) > 0 {
			all = append(all, s)
		}
	}
	return all
}

// topLevel returns the name of the top-level test of a store.
func (s Store) topLevel() string {
	name := filepath.Base(string(s))
	return name[:strings.IndexAny(name+"+", "+.")]
}

var testFunction = regexp.MustCompile(`(?m)^func ((?:Test|Fuzz)[\pL\pN_]*)\(`)

// withoutTest returns the stores whose top-level test is in no source file, whatever its build tags are.
func withoutTest() []Store {
	orphans, dir := stores(), os.DirFS(FirstDir)
	sources, _ := fs.Glob(dir, "*_test.go")     // the pattern is valid
	if len(orphans) == 0 || len(sources) == 0 { // a binary may run without its sources
		return nil
	}
	for _, name := range sources {
		text, err := fs.ReadFile(dir, name)
		if err != nil {
			return nil
		}
		for _, m := range testFunction.FindAllStringSubmatch(string(text), -1) {
			orphans = slices.DeleteFunc(orphans, func(s Store) bool { return s.topLevel() == StoreOf(m[1], 1).topLevel() })
		}
	}
	return orphans
}

// topLevel returns the top-level test of a subtest, which package testing doesn't export. It returns t if it can't tell.
func topLevel(t testing.TB) testing.TB {
	sub, ok := t.(*testing.T)
	if !ok || !strings.HasPrefix(t.Name(), "Test") || !strings.Contains(t.Name(), "/") {
		return t
	}
	parent := reflect.ValueOf(sub).Elem().FieldByName("parent") // it points to the first field of a T
	if parent.Kind() != reflect.Pointer || parent.Type().Elem() != reflect.TypeFor[testing.T]().Field(0).Type {
		return t
	}
	return topLevel((*testing.T)(parent.UnsafePointer()))
}
