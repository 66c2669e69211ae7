package report

import (
	"slices"

	"trial/internal/service"
	"trial/internal/service/baseline"
	"trial/internal/service/coverage"
	"trial/internal/verdict"
	"trial/internal/xslices"
)

// LeaveOut makes a pass incomplete, because something was asked for and not tried.
func (r *Report) LeaveOut(s verdict.Shortfall) {
	r.account.LeaveOut(s)
	r.readAccount()
}

// AddKills adds the kills of some runs. The pass of a whole trial is incomplete if none has met a step of a service.
func (r *Report) AddKills(k service.Kills) {
	r.kills.Join(k)
	r.readAccount()
}

// readAccount sets the fields that follow from the account.
func (r *Report) readAccount() {
	r.Account, r.RoundsPassed, r.unaccepted = r.account.Promises, r.account.Passed, nil
	var all []verdict.Shortfall
	switch {
	case r.Verdict != Pass:
	case r.Part != nil: // another shard may check what this one has not
		all = r.account.Gaps()
	default:
		all = append(r.account.Shortfalls(), r.kills.Shortfalls()...)
	}
	for _, s := range all {
		r.unaccepted = append(r.unaccepted, verdict.Shortfall{Code: s.Code, Subject: r.hide(s.Subject), Text: r.hide(s.Text)})
	}
	for i, a := range r.Accepted {
		if a.Gap != "" {
			others := xslices.Filter(r.unaccepted, func(s verdict.Shortfall) bool { return s.Subject != a.Gap })
			r.Accepted[i].Runs, r.unaccepted = len(r.unaccepted)-len(others), others
		}
	}
	r.Shortfalls = coverage.Texts(r.unaccepted)
}

// OfferShortfalls saves an offer for each shortfall of a report that has its verdict, and reports whether there is any.
func (r *Report) OfferShortfalls(trial string) bool {
	if r.options.Artifacts == "" {
		return false
	}
	return len(r.offerShortfalls(trial, r.spec.Dir)) > 0
}

// OfferMerged writes the offers of a merged report, so that their commands need no file of a shard. o has its folder and the command.
func (r *Report) OfferMerged(trial string, o Options) bool {
	for _, x := range append([]*Report{r}, r.Others...) {
		x.options.Artifacts, x.options.Line, x.entries, x.OfferGap = o.Artifacts, o.Line, r.entries, r.OfferGap
		x.writeOffers(r.home)
	}
	all := baseline.Offer{Folder: r.home, All: r.entries, Gap: r.OfferGap}
	if r.home != "" { // older shards cannot read such entries
		all.All = append(all.All, r.offerShortfalls(trial, r.home)...)
	}
	return r.saveAll(all, service.Shard{}) != ""
}

func (r *Report) offerShortfalls(trial, folder string) (offered baseline.List) {
	if len(r.Shortfalls) == 0 { // a trial without a verdict shows none
		return nil
	}
	for _, s := range r.unaccepted {
		e := baseline.OfShortfall(trial, s)
		file, err := baseline.WriteOffer(r.options.Artifacts, folder, e)
		if err != nil {
			r.Notes = append(r.Notes, verdict.Notef(writeFailed, "cannot write the file for simrun accept: %v", err))
			break
		}
		r.Offers = slices.DeleteFunc(r.Offers, func(ofShard Offer) bool { return ofShard.ID == e.ID() })
		r.Offers = append(r.Offers, Offer{Mistake: e.String(), Warning: true, Accept: r.simrun("accept", file, baseline.ReasonPlaceholder), entry: e})
		offered = append(offered, e)
	}
	return offered
}

// shortfallCommands returns the commands that accept the shortfalls.
func (r *Report) shortfallCommands() []string {
	return xslices.Map(xslices.Filter(r.Offers, func(o Offer) bool { return o.entry.Kind == baseline.Incomplete }), Offer.commented)
}

// hide returns a text without secrets. A merged report has no spec, and its shards have hidden them.
func (r *Report) hide(text string) string {
	if r.spec == nil {
		return text
	}
	return r.spec.Hide(text)
}
