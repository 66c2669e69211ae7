package simtest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/internal/escape"
	"trial/internal/phrase"
	"trial/internal/report/explain"
	"trial/internal/service/promise"
	"trial/internal/verdict"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// engineLimits returns the lines that say what a run on another engine does not show.
func engineLimits(e *plan.Engine, notes []string) string {
	if e == nil {
		return ""
	}
	var b strings.Builder
	fmt.Fprintf(&b, "engine: %s, on which these invariants are not checked: %s\n", e.Name, phrase.Ranges(run.Unchecked(e)))
	for _, note := range notes {
		b.WriteString("note:   " + note + "\n")
	}
	return b.String()
}

// printed returns the failure with an index as go test prints it. Config.WantFailure matches this text.
func (o *outcome) printed(i int) failure {
	f := o.fails[i]
	switch {
	case o.followsLoss(i):
		f.Text = o.BrokenClaim + " fails on the lost records"
	case i == 1 && o.repeatsLoss(): // keep only its count and its unsafe settings
		f.Text = afterLossCount.ReplaceAllString(f.Text, "$1")
	default:
		f.Text = cmp.Or(o.Briefs[f.Text].Text, f.Text)
	}
	return f
}

// repeatsLoss reports whether the second failure is a loss of records that the first one already explains.
func (o *outcome) repeatsLoss() bool {
	return len(o.fails) == 2 && o.fails[1].Key == losslessKey && o.Briefs[o.fails[0].Text].TellsLoss
}

var afterLossCount = regexp.MustCompile(`^(.*? lost(?:` + permittedLoss + `)?)[.:].*`)

// faultsInEvents returns the faults that the report need not list, because its events show them.
func (o *outcome) faultsInEvents() promise.Faults {
	if o.faultsInStory != nil {
		return o.faultsInStory
	}
	return o.Briefs[o.fails[0].Text].Faults
}

// passText returns what a run without a failure has printed and done.
func (o *outcome) passText() string {
	virtual := ms(clock.Instant(o.result.Virtual))
	last := fmt.Sprintf("pass: %d records written, %v, %s of virtual time, hash %#016x", o.Written, o.script.tally, virtual, o.result.Hash)
	if !o.live {
		last = engineLimits(o.result.Plan.Engine, o.result.Notes) +
			fmt.Sprintf("pass: %d records acknowledged, %d delivered, %v, %v of virtual time", o.result.Acked, o.result.Delivered, o.script.tally, virtual)
	}
	return escape.Text(strings.Join(slices.Concat(o.lines, o.output, []string{last}), "\n"))
}

// codesOf returns the codes of one of the run's failures. Those that the test reports itself have none.
func (o *outcome) codesOf(f failure) []string {
	switch {
	case f.Key == losslessKey:
		return o.LossCodes
	case checks.RuleTitle(f.Key) != f.Key:
		return []string{f.Key}
	}
	return o.Briefs[f.Text].Codes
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

// faults counts and lists the faults of a failure. used is shrinking.runs.
func (o *outcome) faults(before, used int) string { return o.faultsExcept(before, used, nil) }

// faultsExcept is faults, but does not list those that are shown already.
func (o *outcome) faultsExcept(before, used int, shown promise.Faults) string {
	n := len(o.struck())
	if n == 0 && (before == 0 || used <= 0) {
		return "0 faults injected\n"
	}
	head := phrase.Count(n, "fault") + " injected"
	if used > 0 && n < before {
		head += fmt.Sprintf(" (shrunk from %d in %s)", before, phrase.Count(used, "run"))
	}
	others := xslices.Filter(o.script.story, func(f promise.Fault) bool {
		return !slices.ContainsFunc(shown, func(s promise.Fault) bool { return s.At == f.At && s.Text == f.Text })
	})
	left := xslices.Count(others, func(f promise.Fault) bool { return f.Own >= 0 })
	switch isLong := n > fewFaults && !(o.live && testing.Verbose()); {
	case left == 0:
		return head + "\n"
	case isLong && o.live && used <= 0 && (!o.repeats || o.endsTest()):
		return head + "; go test -v lists them\n"
	case isLong && used < 0:
		return head + ", not shrunk; the replay command lists them, and shrinks them if you remove SIM_SHRUNK\n"
	case isLong && o.live && used > 0 && n >= before:
		return fmt.Sprintf("%s; shrinking removed none in %s, and go test -v lists them\n", head, phrase.Count(used, "run"))
	case left < n:
		head += "; not shown above"
	}
	return head + ":\n" + o.script.faultList(others)
}

// reduced says which sizes shrinking has made smaller.
func (o *outcome) reduced(sizes []size) string {
	var all []string
	for _, z := range o.script.sizes {
		i := slices.IndexFunc(sizes, func(x size) bool { return x.what == z.what })
		if i < 0 || sizes[i].n >= z.n {
			continue
		}
		if name, ok := strings.CutPrefix(z.what, copiesKey+" "); ok {
			all = append(all, fmt.Sprintf("%s of %s instead of %d", phrase.Count(sizes[i].n, "instance"), name, z.n))
		} else {
			all = append(all, fmt.Sprintf("Count(%d) = %d", z.n, sizes[i].n))
		}
	}
	if len(all) == 0 {
		return ""
	}
	return "shrunk: the replay uses " + strings.Join(all, ", ") + "\n"
}

// fewFaults is the number of faults that are printed even if they were not shrunk.
const fewFaults = 3

// fewLines is the number of lines of the service's output in a report.
const fewLines = 10

// access lists the same clients in the report of a failure, unless its message has them.
func (o *outcome) access() (text string) {
	for _, r := range o.result.Restricted {
		if !strings.Contains(o.fails[0].Text, r.String()) {
			text += "access: " + r.String() + "\n"
		}
	}
	return text
}

// clockNotes returns the lines of a failure's report about such a call.
func (o *outcome) clockNotes() (text string) {
	for _, gap := range xslices.Filter(o.Gaps, func(s verdict.Shortfall) bool { return s.Subject == realClock }) {
		text += "note:   this may be the cause: " + gap.Text + "\n"
	}
	return text
}

func (o *outcome) realServers() string {
	return "the run uses " + strings.Join(o.outside[:min(len(o.outside), 3)], ", ") + ", outside the simulation. " + realServerText
}

// storyText returns a story in at most n lines. If it leads the report, it also gets the run's faults, unless they are many.
func (o *outcome) storyText(s explain.Story, n int, leadsReport bool) string {
	cause, fix := promise.Labelled("cause", s.Why), promise.Labelled("fix", strings.TrimSuffix(s.Should, "."))
	s = s.Short(n - strings.Count(cause+fix, "\n"))
	if planned := o.struck(); leadsReport && len(planned) <= promise.MostNeeded {
		// The story tells a compound fault that it blames in the right order with the other events of that instant.
		isUntold := func(f promise.Fault) bool {
			return len(o.script.steps.Of(f)) == 0 || !slices.ContainsFunc(s.Steps, func(x explain.Step) bool { return x.At == f.At })
		}
		s, o.faultsInStory = s.WithFaults(o.script.faultSteps(xslices.Filter(planned, isUntold))), planned
	}
	if leadsReport {
		o.leading = s
	}
	return strings.TrimPrefix(cause+promise.Steps(s.Steps)+fix, "\n") + "\n"
}
