// Package check (internal) runs workloads against a cluster that is already running, and judges their history by the black-box rules.
//
// # Invariants
//
//   - it writes to and removes only what it has created, under a prefix with a random part
//   - the verdict follows from the saved history alone
//   - without a final read that is certainly up to date there is no verdict
//
// Not here: sockets and client properties (host/clients), the rules (checks), faults (the user).
package check

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"trial/checks/history"
	"trial/client"
	"trial/client/ask"
	"trial/clock"
	"trial/host/clients"
	"trial/internal/cli"
	"trial/internal/file/input"
)

// Options describe a check.
type Options struct {
	Bootstrap  []string
	Properties clients.Properties
	For        time.Duration
	// Wait limits each wait for the cluster: at the start, for the final read, and for the cleanup.
	Wait                 time.Duration
	Prefix               string
	Workloads            []string
	Acks                 string // all or 1
	Rate                 int    // plain records a second
	Partitions, Replicas int    // 0: by the number of brokers
	TopicConfigs         map[string]string
	Artifacts            string // folder; "" for none

	// Say tells the user what happens, and Progress how far the workloads are.
	Say      func(text string)
	Progress func(after time.Duration, acked int64)

	MaxVersions []client.VersionCap // lets tests imitate old brokers
	Enough      <-chan struct{}     // lets tests end the workloads without the haste of an interrupt
}

const (
	mostRecords    = 1_000_000 // the checkers need about 2 KB for each
	mostPartitions = 100
)

func (o *Options) validate() error {
	if err := cmp.Or(input.CheckBootstrap(o.Bootstrap), input.CheckPrefix(o.Prefix)); err != nil {
		return err
	}
	for _, w := range o.Workloads {
		if !slices.Contains(Workloads, w) {
			return fmt.Errorf("--workloads: unknown workload %q; choose from %s", w, strings.Join(Workloads, ", "))
		}
	}
	switch {
	case len(o.Bootstrap) == 0:
		return errors.New("name a cluster with --bootstrap HOST:PORT, or a saved history")
	case !slices.Contains(o.Workloads, records):
		return errors.New("--workloads needs records, which the other workloads read")
	case o.For <= 0 || o.Wait <= 0 || o.For > 7*24*time.Hour || o.Wait > 24*time.Hour:
		return errors.New("--for and --wait must be above 0, and at most 7d and 1d")
	case o.Acks != "all" && o.Acks != "1":
		return fmt.Errorf("--acks is %s; it must be all or 1", o.Acks)
	case o.Rate < 2 || o.Rate > 100_000:
		return errors.New("--rate must be from 2 to 100000")
	case o.records() > mostRecords:
		return fmt.Errorf("--rate %d for %v gives more than %d records, whose history needs too much memory; lower one of them", o.Rate, o.For, mostRecords)
	case o.Partitions < 0 || o.Partitions > mostPartitions || o.Replicas < 0:
		return fmt.Errorf("--partitions must be from 1 to %d, and --replicas at least 1", mostPartitions)
	}
	return nil
}

func (o *Options) records() int64 { return int64(o.For.Seconds() * float64(o.Rate)) }

// session is one check of a cluster.
type session struct {
	Options
	saved    *Saved
	pool     *clients.Pool
	admin    *clients.Caller
	versions ask.Versions // those that all brokers have
	tally    tally
	running  []*running

	ownTopics, ownGroups []string // what the cleanup removes

	// These contexts end some time after an interrupt.
	stopping, reading, ending context.Context
}

// After an interrupt, the clients stop, the final read ends, and the check ends at the latest after these times. So a healthy
// cluster still gets its verdict, and the command ends within three seconds.
const lastStop, lastRead, lastEnd = 700 * time.Millisecond, 1600 * time.Millisecond, 2600 * time.Millisecond

// outlast returns a context that ends some time after ctx.
func outlast(ctx context.Context, d time.Duration) context.Context {
	later, cancel := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() { time.AfterFunc(d, cancel) })
	return later
}

