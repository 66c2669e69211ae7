package report

import (
	"slices"
	"time"

	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/effect"
	"trial/try/internal/load"
	"trial/try/internal/result"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// PassedRun has what a report and a search need of a run that has passed. Package gob can encode it.
type PassedRun struct {
	Hash            uint64
	Virtual         time.Duration
	Jumps, Archived bool
	Rounds, Passed  int
	Faults          promise.Faults
	Skipped         []world.SkippedFault
	Seen            *service.Map
	Notes           []verdict.Note
	Limits          []linux.Note
	Gaps            []verdict.Shortfall
	Account         []passedRound
	Checks          map[string]int64
	Code            linux.Coverage
	Uninstrumented  []linux.Uninstrumented
	Load            load.Totals
	Effects         effect.Totals
	Result          result.Comparison
	Exits           []exits.Exit
	Overdue         []exits.Stop
}

// passedRound is a ruling.Round with the index of its promise.
type passedRound struct {
	Promise, Number int
	Status          coverage.Status
	Why             string
	Records         coverage.Records
}

// PassedRunOf returns the lasting form of a run.
func PassedRunOf(s *spec.Spec, o *Run) PassedRun {
	p := PassedRun{o.Hash, o.Virtual, o.Jumps, o.Archived, o.Rounds, o.Passed, o.Faults, o.Skipped, o.Seen, o.Notes, o.Limits, o.Gaps,
		nil, o.Checks, o.Code, o.Uninstrumented, o.Load, o.Effects, o.Result, o.Exits, o.Overdue}
	for _, x := range o.Account {
		if i := slices.IndexFunc(s.Promises, func(p *spec.Promise) bool { return p == x.Promise }); i >= 0 {
			p.Account = append(p.Account, passedRound{i, x.Number, x.Status, x.Why, x.Records})
		}
	}
	return p
}

// Restore completes a run that has only its input.
func (p PassedRun) Restore(s *spec.Spec, o *Run) {
	o.Outcome = world.Outcome{Hash: p.Hash, Virtual: p.Virtual, Jumps: p.Jumps, Rounds: p.Rounds, Passed: p.Passed, Faults: p.Faults,
		Skipped: p.Skipped, Seen: p.Seen, Ruling: ruling.Ruling{Notes: p.Notes, Gaps: p.Gaps}, Limits: p.Limits, Checks: p.Checks, Code: p.Code}
	o.Archived, o.Load, o.Effects, o.Result = p.Archived, p.Load, p.Effects, p.Result
	o.Exits, o.Overdue, o.Uninstrumented = p.Exits, p.Overdue, p.Uninstrumented
	for _, x := range p.Account {
		o.Account = append(o.Account, coverage.Round{Promise: s.Promises[x.Promise], Number: x.Number, Status: x.Status, Why: x.Why, Records: x.Records})
	}
}
