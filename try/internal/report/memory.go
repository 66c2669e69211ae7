package report

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"trial/internal/escape"
	"trial/internal/phrase"
	"trial/internal/report"
	"trial/internal/service"
	"trial/internal/service/baseline"
	"trial/internal/service/exits"
	"trial/internal/service/promise"
	"trial/internal/service/search"
	"trial/internal/verdict"
	"trial/internal/xslices"
)

// Memory is the part of a report about earlier trials, and about the limits of this one.
type Memory struct {
	Kept     []Kept            `json:"kept,omitempty"`
	Accepted []report.Accepted `json:"accepted,omitempty"`
	// Offers has the mistake of the failure, and those of the warnings.
	Offers []Offer `json:"mistakes,omitempty"`
	// AcceptAll is the command that accepts all mistakes and warnings of a search that has gone on, if there are several.
	AcceptAll string `json:"acceptAll,omitempty"`
	// OfferGap says why the offered mistakes may occur in more situations, or is "".
	OfferGap string `json:"-"`
	// FailedAgain says that the failure is that of the last trial, which has run first.
	FailedAgain bool `json:"failedAgain,omitempty"`
	// Reused counts the runs whose results are from an earlier trial.
	Reused      int   `json:"reused,omitempty"`
	BudgetEnded bool  `json:"budgetEnded,omitempty"`
	Part        *Part `json:"part,omitempty"`
	// Untried counts the planned situations that the budget has left out.
	Untried int `json:"untried,omitempty"`
	// NotRun counts those that a failure has kept from running. It is -1 if the failure came before they were listed.
	NotRun int `json:"notRun,omitempty"`
	// Strict says that the trial fails only because of its warnings or shortfalls.
	Strict bool `json:"strict,omitempty"`
}

// Kept says what has become of a kept mistake.
type Kept struct {
	Mistake string `json:"mistake"`
	Result  string `json:"result"` // as that of a situation
}

// HasFailed reports whether a run of the kept mistake has failed.
func (k Kept) HasFailed() bool { return k.Result == service.Failed }

// Offer has the commands that add a mistake to the file of the trial.
type Offer struct {
	Mistake string `json:"mistake"`
	Warning bool   `json:"warning,omitempty"`
	Keep    string `json:"keep,omitempty"`
	Accept  string `json:"accept"`
	// ID tells the mistakes of shards apart. Other reports lack it.
	ID string `json:"id,omitempty"`

	entry    baseline.Entry
	together string // the command that also accepts the other offers of its warning, or ""
}

// commented returns the command that accepts a warning, with a comment that names it.
func (o Offer) commented() string {
	about := o.Mistake
	if o.entry.Kind != "" { // the offer of an older shard has no entry
		about = cmp.Or(o.entry.Known, strings.Join(xslices.Map(o.entry.Situations, service.Title), ", "), o.entry.Sentence())
	}
	return o.Accept + "  # " + strings.Join(strings.Fields(about), " ")
}

// ExpectAccepted adds the accepted mistakes, which have not occurred yet.
func (r *Report) ExpectAccepted(list baseline.List) {
	r.Accepted = append(r.Accepted, xslices.Map(list, search.AcceptedOf)...)
	r.readAccount()
}

// CountAccepted adds a run with the accepted mistakes of some ids.
func (r *Report) CountAccepted(o *Run, ids []string) {
	for i, a := range r.Accepted {
		if !slices.Contains(ids, a.ID) {
			continue
		}
		r.Accepted[i].Runs++
		if name := o.listedAs(); name != "" {
			r.Accepted[i].Scenarios = xslices.AppendNew(a.Scenarios, name)
		}
	}
}

// PassAccepted notes that a situation has had its faults, and has not failed.
func (r *Report) PassAccepted(situation string) {
	for i, a := range r.Accepted {
		r.Accepted[i].Passed = a.Passed || service.MeansSame(a.Origin, situation)
	}
}

// AddKept adds the result of a kept mistake.
func (r *Report) AddKept(e baseline.Entry, result string) {
	r.Kept = append(r.Kept, Kept{e.String(), result})
}

// Offer adds a mistake that the user may keep or accept. Warnings with one mistake share an offer.
func (r *Report) Offer(e baseline.Entry, isWarning bool) {
	if r.options.Artifacts == "" {
		return
	}
	o := xslices.FindOrAdd(&r.Offers, Offer{Mistake: e.String(), Warning: isWarning, entry: e}, func(o *Offer) bool { return o.entry.ID() == e.ID() })
	o.entry.Join(e)
	o.Warning = o.Warning && isWarning
}

