// Package bench (internal) measures the throughput, latency, CPU time and memory of Kafka clusters in real time. It starts the
// clusters itself, or uses one that is running. The load comes from Trial's clients, which behave as Java's do.
//
// # Invariants
//
//   - all targets get the same workloads, in turn, so that a change of the machine's speed affects all of them
//   - each acknowledged record is read and verified; a measurement with a wrong or missing record has no figures
//   - each measurement has a topic of its own, which is deleted before the next one begins
//   - Run ends its processes and removes its files and topics, also after an error and after Ctrl-C
//
// Not here: flags and the text of tables (cmd/simrun).
package bench

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"time"

	"trial/host/clients"
	"trial/internal/cli"
	"trial/internal/file/input"
)

// Options describe a benchmark.
type Options struct {
	Engines    []string // values of --engine
	Bootstrap  []string // a running cluster, which is the last target
	Properties clients.Properties
	Workloads  []string // names; nil for all

	For        time.Duration // of one measurement
	Warm       time.Duration // of the warm-up of a target; negative for its default
	Wait       time.Duration // limits each wait for a cluster
	Rounds     int
	Rate       int     // records a second of the workload latency
	Partitions int     // of the workload partitions
	Disk       float64 // bytes that one measurement may write, all replicas together

	Data         string   // the folder in which the folder for the brokers' data is made; "" for the temporary one
	Set          []string // configs of the brokers that Run starts, as NAME=VALUE
	TopicConfigs map[string]string
	Prefix       string // of topics and transactional ids
	Simrun       string // the path of this program

	Log      io.Writer                          // for slow steps, such as downloads
	Progress func(done, total int, next string) // called before each measurement

	// BeforeRead, unless it is nil, may change what the readers expect. It lets tests show that they notice.
	BeforeRead func(*Ledger)
}

// DefaultOptions returns the defaults of simrun bench.
func DefaultOptions() Options {
	return Options{For: 1500 * time.Millisecond, Warm: -1, Wait: time.Minute, Rounds: 3, Rate: 1000, Partitions: 1000, Disk: 2e9,
		Prefix: "simrun-bench-", Log: io.Discard, Progress: func(int, int, string) {}}
}

func (o *Options) validate() error {
	switch {
	case o.For < 10*time.Millisecond || o.For > time.Hour:
		return errors.New("--for must be from 10ms to 1h")
	case o.Wait <= 0 || o.Wait > 24*time.Hour:
		return errors.New("--wait must be above 0, and at most 1d")
	case o.Rounds < 1 || o.Rounds > 1000:
		return errors.New("--rounds must be from 1 to 1000")
	case o.Rate < 1 || o.Rate > 1_000_000:
		return errors.New("--rate must be from 1 to 1000000")
	case o.Partitions < 1 || o.Partitions > 10_000:
		return errors.New("--partitions must be from 1 to 10000")
	case !(o.Disk >= 1e6 && o.Disk <= 1e15):
		return errors.New("--disk must be from 1MB to 1000TB")
	}
	return cmp.Or(input.CheckBootstrap(o.Bootstrap), input.CheckPrefix(o.Prefix))
}

// session is one call of Run.
type session struct {
	Options
	workloads []*Workload
	targets   []*target
	result    *Result
	topics    int // how many it has created
}

