package overview

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/page"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/coverage"
)

// Trial is the result of a trial or of a Go test.
type Trial struct {
	Title string
	Facts []string // see Head
	report.Result
	Evidence
	Account    []coverage.PromiseAccount
	Map        *service.Map // may be nil
	Situations service.Coverage
	// Untried counts the planned situations that the budget has left out.
	Untried int
	Code    *Coverage
}

// HTML returns the page.
func (t Trial) HTML() ([]byte, error) {
	data, err := json.Marshal(t.Doc())
	if err != nil {
		return nil, err
	}
	var html bytes.Buffer
	err = page.Report(&html, data)
	return html.Bytes(), err
}

// Doc returns the data of the page.
func (t Trial) Doc() *Doc {
	t.Stories, t.Notes = t.shownStories(), slices.Clip(t.Notes)
	d := &Doc{Head: Head{t.Title, t.Facts, t.Verdict, t.Words, t.Headline, t.Gaps},
		Promises: xslices.Map(t.Account, t.promise), Stories: t.Stories, Accepted: t.accepted(), Code: t.Code}
	if len(t.Situations) > 0 {
		d.Unit = "scenario"
		d.Rows, d.Unnamed = t.situationRows()
	} else {
		d.Unit, d.Rows = "run", t.runRows()
	}
	if len(t.Runs) >= mostRuns {
		t.Notes.Add("omitted", fmt.Sprintf("after the first %d runs, this page lists only those that did not pass", mostRuns))
	}
	if pairs := t.Situations.Pairs(); pairs != nil {
		t.Notes.Add("combinations", fmt.Sprintf("%v pairs of conditions were tested together and passed", pairs))
	}
	if t.Map != nil {
		d.Services = xslices.Map(t.Map.Services, serviceOf)
		t.Notes.Add("not simulated", t.Map.NotSimulated())
	}
	if slices.ContainsFunc(d.Stories, func(s Story) bool { return s.Timeline != "" }) {
		d.Viewer = page.TimelineViewer()
	}
	d.Notes = LabelledOf(t.Notes)
	return d
}

// shownStories returns the stories, and one from the text of each warning that has none. A scenario needs a story of its own only if it
// shares its bug with others.
func (t *Trial) shownStories() []Story {
	list := xslices.Filter(t.Stories, func(s Story) bool {
		return !s.Single || slices.ContainsFunc(t.Stories, func(bug Story) bool { return !bug.Warning && len(bug.Rows) > 1 && slices.Contains(bug.Rows, s.Rows[0]) })
	})
	for _, x := range xslices.Filter(t.Situations, service.Result.Apart) {
		s := StoryOfWarning(report.Warning{Headline: x.Why + "\n" + x.Story, Replay: x.Replay})
		s.Rows = []string{x.Name}
		xslices.FindOrAdd(&list, s, func(old *Story) bool { return slices.Contains(old.Rows, x.Name) })
	}
	return list
}

func (t *Trial) promise(a coverage.PromiseAccount) Promise {
	p := Promise{Text: a.Promise, State: Unchecked}
	var parts []string
	held := a.Rounds[coverage.Checked] + a.Rounds[coverage.Partly]
	switch {
	case held > 0:
		p.State, parts = Passed, []string{"held in " + phrase.Count(held, "round") + " with faults"}
	case a.Shown(0):
		p.State, parts = Passed, []string{"held without faults"}
	}
	if a.Records.Checked > 0 {
		parts = append(parts, phrase.Count(a.Records.Checked, "record")+" checked")
	}
	for _, x := range []struct {
		status coverage.Status
		words  string
	}{{coverage.Partly, "checked only partly"}, {coverage.Suspended, "suspended"}, {coverage.Unreadable, "not readable"}, {coverage.Empty, "nothing to check"}} {
		if n := a.Rounds[x.status]; n > 0 {
			parts = append(parts, x.words+" in "+phrase.Count(n, "round"))
		}
	}
	if state, words := t.breaches(a); state != "" {
		p.State, parts = state, append(parts, words)
	}
	if parts == nil {
		parts = []string{"not checked"}
	}
	p.Checked = strings.Join(parts, "; ")
	return p
}

// breaches says where a promise was broken. The state is "" if it never was.
func (t *Trial) breaches(a coverage.PromiseAccount) (State, string) {
	words := "violated"
	if n := a.Rounds[coverage.Broken]; n > 0 {
		words += " in " + phrase.Count(n, "round")
	}
	has := func(state State) bool {
		return slices.ContainsFunc(a.Entries, func(e coverage.Entry) bool {
			x := t.Situations.Of(service.Situation{Name: e.Situation})
			return e.Status == coverage.Broken && x != nil && stateOf(*x) == state
		})
	}
	switch {
	case has(Failed) || slices.ContainsFunc(t.Stories, func(s Story) bool { return !s.Warning && s.Promise == a.Promise }):
		return Failed, words
	case has(Warned) && has(Known):
		return Warned, words + ", as a warning or an accepted failure"
	case has(Warned) || slices.ContainsFunc(t.Stories, func(s Story) bool { return s.Promise == a.Promise }):
		return Warned, words + ", as a warning"
	case a.Rounds[coverage.Broken] == 0:
		return "", ""
	case slices.ContainsFunc(t.accepted(), func(x Accepted) bool { return x.Runs > 0 }):
		return Known, words + ", as an accepted failure"
	}
	return Warned, words
}

func serviceOf(s service.Service) Service {
	as := func(label string, names []string) []Labelled {
		return xslices.Map(names, func(name string) Labelled { return Labelled{Label: label, Text: name} })
	}
	writes := "writes topic"
	if s.Transactional {
		writes = "writes in transactions"
	}
	peers := xslices.Map(s.Peers, func(p service.Peer) string { return p.Name })
	return Service{s.Name, s.Machines, slices.Concat(as("reads topic", s.Reads), as("in group", s.Groups)),
		slices.Concat(as(writes, s.Writes), as("calls", peers), as("uses volume", s.Volumes))}
}
