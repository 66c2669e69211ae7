package simtest

import (
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"path"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/weakness"
	"trial/internal/escape"
	"trial/internal/lessgc"
	"trial/internal/report/explain"
	"trial/internal/report/overview"
	"trial/internal/service"
	"trial/internal/service/baseline"
	"trial/internal/service/promise"
	"trial/internal/service/search"
	"trial/internal/verdict"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/property"
)

// Function is the type of a test function. If it returns an error, the run fails.
type Function interface {
	func(*Cluster) | func(*Cluster) error
}

// Run calls fn once for each seed, each time with a new cluster. Each seed is a subtest named after the seed. fn uses
// simulated clients; to test code that uses a real client library, call [Live]. The package documentation describes
// failure reports and the environment variables that select seeds.
//
// fn and its services may report to t, as in assert.Equal(t, ...). The first error then ends that seed, as Fatalf
// would, and is shrunk and replayed; Cluster.Errorf lets the run continue. t.Skip skips the seed. A run also fails if
// it waits for a channel or a lock for Config.Patience.
//
// On linux/amd64, time.Now, timers, tickers and context deadlines follow virtual time in fn and its services, and
// os.Exit or log.Fatal fails the seed. time.Sleep and a blocking receive from a timer take real time, while virtual time
// stands still. time.AfterFunc and further goroutines get the real clock, which makes a pass INCOMPLETE. Elsewhere the
// clock is always real, a pass is INCOMPLETE if a service reaches it through direct calls, and os.Exit ends all tests.
func Run[F Function](t *testing.T, cfg Config, fn F) {
	t.Helper()
	r := newRunner(t.Name(), cfg, fn)
	r.call = gotest.CountCall(t)
	defer r.reportTo(t)()
	defer lessgc.Borrow()()
	r.newExecutor(t).test()
}

// newRunner returns the runner for a Function or a LiveFunction.
func newRunner(name string, cfg Config, fn any) *runner {
	r := &runner{name: name, totals: &totals{}, fixedPhase: cfg.FaultsFor != 0}
	switch f := fn.(type) {
	case func(*Cluster):
		r.fn = func(c *Cluster) error { f(c); return nil }
	case func(*Cluster) error:
		r.fn = f
	case func(*LiveCluster):
		r.live, r.fn = true, func(c *Cluster) error { f(&LiveCluster{c}); return nil }
	case func(*LiveCluster) error:
		r.live, r.fn = true, func(c *Cluster) error { return f(&LiveCluster{c}) }
	}
	if r.live {
		cfg.FaultsFor, cfg.services = cmp.Or(cfg.FaultsFor, time.Minute), true
	}
	cfg.openBrokers = cfg.Brokers == 0 && cfg.Engine == nil && len(cfg.Racks) == 0
	if cfg.Plan != nil {
		cfg.Plan = r.watching(cfg.Plan)
	}
	r.cfg = cfg.withDefaults()
	file, _ := runtime.FuncForPC(reflect.ValueOf(fn).Pointer()).FileLine(reflect.ValueOf(fn).Pointer())
	_, caller, _, _ := runtime.Caller(2)
	r.dirs = []string{path.Dir(file), path.Dir(caller)}
	return r
}

// runner runs one test.
type runner struct {
	cfg    Config
	fn     func(*Cluster) error
	name   string   // of the test
	dirs   []string // directories with the source of the test
	shrunk bool     // one failure was shrunk: others are only reported
	call   int      // which call of Run or Live in its test this is, counted from 1
	seeds  gotest.Seeds
	over   bool // the process of a run has made it
	found  bool // the failure of Config.WantCode or Config.WantFailure

	fixedPhase bool // the test has set Config.FaultsFor

	*totals
	drawn *property.Case // nil unless rapid has chosen the run
	// Only for such a case: its runs in this process so far, and whether a pass must take only one.
	caseRuns int
	isSingle bool

	test testing.TB // see reportTo; may be nil

	// Only for Live.
	live    bool
	twin    bool       // the runs have the deterministic runtime, and this process has not
	unbuilt error      // why there is no twin, or nil
	procs   *processes // nil if the runs happen in this process
	sink    func(note)
	clock   *atomic.Int64 // gets the virtual time; may be nil
}

