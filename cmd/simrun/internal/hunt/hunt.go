package hunt

import (
	"context"
	"fmt"
	"io"
	"time"

	"trial/checks"
	"trial/cmd/simrun/explore"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/situation"
	"trial/sim/report/recording"
	"trial/sim/service/failure"
)

// Config describes a hunt.
type Config struct {
	Search   explore.Options
	Shard    int           // index of this part, from 0
	Runs     int           // number of runs; 0 for a hunt that ends after Time
	Time     time.Duration // includes the time for shrinking
	Jobs     int           // parallel runs
	Corpus   string        // directory; "" for none
	Warnings io.Writer     // gets a line for each problem with a file of the corpus
	// Check, unless it is nil, gets each result before it counts. Its error ends the hunt.
	Check func(*run.Result) error
	// Run, unless it is nil, replaces run.Run, so that tests can script the results.
	Run func(plan.Plan, run.RunOptions) run.Result
}

// Reporter learns what a hunt finds. The goroutine that calls Run makes all calls, except those of Shrinking.
type Reporter interface {
	// Ran reports a run, which has reached found new features.
	Ran(t *explore.Trial, r *run.Result, wall time.Duration, found int)
	// Found reports the first run with a kind of failure.
	Found(*Failure)
	// Progress follows each run, when the hunt has counted it.
	Progress()
	// Shrinking reports the smallest plan of a failure so far. Several goroutines may call it at once.
	Shrinking(f *Failure, runs int, best *plan.Plan)
	// Shrunk reports the end of the shrinking of a failure.
	Shrunk(*Failure)
}

// Hunt searches for failures. Callers only read its fields, except Broken.
type Hunt struct {
	Search   *explore.Search
	Start    time.Time
	Runs     int
	Fresh    int // runs of new seeds, without other changes
	Failed   int // of them
	Before   int // plans from earlier hunts
	Failures []*Failure
	Summary  failure.Summary   // of a described engine
	Broken   []failure.Feature // of a described engine; the caller sets it
	Undone   []string          // why the runs of a service give no verdict; the caller sets it

	cfg    Config
	files  *corpusFiles
	out    Reporter
	end    time.Time       // of the search for failures; zero without a time limit
	rules  map[string]bool // rules that a run has checked
	wall   time.Duration   // of all runs
	series brokers.Series  // of the derived plans on another engine

	overdue []uint64 // the seeds of the runs that finish has waited for in vain
}

// New returns a hunt for RunSeeds. It has no Search and no corpus.
func New(cfg Config) *Hunt {
	cfg.Search.First += uint64(cfg.Shard) * seedsOfShard
	cfg.Search.Jobs = cfg.Jobs
	if cfg.Run == nil {
		cfg.Run = run.Run
	}
	return &Hunt{cfg: cfg}
}

// FirstSeed returns the first seed of the hunt's shard.
func (h *Hunt) FirstSeed() uint64 { return h.cfg.Search.First }

// Open returns a hunt of plans that continues from its corpus.
func Open(cfg Config) (h *Hunt, err error) {
	h = New(cfg)
	h.Search, h.rules = explore.NewSearch(h.cfg.Search), map[string]bool{}
	if h.files, err = openCorpus(corpusOf(cfg.Corpus, cfg.Search.Draw.Engine), cfg.Warnings); err != nil {
		return nil, err
	}
	if err := h.files.load(h.Search, &h.cfg.Search, h.rules); err != nil {
		return nil, err
	}
	h.Before = len(h.Search.Kept())
	return h, nil
}

// Run searches until the runs or the time are used up, or the context ends. Then it shrinks the new failures.
func (h *Hunt) Run(ctx context.Context, out Reporter) error {
	h.out = out
	running, cancel := context.WithCancel(ctx)
	pending, err := loop(ctx, h, func() (func(context.Context) *outcome, error) { return h.nextPlan(running) }, h.done)
	switch {
	case err != nil:
	case ctx.Err() == nil && h.described():
		err = h.finish(ctx, pending, cancel)
	default:
		err = h.useFailed(pending)
	}
	cancel()
	h.series.Close()
	if err != nil {
		return err
	}
	h.shrink(ctx)
	return nil
}

