package rounds

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// Host is the part of a run that differs between programs and Go tests.
type Host interface {
	// At calls f at a time, when it may change the cluster.
	At(at time.Duration, f func())
	// Cause makes an event of the load happen.
	Cause(in *Injection)
	// Hit is called when a fault or an event begins. It returns false, and gives a reason, if that has no effect on these nodes.
	Hit(in *Injection, f faults.Fault, nodes []string) bool
	// Requests returns how many requests of a class the services have sent so far; see SentRequests.
	Requests(class string) int
	// Invalid is called for a fault that the cluster does not accept.
	Invalid(err error)
}

// Injector injects the faults of rounds, and notes what becomes of them.
type Injector struct {
	Stage *run.Stage
	Host  Host
	// OnEnd, if it is not nil, gets each fault that has lasted until a moment.
	OnEnd func(hit promise.Fault)

	Injections []*Injection
	Until      time.Duration // the end of the faults that have begun
	round      int
	striking   *Injection
	quiet      bool
	suddenFaults
	refused time.Duration // when a refusal that waits for its request has last met one
}

// Injection is a fault of a round.
type Injection struct {
	faults.Fault
	Place service.Place
	Due   time.Duration  // its time in the run
	Hits  promise.Faults // empty if it has not happened
	Why   []string       // it has not happened, or not as it is written

	nodes []string // that it has hit; for a link those of both sides

	passed    bool // the cluster has got it
	open      bool // it has begun, and waits for the moment of its end
	outlasted bool // that moment has not come
	idle      bool // it concerns a class of requests, and none was sent while it lasted

	met       func() bool // see Expect
	whyUnmet  string
	expecting bool // see awaitRequest
}

// Explain adds a reason why the fault has not happened as it is written.
func (in *Injection) Explain(format string, args ...any) {
	in.Why = xslices.AppendNew(in.Why, fmt.Sprintf(format, args...))
}

func (in *Injection) decided() bool { return len(in.Hits)+len(in.Why) > 0 }

// AwaitsMoment reports whether the time of the fault has come, but not its moment.
func (in *Injection) AwaitsMoment() bool {
	return in.passed && in.Request.When != "" && !in.Anchored() && in.Action != faults.Stall && !in.decided()
}

// Schedule begins the next round. The times of its faults count from a given one.
func (j *Injector) Schedule(from time.Duration, round service.Round) {
	j.round++
	j.Until = from
	for i, f := range round {
		in := &Injection{Fault: f, Place: service.Place{Round: j.round, Index: i}, Due: from + time.Duration(f.At)}
		if service.IsSudden(f) {
			j.scheduleSudden(in)
			continue
		}
		j.Injections = append(j.Injections, in)
		j.Host.At(in.Due, func() { j.strike(in) })
	}
}

// Waits reports whether the time or the moment of a fault has not come yet.
func (j *Injector) Waits() bool {
	return !j.quiet && slices.ContainsFunc(j.Injections, func(in *Injection) bool { return !in.passed || in.AwaitsMoment() || in.open || in.expecting })
}

// Lasts reports whether a fault that has begun has not ended at a time.
func (j *Injector) Lasts(now time.Duration) bool {
	return now < j.Until || slices.ContainsFunc(j.Injections, func(in *Injection) bool { return in.open })
}

// Outlasted reports whether a fault has waited in vain until a service gives up.
func (j *Injector) Outlasted() bool {
	return slices.ContainsFunc(j.Injections, func(in *Injection) bool { return in.outlasted && in.Until.Kind == faults.GaveUp })
}

// Quiet drops the faults and events whose time has not come, also those of later rounds.
func (j *Injector) Quiet() { j.quiet = true }

func (j *Injector) strike(in *Injection) {
	if j.quiet {
		return
	}
	now := j.Stage.Now()
	in.passed = true
	if !in.waitsForRequest() {
		j.Until = max(j.Until, time.Duration(now.Add(in.For)))
	}
	if service.IsEvent(in.Fault) {
		j.Host.Cause(in)
		j.hit(in, run.Struck{At: now, Fault: in.Fault})
		return
	}
	line := in.String()
	if in.Anchored() {
		line = service.WithTime(in.Fault)
	}
	j.pass(in, line)
}

// pass gives a fault to the cluster.
func (j *Injector) pass(in *Injection, line string) {
	j.striking = in
	err := j.Stage.Fault(line)
	j.striking = nil
	if err != nil && !errors.As(err, new(*run.NoTargetError)) { // Struck has got the reason of that one
		j.Host.Invalid(err)
	}
}