// attempt is the input of one run, except the function.
type attempt struct {
	plan plan.Plan
	skip []int // faults of the function that are left out, counted from 1
	// needs has the names of the settings that the failure needs, for its report. It is nil if they are not known.
	needs []string
	// quickRestarts marks a regression case that was saved when a stopped broker did not wait for its session.
	quickRestarts bool
	// repeatsFaults makes the faults follow the work; see faultPhases. Without it they keep the times of the plan.
	repeatsFaults bool

	round      service.Round // of a situation
	tolerance  *tolerance    // nil if each wrong record fails the run
	aims       bool          // a pass may be repeated with a power failure; see aimed
	references references

	screened         bool // see screen.go
	skipsFinalChecks bool // a repeat whose faults hit only services needs no final read, unless the test function injects faults too
	recordsSteps     bool // see steps.go

	rerun promise.Rerun // see runner.explained
	hasty bool          // it does without sequence.LastWait, so a run without haste must confirm its failure

	// Only for Live.
	window  *service.Window // see search.Attempt
	pace    time.Duration   // see service.Pace.Effects
	sizes   []size          // smaller sizes than the function chose
	spared  *sparedStop     // nil unless the run examines a stop
	probe   *probeOrder     // nil unless it examines shared memory
	stop    <-chan struct{} // ends the process of the run; may be nil
	inOrder bool            // goroutines run in the order in which they became ready
}

// outcome is the result of one run.
type outcome struct {
	seen
	result run.Result
	fails  []failure // the first one determines the verdict
	// finding is the result of runner.isFinding.
	finding bool
	script  script
	lines   []string
	story   string // what led to the failure; only of a repeated run
	// faultsInStory are those that story shows.
	faultsInStory promise.Faults
	// leading has the events of story, if that is about the first failure.
	leading explain.Story
	ends    []string // of processes of services that no fault caused, and differences from real crashes

	// Only for Run.
	panicked any
	aims     []aim    // if the attempt records steps
	pairs    []uint64 // see stepLog

	// Only for Live.
	live    bool
	repeats bool
	outside []string // the addresses of real servers
	survey  *survey  // of a run that passes, with Config.Situations
	files   artifacts
	written int64    // records in the logs of the brokers
	stack   []string // of a crash
	skipped bool     // the function called SkipNow of its testing.T
	output  []string // what the test and its services printed

	// Only for a run in a process of its own.
	starts   int       // of the processes of Services
	restored []string  // the package variables that its probe has restored
	blocked  goroutine // that has stopped virtual time
	frames   []frame   // of the panic that has ended the run
}

// seen is what a complete run tells its verdict and the search.
type seen struct {
	Screened, BreaksRule bool
	Returned             uint64 // see run.Result.HashAtFinish

	Claims   []claim
	Complete bool // the function has returned nil, so all its checks have run
	Services int
	Machines int // that the faults of services can hit
	// Broken is the promise that the first failure has broken, or "".
	Broken     string
	Mistakes   map[string][]baseline.Entry // by the keys of their failures
	Briefs     map[string]brief            // by the texts of their failures
	LossCodes  []string                    // of the failure with losslessKey
	Met        search.Met
	Killed     []string // see search.Outcome
	Windows    service.Windows
	Shared     string // see sharedMemory
	Silent     bool   // no service has sent a request to a broker
	LostWrites []lostWrites
	Gaps       []verdict.Shortfall
	Repaired   repaired
	Compared   compared
	Durability durability

	// See property.Ending.
	Draws     []byte
	Words     []uint64
	DrawLog   string
	Discarded bool

	SettingNotes []string          // for configs that the function or Config.Groups has set
	Unfired      map[string]string // why faults of the plan had no effect, by faultKey

	Survivors, Examined []survivor // the latter are those of its probe
	Ended               string     // the first machine of a Service whose process has ended
	Redelivered         bool       // a record has come again after such an end, without a second effect
	StandsStill         bool       // the first failure is work that has ceased, or a wait that has timed out

	FirstLoss    promise.FirstLoss // of the first failure
	WaitedInVain bool              // a check has failed after sequence.LastWait
	CutShort     int               // the calls before a hasty run has left out that wait, or 0

	Weaknesses []weakness.Kind // that have taken effect, and may affect clients

	DependsOnTCP bool // see search.Outcome

	SkippedShares []string // see promise.Witness.SkippedShares

	Instances  []string // that "service K" can mean
	Clients    []string // those, and the other nodes that a fault can name
	Uninjected []string // faults of the function that had no effect
	Unchecked  bool     // Kafka guarantees nothing under the faults of this run

	TinyDurations []string // of its clients; see tinyDurations

	// For the page: the story of the first broken promise, the name of its claim, and the longest standstill.
	Told        *overview.Story
	BrokenClaim string
	Stood       time.Duration
}

