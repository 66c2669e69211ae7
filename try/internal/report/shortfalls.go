package report

import (
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/coverage"
	"trial/sim/verdict"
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

// hide returns a text without secrets. A merged report has no spec, and its shards have hidden them.
func (r *Report) hide(text string) string {
	if r.spec == nil {
		return text
	}
	return r.spec.Hide(text)
}
