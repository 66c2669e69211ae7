// Package eligible tells why each replica of a partition can't be elected cleanly: why it is in neither the ISR nor the ELR
// (KIP-966). It needs only the fault log and the committed metadata, so loss case C2 has one definition for all engines.
//
// The metadata don't show whether a broker registered as unclean, only that the controller dropped it. That counts as an
// unclean registration if a fault explains it. Otherwise the broker or the controller has a bug.
//
// Not here: the content of logs, and whether a loss is allowed (invariant, allowedloss).
package eligible

import (
	"fmt"
	"maps"
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
)

// Tracker follows one run. The zero value is ready to use.
type Tracker struct {
	brokers    map[int32]*broker
	partitions map[key]*partition
}

type key struct {
	topic     view.TopicID
	partition int32
}

type broker struct {
	// crash is the worst crash since the broker was last unfenced. It takes effect when the next process registers.
	crash      checks.Departure
	restarted  bool // since that crash
	ending     bool // the crash has hit its latest process
	registered bool // a process that started after the crash
	epoch      int64
	seen       bool // the run shows its registrations

	diskFailed checks.Departure // any later shutdown may leave a volume without the clean-shutdown file
	delayed    bool             // a fault has held its requests
	overtaken  bool             // and another process has started since
}

type partition struct {
	replicas, isr, elr []int32
	lastLeader         int32
	left               map[int32]checks.Departure
}

func (t *Tracker) broker(id int32) *broker {
	if t.brokers[id] == nil {
		if t.brokers == nil {
			t.brokers = map[int32]*broker{}
		}
		t.brokers[id] = &broker{}
	}
	return t.brokers[id]
}

var crashReasons = map[checks.FaultKind]checks.Reason{
	checks.Stop: checks.StoppedDuringStart, checks.Kill: checks.Crashed, checks.PowerFail: checks.LostPower, checks.Wipe: checks.LostDisk,
}

// OnFault handles one event of the fault log.
func (t *Tracker) OnFault(e *checks.FaultEvent) {
	switch b := t.broker(e.Node); {
	case e.Crash():
		if why := crashReasons[e.Kind]; why > b.crash.Why {
			b.crash = checks.Departure{Why: why, At: e.At}
		}
		b.ending, b.registered = true, false
	case e.Kind == checks.Restart:
		b.restarted, b.ending, b.registered = b.crash.Why != 0, false, false
		b.overtaken = b.delayed
		t.explain(e.Node, b)
	case e.Kind == checks.DiskFail, e.Kind == checks.Corrupt:
		b.diskFailed = checks.Departure{Why: checks.DiskFailed, At: e.At}
	case e.Kind == checks.Slow && e.Peer == 0 && e.Timer == 0:
		b.delayed = true
	}
}

// explain gives a cause to the departures that a crashed broker's registration would cause now. Some engines don't show
// their ELR, so a replica seems to leave it together with the ISR.
func (t *Tracker) explain(id int32, b *broker) {
	if !b.restarted {
		return
	}
	for _, p := range t.partitions { // unordered: each is changed alone
		if p.left[id].Why == checks.Unexplained {
			p.left[id] = b.crash
		}
	}
}

// OnBroker handles a committed change of a broker.
func (t *Tracker) OnBroker(f *view.BrokerRegistered) {
	b := t.broker(f.ID)
	if !b.seen || f.Epoch != b.epoch {
		b.seen, b.epoch, b.registered = true, f.Epoch, b.restarted && !b.ending
	}
	if b.registered && !f.Fenced && !f.Removed {
		b.crash, b.restarted = checks.Departure{}, false
	}
}

// unclean returns why a registration of the broker may be unclean now.
func (b *broker) unclean(at clock.Instant) checks.Departure {
	switch {
	case b.restarted:
		return b.crash
	case b.diskFailed.Why != 0:
		return b.diskFailed
	case b.overtaken: // the held request of an earlier process has an older broker epoch
		return checks.Departure{Why: checks.RegisteredLate, At: at}
	}
	return checks.Departure{Why: checks.Unexplained, At: at}
}

// MayRegisterUnclean reports whether a fault would explain an unclean registration of a broker now.
func (t *Tracker) MayRegisterUnclean(id int32) bool {
	return t.broker(id).unclean(0).Why != checks.Unexplained
}

