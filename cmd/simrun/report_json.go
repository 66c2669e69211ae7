package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"trial/checks"
	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service/failure"
)

// jsonReport prints one JSON object per seed.
type jsonReport struct {
	out      io.Writer
	progress *cli.Progress
	seeds    int
	failed   int
	planned  int // seeds
	broken   []failure.Feature

	sum  failure.Summary
	held *seedJSON // the latest seed of a described engine, because the last one gets the summary
}

// seedJSON is the object for one seed. Its field names must not change, because users
// parse them.
type seedJSON struct {
	Seed       string   `json:"seed"`
	Hash       string   `json:"hash"`
	Verdict    string   `json:"verdict"`
	Rules      []string `json:"rules"`
	Reason     string   `json:"reason,omitempty"`
	Events     int64    `json:"events"`
	VirtualMs  int64    `json:"virtualMs"`
	WallMs     int64    `json:"wallMs"`
	Acked      int64    `json:"acked"`
	Delivered  int64    `json:"delivered"`
	Lost       int64    `json:"lost"`
	Duplicated int64    `json:"duplicated"`
	Faults     int64    `json:"faults"`
	Blackouts  int64    `json:"blackouts"` // number of power failures of running brokers

	Scenario string `json:"scenario"` // a replay of the seed needs it
	run.Activity
	Suspended []string `json:"suspended,omitempty"` // rules that ended early, because a log was shortened or untrusted

	Excused        checks.Excused `json:"excused,omitempty"`
	CheckedNothing []string       `json:"checkedNothing,omitempty"`

	// Failover after a crash of a leader: how often, the longest and the shortest time
	// without a leader, and the expected range if there are no other faults
	// (checks/README.md).
	Recoveries      int      `json:"recoveries,omitempty"`
	RecoverMs       int64    `json:"recoverMs,omitempty"`
	RecoverLeastMs  int64    `json:"recoverLeastMs,omitempty"`
	RecoverBoundsMs [2]int64 `json:"recoverBoundsMs"`

	Allowed map[string]int64 `json:"allowed,omitempty"` // lost, duplicated or reordered records that are allowed, by loss case

	// Only in mode lossless. Margin is the fewest brokers that had an acknowledged record and could become leader.
	Margin int          `json:"margin,omitempty"`
	Unsafe []unsafeJSON `json:"unsafe,omitempty"`

	Probes map[string]int64 `json:"probes"` // the rare situations that the run reached, with the number of times

	// Only with another engine. Logs is the directory with the logs of a failed run.
	Engine    string   `json:"engine,omitempty"`
	Unchecked []string `json:"unchecked,omitempty"`
	Notes     []string `json:"notes,omitempty"`
	Logs      string   `json:"logs,omitempty"`

	// Only with a described engine. The last seed of simrun run also has All.
	failure.Summary
	All *allSeedsJSON `json:"summary,omitempty"`

	// Only from run. Left is the number of planned seeds after this one, so collect notices an output that ends early.
	Left   int               `json:"left,omitempty"`
	Undone []string          `json:"undone,omitempty"` // why the run has no verdict
	Broken []failure.Feature `json:"broken,omitempty"`

	// Only from hunt: the plan does not come from its seed alone, and how many situations no earlier run
	// had reached.
	Changed bool `json:"changed,omitempty"`
	New     int  `json:"new,omitempty"`

	Shard string `json:"shard,omitempty"` // with hunt --shard
	Hunt  bool   `json:"hunt,omitempty"`  // so a summary must follow
}

// allSeedsJSON merges the seeds of a described engine.
type allSeedsJSON struct {
	failure.Summary
	Failures []shrunkJSON `json:"failures,omitempty"`
}

func (j *jsonReport) seed(t timed) {
	if t.Failed() {
		j.failed++
	}
	o := newSeedJSON(&t)
	o.Left, o.Undone, o.Broken = j.planned-j.seeds-1, t.facts().Undone, j.broken
	if t.Failed() && t.Logs != nil {
		if dir, err := saveLogs(defaultLogs, &t.Result); err == nil {
			o.Logs = dir
		} else {
			o.Notes = append(o.Notes, err.Error())
		}
	}
	t.addTo(&j.sum)
	j.progress.Clear()
	j.flush()
	j.held = &o
	if !t.Described() {
		j.flush()
	}
	j.seeds++
	j.progress.Set(j.seeds, failures(j.failed))
}

func (j *jsonReport) flush() {
	if j.held != nil {
		b, _ := json.Marshal(j.held) // cannot fail: the struct has only strings and integers
		fmt.Fprintf(j.out, "%s\n", b)
		j.held = nil
	}
}

func (j *jsonReport) shrink(ctx context.Context, within time.Duration, _ io.Writer) {
	if j.held != nil {
		j.held.All = &allSeedsJSON{Summary: j.sum}
		shrinkFailures(ctx, &j.sum, within, func(r *failure.Report) { j.held.All.Failures = append(j.held.All.Failures, saveFailure(r)) })
		j.flush()
	}
}

func newSeedJSON(t *timed) seedJSON {
	o := seedJSON{
		Seed: plan.SeedString(t.Plan.Seed), Hash: plan.SeedString(t.Hash), Verdict: string(t.Verdict), Rules: t.Rules(),
		Events: t.Events, VirtualMs: t.Virtual.Ms(), WallMs: t.wall.Milliseconds(), Acked: t.Acked, Delivered: t.Delivered,
		Lost: t.Lost, Duplicated: t.Duplicated, Faults: t.Faults, Blackouts: t.Blackouts,
		Scenario: t.Plan.Scenario, Activity: t.Activity, Suspended: t.LogStates.Suspended(), Summary: failure.Of(&t.Result),
		Excused: t.Excused, CheckedNothing: checkedNothing(&t.Result),
		Margin: t.Margin.Copies, Unsafe: xslices.Map(t.Risks, func(r run.Risk) unsafeJSON { return unsafeJSON(r) }),
	}
	for _, a := range t.Allowed {
		if o.Allowed == nil {
			o.Allowed = map[string]int64{}
		}
		o.Allowed[a.Case] += a.Count
	}
	if e := t.Plan.Engine; e != nil {
		o.Engine, o.Unchecked, o.Notes = e.Name, t.Unchecked, t.Notes
	}
	o.Probes = map[string]int64{}
	for _, p := range t.Probes {
		o.Probes[p.Name] = p.Hits
	}
	least, greatest := t.Plan.RecoveryBounds()
	o.RecoverBoundsMs = [2]int64{least.Ms(), greatest.Ms() + 1}
	o.Recoveries = len(t.Recoveries)
	for i := range t.Recoveries {
		ms := t.Recoveries[i].Length().Ms()
		o.RecoverMs = max(o.RecoverMs, ms)
		if i == 0 || ms < o.RecoverLeastMs {
			o.RecoverLeastMs = ms
		}
	}
	if t.Failed() {
		o.Reason = t.Sentence()
	}
	return o
}

func (j *jsonReport) end(time.Duration) {}

// unsafeJSON is a run.Risk. Its field names must not change.
type unsafeJSON struct {
	Setting string   `json:"setting"`
	Topics  []string `json:"topics,omitempty"`
	Effect  string   `json:"effect"`
	Fix     string   `json:"fix"`
}

// checkedNothing returns the rules whose checkers ran, but had nothing to check.
func checkedNothing(r *run.Result) (rules []string) {
	for _, e := range r.Evaluations {
		if e.Evaluated+e.Failed == 0 && !slices.Contains(r.Unchecked, e.Rule) {
			rules = append(rules, e.Rule)
		}
	}
	return rules
}
