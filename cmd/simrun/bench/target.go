package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/clients"
	"trial/internal/machine/freeport"
	"trial/sim/kafkadist"
)

// The kinds of targets.
const (
	kindTrial   = "trial"
	kindKafka   = "kafka"
	kindFloor   = "floor"
	kindCluster = "cluster" // it is already running
)

// target is a cluster under measurement.
type target struct {
	Target
	program string             // simrun, or java
	release *kafkadist.Release // of Apache Kafka
	warm    time.Duration

	dir    string // with the data of all its brokers; "" if it is already running
	procs  []*process
	ports  []*freeport.Port
	ended  context.Context // its cause says which process has ended and why, or that the cluster does not respond
	end    context.CancelCauseFunc
	addrs  []string
	props  clients.Properties
	pool   *clients.Pool
	admin  *clients.Caller
	failed []*Workload

	watching sync.WaitGroup // for watch
}

func (t *target) runs(w *Workload) bool {
	return (w.raw || t.Kind != kindFloor) && !slices.Contains(t.failed, w)
}

func parseTargets(o *Options, workloads []*Workload) (list []*target, err error) {
	engines := o.Engines
	if len(engines) == 0 && len(o.Bootstrap) == 0 {
		if engines = []string{kindTrial}; slices.ContainsFunc(workloads, func(w *Workload) bool { return w.raw }) {
			engines = append(engines, kindFloor)
		}
	}
	for _, text := range engines {
		t, err := parseEngine(text, o)
		if err != nil {
			return nil, fmt.Errorf("--engine %q: %w", text, err)
		} else if !slices.ContainsFunc(workloads, t.runs) {
			return nil, errors.New("--engine floor supports only the workloads raw-produce and raw-acks-all; add one to --workloads")
		}
		list = append(list, t)
	}
	if len(o.Bootstrap) > 0 {
		list = append(list, &target{Target: Target{Name: kindCluster, Kind: kindCluster, Source: strings.Join(o.Bootstrap, ",")},
			addrs: o.Bootstrap, props: o.Properties, warm: shortWarmUp})
	}
	for i, t := range list {
		if slices.ContainsFunc(list[:i], func(u *target) bool { return u.Name == t.Name }) {
			return nil, fmt.Errorf("two targets have the name %q; add ,name=NAME to the --engine of one", t.Name)
		}
	}
	return list, nil
}

// The default times of a warm-up.
const (
	shortWarmUp = 2 * time.Second
	javaWarmUp  = 3 * time.Minute // three JVMs may compile on the same few cores
)

var (
	engineOption = regexp.MustCompile(`,(\w+)=([^,]*)$`)
	nameForm     = regexp.MustCompile(`^[\w.:+-]{1,20}$`)
)

func parseEngine(text string, o *Options) (t *target, err error) {
	t = &target{Target: Target{Kind: kindTrial}, program: o.Simrun, warm: shortWarmUp}
	for m := engineOption.FindStringSubmatch(text); m != nil; m = engineOption.FindStringSubmatch(text) {
		switch text = strings.TrimSuffix(text, m[0]); {
		case m[1] == "processes" && (m[2] == "1" || m[2] == "3"):
			t.Processes, _ = strconv.Atoi(m[2])
		case m[1] == "name" && nameForm.MatchString(m[2]):
			t.Name = m[2]
		default:
			return nil, fmt.Errorf("unknown option %q; use processes=1, processes=3, and name=NAME with up to 20 letters, digits, dots and hyphens", m[0][1:])
		}
	}
	name := text
	info, missing := os.Stat(text)
	switch version, named := strings.CutPrefix(text, "kafka:"); {
	case text == kindTrial:
	case text == kindFloor:
		t.Kind, t.warm = kindFloor, time.Second/2
	case named:
		if v, err := kafkadist.ParseVersion(version); err == nil && !v.AtLeast(3, 3) { // before the download
			return nil, errNoKRaft
		}
		t.release, err = kafkadist.Get(version, o.Log)
	case missing != nil:
		return nil, errors.New("write trial, floor, kafka:VERSION, a folder with Apache Kafka, or the path of another simrun")
	case info.IsDir():
		t.release, err = kafkadist.Open(text)
	default:
		if t.program, err = filepath.Abs(text); err == nil {
			_, err = exec.LookPath(t.program)
		}
		name = filepath.Base(text)
	}
	if err == nil && t.release != nil {
		name, err = "kafka:"+t.release.Version.String(), t.useKafka()
	}
	if err != nil {
		return nil, err
	}
	if t.Kind != kindTrial && t.Processes == 1 {
		return nil, errors.New("only Trial can run all brokers in one process")
	} else if t.Kind != kindTrial {
		t.Processes = brokers
	} else if t.Processes == brokers {
		name += "-3"
	}
	t.Name, t.Source, t.Processes = cmp.Or(t.Name, name), text, max(t.Processes, 1)
	return t, nil
}

