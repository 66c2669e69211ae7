// Package gotests shows that Go tests find the known mistakes and pass their corrections: on real and on simulated clients, and in
// the engines of other modules. It runs all tests of the modules examples/services, examples/ownengine and examples/raftkv.
//
// # Methods and further figures for docs/inside/evidence.md
//
// Times are CPU seconds on two shared AMD EPYC cores, unless a figure names the Xeon.
//
//   - Table lossless: a set of seeds counts as failing if it reports lost records and names the unsafe setting and no
//     other. The safe configuration must also pass 2,000 more seeds.
//   - Table go-clients: three bugs use sarama, three kafka-go and four franz-go. A model that knew Trial wrote them,
//     and Transaction was tuned on one. Each runs with the likely fault scenarios and fixed seeds. Only in-process
//     failures are shrunk, and their replay line must fail again. Builds don't count. rapid and the fuzzer must also
//     find two of the bugs.
//   - Table go-services: plain go test with 30 fixed seeds; payments also runs the likely fault scenarios. A failure
//     must name the bug.
//   - Table go-simulated-clients: the default 20 fixed seeds must find each bug and pass its fix, with each group
//     protocol.
//   - Random faults alone (SIM_RUNS=30 go test -v, other seeds, dd03c496): checkout and invoices failed in 11 of 30
//     seeds, reports in 3, stock in 2 and bookings in 1. The time of the first fault was tuned on these examples.
//   - c.Program costs 1.5 times as much per fault scenario as try.Test: 45 s for 68 scenarios against 39 s for 93, on
//     one franz-go service (time of each test binary, once, Xeon, 4041e093).
//   - The first go test of examples/services/payments spends 273 s in Go's own build, and 177 s in the second build and
//     the runs. After an edit it fails in 13 s with a regression case (busy Xeon, d161a5e3). With go tool simtest, the
//     first result takes 194 s (efc8813e).
//   - go test -fuzz makes 542 distinct runs of a correct consumer in 30 s without a corpus (idle cores, 74703f55).
package gotests

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/internal/service/promise"
	"trial/internal/testkit/sweep"
	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
	"trial/tools/evidence"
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
	return runs{strings.Count(before, passedRun) + 1, strings.Count(right.Output, passedRun)}
}

// Trial finds the mistakes of the example services, and the corrected services pass.
func TestExampleServices(t *testing.T) {
	names := slices.Sorted(maps.Keys(faulty))
	rows, whole := detect.Rows(t, names, func(t *testing.T, i int) runs {
		return tryService(t, names[i], fmt.Sprint("SIM_RUNS=", sweep.Runs(t, 30)))
	})
	t.Run("without the patched runtime", func(t *testing.T) {
		detect.Resume(t)
		tryService(t, "outbox", "SIM_PROCESS=plain SIM_RUNS=4")
	})
	if !whole {
		return
	}
	table := evidence.Table{Name: "go-services"}
	table.Add("service", "runs to failure", "runs the fix passes")
	for i, row := range rows {
		table.Add(names[i], row.Mistake, row.Correction)
	}
	detect.Publish(t, table)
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
