package search

import (
	"context"
	"time"

	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/baseline"
)

// Executor makes runs.
type Executor interface {
	// Declare returns the faults and moments that its runs can have, and the map of the run without faults. It returns nil if it can
	// try no situation.
	Declare(calm *Outcome) (*service.Setting, *service.Map)
	// Parse returns the attempt with the faults of a file, or an error if no run can have them now.
	Parse(seed uint64, faults string) (Attempt, error)
	// Run turns an attempt into an outcome, and ends soon after ctx. Plan.Jobs goroutines call it.
	Run(ctx context.Context, a Attempt) *Outcome
	// Overtime makes a run in which the overdue stop with an index gets no kill. It returns nil unless that stop hangs.
	Overtime(ctx context.Context, a Attempt, index int, stop exits.Stop) *exits.Warning
}

// Saver is an Executor that saves time across runs.
type Saver interface {
	// AssignSpares sets Attempt.Spares in some of the next attempts.
	AssignSpares([]Attempt)
	// LastFailure returns that of the previous search with the family of its situation, or nil.
	LastFailure(calm *Outcome) (*baseline.Entry, service.Family)
	// Recall returns the outcome that Record has got in an earlier search with the same inputs, or nil.
	Recall(Attempt) *Outcome
	Record(Attempt, *Outcome)
}

// Observer reports a search. Only Doing is called by several goroutines.
type Observer interface {
	// Frame calls run for an attempt, unless the user has selected other runs.
	Frame(a Attempt, run func())
	// Ran gets each run that counts, in the order of the plan.
	Ran(*Outcome)
	// Repaired gets the warnings about a run that no entry accepts, and the ids of the entries that accept the others.
	Repaired(o *Outcome, warnings []exits.Warning, accepted []string)
	// Explain returns the texts about a failed situation. Warned follows if its failure is a warning, and again after shrinking.
	Explain(*Outcome) (headline, story, replay string)
	Warned(service.Situation, *Outcome)
	// Listed gets situations before their runs, and the number of all that are planned. That is 0 if a time limits them.
	Listed(list []service.Situation, planned int)
	// Doing gets a text for the progress, or "".
	Doing(string)
}

// Plan says what a search tries.
type Plan struct {
	Seed uint64
	// Calm, unless it is nil, is the first run. It has no faults.
	Calm      *Attempt
	Kept      []Kept
	Selection service.Selection
	Shard     service.Shard
	Seeds     Seeds
	// Then, unless it is nil, gets each run that has passed, in their order. It may return a run that it expects to fail.
	Then func(passed *Outcome) (Attempt, bool)
	// For is how long the search goes on after its situations. Corpus is the folder in which it keeps rounds, or "". History is the
	// most random rounds of a run there.
	For     time.Duration
	Corpus  string
	History int
	// MayKill says that generated faults include kills, and that a run repeats exactly. Only then are windows tried.
	MayKill bool
	// CostlyStarts says that a cold restart costs more than the rest of a run.
	CostlyStarts bool
	// HasDeadline is set with the guarantee within. Before version 3, such tests ran no scenario that lifts the deadline.
	HasDeadline bool
	// OnlyList ends the search after Calm. No verdict is green then.
	OnlyList bool

	// Trial is the name in entries. Mistakes has those of the file, and Offered those of earlier reports.
	Trial             string
	Mistakes, Offered baseline.List
	// Given is the name by which entries list given faults; "" for drawn ones. Replays says that they repeat a failure.
	Given   string
	Replays bool
	// Reruns says that a test framework repeats a failure. Unlike a replay, that run heeds the accepted mistakes.
	Reruns bool
	// Hide, unless it is nil, removes secrets from a text.
	Hide func(string) string

	// KeepGoing continues after a failure under faults. Baseline also spends runs on complete offers.
	KeepGoing, Baseline bool
	Jobs                int
	ShrinkRuns          int
	// OnlyEntries shrinks a failure only if its faults have several families, because an entry depends on those.
	OnlyEntries bool
}

// Seeds are the runs with random or given faults.
type Seeds struct {
	// Draw returns the run with an index.
	Draw func(i int) Attempt
	// Count runs are planned, and a pass needs Least of them. More follow until the time For has passed.
	Count, Least int
	For          time.Duration
}

func (p *Plan) hide(text string) string {
	if p.Hide == nil {
		return text
	}
	return p.Hide(text)
}
