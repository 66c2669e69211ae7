package tidy

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
)

// checkRule requires that the project keeps a rule, and that the rule reports exactly those lines of some files that end with "wrong".
func checkRule(t *testing.T, rule func(*Tree) ([]string, error), texts map[string]string) {
	bad, err := rule(ours(t))
	if err != nil {
		t.Fatal(err)
	}
	report(t, bad)

	dir, files := t.TempDir(), fstest.MapFS{}
	for name, text := range texts {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	err = os.CopyFS(dir, files)
	if err != nil {
		t.Fatal(err)
	}
	bad, err = rule(load(t, dir))
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range texts {
		for i, line := range strings.Split(text, "\n") {
			reported := slices.ContainsFunc(bad, func(s string) bool { return strings.HasPrefix(s, name+":"+strconv.Itoa(i+1)+":") })
			if reported != strings.HasSuffix(line, "wrong") {
				t.Errorf("%s: %q is reported: %t", name, line, reported)
			}
		}
	}
}

func TestTheDateSelectsNoTest(t *testing.T) {
	checkRule(t, (*Tree).Dates, map[string]string{
		".ci/full":                   "apt-get update # the date is no input\nseed=$(date +%j) # wrong\nturn=$((EPOCHSECONDS % 3)) # wrong",
		".github/workflows/ci.yml":   "- run: date +SIM_SEED=%j >>$GITHUB_ENV # wrong",
		"tests/internal/detect/a.go": "package detect\nvar now = time.Now() // wrong",
		"a/a_test.go": `package a
func f() {
	seed, deadline := 1, time.Now().Add(time.Hour)
	seed = uint64(time.Now().UnixNano()) // wrong
	run(Options{FirstSeed: time.Now().Unix()}) // wrong
	rand.NewSource(time.Now().Unix()) // wrong
	run(cases[time.Now().Unix()/86400%3]) // wrong
	run(cases[time.Now().UTC().Weekday()]) // wrong
}`,
	})
}

func TestItsFolderSelectsEachTest(t *testing.T) {
	const builds = "package a\nfunc TestA(t *testing.T) { exec.Command(\"go\", \"build\") }"
	checkRule(t, (*Tree).Suites, map[string]string{
		"tests/go.mod":                 "",
		"tests/e2e/a/a_test.go":        "//go:build linux\n\n" + builds,
		"tests/e2e/a/b_test.go":        "//go:build linux && wrong\n\npackage a",
		"tests/e2e/a/m_test.go":        "//go:build mutants || race || detruntime || wrong\n\npackage a",
		"tests/e2e/b/go.mod":           "",
		"tests/e2e/b/b_test.go":        "package b // wrong",
		"tests/detection/a/a_test.go":  "package a\nfunc f(t *testing.T) { t.Skip() } // wrong",
		"a/a_windows_test.go":          "package a // wrong",
		"tests/e2e/a/c_test.go":        "package a\nvar brief = testing.Short() // wrong",
		"tests/detection/a_test.go":    builds + " // wrong",
		"tests/benchmarks/a/a_test.go": builds + " // wrong\nfunc BenchmarkA(b *testing.B) {}",
		"a/a_test.go":                  builds + " // wrong\nvar c = exec.CommandContext(ctx, \"go\") // wrong\nvar d = exec.Command(\"sh\")",
	})
}
