package sequence

import (
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux/exits"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/verdict"
)

func (r Run) audit() promise.Audit {
	return promise.Audit{Witness: r.Witness, Machines: r.Tested, Disturbances: r.disturbances}
}

func (r Run) disturbances() promise.Disturbances {
	times := xslices.Map(r.Exits, func(e promise.Crash) time.Duration { return e.At })
	return rounds.Disturbances{Faults: r.Log, Exits: xslices.Filter(times, func(at time.Duration) bool { return at >= r.Working })}
}

// AwaitCommits waits while the services seem to have stopped committing a partition, and warns if that lasts. It adds the clock to w.
func (h Host) AwaitCommits(w promise.CommitWait) []exits.Warning {
	a := h.Observe().audit()
	a.Disturbances = func() promise.Disturbances { return h.Observe().disturbances() }
	w.Now, w.Sleep = func() time.Duration { return h.Observe().Now }, h.Sleep
	stuck := a.AwaitCommits(w)
	return h.Observe().warning(exits.StuckCommit, stuck)
}

// StaleCommits warns about commits that moved a partition back. It needs no guarantee.
func (r Run) StaleCommits() []exits.Warning { return r.duplicates(r.audit().StaleCommits()) }

// Warnings reports missing outputs, avoidable duplicates, split keys, and outputs for input that no producer sent. advice is for the
// first kind, and strays and disturbed are as for promise.Check.Phantoms.
func (c Comparison) Warnings(advice string, strays []promise.Effect, disturbed time.Duration) []exits.Warning {
	r := c.run
	list := r.warning(exits.MissingOutput, c.MissingOutputs(advice))
	if c.Holds && len(r.Tested) > 0 {
		list = slices.Concat(list, r.duplicates(r.audit().Duplicates(c.Check)), r.warning(exits.SplitKey, c.SplitKey()))
	}
	return append(list, r.warning(exits.PhantomInput, c.Phantoms(r.Witness, strays, disturbed))...)
}

// Notes returns promise.Check.OutputNotes. Another outcome needs no action, so only a verbose report shows it.
func (c Comparison) Notes(whyIncomplete string) []verdict.Note {
	return xslices.Map(c.OutputNotes(whyIncomplete), func(x promise.Remark) verdict.Note {
		return verdict.Note{Code: string(x.Code), Text: x.Text, Verbose: x.Code == promise.OtherOutcome}
	})
}

func (r Run) duplicates(found []promise.Suspicion) []exits.Warning {
	return xslices.Map(found, func(x promise.Suspicion) exits.Warning { return r.warning(exits.Duplicates, &x)[0] })
}

// warning returns a suspicion as a warning of some kind, or none for nil.
func (r Run) warning(kind exits.Kind, x *promise.Suspicion) []exits.Warning {
	if x == nil {
		return nil
	}
	w := exits.Warning{Kind: kind, Service: x.Service, Subject: x.Subject, Headline: x.Headline, At: x.At, Stack: x.Details}
	if x.Committer != "" {
		w.Line = r.CommitLine(x.Committer, x.At)
	}
	if w.Line != "" {
		w.Headline += "; it commits at " + w.Line
	}
	return []exits.Warning{w}
}
