package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"trial/checks"
	"trial/internal/cli"
	"trial/internal/report/failure"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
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
	// (docs/reference/rules.md).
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

// textReport prints each failure at once, and a summary at the end. It keeps sums only, so that any
// number of seeds can run.
type textReport struct {
	out      *cli.Screen
	progress *cli.Progress
	opts     scenario.Options
	verbose  bool
	planned  int // seeds
	broken   []failure.Feature

	plan       plan.Plan // of the first seed
	seeds      int
	failed     int
	total      run.Result
	verdicts   map[run.Verdict]int
	losses     []lossCause // by loss case
	duplicates []lossCause // by the bug of Kafka's client
	unmarked   []lossCause // by effect, of transactions without a marker (case T)
	suspended  []lossCause // at most one: the seeds with suspended rules
	idle       []lossCause // by rule, the seeds in which it checked nothing

	suspendedRules []string

	sum     failure.Summary
	excused int // seeds that pass with accepted failures
	lossy   int // seeds that violate L3

	durability durability   // only in mode lossless
	firsts     []run.Result // on Trial's own engine, the first failure of each rule
	further    int          // its other failures

	fewest, most int32 // brokers in a plan
	had          subjectsOfPlans
}

func (r *textReport) seed(t timed) {
	r.add(&t.Result)
	t.addTo(&r.sum)
	if t.Failed() {
		r.failed++
		r.progress.Clear()
	}
	switch {
	case !t.Failed():
	case t.Plan.Engine == nil && !r.verbose:
		r.printFailedSeed(&t.Result)
	case t.Described() && t.Verdict == run.Failed && len(t.Violations) > 0 && !r.verbose: // shrink reports its kinds
		if r.failed == 1 {
			r.out.Say(4, "seed "+shortSeed(t.Plan.Seed)+"  "+r.out.Verdict("fail: rule "+checks.RuleTitle(t.First())))
		}
	default:
		r.keepFirst(&t.Result)
		r.out.Say(4, "seed "+shortSeed(t.Plan.Seed)+"  "+r.out.Verdict(t.Sentence()))
		verbs := []string{"replay", "explain", "shrink"}
		if t.Described() { // this command does the other two
			verbs = verbs[:1]
		}
		if t.overruled { // its plan is among the logs
			verbs = nil
		}
		for _, verb := range verbs {
			r.replay(2, verb, t.Plan.Seed)
		}
		printLogs(r.out, "  ", &t.Result)
	}
	r.progress.Set(r.seeds, failures(r.failed))
}

func (r *textReport) shrink(ctx context.Context, within time.Duration, progress io.Writer) {
	r.explainFirsts(ctx, progress)
	if r.sum.Kinds() == 0 {
		return
	}
	fmt.Fprintf(progress, "simrun: shrinking %s; Ctrl-C prints the report at once\n", kinds(r.sum.Kinds()))
	short := (*failure.Report).Brief
	shrinkFailures(ctx, &r.sum, within, func(f *failure.Report) {
		o := saveFailure(f)
		if !r.verbose {
			o.text, short = short(f), (*failure.Report).Head // the replay of a further kind tells its story
		}
		o.print(r.out)
	})
	r.out.Say(0, "")
}

// failures describes the number of failures for a report of progress.
func failures(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("%d failed", n)
}

// shortSeed returns a seed as it is printed for people.
func shortSeed(seed uint64) string { return fmt.Sprintf("%#x", seed) }

// replay prints the command that runs a seed again, or shrinks its plan.
func (r *textReport) replay(indent int, verb string, seed uint64) {
	r.out.Command(indent, verb, cli.Command(scenario.ReplayLine(verb, seed, r.opts)))
}