func (o *outcome) key() string {
	if len(o.fails) == 0 {
		return ""
	}
	return o.fails[0].key
}

// passText returns what a run without a failure has printed and done.
func (o *outcome) passText() string {
	virtual := ms(clock.Instant(o.result.Virtual))
	last := fmt.Sprintf("pass: %d records written, %v, %s of virtual time, hash %#016x", o.written, o.script.tally, virtual, o.result.Hash)
	if !o.live {
		last = engineLimits(o.result.Plan.Engine, o.result.Notes) +
			fmt.Sprintf("pass: %d records acknowledged, %d delivered, %v, %v of virtual time", o.result.Acked, o.result.Delivered, o.script.tally, virtual)
	}
	return escape.Text(strings.Join(slices.Concat(o.lines, o.output, []string{last}), "\n"))
}

// once runs an attempt of Run or of Live, wherever the runs of the test happen.
func (r *runner) once(t testing.TB, a attempt) (o outcome) {
	if !r.live || r.procs != nil {
		return r.repeat(a, "")
	}
	if t, ok := t.(*testing.T); ok { // a bubble needs one
		o = r.here(t, a, artifacts{})
	}
	return o
}

// repeat is run for Run and for Live.
func (r *runner) repeat(a attempt, want string) outcome {
	if r.live {
		return r.exec(a, artifacts{}, want)
	}
	return r.run(a, nil, want)
}

// run runs an attempt. If the function fails with the key want, the run ends at once,
// without the final checks.
func (r *runner) run(a attempt, trace io.Writer, want string) outcome {
	return r.runWith(a, trace, artifacts{}, want)
}

// runWith is run with artifacts.
func (r *runner) runWith(a attempt, trace io.Writer, files artifacts, want string) outcome {
	return r.withReferences(a, func(a attempt) outcome { return r.simulate(a, trace, files, want) }, func(a attempt) outcome { return r.run(a, nil, "") })
}

// simulate gives the run a goroutine, so that Fatalf can end the function. The supervisor of another engine needs the whole
// run on that one goroutine.
func (r *runner) simulate(a attempt, trace io.Writer, files artifacts, want string) outcome {
	var o outcome
	c, done := r.cluster(a), make(chan struct{})
	hasFailed := func() bool { return r.test != nil && !r.isParallel() && r.test.Failed() }
	hadFailed := hasFailed()
	go func() {
		opts := run.RunOptions{Trace: trace}
		rec := files.record(&opts)
		opts.Margin, opts.Screened = true, a.screened
		c.open(a, opts)
		plays := len(c.fails) == 0 && c.stage.Err() == nil
		endCase := r.beginCase()
		defer func() {
			if plays {
				c.ending()
			}
			endCase(c)
			o = c.finish(want)
			rec.write(c, a.plan, &o)
			c.endThreads()
			c.over.Store(true)
			close(done)
		}()
		if plays {
			c.clock = newRunClock(c)
			defer c.enterScope("", &c.scope)()
			c.play(r.withCleanups)
		}
	}()
	if blocked := c.awaitRun(done); blocked != nil {
		return *blocked
	}
	if o.key() == "" && !hadFailed && hasFailed() { // it stays failed, so no other run can show this
		o.fails = []failure{{failedT, unknown, "the test failed in this run, through t.Fail, a subtest or a data race"}}
	}
	return r.withoutAccepted(a, o)
}

// open starts the simulation of a run of Run.
func (c *Cluster) open(a attempt, opts run.RunOptions) {
	var p plan.Plan
	p, c.clientFaults = splitFaults(a.plan)
	c.stage = run.Open(p, opts)
	c.park()
	run.TapClients(c.stage)
	c.saw = promise.Watch(c.stage)
	c.saw.Rerun = a.rerun
	c.watchLoops()
	c.watchSteps(a)
	c.stage.OnFault(c.struck)
	c.followWork(a)
	if round := c.chooseTimeouts(a); len(round) > 0 {
		c.beginSituation(round)
	}
	c.form()
}

