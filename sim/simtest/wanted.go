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
	t, in, o := x.t, ranOf(judged).in, &ranOf(judged).outcome
	t.Helper()
	x.found = true
	x.showRun(in, o, overview.Known)
	isRandom := len(in.plan.Faults) > 0 && len(in.round) == 0 && x.cfg.Plan == nil && x.cfg.Engine == nil && x.cfg.scenarios == nil
	if isRandom && judged.Result == search.Fail && x.isStorable(in, o) {
		small := in
		if again, _ := x.shrinkFirst(&small, judged, x.repeatWhole); again != nil && again.isWanted(x.cfg) {
			in, o = small, again
		}
		if len(in.plan.Faults) > 0 {
			in.stored = x.store(t, in.attempt, o)
		}
	}
	if o.key() == losslessKey && !x.cfg.live && testing.Verbose() { // only a recorded run has a story
		o.story = x.traced(t, in.attempt, artifacts{Story: true}).story
	}
	text := "the wanted failure: " + x.describe(in.attempt, o, o, shrinking{})
	if in.stored != "" {
		text += "kept:   " + in.stored + " is a regression case; commit it with the test\n"
	}
	t.Log(escape.Text(text + "replay: " + x.replayLine(in)))
}
