package quorum

import (
	"trial/clock"
	"trial/engine/kafka/internal/peer"
)

// Metrics are the values of KafkaRaftMetrics, and the traffic of the requests that a member has sent.
type Metrics struct {
	State               string // the role, or observer
	Leader, Vote, Epoch int32
	HW, End             int64
	Appended, Fetched   Recent // records, by a leader and by a follower
	CommitTime          Recent // nanoseconds from the append of a leader to its commit
	peer.Traffic
}

// Recent sums up the values of the last 30 to 60 seconds.
type Recent struct {
	Sum, Count int64
	During     clock.Duration
}

// Metrics returns the metrics as they are now.
func (m *Member) Metrics() Metrics {
	now := m.h.Now()
	out := Metrics{
		State: m.role.String(), Leader: m.Leader(), Vote: m.vote.ID, Epoch: m.epoch, HW: m.hw, End: m.log.End(),
		Appended: m.meters.appended.recent(now), Fetched: m.meters.fetched.recent(now), CommitTime: m.meters.commitTime.recent(now),
	}
	if m.role == Follower && !m.isVoter() {
		out.State = "observer"
	}
	for _, c := range m.conns {
		out.Requests += c.Traffic.Requests
		out.Responses += c.Traffic.Responses
		out.BytesOut += c.Traffic.BytesOut
		out.BytesIn += c.Traffic.BytesIn
	}
	return out
}

// meters measure the records of a member.
type meters struct{ appended, fetched, commitTime meter }

// uncommitted is an append of a leader.
type uncommitted struct {
	end int64
	at  clock.Instant
}

// measureAppend is called when the leader has appended a batch.
func (m *Member) measureAppend(records int64) {
	now := m.h.Now()
	m.meters.appended.add(now, records)
	m.leading.uncommitted = append(m.leading.uncommitted, uncommitted{m.log.Next(), now})
}

// measureCommits is called when the leader has raised the high watermark.
func (m *Member) measureCommits() {
	now, l := m.h.Now(), &m.leading
	for len(l.uncommitted) > 0 && l.uncommitted[0].end <= m.hw {
		m.meters.commitTime.add(now, int64(now.Sub(l.uncommitted[0].at)))
		l.uncommitted = l.uncommitted[1:]
	}
}

// window is the default of metrics.sample.window.ms.
const window = 30 * clock.Second

// meter has the values of the current window and of the one before, as Kafka's sensors have.
type meter struct {
	start         clock.Instant // of the current window
	current, last Recent
}

func (x *meter) advance(now clock.Instant) {
	switch age := now.Sub(x.start); {
	case age >= 2*window:
		*x = meter{start: now}
	case age >= window:
		*x = meter{start: x.start.Add(window), last: x.current}
	}
}

func (x *meter) add(now clock.Instant, value int64) {
	x.advance(now)
	x.current.Sum += value
	x.current.Count++
}

func (x *meter) recent(now clock.Instant) Recent {
	at := *x
	at.advance(now)
	return Recent{at.last.Sum + at.current.Sum, at.last.Count + at.current.Count, window + now.Sub(at.start)}
}