// OfferAll saves the mistakes of a concluded report and of its Others in one file, or removes that of an earlier trial.
func (r *Report) OfferAll(shard service.Shard, keptGoing bool) {
	if r.options.Artifacts == "" {
		return
	}
	all := baseline.Offer{Folder: r.spec.Dir, Gap: r.OfferGap}
	for _, own := range append([]*Report{r}, r.Others...) {
		all.All = append(all.All, xslices.Map(own.Offers, func(o Offer) baseline.Entry { return o.entry })...)
	}
	file := r.saveAll(all, shard)
	if file != "" && keptGoing && len(all.All) > 1 {
		r.AcceptAll = r.simrun("accept", file, baseline.ReasonPlaceholder)
	}
}

// saveAll replaces the file with all offers, and returns its name, or "" if there is none.
func (r *Report) saveAll(all baseline.Offer, shard service.Shard) string {
	file := baseline.FileOfAll(r.options.Artifacts, shard)
	_ = os.Remove(file) // most trials have left none
	if len(all.All) == 0 {
		return ""
	}
	err := all.Write(file)
	if err != nil { // nothing gets accepted, so the verdict stays
		r.Notes = append(r.Notes, verdict.Notef(writeFailed, "cannot write the file for simrun accept: %v", err))
		return ""
	}
	return file
}

// simrun returns a command line of the program that runs the trial.
func (r *Report) simrun(args ...string) string {
	return strings.TrimSuffix(r.options.Line.Command, " try") + " " + escape.ShellLine(args)
}

// writeOffers writes the files of the offers, and gives these their commands. dir is the folder of the trial.
func (r *Report) writeOffers(dir string) {
	for i := range r.Offers {
		o := &r.Offers[i]
		if k := slices.IndexFunc(r.entries, func(e baseline.Entry) bool { return e.ID() == o.ID }); k >= 0 {
			o.entry = r.entries[k]
		} else if o.entry.Kind == "" { // from an older shard
			continue
		}
		file := baseline.FileOf(r.options.Artifacts, o.entry)
		err := baseline.Offer{Folder: dir, Entry: o.entry, Gap: r.OfferGap}.Write(file)
		if err != nil {
			r.Notes = append(r.Notes, verdict.Notef(writeFailed, "cannot write the file for simrun keep and accept: %v", err))
			r.Offers = nil
			return
		}
		o.Accept = r.simrun("accept", file, baseline.ReasonPlaceholder)
		if !o.entry.FailsNoRun() {
			o.Keep = r.simrun("keep", file)
		}
	}
	r.joinExitOffers(dir)
}

// joinExitOffers gives the exits of a service, which share a warning, one command that accepts them all.
func (r *Report) joinExitOffers(dir string) {
	for i, o := range r.Offers {
		isAlike := func(x Offer) bool {
			return x.Warning && x.entry.Kind == promise.Symptom(exits.NeedlessExit) && x.entry.Service == o.entry.Service
		}
		alike := xslices.Filter(r.Offers, isAlike)
		if !isAlike(o) || len(alike) < 2 {
			continue
		}
		file := baseline.FileOfGroup(r.options.Artifacts, alike[0].entry)
		all := baseline.Offer{Folder: dir, Gap: r.OfferGap, All: xslices.Map(alike, func(x Offer) baseline.Entry { return x.entry })}
		if all.Write(file) == nil { // otherwise each keeps its own command
			r.Offers[i].together = fmt.Sprintf("%s  # %d kinds of exits of %s", r.simrun("accept", file, baseline.ReasonPlaceholder), len(alike), o.entry.Service)
		}
	}
}

func (r *Report) triedTexts() (list []string) {
	if r.FailedAgain {
		list = append(list, "the previous failure first, and it still fails")
	}
	if r.Part != nil {
		list = append(list, fmt.Sprintf("only shard %v; simrun collect gives the verdict for all shards", r.Part.Shard))
	}
	if r.BudgetEnded {
		list = append(list, "only "+phrase.Count(xslices.Count(r.Runs, func(s Summary) bool { return !s.Interrupted }), "run")+" before the time budget ran out")
	}
	if r.Reused > 0 {
		list = append(list, phrase.Count(r.Reused, "run")+" reused from the previous test, because no file, variable or flag changed")
	}
	return list
}

// keptText says in one line what has become of the kept mistakes. It is "" if none was tried.
func keptText(list []Kept) string {
	if i := slices.IndexFunc(list, Kept.HasFailed); i >= 0 {
		return "the regression case for " + list[i].Mistake + " fails again"
	} else if !slices.ContainsFunc(list, func(k Kept) bool { return k.Result != service.NotTried }) {
		return ""
	}
	passed := xslices.Count(list, func(k Kept) bool { return k.Result == service.Occurred })
	return fmt.Sprintf("%d of %s passed", passed, phrase.Count(len(list), "regression case"))
}
