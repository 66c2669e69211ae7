package reports

import (
	"os"
	"strings"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
	"trial/tests/internal/suite"
)

// recorded runs a plan of seeds/.
func recorded(t *testing.T, name string) *recording.Recording {
	t.Helper()
	text, err := os.ReadFile(suite.Path("seeds", name+".plan"))
	if err != nil {
		t.Fatal(err)
	}
	p, err := plan.ParsePlan(string(text))
	if err != nil {
		t.Fatal(err)
	}
	return recording.Run(p)
}

func TestARunWithoutViolationsKeptAllGuarantees(t *testing.T) {
	p, err := scenario.Draw(7, scenario.Options{For: 3 * clock.Second})
	if err != nil {
		t.Fatal(err)
	}
	if s := explain.Verdict(recording.Run(p)); s.Tone != explain.Kept || s.Rule != "" || s.Headline == "" {
		t.Errorf("%+v", s)
	}
}

// A violation is explained by few steps in order. The last one is the wrong act.
func TestAViolationHasSteps(t *testing.T) {
	s := explain.Verdict(recorded(t, "kip-890-version-1"))
	if s.Tone != explain.Broken || s.Rule != "T2" || s.Promise == "" || len(s.Steps) == 0 || len(s.Steps) > 11 {
		t.Fatalf("%+v", s)
	}
	if last := s.Steps[len(s.Steps)-1]; last.Text != s.Did || last.At == 0 || last.Node == "" {
		t.Errorf("the last step is %+v, the wrong act %q", last, s.Did)
	}
	for i := 1; i < len(s.Steps); i++ {
		if s.Steps[i].At < s.Steps[i-1].At {
			t.Errorf("step %d happened before the one above it: %v", i, s.Steps)
		}
	}
	for _, line := range strings.Split(s.Text(), "\n") {
		if len([]rune(line)) > 80 {
			t.Errorf("longer than 80 columns: %s", line)
		}
	}
}

// A rule has many ways to fail, so no advice fits all of its violations.
func TestAnUnexplainedViolationHasNoAdvice(t *testing.T) {
	r := recorded(t, "kip-890-version-1")
	if s := explain.Violation(r, checks.Violation{Rule: "W23", Node: 1, Offset: -1, Reason: "n1 lost an entry of a checkpoint"}); s.Should != "" {
		t.Errorf("the advice is %q", s.Should)
	}
}
