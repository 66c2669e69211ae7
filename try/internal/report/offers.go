package report

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
	"trial/sim/verdict"
)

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
	if o.entry.Kind != "" {
		about = cmp.Or(o.entry.Known, strings.Join(xslices.Map(o.entry.Situations, service.Title), ", "), o.entry.Sentence())
	}
	return o.Accept + "  # " + strings.Join(strings.Fields(about), " ")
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

// OfferGaps offers each coverage gap of a report that has its verdict, and reports whether there is any.
func (r *Report) OfferGaps(trial string) bool {
	if r.options.Artifacts == "" || len(r.Shortfalls) == 0 { // a trial without a verdict shows none
		return false
	}
	for _, s := range r.unaccepted {
		r.Offer(baseline.OfShortfall(trial, s), true)
	}
	r.writeOffers()
	return true
}

// OfferMerged writes the offers of a merged report, so that their commands need no file of a shard. o has its folder and the command.
func (r *Report) OfferMerged(trial string, o Options) {
	for _, x := range append([]*Report{r}, r.Others...) {
		x.options.Artifacts, x.options.Line, x.home, x.OfferGap = o.Artifacts, o.Line, r.home, r.OfferGap
		x.writeOffers()
	}
	r.OfferGaps(trial)
	r.OfferAll(service.Shard{}, r.KeptGoing || r.Strict)
}

// OfferAll saves the offers of a concluded report and of its Others in one file, or removes that of an earlier trial. If isShown,
// the report gets the command that accepts them all.
func (r *Report) OfferAll(shard service.Shard, isShown bool) {
	if r.options.Artifacts == "" {
		return
	}
	all := baseline.Offer{All: slices.Clone(r.entries), Gap: r.OfferGap} // the command of one shard has only its own scenarios
	for _, own := range append([]*Report{r}, r.Others...) {
		for _, o := range own.Offers {
			if o.entry.Kind != "" && r.entryOfShards(o.entry.ID()) == nil {
				all.All = append(all.All, o.entry)
			}
		}
	}
	file := baseline.FileOfAll(r.options.Artifacts, shard)
	_ = os.Remove(file) // most trials have left none
	if len(all.All) > 0 && r.save(all, file) && isShown && (len(all.All) > 1 || r.spec == nil) {
		r.AcceptAll = r.simrun("accept", file, baseline.ReasonPlaceholder)
	}
}

func (r *Report) entryOfShards(id string) *baseline.Entry {
	return xslices.Find(r.entries, func(e *baseline.Entry) bool { return e.ID() == id })
}

// save writes a file for simrun keep and accept. If that fails, nothing gets accepted, so the verdict stays.
func (r *Report) save(o baseline.Offer, file string) bool {
	o.Folder = r.home
	err := o.Write(file)
	if err != nil {
		r.Notes = append(r.Notes, verdict.Notef(writeFailed, "cannot write the file for simrun keep and accept: %v", err))
	}
	return err == nil
}

// writeOffers writes the files of the offers, and gives these their commands.
func (r *Report) writeOffers() {
	for i := range r.Offers {
		o := &r.Offers[i]
		if o.entry.Kind == "" { // the shard's own commands stay
			continue
		}
		file, offer := baseline.FileOf(r.options.Artifacts, o.entry), baseline.Offer{Entry: o.entry}
		if o.entry.Kind != baseline.Incomplete { // a gap belongs to no scenario
			offer.Gap = r.OfferGap
		}
		if !r.save(offer, file) {
			r.Offers = nil
			return
		}
		o.Accept = r.simrun("accept", file, baseline.ReasonPlaceholder)
		if !o.entry.FailsNoRun() {
			o.Keep = r.simrun("keep", file)
		}
	}
	r.joinExitOffers()
}

// joinExitOffers gives the exits of a service, which share a warning, one command that accepts them all.
func (r *Report) joinExitOffers() {
	for i, o := range r.Offers {
		isAlike := func(x Offer) bool {
			return x.Warning && x.entry.Kind == promise.Symptom(exits.NeedlessExit) && x.entry.Service == o.entry.Service
		}
		alike := xslices.Filter(r.Offers, isAlike)
		if !isAlike(o) || len(alike) < 2 {
			continue
		}
		file := baseline.FileOfGroup(r.options.Artifacts, alike[0].entry)
		all := baseline.Offer{Gap: r.OfferGap, All: xslices.Map(alike, func(x Offer) baseline.Entry { return x.entry })}
		if r.save(all, file) { // otherwise each keeps its own command
			r.Offers[i].together = fmt.Sprintf("%s  # %d kinds of exits of %s", r.simrun("accept", file, baseline.ReasonPlaceholder), len(alike), o.entry.Service)
		}
	}
}

// simrun returns a command line of the program that runs the trial.
func (r *Report) simrun(args ...string) string {
	return strings.TrimSuffix(r.options.Line.Command, " try") + " " + r.hide(escape.ShellLine(args))
}

// shortfallCommands returns the commands that accept the shortfalls.
func (r *Report) shortfallCommands() []string {
	return xslices.Map(xslices.Filter(r.Offers, func(o Offer) bool { return o.entry.Kind == baseline.Incomplete }), Offer.commented)
}
