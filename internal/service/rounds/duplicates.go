package rounds

import (
	"slices"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/service"
	"trial/internal/service/exits"
	"trial/internal/service/promise"
	"trial/internal/verdict"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// Disturbances has what may justify a duplicate. It implements promise.Disturbances.
type Disturbances struct {
	Faults FaultLog
	Exits  []time.Duration // of processes that no fault has ended
}

// Duplicates returns the warnings about the avoidable duplicates of a check that is not broken. statements are those of a database
// that the tap does not see.
func (d Disturbances) Duplicates(b *promise.Check, w *promise.Witness, statements []*wiretap.Statement) []exits.Warning {
	return xslices.Map(b.Surplus(w, d, statements), func(x promise.Surplus) exits.Warning {
		return exits.Warning{Kind: exits.Duplicates, Service: x.Service, Subject: x.Subject(), Headline: x.Headline, At: x.At, Stack: x.Details}
	})
}

func (d Disturbances) between(from, to time.Duration) FaultLog {
	return xslices.Filter(d.Faults, func(f loggedFault) bool { return f.from <= to && from <= f.to && !service.IsShape(f.Fault) })
}

// changesLoad reports whether an event changes only the records that are sent.
func changesLoad(f loggedFault) bool {
	return service.IsEvent(f.Fault) && !service.OfPlatform(f.Fault) && !service.ChangesClocks(f.Fault)
}

// Any implements promise.Disturbances.
func (d Disturbances) Any(from, to time.Duration, ofLoad bool) bool {
	return slices.ContainsFunc(d.Exits, func(at time.Duration) bool { return from <= at && at <= to }) ||
		slices.ContainsFunc(d.between(from, to), func(f loggedFault) bool { return ofLoad || !changesLoad(f) })
}

// HitOthers implements promise.Disturbances.
func (d Disturbances) HitOthers(except []string, from, to time.Duration) bool {
	isOther := func(node string) bool {
		return !slices.Contains(except, node) && !slices.Contains(except, promise.ServiceOf(node))
	}
	return slices.ContainsFunc(d.between(from, to), func(f loggedFault) bool { return !service.IsEvent(f.Fault) && slices.ContainsFunc(f.nodes, isOther) })
}

// OutputNotes returns promise.Check.OutputNotes. Another outcome needs no action, so only a verbose report shows it.
func OutputNotes(b *promise.Check, whyIncomplete string) []verdict.Note {
	return xslices.Map(b.OutputNotes(whyIncomplete), func(x promise.Remark) verdict.Note {
		return verdict.Note{Code: string(x.Code), Text: x.Text, Verbose: x.Code == promise.OtherOutcome}
	})
}

// Warning returns a suspicion as a warning of some kind, or none for nil.
func Warning(kind exits.Kind, x *promise.Suspicion) []exits.Warning {
	if x == nil {
		return nil
	}
	return []exits.Warning{{Kind: kind, Service: x.Service, Subject: x.Subject, Headline: x.Headline, At: x.At, Stack: x.Details}}
}

// Hinder implements promise.Disturbances. A rebalance, a backlog and slow responses are the conditions that a member must cope with.
func (d Disturbances) Hinder(machine string, from, to time.Duration) bool {
	isPeer := func(node string) bool {
		return node != machine && promise.ServiceOf(node) == promise.ServiceOf(machine)
	}
	return slices.ContainsFunc(d.between(from, to), func(f loggedFault) bool {
		rebalances := (f.Action == faults.Stop || f.Action == faults.Kill) && len(f.nodes) > 0 && xslices.Count(f.nodes, isPeer) == len(f.nodes)
		return !changesLoad(f) && !rebalances && !(f.Action == faults.Slow && f.By <= clock.Second/2)
	})
}
