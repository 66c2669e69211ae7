package explanations

import (
	"encoding/json"
	"fmt"
	"path"
	"testing"

	"trial/internal/text/escape"
	"trial/tests/internal/example"
	"trial/tests/internal/suite"
)

// script tests the service of examples/mistakes that has the same name. A case is the flags --seed and --faults.
type script struct{}

func (script) search(t *testing.T, _ *bench, name string) []string {
	var failing []string
	for _, s := range try(t, folderOf(name), "", "--keep-going --budget 45s").Situations {
		if s.Result == "failed" && !s.Advisory {
			failing = append(failing, "brief: "+s.Faults)
		}
	}
	return withSeeds(failing)
}

func (script) replay(t *testing.T, _ *bench, name, flags string) report {
	return try(t, folderOf(name), "", flags).report()
}

// corrected tests the corrected version of a service of examples/mistakes, under faults after which Kafka may lose records.
type corrected struct {
	service string
	faults  []string
}

func (c corrected) search(*testing.T, *bench, string) []string { return withSeeds(c.faults) }

func (c corrected) replay(t *testing.T, _ *bench, _, flags string) report {
	return try(t, folderOf(c.service), "FIXED=1", flags).report()
}

// withSeeds combines each list of faults with seed 1, and with further seeds until there are enough cases.
func withSeeds(lists []string) (cases []string) {
	const enough = 12
	for seed := 1; len(lists) > 0 && len(cases) < enough; seed++ {
		for _, faults := range lists {
			cases = append(cases, fmt.Sprint("--seed ", seed, " --faults ", escape.ShellWord(faults)))
		}
	}
	return cases
}

// tryResult has the parts of the JSON of simrun try that are graded.
type tryResult struct {
	Verdict, Text string
	Broken        struct{ Code string }
	Accepted      []accepted
	InCode        []struct {
		Situation string
		Aside     bool
		Places    []struct {
			File string
			Line int
		}
	}
	Situations []struct {
		Faults, Result string
		Advisory       bool
	}
}

type accepted struct{ Runs int }

func folderOf(service string) string { return suite.Path("examples/mistakes", service) }

// try runs the try.sh of a folder.
func try(t *testing.T, dir, variables, flags string) (r tryResult) {
	t.Helper()
	const format = "%s SIMRUN=simrun sh try.sh --json --jobs 1 --shrink-runs 0 --artifacts '' %s"
	cmd := example.Command(t.Context(), t, dir, fmt.Sprintf(format, variables, flags))
	status, stdout, stderr := suite.Run(t, cmd)
	err := json.Unmarshal([]byte(stdout), &r)
	if err != nil {
		t.Fatalf("%v: exit status %d, %v\n%s", cmd, status, err, stderr)
	}
	return r
}

// report takes the lines below the first at: of the short report.
func (r tryResult) report() report {
	result := report{Failed: r.Verdict == "fail", Code: r.Broken.Code, Text: r.Text}
	for _, f := range r.InCode {
		if f.Situation != "" || f.Aside || len(result.Lines) > 0 {
			continue
		}
		for _, p := range f.Places {
			result.Lines = append(result.Lines, fmt.Sprint(path.Base(p.File), ":", p.Line))
		}
	}
	return result
}
