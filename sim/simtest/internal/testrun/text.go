package testrun

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report"
	"trial/sim/report/explain"
	"trial/sim/service/causes"
	"trial/sim/service/promise"
	"trial/sim/verdict"
)

// EngineLimits returns the lines that say what a run on another engine does not show.
func EngineLimits(e *plan.Engine, notes []string) (l report.Lines) {
	if e != nil {
		l.Add("engine", e.Name+", on which these invariants are not checked: "+phrase.Ranges(run.Unchecked(e)))
		l.Add("note", notes...)
	}
	return l
}

// Printed returns the failure with an index as go test prints it. Config.WantFailure matches this text.
func (o *Outcome) Printed(i int) Failure {
	f := o.Fails[i]
	switch {
	case o.FollowsLoss(i):
		f.Text = o.BrokenClaim + " fails on the lost records"
	case i == 1 && o.RepeatsLoss(): // keep only its count and its unsafe settings
		f.Text = o.Loss.Count + o.Loss.Settings
	default:
		f.Text = cmp.Or(f.Brief, f.Text)
	}
	return f
}

// RepeatsLoss reports whether the second failure is a loss of records that the first one already explains.
func (o *Outcome) RepeatsLoss() bool {
	return len(o.Fails) == 2 && o.Fails[1].Key == LosslessKey && slices.Contains(o.Fails[0].Codes, string(causes.Acks1))
}

// FaultsInEvents returns the faults that the report need not list, because its events show them.
func (o *Outcome) FaultsInEvents() promise.Faults {
	if o.faultsInStory != nil {
		return o.faultsInStory
	}
	return o.Fails[0].Faults
}

// PassText returns what a run without a failure has printed and done.
func (o *Outcome) PassText() string {
	virtual := Millis(clock.Instant(o.Result.Virtual))
	last := fmt.Sprintf("pass: %d records written, %v, %s of virtual time, hash %#016x", o.Written, o.Script.Tally, virtual, o.Result.Hash)
	if !o.Live {
		last = EngineLimits(o.Result.Plan.Engine, o.Result.Notes).Text(report.Layout{}) +
			fmt.Sprintf("pass: %d records acknowledged, %d delivered, %v, %v of virtual time", o.Result.Acked, o.Result.Delivered, o.Script.Tally, virtual)
	}
	return escape.Text(strings.Join(slices.Concat(o.Lines, o.Output, []string{last}), "\n"))
}

// codesOf returns the codes that identify a failure, such as the rule L3. The test's own assertions have no code.
func (o *Outcome) codesOf(f Failure) []string {
	switch {
	case f.Key == LosslessKey:
		return o.Loss.Codes
	case checks.RuleTitle(f.Key) != f.Key:
		return []string{f.Key}
	}
	return f.Codes
}

// CodeLine returns the line of a report with the codes that Config.WantCode accepts, or "".
func (o *Outcome) CodeLine() string {
	var codes []string
	for i, f := range o.Fails {
		if o.isPartOfFirst(i) {
			for _, code := range o.codesOf(f) {
				codes = xslices.AppendNew(codes, code)
			}
		}
	}
	if codes == nil {
		return ""
	}
	return strings.Join(codes, ", ") + " (set Config.WantCode to expect this failure)"
}

// FaultsExcept counts the faults of a failure, and lists those that aren't shown already. used counts the runs of shrinking, or is -1
// without it.
func (o *Outcome) FaultsExcept(before, used int, shown promise.Faults) string {
	n := len(o.Struck())
	if n == 0 && (before == 0 || used <= 0) {
		return "0 faults injected\n"
	}
	head := phrase.Count(n, "fault") + " injected"
	if used > 0 && n < before {
		head += fmt.Sprintf(" (shrunk from %d in %s)", before, phrase.Count(used, "run"))
	}
	others := xslices.Filter(o.Script.Story, func(f promise.Fault) bool {
		return !slices.ContainsFunc(shown, f.Is)
	})
	left := xslices.Count(others, func(f promise.Fault) bool { return f.Own >= 0 })
	switch isLong := n > FewFaults && !(o.Live && testing.Verbose()); {
	case left == 0:
		return head + "\n"
	case isLong && o.Live && used <= 0 && (!o.Repeats || o.EndsTest()):
		return head + "; go test -v lists them\n"
	case isLong && used < 0:
		return head + ", not shrunk; the replay command lists them, and shrinks them if you remove SIM_SHRUNK\n"
	case isLong && o.Live && used > 0 && n >= before:
		return fmt.Sprintf("%s; shrinking removed none in %s, and go test -v lists them\n", head, phrase.Count(used, "run"))
	case left < n:
		head += "; not shown above"
	}
	return head + ":\n" + o.Script.faultList(others)
}

// Reduced says which sizes shrinking has made smaller.
func (o *Outcome) Reduced(sizes []Size) string {
	var all []string
	for _, z := range o.Script.Sizes {
		i := slices.IndexFunc(sizes, func(x Size) bool { return x.What == z.What })
		if i < 0 || sizes[i].N >= z.N {
			continue
		}
		if name, ok := strings.CutPrefix(z.What, CopiesKey+" "); ok {
			all = append(all, fmt.Sprintf("%s of %s instead of %d", phrase.Count(sizes[i].N, "instance"), name, z.N))
		} else {
			all = append(all, fmt.Sprintf("Count(%d) = %d", z.N, sizes[i].N))
		}
	}
	if len(all) == 0 {
		return ""
	}
	return "the replay uses " + strings.Join(all, ", ")
}

// FewFaults is the number of faults that are printed even if they were not shrunk.
const FewFaults = 3

// FewLines is the number of lines of the service's output in a report.
const FewLines = 10

// Access lists the clients that were denied or throttled, unless the message of the failure has them.
func (o *Outcome) Access() []string {
	return xslices.Filter(xslices.Map(o.Result.Restricted, run.Restriction.String), func(text string) bool { return !strings.Contains(o.Fails[0].Text, text) })
}

// ClockNotes returns the notes of a failure's report about calls that got real time.
func (o *Outcome) ClockNotes() (l report.Lines) {
	for _, gap := range xslices.Filter(o.Gaps, func(s verdict.Shortfall) bool { return s.Subject == RealClock }) {
		l.Add("note", "this may be the cause: "+gap.Text)
	}
	return l
}

// RealServers names the real servers that the run has used.
func (o *Outcome) RealServers() string {
	return "the run uses " + strings.Join(o.Outside[:min(len(o.Outside), 3)], ", ") + ", outside the simulation. " + RealServerText
}

// StoryText returns a story in at most n lines. If it leads the report, it also gets the run's faults, unless they are many.
func (o *Outcome) StoryText(s explain.Story, n int, leadsReport bool) string {
	cause, fix := report.Failure{Cause: s.Why}.Lines().Below(), report.Failure{Should: strings.TrimSuffix(s.Should, ".")}.Lines().Below()
	s = s.Short(n - strings.Count(cause+fix, "\n"))
	if planned := o.Struck(); leadsReport && len(planned) <= promise.MostNeeded {
		// The story tells a compound fault that it blames in the right order with the other events of that instant.
		isUntold := func(f promise.Fault) bool {
			return len(o.Script.Steps.Of(f)) == 0 || !slices.ContainsFunc(s.Steps, func(x explain.Step) bool { return x.At == f.At })
		}
		s, o.faultsInStory = s.WithFaults(o.Script.faultSteps(xslices.Filter(planned, isUntold))), planned
	}
	if leadsReport {
		o.Leading = s
	}
	return strings.TrimPrefix(cause+promise.Steps(s.Steps)+fix, "\n") + "\n"
}