// add adds the result of one seed to the sums.
func (r *textReport) add(t *run.Result) {
	brokers := t.Plan.Brokers
	if t.Plan.UsesZooKeeper() {
		brokers = int32(len(t.Plan.Hosts()))
	}
	if r.seeds++; r.seeds == 1 {
		r.plan, r.verdicts, r.fewest = t.Plan, map[run.Verdict]int{}, brokers
	}
	r.fewest, r.most = min(r.fewest, brokers), max(r.most, brokers)
	for _, note := range t.Notes {
		r.total.Notes = xslices.AppendNew(r.total.Notes, note)
	}
	r.verdicts[t.Verdict]++
	r.had.add(t)
	r.durability.add(t)
	if !t.Failed() && t.Accepted != nil {
		r.excused++
	}
	if slices.Contains(t.Rules(), "L3") {
		r.lossy++
	}
	r.total.Events += t.Events
	r.total.Virtual += t.Virtual
	r.total.Acked += t.Acked
	r.total.AckedOne += t.AckedOne
	r.total.SentZero += t.SentZero
	r.total.Delivered += t.Delivered
	r.total.Faults += t.Faults
	r.total.Blackouts += t.Blackouts
	r.total.Skipped += t.Skipped
	r.total.Elections += t.Elections
	r.total.ISRChanges += t.ISRChanges
	r.total.Activity.Add(t.Activity)
	r.total.Evaluations = checks.MergeEvaluations(r.total.Evaluations, t.Evaluations)
	r.total.Excused.Add(t.Excused)
	for _, rule := range checkedNothing(t) {
		r.idle = addCause(r.idle, rule, 0, t.Plan.Seed)
	}
	if rules := t.LogStates.Suspended(); rules != nil {
		r.suspended, r.suspendedRules = addCause(r.suspended, "", 0, t.Plan.Seed), xslices.Union(r.suspendedRules, rules)
	}
	for _, l := range t.Losses {
		r.losses = addCause(r.losses, l.Case, l.Lost, t.Plan.Seed)
	}
	for _, a := range t.Allowed {
		if a.Bug != "" && a.What == "duplicated" {
			r.duplicates = addCause(r.duplicates, a.Bug, a.Count, t.Plan.Seed)
		}
		if a.Case == checks.CaseMissingMarker {
			r.unmarked = addCause(r.unmarked, a.What, a.Count, t.Plan.Seed)
		}
	}
}

func (r *textReport) end(wall time.Duration) {
	r.printSeeds(wall)
	if r.seeds < r.planned && r.failed+len(r.broken) > 0 {
		r.out.Say(4, fmt.Sprintf("not run: %d of %s; --seeds %d runs all", r.planned-r.seeds, times(r.planned, "seed"), r.planned))
	}
	printFeatures(r.out, r.broken)
}

func (r *textReport) printSeeds(wall time.Duration) {
	if r.seeds == 0 {
		r.out.Say(0, "no seed finished")
		return
	}
	total := &r.total
	var words []string
	for _, v := range []run.Verdict{run.Pass, run.Failed, run.Stuck, run.Empty, run.Nondeterministic, run.Exhausted} {
		if n := r.verdicts[v]; n > 0 {
			words = append(words, fmt.Sprintf("%d ", n)+r.out.Verdict(string(v)))
		}
	}
	if r.excused > 0 {
		words[0] += fmt.Sprintf(" (%d with accepted failures)", r.excused)
	}
	p := &r.plan
	if p.Engine.IsEnsemble() {
		r.endEnsemble(strings.Join(words, ", "), wall)
		return
	}
	brokers := fmt.Sprint(r.fewest)
	if r.most > r.fewest {
		brokers += fmt.Sprintf(" to %d", r.most)
	}
	r.out.Say(4, fmt.Sprintf("%s of %d seeds: %s brokers, scenario %s, mode %s, %v each",
		strings.Join(words, ", "), r.seeds, brokers, p.Scenario, p.Mode, p.For))
	if len(r.opts.Set) > 0 {
		r.printList("pinned by --set", p.Pinned(), ", ")
		r.printList("left out for that", scenario.LeftOut(p), ", ")
	}
	if !r.verbose {
		r.printBrief()
		return
	}
	if p.Engine != nil {
		r.out.Say(4, fmt.Sprintf("  engine %s, %d rounds in all", p.Engine.Name, r.seeds*scenario.RoundsIn(p.For-p.Engine.Delay())))
	}
	r.out.Say(4, fmt.Sprintf("  %s virtual in %.1fs, %s events", (time.Duration(total.Virtual)).Round(time.Second), wall.Seconds(), group(total.Events)))
	r.out.Say(4, fmt.Sprintf("  %s faults injected (%s skipped)", group(total.Faults), group(total.Skipped)))
	r.printChecked()
	r.out.Say(4, fmt.Sprintf("  %s records acknowledged, %s delivered; %s power failures of brokers", group(total.Acked), group(total.Delivered), group(total.Blackouts)))
	r.printLosses()
	r.printLossless()
	r.printDuplicates()
	r.printUnmarked()
	printEngineLimits(r.out, total.Notes, run.Unchecked(p.Engine))
	fmt.Fprint(r.out.W, r.sum.Text())
}

