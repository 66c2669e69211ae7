package simtest

import (
	"testing"

	"trial/internal/escape"
	"trial/internal/report/overview"
	"trial/internal/service/search"
)

// tellWanted ends the test with the failure that it expects. If random faults have caused that, it is shrunk and stored, so that
// the test no longer depends on its seeds.
func (x *executor) tellWanted(judged *search.Outcome) {
	t, in, o := x.t, ranOf(judged).In, &ranOf(judged).outcome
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
			in.stored = x.store(t, in.attempt, o)
		}
	}
	if o.Key() == losslessKey && !x.Config.Live && testing.Verbose() { // only a recorded run has a story
		o.Story = x.Traced(t, in.attempt, artifacts{Story: true}).Story
	}
	text := "the wanted failure: " + x.Describe(in.attempt, o, o, shrinking{})
	if in.stored != "" {
		text += "kept:   " + in.stored + " is a regression case; commit it with the test\n"
	}
	t.Log(escape.Text(text + "replay: " + x.replayLine(in)))
}
