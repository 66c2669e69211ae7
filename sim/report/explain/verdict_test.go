package explain

import (
	"os"
	"strings"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/sim/report/recording"
)

// recorded runs a plan of seeds/.
func recorded(t *testing.T, name string) *recording.Recording {
	t.Helper()
	text, err := os.ReadFile("../../../seeds/" + name + ".plan")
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
	if s := Verdict(recording.Run(p)); s.Tone != Kept || s.Rule != "" || s.Headline == "" {
		t.Errorf("%+v", s)
	}
}

// A violation is explained by few steps in order. The last one is the wrong act.
func TestAViolationHasSteps(t *testing.T) {
	s := Verdict(recorded(t, "kip-890-version-1"))
	if s.Tone != Broken || s.Rule != "T2" || s.Promise == "" || len(s.Steps) == 0 || len(s.Steps) > mostSteps+mostPlanSteps {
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
		if len([]rune(line)) > width {
			t.Errorf("longer than %d columns: %s", width, line)
		}
	}
}

// A rule has many ways to fail, so no advice fits all of its violations.
func TestAnUnexplainedViolationHasNoAdvice(t *testing.T) {
	r := recorded(t, "kip-890-version-1")
	if s := Violation(r, checks.Violation{Rule: "W23", Node: 1, Offset: -1, Reason: "n1 lost an entry of a checkpoint"}); s.Should != "" {
		t.Errorf("the advice is %q", s.Should)
	}
}
