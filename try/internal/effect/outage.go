package effect

import (
	"slices"
	"time"

	"trial/sim/service/promise"
	"trial/sim/service/sequence"
	"trial/try/internal/ruling"
)

func (f *Flow) needsEffects() bool { return sequence.NeedsEffects(f.Kind) }

// rowsEvery is the time between two queries during an outage. Each costs the start of a program.
const rowsEvery = 30 * time.Second

// Waiting returns the records that lack an effect during an outage. Rows count only if the outage is long enough for a verdict, and
// if they can be read. Otherwise Settle checks them after the outage, and fails if it cannot read them.
func (t *Tracker) Waiting() (all promise.Records) {
	t.reader.Refresh()
	isJudged := t.Outage.Deadline() > 0
	if now := t.w.Now(); isJudged && now >= t.inOutage.at+rowsEvery {
		t.inOutage = querying{at: now, err: t.query()}
	}
	t.Update()
	for _, f := range t.Flows {
		if len(f.Missing) > 0 && f.needsEffects() && (f.Rows == nil || isJudged && t.inOutage.err == nil) {
			t.exemptSuspended(t.Observe(), f)
			all = append(all, t.unfinished(f)...)
		}
	}
	return all
}

// JudgeOverdue checks the promises for the records that have waited for the whole limit of an outage. Later ones may be in work.
func (t *Tracker) JudgeOverdue() ruling.Ruling {
	t.overdue = t.w.Now() - t.Outage.Limit()
	defer func() { t.overdue = 0 }()
	return t.eachFlow(ruling.Ruling{}, func(f *Flow) ruling.Ruling {
		isOverdue := func(x promise.Record) bool { return x.At <= t.overdue }
		if !f.needsEffects() || f.Rows != nil && t.inOutage.err != nil || !slices.ContainsFunc(t.unfinished(f), isOverdue) {
			return ruling.Ruling{}
		}
		return ruling.Ruling{Failure: t.judge(f).Failure}
	})
}
