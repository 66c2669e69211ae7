package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/internal/phrase"
	"trial/internal/service"
	"trial/internal/service/baseline"
	"trial/internal/service/blame"
	"trial/internal/service/exits"
	"trial/internal/service/identity"
	"trial/internal/service/promise"
	"trial/internal/service/search"
	"trial/internal/verdict"
	"trial/internal/xslices"
)

// warning is a failure that does not fail the trial.
type warning struct {
	cause
	harm      promise.Harm
	situation *service.Result // nil unless an advisory situation has failed
	scenario  string          // the name of its run, or ""
	headline  string
	details   []string
	replay    string
}

// cause is what a run shows about the origin of a warning.
type cause struct {
	search.WarningCause
	// Facts has the coded cause and facts of an advisory situation's failure.
	Facts []promise.Remark `json:"facts,omitempty"`
	// Why is that cause in words, and NamesBug says that it ends with a known bug of a library.
	Why      string `json:"why,omitempty"`
	NamesBug bool   `json:"namesBug,omitempty"`
	// Helps is what helps on real Kafka if one of its weaknesses is the cause.
	Helps string `json:"helps,omitempty"`
}

// Warn keeps the harm, the cause and the code of a situation whose failure is only a warning.
func (r *Report) Warn(o *Run) {
	f := o.Failure
	if f == nil {
		return
	}
	if r.Harms == nil {
		r.Harms, r.causes = map[string]promise.Harm{}, map[string]cause{}
	}
	c := cause{WarningCause: search.WarningCause{Code: string(f.Kind), Service: f.Service, Subject: r.hide(f.Subject), Proven: f.Advice.Cause}}
	c.Why, c.NamesBug = r.hide(f.Reason), f.NamesBug
	for _, x := range append([]promise.Remark{{Code: f.Code, Text: cmp.Or(f.Reason, f.Headline)}}, f.Facts...) {
		if x.Code != "" {
			c.Facts = append(c.Facts, promise.Remark{Code: x.Code, Text: r.hide(x.Text)})
		}
	}
	if f.Known != nil {
		c.Known = f.Known.Name
	}
	if f.Weakness != nil {
		c.Helps = f.Advice.Text
	}
	for _, found := range findings(r.spec, f) {
		found.Situation = o.Situation.Name
		r.InCode = append(r.InCode, found)
		if p := xslices.Find(found.Places, func(p *Place) bool { return p.Role == blame.Exception }); p != nil && !found.Aside {
			c.Raised = cmp.Or(c.Raised, fmt.Sprint(p.short, ":", p.Line))
		}
	}
	name := r.hide(o.Situation.Name)
	r.Harms[name], r.causes[name] = f.Harm(), c
}

// warnings returns the warnings of the report, the most harmful first.
func (r *Report) warnings() (list []warning) {
	for _, x := range xslices.Filter(r.Situations, service.Result.Apart) {
		w := warning{cause: r.causes[x.Name], harm: identity.NoHarmShown, situation: &x, scenario: x.Name, headline: x.Why, replay: x.Replay}
		if harm, known := r.Harms[x.Name]; known {
			w.harm = harm
		}
		_, w.details = promise.Lines(strings.TrimSuffix("\n"+x.Story, "\n"))
		if w.Helps != "" {
			w.details = slices.Insert(w.details, min(len(w.details), 1), "fix: "+w.Helps) // after the cause
		}
		list = append(list, w)
	}
	for i, text := range r.Warnings {
		w := warning{harm: promise.WrongEffect}
		w.Code = string(baseline.Misplaced)
		text, w.replay, _ = strings.Cut(text, "\n  "+exits.ReplayLabel)
		w.headline, w.details = promise.Lines(text)
		if k := slices.Index(r.ofRepairs, i); k >= 0 {
			x := r.repairs[k]
			w.WarningCause, w.harm = search.CauseOfRepair(x)
			w.Subject, w.scenario = r.hide(w.Subject), r.hide(x.Scenario)
		}
		list = append(list, w)
	}
	slices.SortStableFunc(list, func(a, b warning) int { return cmp.Compare(a.harm, b.harm) })
	return list
}

// warningGroups returns the warnings by their causes. The most harmful one leads each group, and its group comes first.
func (r *Report) warningGroups() (groups [][]warning) {
	for _, w := range r.warnings() {
		own := xslices.FindOrAdd(&groups, nil, func(g *[]warning) bool { return (*g)[0].Shares(w.WarningCause) })
		*own = append(*own, w)
	}
	return groups
}

// where names the situation of the warning, or is "".
func (w warning) where() string {
	if w.situation == nil {
		return ""
	}
	return w.situation.Where()
}

func (w warning) text() string {
	text := strings.TrimPrefix(w.where()+": "+w.headline, ": ")
	if w.Known != "" { // the end of the headline names it, but the reader must know first that the service is not to blame
		text = w.Known + ": " + strings.Replace(text, " ["+w.Known+"]", "", 1)
	} else if w.NamesBug {
		text = "a known bug of the client library: " + text
	}
	return text
}

func (w warning) remark(group int) Remark {
	return Remark{Level: WarningLevel, Note: verdict.Note{Code: w.Code, Text: w.text()}, Subject: w.Subject, Service: w.Service, Cause: w.Proven,
		Harm: w.harm.Name(), At: w.Raised, Scenario: w.scenario, Facts: w.Facts, Group: group, Details: w.details, Replay: w.replay}
}

// printWarnings prints one warning for each cause, with its line of code and its replay. A verbose report has each warning with its events,
// and so has the worst one if it fails the trial.
func (r *Report) printWarnings(p *printer, isShort bool) {
	for i, group := range r.warningGroups() {
		if !isShort {
			for _, w := range group {
				p.prose(string(WarningLevel), w.text())
				w.printDetails(p)
				if w.situation != nil {
					p.history("--situations " + string(w.situation.Family) + " makes this a failure")
				}
			}
			continue
		}
		w, text := group[0], group[0].text()
		if len(group) > 1 {
			text += " (and " + phrase.Count(len(group)-1, "similar case") + ")"
		}
		p.prose(string(WarningLevel), text)
		if i == 0 && r.Strict {
			w.printDetails(p)
			continue
		}
		w.details = r.pointers(w)
		w.printDetails(p)
	}
}

// pointers returns the details of a warning that a short report keeps: its cause, and where to look in the code.
func (r *Report) pointers(w warning) (lines []string) {
	if w.Code == string(exits.HangingStop) {
		return w.details[:min(len(w.details), 3)] // the first thread, with its innermost frames
	}
	if w.Why != "" {
		lines = append(lines, "cause: "+w.Why)
	}
	if w.Helps != "" {
		lines = append(lines, "fix: "+w.Helps)
	}
	isOwn := func(f *Finding) bool {
		return w.situation != nil && f.Situation == w.scenario && !f.Aside && len(f.Places) > 0
	}
	if f := xslices.Find(r.InCode, isOwn); f != nil {
		lines = append(lines, "at: "+strings.TrimSuffix(f.Places[0].title()+": "+f.Places[0].Source, ": "))
	}
	return lines
}

func (w warning) printDetails(p *printer) {
	p.history(w.details...)
	if w.replay != "" {
		p.verbatim("  " + exits.ReplayLabel + w.replay)
	}
}