// finish ends a run of Run.
func (c *Cluster) finish(want string) outcome {
	o := outcome{panicked: c.exit.panicked, aims: c.aims()}
	if c.steps != nil {
		o.pairs = c.steps.pairs
	}
	if c.clientFaults.begun {
		c.seen.Machines = len(run.Machines(c.stage))
	}
	c.halted = true
	if c.exit.skipped && len(c.fails) == 0 {
		c.stage.Abandon()
		return outcome{skipped: true, output: c.exit.skipText, seen: seen{Draws: c.seen.Draws, Discarded: c.seen.Discarded}}
	} else if c.stepping || len(c.fails) > 0 && c.fails[0].key == want { // the first means that the function has ended inside an event
		c.stage.Abandon()
	} else if c.skipsFinalChecks && c.script.count == 0 && c.stage.Err() == nil {
		o.result.Events = run.EventsSoFar(c.stage)
		c.stage.Abandon()
	} else {
		c.stage.EndMachines()
		run.RestartStopping(c.stage)
		o.result = c.stage.Finish()
		c.verdict(&o.result)
		// Refused records are not an error here: the function decides whether they are.
		c.bookTraffic(o.result.Verdict != run.Empty || o.result.Acked > 0 || o.result.Delivered > 0, "no record was acknowledged or delivered")
		c.surveyServices()
	}
	for _, s := range c.services {
		o.tellEnds(s, len(c.fails) > 0)
		c.noteExits(s)
	}
	if gap := c.realClock.Load(); gap != nil && len(c.services) > 0 {
		c.seen.Gaps = append(c.seen.Gaps, *gap)
	}
	o.fails, o.script, o.lines, o.seen = c.fails, c.script, c.lines, c.seen
	return o
}

// cluster returns the cluster of a run, without its simulation.
func (r *runner) cluster(a attempt) *Cluster {
	return &Cluster{
		topicNames: xslices.Map(r.cfg.Topics, func(t Topic) string { return t.Name }),
		cfg:        r.cfg, seed: a.plan.Seed, brokers: a.plan.BrokerNames(), rng: rand.New(rand.NewPCG(a.plan.Seed, 1)), script: script{skip: a.skip, limits: a.sizes, waiting: map[string]string{}}, where: locator(r.dirs), sink: r.sink,
		runner: r, tolerance: a.tolerance, dirs: r.dirs, references: a.references, replicas: map[string]*replica{}, hasty: a.hasty, skipsFinalChecks: a.skipsFinalChecks,
		seen: seen{Screened: a.screened},
	}
}

// formingFor is how long the cluster can form before faults start. formingLimit is the
// limit until every topic is created and has leaders.
const (
	formingFor   = 2500 * time.Millisecond
	formingLimit = 5 * time.Minute
)

// form waits until the topics exist, and until they are in sync if that happens before
// the first fault.
func (c *Cluster) form() {
	ready := Condition{holds: func(c *Cluster) bool { return c.stage.Ready() }}
	err := c.until("", formingFor, func() bool { return c.hold([]Condition{ready}) })
	seesTopics := c.cfg.Engine == nil // the run may learn of another engine's topics later
	if err == nil && seesTopics || c.ended() != nil {
		return
	}
	allLed := run.AllLed(c.stage)
	led := Condition{holds: func(*Cluster) bool { return allLed() }}
	err = c.until("every topic created, with a leader for each partition", formingLimit, func() bool { return c.hold([]Condition{led}) })
	if err != nil && c.ended() == nil {
		c.fail("forming", "%v", err)
	}
}

// play calls the function. Fatalf ends its goroutine.
func (c *Cluster) play(fn func(*Cluster) error) {
	defer func() {
		if p := recover(); p != nil {
			c.panicked(p)
		} else if c.live == nil && !c.exit.returned && !c.exit.stopped.Load() {
			c.goexited()
		}
		for _, check := range c.lateChecks {
			check()
		}
	}()
	c.watchOutage()
	c.configureGroups()
	err := fn(c)
	c.exit.returned = true
	c.mu.Lock()
	c.seen.Complete = err == nil
	c.mu.Unlock()
	if err != nil {
		c.failed(failure{"returned error", c.now(), "the function returned: " + err.Error()})
		return
	}
	if c.live != nil && !c.Failed() {
		c.checkHealth()
	}
	if c.cfg.Situations != "" && c.live != nil && (!c.Failed() || c.tolerance != nil) {
		c.endSituation()
	}
}

// panicked notes a panic that a deferred call has recovered.
func (c *Cluster) panicked(p any) {
	c.exit.panicked, c.exit.at, c.exit.trace = p, c.where(), debug.Stack()
}

// panicRule is violated by a program that panics.
const panicRule = "ASSERT"