// Struck must be called for each fault of the cluster; see cluster.Stage.OnFault.
func (j *Injector) Struck(s run.Struck) {
	if s.Ended {
		j.ended(s)
		return
	}
	f, in := s.Fault, j.injectionOf(s.Fault)
	waits := j.keepsSudden(in, s)
	if waits {
		return
	}
	if m := f.Request; m.Missed && len(in.Left) > 0 { // the fault of another injector has no injection
		in.explainMissed(m)
	}
	if s.Skipped != "" {
		in.Explain("%s", j.whySkipped(s))
		return
	}
	j.hit(in, s)
	if end := time.Duration(s.At.Add(f.For)); in.waitsForRequest() {
		j.awaitRequest(in, end)
	} else {
		j.Until = max(j.Until, end)
	}
}

// Follow adds a fault that has begun without a round, so that an Outage can watch it.
func (j *Injector) Follow(s run.Struck) {
	in := &Injection{Fault: s.Fault, Place: service.Place{Round: j.round}, Due: time.Duration(s.At), nodes: slices.Clone(s.Nodes), passed: true}
	in.Hits.Add(s.At, 0, s.Fault, s.Nodes)
	j.Injections = append(j.Injections, in)
}

func (in *Injection) explainMissed(m faults.RequestFault) {
	machine, limit := in.MachineOf(m)[0], m.Limit()
	m.Within, m.Of = 0, ""
	in.Explain("%v did not reach the injection point %q within %v", machine, m, limit)
}

// ended notes the end of a fault that has waited for a moment. A service that never gives up has survived its fault.
func (j *Injector) ended(s run.Struck) {
	for _, in := range j.Injections {
		f := s.Fault
		f.For, f.Request = in.For, in.Request
		if !in.open || in.Hits[0].At != f.At || in.String() != f.String() {
			continue
		}
		in.open, in.outlasted, in.Hits[0].Ended = false, f.Until.Missed, s.At
		j.Until = max(j.Until, time.Duration(s.At))
		if in.outlasted && f.Until.Kind != faults.GaveUp && !slices.Contains(j.sudden, in) {
			in.explainMissed(f.Until)
		}
		if j.OnEnd != nil {
			j.OnEnd(in.Hits[0])
		}
	}
}

func (j *Injector) hit(in *Injection, s run.Struck) {
	f := s.Fault
	f.At = s.At
	counts := j.Host.Hit(in, f, s.Nodes)
	if !counts {
		return
	}
	in.Hits.Add(s.At, 0, f, s.Nodes)
	in.nodes = append(in.nodes, s.Nodes...)
	in.open = f.Until.When != ""
	if f.RefusesClient() {
		in.Expect(func() bool { return j.hasRefused(in) }, "no "+f.Class+" request came while the error was armed")
	}
	if in.met != nil {
		return
	}
	if class := strings.TrimSuffix(f.Class, "-answer"); class != "" && f.For > 0 && class != plan.ReplicationClass && catalog.Of(f.Action).Target != catalog.Permissions {
		before := j.Host.Requests(class)
		j.Host.At(time.Duration(s.At.Add(f.For)), func() { in.idle = j.Host.Requests(class) == before })
	}
}

// injectionOf returns the injection of a fault of the cluster. A fault that another one has caused gets one that is not kept.
func (j *Injector) injectionOf(f faults.Fault) *Injection {
	if j.striking != nil && j.striking.Action == f.Action {
		return j.striking
	}
	f.Request.Missed = false
	var found *Injection
	for _, in := range j.All() {
		same := in.Place.Round == j.round && in.passed && in.String() == f.String() && slices.Equal(in.Steps, f.Steps)
		if same && (found == nil || found.decided() && !in.decided()) {
			found = in
		}
	}
	return cmp.Or(found, &Injection{})
}

func (j *Injector) whySkipped(s run.Struck) string {
	if len(s.Nodes) > 0 {
		return strings.Join(s.Nodes, ", ") + ": " + s.Skipped
	}
	for _, t := range slices.Concat(s.Fault.Left, s.Fault.Right) {
		if topic, partition := plan.SplitPartition(t.Of); (t.Node == faults.Leader || t.Node == faults.Follower) && j.Stage.Partitions(topic) <= partition {
			return "there is no partition " + t.Of
		}
	}
	return s.Skipped
}

// Causes returns the places of some faults that have happened.
func (j *Injector) Causes(suspects promise.Faults) []service.Place {
	found := xslices.Filter(j.Injections, func(in *Injection) bool {
		return slices.ContainsFunc(in.Hits, func(hit promise.Fault) bool {
			return slices.ContainsFunc(suspects, hit.Is)
		})
	})
	return xslices.Map(found, func(in *Injection) service.Place { return in.Place })
}
