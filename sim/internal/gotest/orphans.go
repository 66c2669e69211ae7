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

	"trial/internal/text/escape"
)

// A Store is named after its test, so renaming a test or a subtest would silently retire its regression cases.

// claimed has the stores that tests have opened, the top-level tests of these, and the names from WarnIfGone.
var claimed sync.Map

var checkSources sync.Once

// claim records that t runs the regression cases in s, so that the folders of renamed tests can be reported. Top-level tests are
// looked up in the source files. Subtests are known only when their top-level test has ended.
func claim(t testing.TB, s Store) {
	claimed.Store(s, true)
	checkSources.Do(func() {
		for _, s := range stores() {
			if s.hasNoTest() {
				warn("the regression cases in %s belong to no test; rename the folder after its test, or delete it", s)
			}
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

// TestSources returns the texts of the _test.go files in a folder, or nil if it can't read them all.
func TestSources(dir string) (texts [][]byte) {
	names, _ := fs.Glob(os.DirFS(dir), "*_test.go") // the pattern is valid
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil
		}
		texts = append(texts, text)
	}
	return texts
}

var testFunction = regexp.MustCompile(`(?m)^func ((?:Test|Fuzz)[\pL\pN_]*)\(`)

// testsInSource returns the stores of the package's top-level tests, whatever their build tags are. It returns nil if it can't tell,
// as for a binary that runs without its sources.
var testsInSource = sync.OnceValue(func() (all []Store) {
	for _, text := range TestSources(FirstDir) {
		for _, m := range testFunction.FindAllStringSubmatch(string(text), -1) {
			all = append(all, StoreOf(m[1], 1))
		}
	}
	return all
})

// hasNoTest reports whether the top-level test of a store is in no source file.
func (s Store) hasNoTest() bool {
	return testsInSource() != nil && !slices.ContainsFunc(testsInSource(), func(test Store) bool { return test.topLevel() == s.topLevel() })
}

// WarnIfGone warns, once, if a file has a regression case for a Go test that doesn't exist. It ignores other names.
func WarnIfGone(test, file string) {
	test, _, _ = strings.Cut(test, " ") // the number of a call follows
	if _, isKnown := claimed.LoadOrStore(test, true); !isKnown && goTestName.MatchString(test) && StoreOf(test, 1).hasNoTest() {
		warn("a regression case in %s belongs to %s, which doesn't exist; update its trial: key, or delete it", file, test)
	}
}

var goTestName = regexp.MustCompile(`^(Test|Fuzz)[\pL\pN_]*(/|$)`)

// topLevel returns the top-level test of a subtest, which package testing doesn't export. It returns t if it can't tell.
func topLevel(t testing.TB) testing.TB {
	sub, ok := t.(*testing.T)
	if !ok || !strings.HasPrefix(t.Name(), "Test") || !strings.Contains(t.Name(), "/") {
		return t
	}
	parent := Private(sub, "parent") // it points to the first field of a T
	if parent.Kind() != reflect.Pointer || parent.Type().Elem() != reflect.TypeFor[testing.T]().Field(0).Type {
		return t
	}
	return topLevel((*testing.T)(parent.UnsafePointer()))
}