// start starts the processes of a target, and waits until it serves.
func (t *target) start(ctx context.Context, o *Options, dir string) (err error) {
	t.ended, t.end = context.WithCancelCause(context.Background())
	if t.Kind == kindCluster {
		return t.connect(ctx, o)
	}
	if t.dir, err = os.MkdirTemp(dir, t.Kind); err != nil {
		return err
	}
	if t.dir, err = filepath.Abs(t.dir); err != nil {
		return err
	}
	var addrs []string // of the brokers, then of the controllers
	for range 2 * brokers {
		p, err := freeport.Reserve()
		if err != nil {
			return err
		}
		t.ports, addrs = append(t.ports, p), append(addrs, p.Addr())
	}
	t.addrs, t.Brokers = addrs[:brokers], brokers
	ctx, cancel := t.whileRunning(ctx, 3*o.Wait)
	defer cancel(nil)
	switch t.Kind {
	case kindFloor:
		return t.startFloor(ctx)
	case kindKafka:
		fmt.Fprintf(o.Log, "%s starts\n", t.Name)
		err = t.startKafka(ctx, addrs[brokers:], o.Set)
	default:
		err = t.startTrial(ctx, addrs[brokers:], o.Set)
	}
	if err != nil {
		return err
	}
	if t.pool, err = clients.Start(t.addrs, t.props, nil); err != nil {
		return err
	}
	if t.admin, err = t.pool.Caller(adminID, adminTimeout); err != nil {
		return err
	}
	return poll(ctx, func() bool { // each broker registers with the controller
		m, err := clients.Metadata(ctx, t.admin, false)
		return err == nil && len(m.Brokers) == brokers
	})
}

// whileRunning returns a context that also ends with a process of the target, and after a time.
func (t *target) whileRunning(ctx context.Context, limit time.Duration) (context.Context, context.CancelCauseFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(t.ended, func() { cancel(context.Cause(t.ended)) })
	timer := time.AfterFunc(limit, func() { cancel(fmt.Errorf("%w after %v (see --wait)", errLate, limit.Round(time.Second))) })
	context.AfterFunc(ctx, func() { stop(); timer.Stop() })
	return ctx, cancel
}

var errLate = errors.New("timed out")

// poll waits until a condition holds.
func poll(ctx context.Context, cond func() bool) error {
	for !cond() {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(10 * time.Millisecond):
		}
	}
	return nil
}

const (
	adminID      = "simrun-bench"
	adminTimeout = 30 * time.Second
)

// connect finds out quickly why a running cluster cannot be used.
func (t *target) connect(ctx context.Context, o *Options) (err error) {
	if t.pool, err = clients.Start(t.addrs, t.props, nil); err != nil {
		return err
	}
	found, err := t.pool.Connect(ctx, adminID, adminTimeout, o.Wait)
	if err != nil {
		return err
	}
	if t.admin, t.Brokers = found.Caller, len(found.Metadata.Brokers); !found.Versions.Has(kmsg.Metadata, 4) {
		return errors.New("the benchmark needs the requests of Kafka 0.11 or later")
	}
	probe, err := t.pool.Caller(adminID, adminTimeout)
	if err == nil {
		t.watching.Go(func() { t.watch(probe, o) })
	}
	return err
}

// watch sends Metadata requests to a running cluster. If no broker responds for Options.Wait, it cancels t.ended.
func (t *target) watch(probe *clients.Caller, o *Options) {
	for every := min(time.Second, o.Wait); t.ended.Err() == nil; {
		ctx, cancel := context.WithTimeout(t.ended, o.Wait)
		slow := time.AfterFunc(5*time.Second, func() {
			fmt.Fprintf(o.Log, "%s does not respond; the benchmark waits up to %v (--wait)\n", t.Source, o.Wait)
		})
		err := poll(ctx, func() bool { _, err := clients.Metadata(ctx, probe, false); return err == nil })
		slow.Stop()
		if cancel(); err != nil {
			t.end(fmt.Errorf("no broker of %s has responded for %v", t.Source, o.Wait))
		}
		select {
		case <-t.ended.Done():
		case <-time.After(every):
		}
	}
}

func (t *target) stop() {
	t.end(context.Canceled)
	t.watching.Wait()
	if t.pool != nil {
		t.pool.Close()
	}
	for _, p := range t.procs {
		p.kill()
	}
	for _, p := range t.ports {
		p.Release()
	}
}
