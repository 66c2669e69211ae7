package sequence

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
)

// NeedsEffects reports whether a record without an output violates a guarantee.
func NeedsEffects(k promise.Kind) bool { return k != promise.AtMostOnce && k != promise.InOrderByKey }

// Guarantee has the records of one guarantee, and their outputs so far.
type Guarantee struct {
	Run    Run
	Base   promise.Check   // Run.Surroundings with the guarantee's own fields
	Exempt map[string]bool // the ids for which it need not hold
	Resent promise.Records // the unusual records of the workload, which include those that it has sent again
	Within time.Duration   // that promise.Within allows
}

// Check returns a fresh check, because using one changes it.
func (g Guarantee) Check() *promise.Check {
	b := g.Base
	if len(g.Exempt) > 0 {
		b.Records = xslices.Filter(b.Records, func(x promise.Record) bool { return !g.Exempt[x.ID()] })
		b.Effects = xslices.Filter(b.Effects, func(x promise.Effect) bool { return !g.Exempt[x.ID] })
		b.Unknown = true // an output may stand for several records
	}
	g.Run.Witness.Excuse(&b, g.Run.Faults)
	g.Run.Witness.AllowResent(&b, b.Machines, g.Resent)
	if b.Kind == promise.Within && g.Run.NoDeadline {
		b.Kind = promise.AtLeastOnce
	} else if b.Kind == promise.Within {
		b.Late = cmp.Or(b.Late, fmt.Sprintf(" %v after the faults", g.Within))
	}
	return &b
}

// CompareOutputs is promise.Check.CompareOutputs. Its result belongs into Base.Compared.
func (g Guarantee) CompareOutputs(references promise.References) promise.Compared {
	return g.Check().CompareOutputs(g.Run.Witness, g.Run.Faults, g.Run.disturbances(), references)
}

// Tolerate exempts the records whose failures are tolerated, up to the first other failure, and returns their ids.
func (g *Guarantee) Tolerate(tolerates func(*promise.Failure) bool) (ids []string) {
	exempt := map[string]bool{}
	maps.Copy(exempt, g.Exempt)
	g.Exempt = exempt
	for {
		f := g.Compare().Failure()
		if f == nil || f.Record.Topic == "" || exempt[f.Record.ID()] || !tolerates(f) {
			return ids
		}
		exempt[f.Record.ID()], ids = true, append(ids, f.Record.ID())
	}
}

// Comparison is a check that has been made. One without records holds.
type Comparison struct {
	*promise.Check
	Holds bool
	run   Run
}

// Compare compares the records with their outputs.
func (g Guarantee) Compare() Comparison {
	b := g.Check()
	return Comparison{b, len(b.Records) == 0 || !b.Broken(), g.Run}
}

// Failure explains the violation, which is costly. It returns nil if the guarantee holds.
func (c Comparison) Failure() *promise.Failure {
	if c.Holds {
		return nil
	}
	return c.Explain(c.run.Witness, c.run.Faults)
}

// CrashWindows returns those of a guarantee that holds.
func (c Comparison) CrashWindows(e promise.Exposure) service.Windows {
	if !c.Holds {
		return service.Windows{}
	}
	return c.Windows(c.run.Witness, e)
}

// Lapse finds a service that no longer works although its guarantee needs no output. It returns the records that were sent after the
// faults if none of them has an output, and the early ones all have. stalled requires outputs for those that are still uncommitted;
// a service that commits the others may have filtered them.
func (g Guarantee) Lapse() (records promise.Records, stalled Guarantee) {
	log := g.Run.Log
	if len(log) == 0 {
		return nil, g
	}
	from, to := log.Span()
	early := xslices.Filter(g.Base.Records, func(x promise.Record) bool { return x.At < from })
	early = early[:len(early)/2] // the others may have been in flight
	records = xslices.Filter(g.Base.Records, func(x promise.Record) bool { return x.At >= to })
	g.Base.Kind, g.Base.Title, g.Base.MayRepeat, g.Exempt = promise.AtLeastOnce, rounds.ReplicasWork, false, nil
	g.Base.Records = slices.Concat(early, records)
	lost := g.Compare().Lost()
	if len(early) == 0 || len(lost) != len(records) || slices.ContainsFunc(lost, func(x promise.Record) bool { return x.At < to }) {
		return nil, g
	}
	g.Base.Records = slices.Concat(early, xslices.Filter(records, g.Run.Witness.Uncommitted))
	return records, g
}

// LeastTries is how many inputs in a row must fail to show that a service no longer works. A single one may be a long poll.
const LeastTries = 3