func (h *Hunt) described() bool {
	e := h.cfg.Search.Draw.Engine
	return h.Search != nil && e != nil && e.Described
}

// Branches returns the number of runs that have started from a copy of warm brokers, and why a copy has failed, or nil.
func (h *Hunt) Branches() (runs int, why error) { return h.series.Shared() }

// Save writes the index of the corpus. It returns the first error because of which the corpus is incomplete.
func (h *Hunt) Save() error {
	h.files.save(h.Search, h.rules)
	return h.files.lost
}

// Missing returns the probes that no run has reached, and the rules that none has checked.
func (h *Hunt) Missing() (probes []explore.Probe, rules []checks.RuleInfo) {
	if h.Search == nil {
		return nil, nil
	}
	for _, p := range explore.Probes() {
		if !h.Search.Reached(p.Name) && h.cfg.Search.Draw.Engine == nil { // other engines have no probes
			probes = append(probes, p)
		}
	}
	for _, r := range checks.Rules() {
		if !h.rules[r.Code] && run.Applies(r, h.cfg.Search.Draw.Engine) && r.Area != checks.AreaRun { // the others have no check: they report any run that ends badly
			rules = append(rules, r)
		}
	}
	return probes, rules
}

// outcome is the result of a trial.
type outcome struct {
	trial  explore.Trial
	result run.Result
	seen   *situation.Survey
	wall   time.Duration

	recorded *recording.Recording // only on a described engine
}

// nextPlan returns the run of the next plan. The context stops it only on a described engine.
func (h *Hunt) nextPlan(ctx context.Context) (func(context.Context) *outcome, error) {
	t, err := h.next()
	if err != nil {
		return nil, fmt.Errorf("the plan generated from seed %#x is not valid: %w", t.Plan.Seed, err)
	}
	return func(context.Context) *outcome {
		start := time.Now()
		o := &outcome{trial: t}
		observe := func() (options run.RunOptions) {
			o.seen, options = t.Observe()
			if e := t.Plan.Engine; e != nil && e.Described { // a further run for each story could take longer than the hunt
				options.Cancelled = func() bool { return ctx.Err() != nil }
				o.recorded = &recording.Recording{Plan: t.Plan}
				return recording.Along(o.recorded, options)
			}
			return options
		}
		if t.Plan.Engine != nil && t.Situations != nil {
			o.result = h.series.RunWith(t.Plan, observe)
		} else {
			o.result = h.cfg.Run(t.Plan, observe())
		}
		if aimed, ok := run.Aim(t.Plan, o.result.Margin); ok && t.Plan.Mode == plan.Lossless && !o.result.Failed() {
			if res := h.cfg.Run(aimed, run.RunOptions{}); res.Failed() {
				o.trial.Plan, o.result = aimed, res
			}
		}
		if o.recorded != nil {
			o.recorded.Result = o.result
		}
		o.wall = time.Since(start)
		return o
	}, nil
}

// mostSkipped limits the seeds in a row whose plans another engine cannot run.
const mostSkipped = 100

// next returns the next plan that the engine can run. A skipped seed does not count for the least work.
func (h *Hunt) next() (explore.Trial, error) {
	for skipped := 0; ; skipped++ {
		t, err := h.Search.Next()
		if err == nil || h.cfg.Search.Draw.Engine == nil || skipped == mostSkipped {
			return t, err
		}
		fmt.Fprintf(h.cfg.Warnings, "simrun: seed %#x is skipped: %v\n", t.Plan.Seed, err)
	}
}

// shrinkShare is the part of the time that is left for shrinking if something has failed: one in 5.
const shrinkShare = 5

// timeUp returns a channel that reports the end of the search, or nil without a time limit.
func (h *Hunt) timeUp() <-chan time.Time {
	if h.end.IsZero() {
		return nil
	}
	if h.described() && h.Runs == 0 { // a standstill can make the first run the longest
		return time.After(time.Until(h.Start.Add(max(h.cfg.Time, failure.VerdictTime))))
	}
	left := time.Until(h.end)
	if h.Search != nil && h.Unshrunk() > 0 { // only plans are shrunk at the end
		left -= h.cfg.Time / shrinkShare
	}
	return time.After(left)
}
