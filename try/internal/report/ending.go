package report

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service/promise"
	"trial/sim/service/text"
)

// Ending says why a run has not passed. It has no secrets.
type Ending struct {
	Headline string
	Details  string // each of its lines begins with a line feed
	Output   []string
}

// EndingOf returns the ending of one of the report's runs.
func (r *Report) EndingOf(o *Run) Ending {
	own := &Report{spec: r.spec, Rounds: r.Rounds, RoundsPassed: r.RoundsPassed}
	details := own.describeEnd(o)
	return Ending{r.spec.Hide(own.Headline), r.spec.Hide(details + findingsText(own.InCode)), own.Output}
}

// tellError returns the headline and the details of an error, which may quote the output of a program.
func (r *Report) tellError(err error) (headline, details string) {
	headline, further := promise.Lines(r.spec.Hide(err.Error()))
	return headline, (&promise.Story{Intro: further}).Details()
}

// mostRefusals is the number of refused calls that the text of a report names.
const mostRefusals = 3

// describeEnd says why a run has not passed. It returns the lines after the headline.
func (r *Report) describeEnd(o *Run) (details string) {
	var suspects []string
	var endless *linux.OutputError
	switch f := o.Failure; {
	case o.Interrupted:
		r.Headline = fmt.Sprintf("%d of %s passed so far", r.RoundsPassed, phrase.Count(r.Rounds, "round"))
		if r.Rounds == 0 {
			r.Headline = phrase.Count(r.RoundsPassed, "round") + " passed so far"
		}
		if o.Where != "" {
			details = "\n  interrupted at: " + o.Where
		}
		suspects = lastSpeaker(o.Output)
		if o.Busy != "" && !slices.Contains(suspects, o.Busy) {
			suspects = append(suspects, o.Busy)
		}
	case errors.As(o.Err, &endless):
		r.Headline, details = r.tellError(o.Err)
		suspects = []string{endless.Machine}
	case o.Err != nil:
		r.Headline, details = r.tellError(o.Err)
		suspects = lastSpeaker(o.Output)
	case len(f.Refusals) > 0:
		r.Refused, suspects = xslices.Map(f.Refusals, supervisor.Refusal.String), xslices.AppendNew(slices.Clip(f.Suspect), f.Refusals[0].Machine)
		r.Headline = "the service made a system call that the simulation does not support, so there is no verdict: " + r.Refused[0]
		for _, call := range r.Refused[1:min(len(r.Refused), mostRefusals)] {
			details += "\n  also unsupported: " + call
		}
		details += "\n  after that: " + f.Text()
		if r.spec.ComposeFiles == nil && len(r.spec.RecordImages()) == 0 {
			details += "\n  --real-time runs programs without this limit"
		}
	default:
		if r.ShrinkRuns > 0 || len(o.Faults.Planned()) <= promise.MostNeeded {
			f.TellNeeded(o.Faults)
		}
		r.Broken, r.Headline, details = breachOf(f), f.Title(), f.Details()
		r.Promise, r.Should, suspects = f.Promise, f.Advice.Text, f.Suspect
		r.InCode = append(findings(r.spec, f), r.InCode...)
		if x := f.Excerpt; x.Machine != "" {
			r.Output = lastLines(r.spec, xslices.Filter(o.Output, func(l linux.Line) bool { return x.From <= l.At && l.At <= x.To }), x.Machine)
		} else if r.Verdict == Fail && o.Rounds == 0 && suspects == nil && !f.Traced() {
			suspects = lastSpeaker(onTrial(r.spec, o.Output))
		}
	}
	r.Failure = r.Headline + details
	for _, machine := range suspects {
		r.Output = append(r.Output, lastLines(r.spec, o.Output, machine)...)
	}
	r.Seed, r.Stacks = o.Seed, o.Stacks.Summary(r.spec.Hide)
	if o.Interrupted {
		return details
	} else if !r.options.RealTime {
		r.Hash = hashText(o.Hash)
	}
	for _, f := range o.Faults {
		if f.Implied {
			continue
		}
		r.Faults = append(r.Faults, promise.When(time.Duration(f.At))+"  "+f.WithNodes())
		r.FaultSentences = append(r.FaultSentences, promise.When(time.Duration(f.At))+"  "+text.Fault(f))
	}
	return details
}
