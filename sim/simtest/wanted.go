package simtest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/checks"
	"trial/internal/escape"
	"trial/internal/report/overview"
	"trial/internal/service/search"
	"trial/internal/xslices"
)

func (c Config) expectsFailure() bool { return c.WantCode != "" || c.WantFailure != "" }

// expectation returns the name of the field that expects a failure, and what it expects, for messages.
func (c Config) expectation() (field, value string) {
	switch {
	case c.WantCode == "":
		return "WantFailure", strconv.Quote(c.WantFailure)
	case c.WantFailure == "":
		return "WantCode", strconv.Quote(c.WantCode)
	}
	return "WantCode", fmt.Sprintf("%q and the text %q", c.WantCode, c.WantFailure)
}

// notFoundText says that no run had the failure which the test expects.
func (c Config) notFoundText() string {
	field, value := c.expectation()
	return "Config." + field + ": no run failed with " + value
}

// wants reports whether a failure with this printed text and these codes is the one that the test expects.
func (c Config) wants(printed string, codes ...string) bool {
	return c.expectsFailure() && (c.WantCode == "" || slices.Contains(codes, c.WantCode)) && strings.Contains(printed, c.WantFailure)
}

// codesOf returns the codes of one of the run's failures. Those that the test reports itself have none.
func (o *outcome) codesOf(f failure) []string {
	switch {
	case f.key == losslessKey:
		return o.LossCodes
	case checks.RuleTitle(f.key) != f.key:
		return []string{f.key}
	}
	return o.Briefs[f.text].Codes
}

// codeLine returns the line of a report with the codes that Config.WantCode accepts, or "".
func (o *outcome) codeLine() string {
	var codes []string
	for i, f := range o.fails {
		if o.isPartOfFirst(i) {
			for _, code := range o.codesOf(f) {
				codes = xslices.AppendNew(codes, code)
			}
		}
	}
	if codes == nil {
		return ""
	}
	return "codes:  " + strings.Join(codes, ", ") + " (set Config.WantCode to expect this failure)\n"
}

// isPartOfFirst reports whether the failure with an index belongs to the first. A loss and the check that it fails are one
// failure, in either order.
func (o *outcome) isPartOfFirst(i int) bool {
	return i == 0 || o.fails[i].key == losslessKey || o.followsLoss(i)
}

// isWanted reports whether a run has the failure that the test expects.
func (c Config) isWanted(o *outcome) bool {
	for i, f := range o.fails {
		if o.isPartOfFirst(i) && c.wants(o.printed(i).text, o.codesOf(f)...) {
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
	if isRandom && judged.Result == search.Fail && x.isStorable(in, o) {
		small := in
		if again, _ := x.shrinkFirst(&small, judged, x.repeatWhole); again != nil && x.cfg.isWanted(again) {
			in, o = small, again
		}
		if len(in.plan.Faults) > 0 {
			in.stored = x.store(t, in.attempt, o)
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