// panicKey begins the key of a panic in the function or a service. Its position follows.
const panicKey = "panic "

// ending records how the function ended.
func (c *Cluster) ending() {
	if e := &c.exit; e.panicked != nil {
		c.failed(failure{panicKey + e.at, c.now(), fmt.Sprintf("%s: panic: %v", e.at, e.panicked)})
	}
}

// verdict adds the violations that the checkers reported.
func (c *Cluster) verdict(r *run.Result) {
	at := clock.Instant(r.Virtual)
	c.seen.Returned = r.HashAtFinish
	c.noteUnfired()
	c.seen.SkippedShares = c.saw.SkippedShares()
	c.noteWeaknesses(r.Weaknesses)
	c.seen.Durability = durability{Margin: r.Margin, Risks: r.Risks, Lost: r.Lost > 0 || len(r.LossesIn) > 0}
	onlyLost := r.First() == run.LossRule
	switch {
	case r.Verdict == run.Empty, r.Verdict == run.Exhausted && len(c.fails) > 0: // a loop leaves a long history
	case len(r.Violations) > 0 && !onlyLost:
		v := r.Violations[0]
		c.seen.BreaksRule = true
		f := failure{v.Rule, v.At, fmt.Sprintf("rule %s: %s", checks.RuleTitle(v.Rule), c.named(v.Reason))}
		if v.Rule == panicRule && c.cfg.Engine != nil {
			f.text += "\n  " + strings.Join(v.Events, "\n  ") // its stack
		}
		// A violation from before the function failed comes first.
		i := slices.IndexFunc(c.fails, func(f failure) bool { return f.at > v.At })
		if i < 0 {
			i = len(c.fails)
		}
		c.fails = slices.Insert(c.fails, i, f)
	case r.Failed() && !onlyLost:
		c.fails = append(c.fails, failure{string(r.Verdict), at, string(r.Verdict) + ": " + r.Note})
	default:
		c.judgeLosses(r)
	}
}

// nothingWritten says why a run without records has none, and what to do.
func (c *Cluster) nothingWritten() string {
	sent, failed, why := 0, 0, error(nil)
	for _, p := range c.producers {
		sent += len(p.sent)
		for _, s := range p.sent {
			if s.Done() {
				failed, why = failed+1, s.s.Err
			}
		}
	}
	if failed == 0 {
		return "send records, or set Config.Idle"
	}
	return fmt.Sprintf("%d of %d records failed, the last one with %v", failed, sent, why)
}

// differ describes the difference between two runs of one attempt, or returns "".
func differ(a, b *outcome) string {
	if n := b.CutShort; n > 0 && n <= len(a.script.calls) && slices.Equal(a.script.calls[:n], b.script.calls[:n]) {
		return "" // a has waited longer
	}
	sameEvents := a.result.Hash == b.result.Hash && a.result.Events == b.result.Events
	if a.Screened != b.Screened { // the final checks take different times
		sameEvents = a.Returned == b.Returned
	}
	if sameEvents && a.key() == b.key() && slices.Equal(a.script.calls, b.script.calls) {
		return ""
	}
	s := engineLimits(a.result.Plan.Engine, a.result.Notes) + "the test is not deterministic: two runs with one seed differ, so a failure cannot be replayed"
	n := 0
	for n < len(a.script.calls) && n < len(b.script.calls) && a.script.calls[n] == b.script.calls[n] {
		n++
	}
	call := func(o *outcome) string {
		if n < len(o.script.calls) {
			return o.script.calls[n].String()
		}
		return "no further call"
	}
	same, reasons := "Does a variable outside the function keep state from the previous run?",
		"The function must depend only on the seed: no map iteration order, no real clock, no math/rand (use Cluster.Rand), no goroutine,\n"+
			"and no variable outside the function that keeps state from the previous run. A service with a real database needs try.Test."
	if a.live {
		same = "Does the function or a service use something outside the simulation: a real socket, a file that another run has changed,\n" +
			"another process, or a goroutine that was started before the run?"
		reasons = same
	}
	if n == len(a.script.calls) && n == len(b.script.calls) {
		return s + fmt.Sprintf(": all %d calls of the function were the same, but the trace hashes are %#016x and %#016x (%q, %q).\n%s", n, a.result.Hash, b.result.Hash, a.key(), b.key(), same)
	}
	return s + fmt.Sprintf(". Call %d of the function was\n  %s\nin the first and\n  %s\nin the second.\n%s", n+1, call(a), call(b), reasons)
}
