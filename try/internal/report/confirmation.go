package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/service/spec"
)

// Recurrence says whether a failure has occurred in another setting.
type Recurrence string

// The values of Recurrence.
const (
	OccurredAgain Recurrence = "occurred again"
	DidNotOccur   Recurrence = "did not occur"
	NotTried      Recurrence = "not tried"
)

// Setting is where a failure is repeated.
type Setting struct {
	Engine   string `json:"engine"`
	RealTime bool   `json:"realTime"`
}

// Confirmation is the result of the faults of a failure in one setting.
type Confirmation struct {
	Setting
	Where  string     `json:"where"` // the setting in words
	Result Recurrence `json:"result"`
	// Why has the reason for NotTried, or else the first line of the run's failure, if it has one.
	Why string `json:"why,omitempty"`
	// Differences say how the faults there differ from the given ones.
	Differences []string `json:"differences,omitempty"`
	// Report is that of the run. It is nil if there was none, and for the replay itself.
	Report *Report `json:"report,omitempty"`
}

// Failed returns the run that has broken a promise, or nil.
func (r *Report) Failed() *Run {
	if r.Verdict != Fail {
		return nil
	}
	return r.last
}

// ConfirmedBy compares the failure of r with the report of the same faults in another setting. c gets the result.
func (r *Report) ConfirmedBy(other *Report, c *Confirmation) {
	was, now := r.last, other.last
	headline := other.Headline
	switch c.Report = other; {
	case other.Verdict == Interrupted:
		c.Result, c.Why = NotTried, "the run was interrupted"
	case other.Verdict == Stuck:
		c.Result, c.Why = NotTried, "the run cannot continue: "+headline
	case other.Verdict == Pass:
		c.Result = DidNotOccur
	case other.Verdict == Broken || now.Rounds == 0 && was.Rounds > 0:
		c.Result, c.Why = NotTried, "the service fails there even without faults: "+headline
	case now.Kind() == was.Kind():
		c.Result, c.Why = OccurredAgain, headline
	default:
		c.Result, c.Why = DidNotOccur, "the run failed differently: "+headline
	}
	for _, s := range now.Tried {
		c.Differences = append(c.Differences, "a first run passed, in which "+s.Remark())
	}
	for _, s := range now.StandIns {
		if text := s.Remark(); text != "" {
			c.Differences = append(c.Differences, text)
		}
	}
	known := r.skippedGiven()
	c.Differences = append(c.Differences, xslices.Filter(other.skippedGiven(), func(text string) bool { return !slices.Contains(known, text) })...)
}

// addConfirm adds the line that repeats a failure in other settings.
func (r *Report) addConfirm() {
	if r.Verdict != Fail || r.replay == nil || spec.Relaunched() { // the container has neither Java nor a network
		return
	}
	r.confirm = []Flag{{Name: "confirm", Form: Bare}}
}

// SetConfirmations replaces the offer to confirm a failure by the results.
func (r *Report) SetConfirmations(list []Confirmation) {
	for i := range list {
		list[i].Why = r.spec.Hide(list[i].Why)
		if other := list[i].Report; other != nil {
			other.confirm, other.Confirm = nil, ""
		}
	}
	r.Confirmations, r.confirm, r.Confirm = list, nil, ""
}

// confirmationsText returns the lines of Text about the other settings.
func (r *Report) confirmationsText() string {
	if len(r.Confirmations) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("confirmation:\n")
	for _, c := range r.Confirmations {
		if c.Result == NotTried {
			fmt.Fprintf(&b, "  %s: %s: %s\n", c.Where, c.Result, strings.ReplaceAll(c.Why, "\n", "\n    "))
		} else {
			fmt.Fprintf(&b, "  %s: %s\n", c.Where, c.Result)
		}
		if c.Result != NotTried && c.Why != "" {
			fmt.Fprintf(&b, "    %s\n", c.Why)
		}
		for _, text := range c.Differences {
			fmt.Fprintf(&b, "    note: %s\n", text)
		}
		if c.Report == nil {
			continue
		}
		if file := cmp.Or(c.Report.Artifacts["timeline"], c.Report.Artifacts["output"]); file != "" {
			fmt.Fprintf(&b, "    see %s\n", file)
		}
	}
	if slices.ContainsFunc(r.Confirmations, func(c Confirmation) bool { return c.Result == DidNotOccur }) && r.Verdict == Fail {
		b.WriteString("  Each environment has its own timing, so a failure that depends on a race may not reproduce there.\n")
	}
	return b.String()
}
