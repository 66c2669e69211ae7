package overview

import (
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/page"
	"trial/sim/report"
	"trial/sim/report/timeline"
	"trial/sim/service/promise"
	"trial/sim/service/text"
)

// Evidence is what the runs have shown, and only the page needs. The report of a shard carries it as JSON.
type Evidence struct {
	Runs    []Run   `json:"runs,omitempty"`
	Stories []Story `json:"stories,omitempty"`
	// Occurred has what the runs have shown of accepted mistakes.
	Occurred []Accepted `json:"occurred,omitempty"`
	// Planned has the names of the situations that the search has meant to try.
	Planned []string `json:"planned,omitempty"`
	// Handlers has the source of those that have not run. Their titles are as in billing.py:41.
	Handlers []timeline.Excerpt `json:"handlers,omitempty"`
	// Select has the words before and after the name of a situation in the command that tries it.
	Select [2]string `json:"select,omitzero"`
}

// Run is what one run has shown.
type Run struct {
	Name string `json:"name"`
	// State counts only in a trial without situations.
	State      State         `json:"state"`
	Why        string        `json:"why,omitempty"` // it has not passed
	Faults     []Step        `json:"faults,omitempty"`
	Checked    int           `json:"checked,omitempty"` // records
	Exits      int           `json:"exits,omitempty"`   // of programs, without a fault
	Standstill time.Duration `json:"standstillNs,omitempty"`
	Command    string        `json:"command,omitempty"`
}

// These limit the size of a page. Beyond mostRuns it gets only the runs that have not passed. The limits of timelines
// hold for the warnings, and again for the stories that are Single.
const mostRuns, mostTimelines, mostTimelineBytes = 5000, 20, 3 << 20

// AddRun adds a run. It replaces an earlier one of the same name, unless only that one has failed.
func (e *Evidence) AddRun(x Run) {
	if len(e.Runs) >= mostRuns && x.State == Passed {
		return
	}
	old := xslices.FindOrAdd(&e.Runs, x, func(old *Run) bool { return old.Name == x.Name })
	if old.State == Passed || x.State != Passed {
		*old = x
	}
}

// HasRoom reports whether a further warning, or a further failure, may have a timeline.
func (e *Evidence) HasRoom(warning bool) bool {
	count, size := 0, 0
	for _, s := range e.Stories {
		if s.Warning == warning {
			count, size = count+min(len(s.Timeline), 1), size+len(s.Timeline)
		}
	}
	return count < mostTimelines && size < mostTimelineBytes
}

// With returns the evidence of several shards. Each may be nil.
func (e *Evidence) With(others ...*Evidence) *Evidence {
	sum := &Evidence{}
	for _, part := range append([]*Evidence{e}, others...) {
		if part == nil {
			continue
		}
		for _, x := range part.Runs {
			sum.AddRun(x)
		}
		for _, s := range part.Stories {
			xslices.FindOrAdd(&sum.Stories, s, func(old *Story) bool {
				return old.Headline == s.Headline && old.Single == s.Single && slices.Equal(old.Rows, s.Rows)
			})
		}
		for _, a := range part.Occurred {
			sum.joinAccepted(a)
		}
		sum.Planned, sum.Handlers, sum.Select = append(sum.Planned, part.Planned...), append(sum.Handlers, part.Handlers...), part.Select
	}
	return sum
}

// StepsOf returns the faults of a run, without those that follow from others.
func StepsOf(faults promise.Faults) (list []Step) {
	for _, f := range faults {
		if !f.Implied {
			list = append(list, Step{At: time.Duration(f.At).Microseconds(), Text: text.Fault(f)})
		}
	}
	return list
}

func stepsOfEvents(list []promise.Event) []Step {
	return xslices.Map(list, func(e promise.Event) Step { return Step{e.At.Microseconds(), e.Text, e.Wrong, e.Kind, e.Machine} })
}

// StoryOf returns the story of a broken promise.
func StoryOf(f *promise.Failure) Story {
	return Story{Promise: f.Promise, Headline: f.Title(), Cause: f.Reason, Expected: f.Expected, Actual: f.Actual,
		Intro: f.Intro, Steps: stepsOfEvents(f.Events), Should: f.Advice.Text, Facts: f.Remarks(),
		Kind: string(f.Kind), Subject: f.Subject, CauseCode: f.Code}
}

// StoryOfText returns the story of a failure of which only the printed text is known.
func StoryOfText(text string) Story {
	headline, further := promise.Lines(text)
	s := Story{Headline: headline}
	s.AddText("Details", further...)
	return s
}

// StoryOfWarning returns the story of a warning that has no events.
func StoryOfWarning(w report.Warning) Story {
	s := StoryOfText(w.Headline)
	s.Warning, s.Kind, s.Subject = true, w.Code, w.Subject
	s.AddText("Details", w.Details...)
	s.AddCommand("Replay", w.Replay)
	return s
}

// LabelledOf returns the lines that have a label.
func LabelledOf(lines report.Lines) (list []Labelled) {
	for _, l := range lines {
		if l.Label != "" {
			list = append(list, Labelled{strings.ToUpper(l.Label[:1]) + l.Label[1:], l.Text, l.Code})
		}
	}
	return list
}

// AddText adds some lines, unless they are empty.
func (s *Story) AddText(label string, lines ...string) {
	if text := strings.Trim(strings.Join(lines, "\n"), "\n"); text != "" {
		s.Texts = append(s.Texts, Labelled{Label: label, Text: text})
	}
}

// AddCommand adds a command, unless it is empty.
func (s *Story) AddCommand(label, command string) {
	if command != "" {
		s.Commands = append(s.Commands, Labelled{Label: label, Text: command})
	}
}

// SetTimeline takes the data of a timeline page. Any other content leaves the story without a timeline.
func (s *Story) SetTimeline(html []byte) { s.Timeline = page.TimelineData(html) }
