package driver

import (
	"testing"

	"trial/sim/internal/gotest"
	"trial/sim/service/overview"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/testrun"
)

// tellWanted ends the test with the failure that it expects. If random faults have caused that, it is shrunk and stored, so that
// the test no longer depends on its seeds.
func (x *Executor) tellWanted(judged *search.Outcome) {
	t, in, o := x.t, RanOf(judged).In, &RanOf(judged).Outcome
	t.Helper()
	x.found = true
	x.showRun(in, o, overview.Known)
	isRandom := len(in.Plan.Faults) > 0 && len(in.Round) == 0 && x.Config.Plan == nil && x.Config.Engine == nil && x.Config.Scenarios == nil
	if isRandom && judged.Result == search.Fail && x.isStorable(in, o) {
		small := in
		if again, _ := x.shrinkFirst(&small, judged, x.RepeatWhole); again != nil && again.IsWanted(x.Config) {
			in, o = small, again
		}
		if len(in.Plan.Faults) > 0 {
			in.stored = x.store(t, in.Attempt, o)
		}
	}
	if o.Key() == testrun.LosslessKey && !x.Config.Live && testing.Verbose() { // only a recorded run has a story
		o.Story = x.Traced(t, in.Attempt, testrun.Artifacts{Story: true}).Story
	}
	l := x.Describe(in.Attempt, o, o, Shrinking{})
	if in.stored != "" {
		l.Add("kept", in.stored+" is a regression case; commit it with the test")
	}
	l.Add("replay", x.replayLine(in))
	t.Log("the wanted failure: " + gotest.Text(l))
}
