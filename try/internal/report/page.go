package report

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/report/timeline"
	"trial/sim/service"
	"trial/sim/service/overview"
	"trial/sim/service/search"
	"trial/sim/verdict"
)

// WritePage writes the page of a report that has its final verdict, beside the other files. A test always has a folder for it.
func (r *Report) WritePage(title string) {
	if r.last == nil {
		return
	}
	r.Page = r.wholeEvidence()
	if r.Part == nil { // only simrun collect reads it
		defer func() { r.Page = nil }()
	}
	dir := r.options.Artifacts
	if output := r.Artifacts["output"]; output != "" {
		dir = filepath.Dir(output)
	} else if dir == "" || r.options.Rerun == nil {
		return
	}
	html, err := r.overview(r.spec.Hide(title)).HTML()
	if err == nil {
		err = r.addArtifact(dir, situationsFile, html)
	}
	if err != nil {
		r.Notes = append(r.Notes, verdict.Notef(writeFailed, "cannot write the HTML report: %v", err))
	}
}

// addArtifact writes a file that has no secrets, and lists it in the report.
func (r *Report) addArtifact(dir, name string, content []byte) error {
	if err := saveOwn(dir, name, content); err != nil {
		return err
	}
	if r.Artifacts == nil {
		r.Artifacts = map[string]string{}
	}
	r.Artifacts[strings.TrimSuffix(name, filepath.Ext(name))] = filepath.Join(dir, name)
	return nil
}

// overview returns the page. It needs only what the JSON of a shard has.
func (r *Report) overview(title string) overview.Trial {
	t := overview.Trial{Title: title, Facts: r.pageFacts(), Result: r.result(true), Evidence: *r.Page.With(nil),
		Account: r.Account, Map: r.Map, Situations: r.Situations, Untried: r.Untried}
	t.Notes.Add("accept a coverage gap", r.shortfallCommands()...)
	t.Notes.Add("confirmation", r.confirmationsText())
	t.Stories = r.reportedStories(t.Stories)
	for i, s := range t.Stories {
		for _, o := range r.Offers {
			if o.Warning && s.Warning && len(s.Rows) > 0 && (o.entry.Situation == s.Rows[0] || slices.Contains(o.entry.Situations, s.Rows[0])) {
				t.Stories[i].AddCommand("Accept", o.Accept)
			}
		}
		t.Stories[i].AddCommand("Accept all", r.AcceptAll)
	}
	if c := r.Code; c != nil {
		t.Code = &overview.Coverage{Lines: c.Lines, LinesRun: c.LinesRun, Handlers: c.Handlers, HandlersRun: c.HandlersRun}
		for _, place := range c.NeverRun {
			source := xslices.Find(t.Handlers, func(x *timeline.Excerpt) bool { return x.Title == place })
			t.Code.NeverRun = append(t.Code.NeverRun, *cmp.Or(source, &timeline.Excerpt{Title: place}))
		}
	}
	return t
}

func (r *Report) pageFacts() (list []string) {
	if r.Part != nil {
		list = append(list, fmt.Sprint("only shard ", r.Part.Shard))
	}
	if r.Engine != "" {
		list = append(list, r.Engine)
	}
	var virtual time.Duration
	for _, s := range r.Runs {
		virtual += time.Duration(s.VirtualMs) * time.Millisecond
	}
	if r.RealTime {
		list = append(list, "in real time")
	} else if virtual > 0 {
		list = append(list, fmt.Sprint(virtual.Round(time.Second), " of virtual time"))
	}
	if r.took != nil && *r.took > 0 {
		list = append(list, fmt.Sprint("took ", r.took.Round(time.Second/10)))
	}
	return list
}

// reportedStories makes the stories agree with the text. Several shards may have told one failure.
func (r *Report) reportedStories(list []overview.Story) []overview.Story {
	for i, s := range list {
		list[i].Repeats = !slices.ContainsFunc(r.Situations, func(x service.Result) bool { return s.Warning && x.Apart() && slices.Contains(s.Rows, x.Name) })
	}
	tell := func(s overview.Story) *overview.Story {
		own := xslices.FindOrAdd(&list, s, func(old *overview.Story) bool {
			return old.Repeats && !old.Single && old.Warning == s.Warning && old.Headline == s.Headline
		})
		own.Repeats = false
		return own
	}
	for _, rep := range r.failures() {
		s := rep.story()
		tell(s).Commands = s.Commands
	}
	for _, w := range r.repairs {
		tell(overview.StoryOfWarning(search.WarningOf(w)))
	}
	return list
}

// failures returns the reports that have a story of their own.
func (r *Report) failures() []*Report {
	return xslices.Filter(append([]*Report{r}, r.Others...), func(x *Report) bool { return x.Verdict != Pass && !x.Strict })
}
