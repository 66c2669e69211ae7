// Package gotests shows that Go tests find the known mistakes and pass their corrections: on real and on simulated clients, and in
// the engines of other modules. It runs all tests of the modules examples/services, examples/ownengine and examples/raftkv.
//
// In the table lossless of docs/inside/evidence.md, a set of seeds counts as failing if it reports lost records and names the
// unsafe setting and no other. The safe configuration must also pass 2,000 more seeds.
//
// A language model that knew Trial wrote the examples, and Trial was tuned on them, so none is a blind test.
package gotests

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/sim/service/promise"
	"trial/sim/testkit/sweep"
	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
)

// faulty are the services of examples/services, with the failure that shows the mistake.
var faulty = map[string]usertest.Want{
	"payments":   usertest.Lost.Because("commit-before-work"),
	"invoices":   usertest.Lost.Because("commit-before-work").Saying(`offset \d+ \([^\n]* \d+ records`),
	"thumbnails": usertest.Lost.Because("commit-before-work").Saying(`offset \d+ \([^\n]* photos-\d@\d+ `),
	"stock":      usertest.Failure(promise.Reordered).Saying(`updates.InOrderByKey: `),
	"checkout":   usertest.Lost.Because("acks-1"),
	"bookings":   usertest.Repeated.Saying(`accounts.Once: `),
	"outbox":     usertest.Fail.Saying(`(?-s:from outbox-\d comes after .* from outbox-\d)`),
	"reports":    usertest.Failure(promise.Reordered).Saying(`reports.InOrderByKey: `),
	"shipping":   usertest.Lost.Because("commit-before-work"),
	"alerts":     usertest.Lost.Because("reset-to-latest").Saying(`group alerts`),
}

const goTest = "go test -mod=readonly -vet=off -count=1 -timeout=1h -v "

// examples returns the module of the example services. With fixed seeds its tests store no failure there.
func examples(t *testing.T) usertest.Folder {
	return usertest.Folder{Dir: suite.Path("examples/services"), Env: []string{"SIM_SEED=fixed", "TRIAL_CACHE=" + t.TempDir()}}
}

// runs are the numbers of runs of a faulty service and of its correction.
type runs struct{ Mistake, Correction int }

// tryService requires that the test of a service names its mistake, and that its correction passes.
func tryService(t *testing.T, name, variables string) runs {
	m := examples(t)
	wrong := m.RunWithArtifacts(t, variables+" "+goTest+"./"+name, t.TempDir())
	wrong.Expect(t, faulty[name])
	wrong.Match(t, `\nFAIL\texample.com/services/`+name+`\t`)
	before, _, _ := strings.Cut(wrong.Output, "    --- FAIL: ")
	right := m.Passes(t, variables+" "+goTest+"./"+name+"/fixed")
	const passedRun = "    --- PASS: "
	right.Match(t, passedRun)
	n := runs{strings.Count(before, passedRun) + 1, strings.Count(right.Output, passedRun)}
	t.Logf("runs: %+v", n)
	return n
}

// Trial finds the mistakes of the example services, and the corrected services pass.
func TestExampleServices(t *testing.T) {
	names := slices.Sorted(maps.Keys(faulty))
	detect.Rows(t, names, func(t *testing.T, i int) runs {
		return tryService(t, names[i], fmt.Sprint("SIM_RUNS=", sweep.Runs(t, 30)))
	})
	t.Run("without the patched runtime", func(t *testing.T) {
		detect.Resume(t)
		tryService(t, "outbox", "SIM_PROCESS=plain SIM_RUNS=4")
	})
}

// franz-go, kafka-go and sarama work with their default diallers, and rapid and the fuzzer find mistakes on them.
func TestExampleClients(t *testing.T) {
	t.Parallel()
	detect.Resume(t)
	m := examples(t)
	m.Passes(t, goTest+"./diallers ./register").Match(t, `\nok .*\nok `)
	m.Says(t, goTest+"./clients -v=false -run 'Rapid|Fuzz' -rapid.seed=1 -rapid.nofailfile", `(\[rapid\] failed after .*){2}FAIL: FuzzPool.*FAIL: FuzzKeyFirst`)
}

// Half of the examples fail on purpose, so this package must know the verdict of each.
func TestNoExampleIsForgotten(t *testing.T) {
	want := []string{"clients", "diallers", "register"}
	for name := range faulty {
		want = append(want, name, name+"/fixed")
	}
	slices.Sort(want)
	list := examples(t).Passes(t, `go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./...`).Output
	if got := groups(`example.com/services/(\S+)`, list); !slices.Equal(got, want) {
		t.Errorf("the packages with tests are %q, but only %q run", got, want)
	}
	source := examples(t).Passes(t, "cat clients/*_test.go").Output
	want = []string{"FuzzKeyFirst", "FuzzPool", "TestCorrection", "TestMain", "TestMistake", "TestRapid"}
	if got := groups(`\nfunc ((?:Test|Fuzz)\w+)`, source); !slices.Equal(got, want) {
		t.Errorf("clients has the tests %q, but only %q run", got, want)
	}
	if got := groups(`\{"([\w-]+)", app\.`, source); len(got) != len(clientMistakes) {
		t.Errorf("clients has the mistakes %q, but %d run", got, len(clientMistakes))
	}
}

// groups returns the first group of each match, sorted.
func groups(pattern, text string) (all []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	slices.Sort(all)
	return all
}
