package tidy

import (
	"os"
	"slices"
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
			reported := slices.ContainsFunc(bad, func(s string) bool { return strings.HasPrefix(s, name+":"+itoa(i+1)+":") })
			if reported != strings.HasSuffix(line, "wrong") {
				t.Errorf("%s: %q is reported: %t", name, line, reported)
			}
		}
	}
}

func TestTheDateSelectsNoTest(t *testing.T) {
	checkRule(t, (*Tree).Dates, map[string]string{
		".ci/full":                   "apt-get update # the date is no input\nseed=$(date +%j) # wrong\nturn=$((EPOCHSECONDS % 3)) # wrong",
		".github/workflows/ci.yml":   "- run: date +SIM_TURN=%j >>$GITHUB_ENV # wrong",
		"internal/testkit/tier/a.go": "package tier\nvar now = time.Now() // wrong",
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

func TestEachTestHasAPartThatRunsIt(t *testing.T) {
	checkRule(t, (*Tree).Parts, map[string]string{
		".ci/full": "part_race() {\n  step go test\n}\npart_kafka() {\n  step declared_tests kafka 1h\n}\n",
		"a/a_test.go": strings.ReplaceAll(`package a
func TestTwice(t *testing.T) {
	PART(t, "kafka", "")
	PART(t, "kafka", "") // wrong
}
func TestPartWithoutDeclaredTests(t *testing.T) {
	PART(t, "race", "") // wrong
}
func TestSubtest(t *testing.T) {
	t.Run("", func(t *testing.T) { PART(t, "kafka", "") }) // wrong
}
func helper(t *testing.T) {
	PART(t, "kafka", "") // wrong
}`, "PART", "tier.Part"), // .ci/full must not take these lines for declarations.
	})
}
