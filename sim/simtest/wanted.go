package simtest

import (
	"strings"
	"testing"

	"trial/internal/escape"
	"trial/internal/report/overview"
	"trial/internal/service/promise"
	"trial/internal/service/search"
)

// wants reports whether the text is that of the failure which the test expects, in today's words or in those of an earlier release.
func (c Config) wants(text string) bool {
	return c.WantFailure != "" && strings.Contains(promise.WithReleasedWording(text)+"\n"+releasedWording.Replace(text), c.WantFailure)
}

// isWanted reports whether a run has that failure. A loss and the check that it fails are one failure, in either order.
func (c Config) isWanted(o *outcome) bool {
	for i, f := range o.fails {
		if (i == 0 || f.key == losslessKey || o.followsLoss(i)) && c.wants(f.text) {
			return true
		}
	}
	return false
}

// tellWanted ends the test with the failure that it expects. If random faults have caused that, it is shrunk and stored, so that
// the test no longer depends on its seeds.
func (x *executor) tellWanted(judged *search.Outcome) {
	t, in, o := x.t, ranOf(judged).in, &ranOf(judged).outcome
	t.Helper()
	x.found = true
	x.showRun(in, o, overview.Known)
	isRandom := len(in.plan.Faults) > 0 && len(in.round) == 0 && x.cfg.Plan == nil && x.cfg.Engine == nil && x.cfg.scenarios == nil
	if isRandom && judged.Result == search.Fail && x.mayStore(&in, true) && x.repeats() && !o.endsTest() {
		small := in
		x.shrinkFirst(&small, judged)
		if again := x.repeat(small.attempt, ""); x.cfg.isWanted(&again) {
			in, o = small, &again
		}
		if len(in.plan.Faults) > 0 {
			x.store(t, &in, o)
		}
	}
	if o.key() == losslessKey && !x.live && testing.Verbose() { // only a recorded run has a story
		o.story = x.runWith(in.attempt, nil, artifacts{Story: true}, "").story
	}
	text := "the wanted failure: " + x.describe(in.attempt, o, o, shrinking{})
	if in.stored != "" {
		text += "kept:   " + in.stored + " is a regression case; commit it with the test\n"
	}
	t.Log(escape.Text(text + "replay: " + x.replayLine(in)))
}
