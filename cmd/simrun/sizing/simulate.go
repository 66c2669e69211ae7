package sizing

import (
	"fmt"
	"slices"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/sim/cluster/run"
)

// Simulated is the result of the simulated cluster.
type Simulated struct {
	Model Model
	// Calm and Failed are the 99th percentile of the time until a record is acknowledged: with all brokers, and after the
	// producers have caught up without one. A record without a result counts with its age.
	Calm, Failed clock.Duration
	Failover     clock.Duration // the longest time until a partition had a new leader
	Offline      int            // partitions that got no new leader
	// Lag and LagAtEnd are the backlog of the slowest group, as the time in which so many records are written: the largest
	// one, and the last one.
	Lag, LagAtEnd clock.Duration
	// Problem says why the cluster did not carry the load, and what helped; "" if it did.
	Problem string
}

// Holds reports whether the simulated cluster carries the load, also without the lost broker.
func (s *Simulated) Holds() bool { return s.Problem == "" }

// The phases of a simulation.
const (
	joinAt     = 1 * clock.Second
	loadAt     = 3 * clock.Second
	calmAt     = 5 * clock.Second
	lossAt     = 12 * clock.Second
	catchUpFor = 45 * clock.Second // the longest wait for the failover, and for the records that have waited for it
	measureFor = 6 * clock.Second
	longestRun = lossAt + catchUpFor + clock.Second + measureFor
)

// slow is the time for the 99th percentile of the records above which a cluster does not carry its load.
const slow = clock.Second

// Failover returns the shortest and the longest time without a leader after the failure of a broker, with Kafka's default
// timeouts.
func (s *Size) Failover() (least, most clock.Duration, err error) {
	m := s.Model()
	p, err := m.plan(1)
	least, most = p.RecoveryBounds()
	return least, most, err
}

// Simulate runs the model of the cluster and kills a broker. If the cluster is too slow, further runs with faster parts
// find the cause.
func (s *Size) Simulate(seed uint64) (Simulated, error) {
	const faster = 10
	m := s.Model()
	out, err := m.run(seed)
	if err != nil || out.Holds() {
		return out, err
	}
	for _, try := range []struct {
		helps  string
		change func(*Model)
	}{
		{"disks that are %d times faster (--disk-speed)", func(m *Model) { m.disk *= faster }},
		{"links that are %d times faster (--link)", func(m *Model) { m.link *= faster }},
		{"links and disks that are %d times faster (--link, --disk-speed)", func(m *Model) { m.link, m.disk = m.link*faster, m.disk*faster }},
		{"consumers that are %d times faster (--consumer)", func(m *Model) { m.Work /= faster }},
	} {
		other := m
		try.change(&other)
		if again, err := other.run(seed); err == nil && again.Holds() {
			out.Problem += " With " + fmt.Sprintf(try.helps, faster) + " the same run had no problem."
			return out, nil
		}
	}
	out.Problem += fmt.Sprintf(" Links, disks or consumers that are %d times faster did not help.", faster)
	return out, nil
}

// meter measures a run.
type meter struct {
	Simulated
	stage   *run.Stage
	sends   []send
	open    map[int64]int // index in sends, by operation
	acked   int
	offline []bool // by partition: its leader was killed, and no other broker leads it yet
}

// send is a record of a producer.
type send struct {
	at, acked clock.Instant // acked is 0 without an acknowledgement
}

func (t *meter) onHistory(e history.Event) {
	switch e.Kind {
	case history.SendInvoked:
		t.open[e.Op], t.sends = len(t.sends), append(t.sends, send{at: e.At})
	case history.SendDone:
		if e.Outcome == history.OK {
			t.sends[t.open[e.Op]].acked = e.At
			t.acked++
		}
		delete(t.open, e.Op)
	}
}

func (t *meter) onFact(at clock.Instant, _ string, f engine.Fact) {
	if l, ok := f.(view.BecameLeader); ok && l.Topic == topic && t.offline[l.Partition] {
		t.offline[l.Partition], t.Failover = false, at.Sub(clock.Instant(lossAt))
	}
}

