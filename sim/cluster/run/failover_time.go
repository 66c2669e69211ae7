package run

import (
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// Recovery is the time in which a partition had no running leader. It starts with the crash of the
// leader in the committed metadata. It ends when a broker becomes leader in a later leader epoch
// and accepts writes.
type Recovery struct {
	Topic     string
	Partition int32
	From, To  clock.Instant
}

// Length returns the time without a leader.
func (r *Recovery) Length() clock.Duration { return r.To.Sub(r.From) }

// failovers tracks the partitions whose leader has crashed.
type failovers struct {
	open []failover
	over []Recovery
}

// failover is a partition without a leader.
type failover struct {
	tp          view.TP
	leaderEpoch int32
	at          clock.Instant
}

// fault adds the partitions whose leader was on a crashed node.
func (f *failovers) fault(e *checks.FaultEvent, parts []view.PartitionRegistered) {
	if e.Kind != checks.Kill && e.Kind != checks.PowerFail {
		return
	}
	for i := range parts {
		p := &parts[i]
		if p.Leader == e.Node && !slices.ContainsFunc(f.open, func(x failover) bool { return x.is(p.TP) }) {
			f.open = append(f.open, failover{p.TP, p.LeaderEpoch, e.At})
		}
	}
}

func (f *failover) is(tp view.TP) bool { return f.tp.ID == tp.ID && f.tp.Partition == tp.Partition }

// fact ends the time without a leader when a new leader reports itself.
func (f *failovers) fact(at clock.Instant, fact engine.Fact) {
	lead, ok := fact.(view.BecameLeader)
	if !ok {
		return
	}
	i := slices.IndexFunc(f.open, func(x failover) bool { return x.is(lead.TP) && x.leaderEpoch < lead.LeaderEpoch })
	if i >= 0 {
		f.over = append(f.over, Recovery{lead.Topic, lead.Partition, f.open[i].at, at})
		f.open = slices.Delete(f.open, i, i+1)
	}
}