// OnPartition handles a committed change of a partition in a cluster with ELR. Each change must come once, in order. minISR is
// the lowest min.insync.replicas of the run, and mayChange says that it isn't the only one.
func (t *Tracker) OnPartition(at clock.Instant, f *view.PartitionRegistered, minISR int, mayChange bool) {
	k := key{f.ID, f.Partition}
	p := t.partitions[k]
	if p == nil {
		if t.partitions == nil {
			t.partitions = map[key]*partition{}
		}
		p = &partition{left: map[int32]checks.Departure{}}
		t.partitions[k] = p
	}
	was := slices.Concat(p.isr, p.elr)
	outsider := len(f.ISR) == 1 && !slices.Contains(was, f.ISR[0]) // an unclean election, or one of the last known leader
	enough := !outsider && len(f.ISR) >= min(minISR, len(p.replicas), len(f.Replicas))
	grown := slices.ContainsFunc(f.ISR, func(id int32) bool { return !slices.Contains(p.isr, id) })
	for _, id := range was {
		b, d := t.broker(id), checks.Departure{At: at}
		unclean := b.unclean(at)
		switch {
		case slices.Contains(f.ISR, id), slices.Contains(f.ELR, id):
			continue
		case enough && (grown || slices.Contains(p.isr, id)):
			d.Why = checks.NotNeeded
			if b.crash.Why != 0 {
				d.After = new(b.crash)
			}
		case !slices.Contains(f.Replicas, id):
			d.Why = checks.Reassigned
		case mayChange && !b.restarted && len(f.ELR) == 0 && slices.Equal(p.isr, f.ISR):
			d.Why = checks.MinISRChanged
		case outsider && !b.restarted && (f.Leader != p.lastLeader || unclean.Why == checks.Unexplained):
			d.Why = checks.PassedOver
		default:
			d = unclean
		}
		p.left[id] = d
	}
	if len(f.ISR) > 1 { // a leader alone may not have taken over yet, and its loss is judged then
		t.caughtUp(p, f)
	}
	if enough && grown && len(f.ISR) > 1 { // the leader now commits records without the others
		for id, d := range p.left { // unordered: each is changed alone
			if d.Why != checks.NotNeeded {
				p.left[id] = checks.Departure{Why: checks.NotNeeded, At: at}
			}
		}
	}
	if enough { // former replicas don't matter any more
		maps.DeleteFunc(p.left, func(id int32, _ checks.Departure) bool { return !slices.Contains(f.Replicas, id) })
	}
	if f.Leader >= 0 {
		p.lastLeader = f.Leader
	}
	p.replicas, p.isr, p.elr = slices.Clone(f.Replicas), slices.Clone(f.ISR), slices.Clone(f.ELR)
}

// caughtUp forgets the departures of the members of an ISR.
func (t *Tracker) caughtUp(p *partition, f *view.PartitionRegistered) {
	for _, id := range f.ISR {
		delete(p.left, id)
		if b := t.broker(id); !b.seen && b.restarted && !slices.Contains(p.isr, id) { // nothing else shows that it is back
			b.crash, b.restarted = checks.Departure{}, false
		}
	}
}

// Left returns why a replica last stopped being eligible. It is zero if the replica has caught up since, or never left.
func (t *Tracker) Left(topic view.TopicID, partition, id int32) checks.Departure {
	if p := t.partitions[key{topic, partition}]; p != nil {
		return p.left[id]
	}
	return checks.Departure{}
}

// Dropped returns the brokers that count for loss case C2: they were eligible while the ISR was too small, and then
// registered as unclean or lost their place to an administrator's change. refusal is not empty if a replica was dropped
// without a cause, or by an unclean election.
func (t *Tracker) Dropped(topic view.TopicID, partition int32) (brokers []int32, refusal string) {
	p := t.partitions[key{topic, partition}]
	if p == nil {
		return nil, ""
	}
	for _, id := range slices.Sorted(maps.Keys(p.left)) {
		switch d := p.left[id]; {
		case d.Why == checks.Unexplained, d.Why == checks.PassedOver:
			refusal = fmt.Sprintf("n%d %v", id, d)
		case d.Why.Unclean(), d.Why == checks.MinISRChanged, d.Why == checks.Reassigned:
			brokers = append(brokers, id)
		}
	}
	return brokers, refusal
}
