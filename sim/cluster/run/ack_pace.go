package run

import (
	"trial/checks/history"
	"trial/clock"
	"trial/sim/cluster/plan"
)

// ackPaces measures, by client, how fast the brokers acknowledge a backlog. It tells an overloaded group from a slow broker.
type ackPaces map[int32]*ackPace

// ackPace covers the time without faults in which a client has had open sends without a break.
type ackPace struct {
	open        int
	since, last clock.Instant // last is the latest acknowledgement
	responses   int64         // records that are acknowledged at one instant count once
	atLoss      clock.Duration
	failed      backlog // the latest one in which a send failed, unless the client has committed since
}

// backlog is a time in which a client has had open sends without a break, and the mean time between its acknowledgements.
type backlog struct {
	since        clock.Instant
	length, pace clock.Duration
}

func (p *ackPace) backlogAt(now clock.Instant) backlog {
	length := now.Sub(p.since)
	return backlog{p.since, length, length / clock.Duration(max(p.responses, 1))}
}

func (all ackPaces) onEvent(e *history.Event, healed clock.Instant) {
	switch e.Kind {
	case history.SendInvoked, history.SendDone, history.Lost, history.CommitDone, history.TxnEndDone, history.ClientCrashed:
	default:
		return
	}
	p := all[e.Client]
	if p == nil || e.Kind == history.ClientCrashed {
		p = &ackPace{}
		all[e.Client] = p
	}
	if p.open == 0 {
		p.since, p.responses = e.At, 0
	} else if p.since < healed && healed <= e.At {
		p.since, p.responses = healed, 0
	}
	switch e.Kind {
	case history.SendInvoked:
		p.open++
	case history.SendDone:
		p.open = max(p.open-1, 0)
		if e.Outcome == history.OK && e.At != p.last {
			p.last, p.responses = e.At, p.responses+1
		} else if e.Outcome != history.OK && p.responses > 0 {
			p.failed = p.backlogAt(e.At)
		}
	case history.CommitDone, history.TxnEndDone:
		if (e.Kind == history.CommitDone || e.Commit) && e.Outcome == history.OK {
			p.failed = backlog{}
		}
	case history.Lost:
		if p.open > 0 {
			p.atLoss = p.backlogAt(e.At).pace
		}
	}
}

// atLoss returns the mean time between a member's acknowledgements before it last lost its partitions with sends still open.
func (all ackPaces) atLoss(client int32) clock.Duration {
	if p := all[client]; p != nil {
		return p.atLoss
	}
	return 0
}

// slowestAck returns the longest mean time that a healthy cluster needs for an acks=all request of a client. The request and its
// replication take three round trips and a sync on two brokers. Other requests may queue before each step, hence the margin.
func slowestAck(p *plan.Plan, c *plan.Client) clock.Duration {
	const margin, processing = 3, 10 * clock.Millisecond
	packet := p.Net.Latency + p.Net.Jitter
	if p.Net.TailOneIn > 0 {
		packet += p.Net.Tail / clock.Duration(p.Net.TailOneIn)
	}
	write := p.Disk.Latency + p.Disk.Jitter + 2*p.Disk.Sync
	usual := 6*packet + 2*write + processing + clock.Ms(int64(c.LingerMs))
	for _, bytesPerMs := range []int64{p.Net.BytesPerMs, p.Disk.BytesPerMs} {
		if bytesPerMs > 0 {
			usual += 2 * clock.Ms(int64(c.BatchBytes+c.RecordBytes)) / clock.Duration(bytesPerMs)
		}
	}
	if p.SettingOr("replica.fetch.min.bytes", 1) > 1 { // the followers' fetches wait for more data
		usual += clock.Ms(p.SettingOr("replica.fetch.wait.max.ms", 500))
	}
	return margin * usual
}