// Run starts the targets and measures. The result is nil if nothing was measured. A measurement that fails is in
// Result.Failures, and the others continue. After the end of ctx the result has the measurements so far.
func Run(ctx context.Context, o Options) (r *Result, err error) {
	if err := o.validate(); err != nil {
		return nil, input.Wrong(err)
	}
	s := &session{Options: o}
	if s.workloads, err = choose(o.Workloads); err != nil {
		return nil, input.Wrong(err)
	}
	find := func() ([]*target, error) { return parseTargets(&s.Options, s.workloads) } // it may download Apache Kafka
	if s.targets, err = cli.UnlessInterrupted(ctx, find); err != nil {
		return nil, cmp.Or(ctx.Err(), input.Wrong(err))
	}
	dir, err := os.MkdirTemp(o.Data, "simrun-bench-")
	if err != nil {
		return nil, input.Errorf("--data: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	var id [4]byte
	rand.Read(id[:])
	s.Prefix += fmt.Sprintf("%x-", id)
	s.result = &Result{Format: format, Started: time.Now().Truncate(time.Second), Seconds: o.For.Seconds(), Rounds: o.Rounds,
		Machine: Machine{runtime.GOOS + "/" + runtime.GOARCH, processorName(), runtime.NumCPU()}}
	for _, w := range s.workloads {
		s.result.Workloads = append(s.result.Workloads, Description{w.Name, w.describe(&o), w.size})
	}
	for _, t := range slices.Backward(s.targets) { // a running cluster is first, because its errors are the most likely
		defer t.stop()
		if err := t.start(ctx, &s.Options, dir); err != nil {
			return nil, cmp.Or(ctx.Err(), input.Errorf("%s: %w", t.Name, err))
		}
	}
	for _, t := range s.targets {
		s.result.Targets = append(s.result.Targets, t.Target)
		s.warm(ctx, t)
	}
	s.measureAll(ctx)
	s.result.Interrupted = ctx.Err() != nil
	s.result.summarize()
	if len(s.result.Samples) == 0 && len(s.result.Failures) == 0 {
		return nil, ctx.Err()
	}
	return s.result, ctx.Err()
}

// NotStarted returns the result of a benchmark that was interrupted before its first measurement had ended.
func NotStarted() *Result {
	return &Result{Format: format, Started: time.Now().Truncate(time.Second), Interrupted: true}
}

// warm runs the workloads again and again, so that a JVM compiles their code. A workload with many partitions runs only once,
// because their creation and deletion would take most of the time.
func (s *session) warm(ctx context.Context, t *target) {
	warm := t.warm
	if s.Warm >= 0 {
		warm = s.Warm
	}
	if warm >= 10*time.Second {
		fmt.Fprintf(s.Log, "%s warms up for %v\n", t.Name, warm)
	}
	const passes = 6
	length := max(min(s.For, time.Second), warm/time.Duration(passes*len(s.workloads)))
	for end, ran, first := time.Now().Add(warm), true, true; ran; first = false {
		ran = false
		for _, w := range s.workloads {
			if ctx.Err() == nil && time.Now().Before(end) && t.runs(w) && (first || !w.many) {
				s.try(ctx, t, w, length)
				ran = true
			}
		}
	}
}

func (s *session) measureAll(ctx context.Context) {
	type turn struct {
		round int
		w     *Workload
		t     *target
	}
	var turns []turn
	for round := 1; round <= s.Rounds; round++ {
		for _, w := range s.workloads {
			for i := range s.targets { // each round begins with another target
				if t := s.targets[(i+round-1)%len(s.targets)]; t.runs(w) {
					turns = append(turns, turn{round, w, t})
				}
			}
		}
	}
	for i, n := range turns {
		if ctx.Err() != nil || !n.t.runs(n.w) {
			continue
		}
		s.Progress(i, len(turns), n.w.Name+" on "+n.t.Name)
		if sample := s.try(ctx, n.t, n.w, s.For); sample != nil {
			sample.Round = n.round
			s.result.Samples = append(s.result.Samples, *sample)
		}
	}
}

// try measures once. After a failure it returns nil, and the target does not get this workload again.
func (s *session) try(ctx context.Context, t *target, w *Workload, d time.Duration) *Sample {
	fail := func(err error) {
		s.result.Failures = append(s.result.Failures, Failure{w.Name, t.Name, err.Error()})
		t.failed = append(t.failed, w)
	}
	s.topics++
	s.awaitQuiet(ctx, d)
	m := newMeasurement(ctx, s, t, w, d)
	err := m.run()
	if t.ended.Err() != nil { // that explains every other error
		if err = context.Cause(t.ended); t.Kind == kindCluster && m.mayExist {
			fail(fmt.Errorf("%w; topic %s was not deleted", err, m.topic))
		} else if ctx.Err() == nil {
			fail(err)
		}
		t.failed = s.workloads
		return nil
	}
	if err != nil && ctx.Err() == nil {
		fail(err)
	}
	if err := m.cleanUp(ctx); err != nil { // further measurements could fill the disk
		fail(fmt.Errorf("%w; the target gets no further workload", err))
		t.failed = s.workloads
	}
	if err != nil {
		return nil
	}
	return &m.sample
}

// awaitQuiet waits a limited time until the targets together use less than half a core. A JVM still compiles and collects
// after its turn.
func (s *session) awaitQuiet(ctx context.Context, limit time.Duration) {
	const step = 30 * time.Millisecond
	used := func() (seconds float64) {
		for _, t := range s.targets {
			seconds += t.cpuSeconds()
		}
		return seconds
	}
	for end := time.Now().Add(min(limit, 2*time.Second)); ctx.Err() == nil && time.Now().Before(end); {
		before := used()
		if time.Sleep(step); used()-before < step.Seconds()/2 {
			return
		}
	}
}
