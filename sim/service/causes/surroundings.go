package causes

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/report/recording"
	"trial/sim/service"
	"trial/sim/service/ledger"
)

// The requests for a record do not show why a service failed to process it. The faults of its dependencies, its own output and the
// errors that it got often do.

// surroundings adds what happened around the work on an input. It returns the entry of the last statement with its id, or nil.
func (t *timeline) surroundings(r ledger.Record, w ledger.Work) *Entry {
	t.workload(r)
	t.clocks()
	t.expiries()
	t.refusals(w)
	t.calls(r.ID())
	last := t.statements(r.ID())
	for _, x := range t.Spans { // faults that were in progress when the machine got the record
		if w.Machine != "" && x.From < w.From && w.From < x.To {
			t.hit(w.Machine, x.From, x.From)
		}
	}
	if w.Machine != "" && t.Dependencies != nil {
		for _, dependency := range t.Dependencies(w.Machine) {
			t.during(dependency, w.From, w.To)
		}
	}
	if w.Machine != "" && t.Printed != nil {
		t.printed(w, r.ID())
	} else if r.IsRequest() && t.Printed != nil {
		t.printedByAny(r.ID())
	}
	machines := xslices.Union(xslices.Map(t.ClientEvents, func(e *ledger.ClientEvent) string { return e.Machine }), []string{w.Machine})
	if e := RepeatedError(t.Tap, machines, r.At); e != nil {
		t.add(e.Event)
	}
	return last
}

// hit adds the faults of a machine between two times. It returns their entries.
func (t *timeline) hit(machine string, from, to time.Duration) (all []*Entry) {
	n := 0
	for _, f := range t.Faults {
		steps, isNamed := t.Steps.Of(f), f.Own >= 0 && from <= f.Time() && f.Time() <= to && f.Names(machine)
		if !isNamed && !slices.ContainsFunc(steps, func(x ledger.FaultStep) bool {
			return x.Downs && x.Node == machine && from <= time.Duration(x.At) && time.Duration(x.At) <= to
		}) {
			continue
		}
		isMinor := n > 1 // the report of the failure has all faults
		if n++; len(steps) == 0 {
			all = append(all, t.add(f.As(ledger.FaultInjected, machine)))
			all[len(all)-1].Minor = isMinor
		}
		for _, x := range steps {
			if f.Action() != faults.Roll || x.Node == machine || x.Node == "" { // of a rolling restart, only the part of this machine
				all = append(all, t.add(f.StepEvent(x)))
				all[len(all)-1].Minor = isMinor || x.Ends
			}
		}
	}
	return all
}

// during adds the faults of a machine that were in progress between two times. Without one, it adds the latest fault whose effect may
// have lasted.
func (t *timeline) during(machine string, from, to time.Duration) {
	found := 0
	for _, since := range []time.Duration{from, from - ledger.Lingering} {
		for _, f := range slices.Backward(t.Faults) {
			if f.Time() <= to && t.LastsUntil(f, since) && (found == 0 || since == from) {
				found += len(t.hit(machine, f.Time(), f.Time()))
			}
		}
	}
}

// hitOrCrashed adds the faults of a machine between two times, and its first crash.
func (t *timeline) hitOrCrashed(machine string, from, to time.Duration) []*Entry {
	all := t.hit(machine, from, to)
	if crashes := t.CrashesOf(machine, from, to); len(crashes) > 0 {
		all = append(all, t.add(crashes[0].Event()))
	}
	return all
}

// ended adds the first kill, shutdown or exit of a machine's process since a time. It returns nil without one.
func (t *timeline) ended(machine string, since time.Duration) *Entry {
	at := t.FirstEnd(machine, since)
	for _, e := range t.hitOrCrashed(machine, at, at) {
		if e.ends(machine) {
			return e
		}
	}
	return nil
}

// ends reports whether an entry is the kill, the shutdown or the exit of the process on a machine.
func (e *Entry) ends(machine string) bool {
	return e.Kind == ledger.Exited && e.Machine == machine || e.Injected != nil && e.Injected.Ends(machine)
}

// workload adds the changes of the workload during which a record was sent, and the gaps that they left in its partition. A gap can
// mislead a service long after it was made.
func (t *timeline) workload(r ledger.Record) {
	for _, f := range t.Faults {
		entry := f.Spec
		d := xslices.Find(t.Deletions, func(d *recording.BrokerEvent) bool {
			return d.At >= f.Time() && d.In == r.In() && (d.Kind == recording.Compacted) == (f.Action() == service.Compaction)
		})
		if d != nil && (f.Action() == service.DeleteRecords || f.Action() == service.Compaction) {
			t.add(ledger.OfBroker(*d))
		}
		switch sent := r.Send(); {
		case f.Action() == service.Transactions:
			if slices.ContainsFunc(t.Sends, func(x ledger.Record) bool { return x.In() == r.In() && x.Send().Txn != nil }) {
				t.add(f.As(ledger.Workload, "")).as("markers")
			}
		case !service.IsEvent(entry) || service.Jumps(entry) || service.OfPlatform(entry) || service.IsShape(entry):
		case entry.Action != service.VariedRecord && sent != nil && f.Time() <= sent.At && sent.At <= f.Time()+time.Duration(entry.For):
			t.add(f.As(ledger.Workload, ""))
		}
	}
}