// Run checks a cluster. When ctx ends, the workloads end early. leftovers says what could not be removed, also after an
// error. All errors before the workloads run count as wrong input, because they say nothing about Kafka's guarantees.
func Run(ctx context.Context, o Options) (r *Report, leftovers []string, err error) {
	if err := o.validate(); err != nil {
		return nil, nil, input.Wrong(err)
	}
	var id [4]byte
	rand.Read(id[:])
	s := &session{Options: o, saved: &Saved{
		Format: format, ID: hex.EncodeToString(id[:]), Started: time.Now().UTC(), Bootstrap: o.Bootstrap, Acks: o.Acks, History: &history.History{Unabridged: true},
	}}
	s.stopping, s.reading, s.ending = outlast(ctx, lastStop), outlast(ctx, lastRead), outlast(ctx, lastEnd)
	s.saved.Prefix = o.Prefix + s.saved.ID + "-"
	history.Pack(s.saved.History, 1<<14)
	s.saved.History.Watch = s.tally.add
	if err := writable(o.Artifacts); err != nil {
		return nil, nil, input.Errorf("--artifacts: %v", err)
	}
	if s.pool, err = clients.Start(o.Bootstrap, o.Properties, s.saved.History); err != nil {
		return nil, nil, err
	}
	defer s.pool.Close()
	s.pool.Run.MaxVersions = o.MaxVersions
	err = s.run(ctx)
	var cleaning sync.WaitGroup
	cleaning.Go(func() { leftovers = s.cleanUp() }) // a long history must not delay that
	if err == nil {
		file, unsaved := s.saved.write(o.Artifacts)
		r, err = s.judge(file)
		err = cmp.Or(unsaved, err)
	} else if ctx.Err() != nil {
		r = Unjudged("")
	}
	cleaning.Wait()
	if r != nil {
		r.Leftovers, r.Interrupted = leftovers, ctx.Err() != nil
	}
	return r, leftovers, err
}

// judge gives up soon after an interrupt. The saved history can be checked later.
func (s *session) judge(file string) (*Report, error) {
	r, err := cli.UnlessInterrupted(s.ending, func() (*Report, error) { return s.saved.Judge(file, s.Artifacts) })
	if errors.Is(err, cli.ErrInterrupted) {
		return Unjudged(file), nil
	}
	return r, err
}

// writable checks a folder before the run, so that a wrong path does not cost its result.
func writable(dir string) error {
	if dir == "" {
		return nil
	}
	_, missing := os.Stat(dir)
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	probe, err := os.MkdirTemp(dir, "")
	if os.Remove(probe); missing != nil {
		os.Remove(filepath.Clean(dir))
	}
	return err
}

// run returns when no client adds events to the history any more.
func (s *session) run(ctx context.Context) error {
	defer s.stop(2 * time.Second) // after an error; a group with members cannot be removed
	err := s.prepare(ctx)
	if err == nil {
		var unwatch func()
		if unwatch, err = s.watch(); err == nil {
			defer unwatch()
			err = s.startWorkloads(ctx)
		}
	}
	if ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		return input.Wrong(err)
	}
	s.saved.Began = s.now()
	s.Say(fmt.Sprintf("The workloads run for %v. Inject your faults now, and end them before that time.", s.For))
	if err := s.load(ctx); err != nil {
		return err
	}
	s.Say("Stopping the workloads, then reading all records back.")
	s.saved.Stopped = s.now()
	s.stop(min(s.Wait, 5*time.Second))
	s.saved.Ended = s.now()
	err = s.readBack(s.reading)
	if s.reading.Err() != nil && s.saved.Unreachable != "" {
		s.saved.Unreachable = fmt.Sprintf("the check was interrupted, and its final read has not ended within %v", lastRead)
	}
	return err
}

// load waits while the workloads run.
func (s *session) load(ctx context.Context) error {
	begun, end, tick := time.Now(), time.After(s.For), time.Tick(time.Second)
	for {
		var acked int64
		if err := s.pool.Do(func(clock.Instant) { acked = s.tally.acked }); err != nil {
			return err
		}
		s.Progress(time.Since(begun), acked)
		select {
		case <-tick:
		case <-s.Enough:
			return nil
		case <-end:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
}

// now returns the time of the history.
func (s *session) now() (at clock.Instant) {
	_ = s.pool.Do(func(now clock.Instant) { at = now }) // the next wait reports the error
	return at
}

// requestTimeout is request.timeout.ms. Kafka's default would hide the cluster for half a minute after each silent fault.
func (s *session) requestTimeout() time.Duration { return cmp.Or(s.Properties.Request, 5*time.Second) }