// lossCause sums up one kind of loss over all seeds.
type lossCause struct {
	of          string // the loss case, or what else distinguishes the kinds
	lost, seeds int64
	example     uint64
}

// addCause adds the losses of one kind in one seed.
func addCause(causes []lossCause, of string, lost int64, seed uint64) []lossCause {
	c := xslices.FindOrAdd(&causes, lossCause{of: of, example: seed}, func(c *lossCause) bool { return c.of == of })
	c.lost += lost
	c.seeds++
	return causes
}

func (r *textReport) printForbiddenLosses() {
	if r.lossy > 0 {
		r.out.Say(4, fmt.Sprintf("  in %d of %d seeds, records were lost in violation of rule L3", r.lossy, r.seeds))
	}
}

// lostNothing reports whether the runs show that no record was lost. Other rules show losses, too, and a failed run may lack its final read.
func (r *textReport) lostNothing() bool { return len(r.losses) == 0 && r.failed+r.excused == 0 }

// printLosses prints how many records were lost and why that is allowed.
func (r *textReport) printLosses() {
	r.printForbiddenLosses()
	if r.lostNothing() {
		r.out.Say(4, "  none of them was lost")
	}
	if r.plan.Mode == plan.Lossless && r.failed > 0 { // these losses are not allowed
		return
	}
	for _, c := range r.losses {
		r.out.Say(4, fmt.Sprintf("  %s in %d of %d seeds, allowed %s", c.words(&r.total), c.seeds, r.seeds, c.why()))
		for _, verb := range []string{"replay", "explain"} {
			r.replay(4, verb, c.example)
		}
	}
}

// printLossless prints what mode lossless has found, or that it would fail the losses of these runs.
func (r *textReport) printLossless() {
	switch {
	case r.plan.Mode == plan.Lossless:
		d := r.durability
		if loss := xslices.Find(r.firsts, func(f *run.Result) bool { return f.First() == run.LossRule }); loss != nil {
			d = d.without(loss.Risks) // its report has them
		}
		d.print(r.out, "  ", r.failed > 0)
	case len(r.losses) > 0 && r.plan.Engine == nil:
		r.out.Say(4, "  with --mode lossless, a lost record fails the run")
	}
}

// printDuplicates prints how many records idempotent producers wrote twice. Kafka's Java
// producer has the same weakness.
func (r *textReport) printDuplicates() {
	for _, c := range r.duplicates {
		r.out.Say(4, fmt.Sprintf("  %s records of idempotent producers were written twice in %d of %d seeds, a bug of Kafka's client (%s)",
			group(c.lost), c.seeds, r.seeds, c.of))
		r.replay(4, "replay", c.example)
	}
}

// printUnmarked prints the effect of transactions without a marker (case T).
func (r *textReport) printUnmarked() {
	for _, c := range r.unmarked {
		r.out.Say(4, fmt.Sprintf("  read_committed consumers: %s records were %s in %d of %d seeds, allowed because Kafka can leave a transaction without its own marker (loss case T)",
			group(c.lost), c.of, c.seeds, r.seeds))
		r.replay(4, "replay", c.example)
	}
}

// why continues the word "allowed".
func (c *lossCause) why() string {
	return cmp.Or(checks.LossCaseOf(c.of).Allowed, "by loss case "+c.of)
}

func (c *lossCause) words(total *run.Result) string {
	switch c.of {
	case checks.CaseAcksZero:
		return fmt.Sprintf("with acks=0, %s of %s records sent were lost", group(c.lost), group(total.SentZero))
	case checks.CaseAcksOne:
		return fmt.Sprintf("with acks=1, %s of %s acknowledged records were lost", group(c.lost), group(total.AckedOne))
	}
	return fmt.Sprintf("%s of %s acknowledged records were lost", group(c.lost), group(total.Acked))
}

// group formats 81204 as 81,204.
func group(n int64) string {
	s := fmt.Sprint(n)
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}
