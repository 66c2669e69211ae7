package report

import (
	"trial/internal/green"
	"trial/internal/xslices"
	"trial/sim/service"
)

// LeaveOut makes a pass incomplete, because something was asked for and not tried.
func (r *Report) LeaveOut(s green.Shortfall) {
	r.account.LeaveOut(s.Text)
	r.readAccount()
}

// AddKills adds the kills of some runs. The pass of a whole trial is incomplete if none has met a step of a service.
func (r *Report) AddKills(k service.Kills) {
	r.kills.Join(k)
	r.readAccount()
}

// readAccount sets the fields that follow from the account.
func (r *Report) readAccount() {
	r.Account, r.RoundsPassed, r.Shortfalls = r.account.Promises, r.account.Passed, nil
	switch {
	case r.Verdict != Pass:
	case r.Part != nil: // another shard may check what this one has not
		r.Shortfalls = xslices.Map(r.account.Gaps(), r.hide)
	default:
		r.Shortfalls = xslices.Map(r.account.Shortfalls(), r.hide)
		for _, s := range r.kills.Shortfalls() {
			r.Shortfalls = append(r.Shortfalls, s.Text)
		}
	}
	r.unaccepted = xslices.Map(r.Shortfalls, func(text string) green.Shortfall { return green.Shortfall{Text: text} })
}

// hide returns a text without secrets. A merged report has no spec, and its shards have hidden them.
func (r *Report) hide(text string) string {
	if r.spec == nil {
		return text
	}
	return r.spec.Hide(text)
}