// runTo advances the run and measures the backlog of the groups once a second.
func (t *meter) runTo(end clock.Instant) {
	for t.stage.Now() < end && t.stage.RunTo(min(end, t.stage.Now().Add(clock.Second))) == nil {
		t.LagAtEnd = 0
		for group := range slices.Chunk(t.stage.Members(), max(1, t.Model.Consumers)) {
			left := t.acked
			for _, c := range group {
				left -= len(c.Worked())
			}
			t.LagAtEnd = max(t.LagAtEnd, clock.Duration(left)*clock.Second/clock.Duration(t.Model.Rate))
		}
		t.Lag = max(t.Lag, t.LagAtEnd)
	}
}

// latency returns a percentile of the times until the records were acknowledged that were sent from an instant on, or that
// still wait.
func (t *meter) latency(from clock.Instant, percent int) clock.Duration {
	var list []clock.Duration
	for _, s := range t.sends {
		switch {
		case s.acked == 0:
			list = append(list, t.stage.Now().Sub(s.at))
		case s.at >= from:
			list = append(list, s.acked.Sub(s.at))
		}
	}
	if len(list) == 0 {
		return 0
	}
	slices.Sort(list)
	return list[(len(list)-1)*percent/100]
}

// run runs the model once. It does not wait for the return of the broker, whose replicas would copy more than the
// limits allow.
func (m *Model) run(seed uint64) (Simulated, error) {
	p, err := m.plan(seed)
	if err != nil {
		return Simulated{}, err
	}
	t := &meter{Simulated: Simulated{Model: *m}, open: map[int64]int{}, offline: make([]bool, m.Partitions)}
	t.stage = run.Open(p, run.RunOptions{OnHistory: t.onHistory})
	t.stage.OnFact(t.onFact)
	t.runTo(clock.Instant(lossAt))
	t.Calm = t.latency(clock.Instant(calmAt), 99)
	victim, led := t.stage.Leader(topic, 0)
	switch {
	case t.stage.Err() != nil:
		return t.Simulated, t.stage.Err()
	case !led || t.acked == 0:
		t.Problem = fmt.Sprintf("No record was acknowledged within %v.", lossAt-loadAt)
	case t.Calm >= slow:
		t.Problem = tooSlow("Without any failure", t.Calm)
	default:
		err = t.fail(victim)
	}
	return t.Simulated, err
}

// fail kills a broker, waits until the producers have caught up, and measures.
func (t *meter) fail(broker string) error {
	for i := range t.offline {
		leader, _ := t.stage.Leader(topic, int32(i))
		t.offline[i] = leader == broker
	}
	if err := t.stage.Kill(broker); err != nil {
		return err
	}
	p := t.stage.Plan()
	_, failover := p.RecoveryBounds()
	t.runTo(t.stage.Now().Add(failover))
	if t.Model.Replicas == 1 { // no broker takes over, so the producers cannot catch up
		t.Offline = t.leaderless()
		return t.stage.Err()
	}
	for t.stage.Err() == nil && t.stage.Now() < clock.Instant(lossAt+catchUpFor) && t.latency(t.stage.Now(), 100) >= slow/4 {
		t.runTo(t.stage.Now().Add(clock.Second))
	}
	from, lag := t.stage.Now(), t.Lag
	t.runTo(from.Add(measureFor))
	t.Failed, t.Offline = t.latency(from, 99), t.leaderless()
	switch {
	case t.Offline > 0:
		t.Problem = fmt.Sprintf("After the failure of a broker, %d of %d partitions got no new leader.", t.Offline, t.Model.Partitions)
	case t.Failed >= slow:
		t.Problem = tooSlow("While one broker was down", t.Failed)
	case t.LagAtEnd > lag+measureFor/2:
		t.Problem = fmt.Sprintf("The consumers fell further and further behind, by %v at the end.", clock.Ms(t.LagAtEnd.Ms()))
	}
	return t.stage.Err()
}

// leaderless returns the number of partitions that still wait for a new leader.
func (t *meter) leaderless() (n int) {
	for _, offline := range t.offline {
		if offline {
			n++
		}
	}
	return n
}

func tooSlow(when string, took clock.Duration) string {
	return fmt.Sprintf("%s, records waited %v for their acknowledgement (99th percentile). The limit is %v.", when, clock.Ms(took.Ms()), slow)
}
