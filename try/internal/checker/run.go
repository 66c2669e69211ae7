package checker

import (
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/service/sequence"
	"trial/sim/service/spec"
	"trial/try/internal/ruling"
)

// Run has the observations that all checkers share.
type Run struct {
	sequence.Run
	Spec   *spec.Spec
	Begins []time.Duration // of the first records, and of each round
	// LastRoundWith has the latest round that has had a fault, by its kind and by its family.
	LastRoundWith map[string]int
	OnTrial       []string      // the first machine of each service that is no dependency
	WaitLimit     time.Duration // after which missing effects were given up, or 0
	// Activity tells how far the programs have come with a promise.
	Activity func(*spec.Promise) string
}

// Round returns the number of the current round; 0 before the faults.
func (r Run) Round() int { return max(len(r.Begins)-1, 0) }

// RoundAt returns the round of a time.
func (r Run) RoundAt(at time.Duration) int {
	round := r.Round()
	for round > 0 && r.Begins[round] > at {
		round--
	}
	return round
}

// SuspendedUntil returns the end of the last round that has had a fault of p.Unless, or 0. The fault can also repeat or lose the
// records of earlier rounds. A round ends when the groups have settled, so later records must hold again.
func (r Run) SuspendedUntil(p *spec.Promise) time.Duration {
	round := 0
	for _, class := range p.Unless {
		round = max(round, r.LastRoundWith[class])
	}
	if p.ExceptsCrashes() { // a program may also crash by itself
		for _, c := range r.Surroundings.Crashes {
			round = max(round, r.RoundAt(c.At))
		}
	}
	switch round {
	case 0:
		return 0
	case r.Round():
		return r.Now + 1
	}
	return r.Begins[round+1]
}

// WhySuspended is the reason of a round with the status ruling.Suspended.
const WhySuspended = "--unless skips the guarantee under these faults"

// Book returns the account of a round in which all inputs of a promise have had one status.
func (r Run) Book(p *spec.Promise, round int, inputs promise.Records, status coverage.Status, why string) coverage.Round {
	x := coverage.Round{Promise: p, Number: round, Status: status, Why: why}
	n := xslices.Count(inputs, func(in promise.Record) bool { return r.RoundAt(in.At) == round })
	switch {
	case status.Held():
		x.Records.Checked = n
	case status == coverage.Suspended:
		x.Records.Suspended = n
	case status == coverage.Unreadable:
		x.Records.Unreadable = n
	}
	return x
}

func notWorking(code promise.Code, suspect []string, format string, args ...any) ruling.Ruling {
	return ruling.Ruling{Failure: ruling.NotWorking(code, suspect, format, args...)}
}