// clocks adds the jumps of all clocks, and the faults of single ones.
func (t *timeline) clocks() {
	for _, f := range t.Faults {
		switch entry := f.Spec; {
		case !service.ChangesClocks(entry):
		case service.SetsClock(entry):
			t.add(f.As(ledger.FaultInjected, ""))
		default:
			e, jumps, end := f.As(ledger.ClockJump, ""), run.JumpsOf(t.Stage), f.At.Add(entry.For)
			e.Until, e.Lasted = time.Duration(end), time.Duration(jumps.Until(end)-jumps.Until(f.At))
			t.add(e)
		}
	}
}

// expiries adds what the brokers deleted of the group, the transactional ids and the partition because of its age.
func (t *timeline) expiries() {
	if len(t.ClientEvents) == 0 {
		return
	}
	in := t.ClientEvents[0].In
	if x := t.OffsetExpiry(in, 0); x != nil {
		t.add(ledger.OfBroker(*x))
	}
	if x := xslices.Find(t.Brokers, func(e *recording.BrokerEvent) bool { return e.Kind == recording.Expired && e.Group == "" }); x != nil {
		t.add(ledger.OfBroker(*x)).saying("id-expired", x.Member)
	}
	d := xslices.Find(t.Deletions, func(d *recording.BrokerEvent) bool { return d.In == in && d.Kind == recording.Deleted })
	if d != nil && slices.ContainsFunc(t.Faults, func(f ledger.Fault) bool { return service.Jumps(f.Spec) }) {
		t.add(ledger.OfBroker(*d)).minor()
	}
}

// refusals adds, for each fault that injects errors, the first one that a machine got during its work.
func (t *timeline) refusals(w ledger.Work) {
	const onePoll = 200 * time.Millisecond // the application may get an earlier error together with the record
	if t.Stage == nil {
		return
	}
	for _, x := range run.RefusalsOf(t.Stage) {
		for _, q := range x.Requests {
			if at := time.Duration(q.At); x.Client == w.Machine && w.From-onePoll <= at && at <= w.To {
				t.add(ledger.Event{At: at, Kind: ledger.ErrorInjected, Machine: x.Client, Peer: q.Broker, API: fmt.Sprint(x.API), Error: fmt.Sprint(q.Error),
					Topic: x.Fault.Topic, Executed: x.AfterItsEffect(q.Error)})
				break
			}
		}
	}
}

// fewestErrors is more than a client gets of one error while a leader or a coordinator moves.
const fewestErrors = 30

// RepeatedError returns the error that one of some machines got most often from brokers since a time, or nil if none came again and again.
func RepeatedError(tap *wiretap.Tap, machines []string, since time.Duration) (e *Entry) {
	most := fewestErrors - 1
	for _, s := range tap.Errors() {
		i, _ := slices.BinarySearch(s.Times, since)
		if times := s.Times[i:]; len(times) > most && slices.Contains(machines, s.Machine) {
			most, e = len(times), note(ledger.ErrorOf(s, times[0]))
			e.Count, e.Until = most, times[most-1]
		}
	}
	return e
}

// lastError adds the last error that a machine got from a broker since a time, for one of some APIs if any are given. It returns nil
// without one.
func (t *timeline) lastError(machine string, since time.Duration, apis ...kmsg.Key) *Entry {
	var last ledger.Event
	for _, s := range slices.Concat(t.Tap.Errors(), t.Tap.HeartbeatErrors()) {
		at, isWanted := s.Times[len(s.Times)-1], apis == nil || slices.Contains(xslices.Map(apis, kmsg.Key.Name), s.API)
		if s.Machine == machine && at >= since && isWanted && s.Code != kerr.MemberIDRequired.Code { // each first join gets that one
			since, last = at, ledger.ErrorOf(s, at)
		}
	}
	if last.Kind == "" {
		return nil
	}
	return t.add(last)
}

// ignoredHeartbeats adds the errors that the heartbeats of a machine got again and again, since it last was a member or tried to
// become one. It returns the last such entry, or nil.
func (t *timeline) ignoredHeartbeats(machine string) (e *Entry) {
	const fewest = 3
	for _, s := range t.Tap.RefusedHeartbeats(machine) {
		if len(s.Times) >= fewest {
			event := ledger.ErrorOf(s, s.Times[0])
			event.Count = len(s.Times)
			e = t.add(event).as("ignored-heartbeats")
		}
	}
	return e
}
