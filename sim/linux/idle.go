package linux

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/clock"
	"trial/sim/cluster/run"
	"trial/sim/linux/supervisor"
)

// Shortcuts says how much a run in virtual time saves while its programs wait. docs/reference/linux.md lists the shortcuts.
type Shortcuts int

// The choices.
const (
	// SmallShortcuts make no wait longer than 20 ms.
	SmallShortcuts Shortcuts = iota
	// AllShortcuts also park healthy brokers, let idle machines wake seconds late, and slow down loops without progress.
	AllShortcuts
	// NoShortcuts gives each wait its own length.
	NoShortcuts
	// SlowBusyPolls has only one shortcut: a poll of a few milliseconds that times out again and again takes 20 ms.
	SlowBusyPolls
)

// news is a reason for the programs of a machine to be punctual.
type news int

const (
	stirred       news = iota
	workElsewhere      // the load has sent a record
	progress           // of this machine, or a change of faults
)

const (
	// latest is the most that an idle machine is late.
	latest = 4 * time.Second
	// longestGap is the time between two heartbeats from which on a machine is not late. It is below promise.Heartbeats.
	longestGap = 7 * time.Second
	// lateShare is the part of a deadline, or of the time since the latest news, by which something may be late.
	lateShare = 4
	// dozeAfter is the time without news after which the network holds empty fetch responses.
	dozeAfter = time.Second
	// punctualFor is the beginning of a run in which no machine is idle. The periods of its timers then have their usual
	// phases at the first faults, so a replay line means the same with and without shortcuts.
	punctualFor = 30 * time.Second
)

// idle follows the news of a world: records, changes of groups and offsets, and faults.
type idle struct {
	on     bool
	within time.Duration

	since              time.Duration // the latest news
	moved              time.Duration // see wiretap.Tap.LastMove
	operations, faults int64         // see run.Live.Changes
	dozes              bool          // see dozeAfter
	holding            []*link
}

// followNews wakes all that is late after news, and lets the world doze without it. It is called after events of the cluster.
func (w *World) followNews() {
	i := &w.idle
	if !i.on {
		return
	}
	operations, faults := w.live.Changes()
	what, now := stirred, w.clusterTime()
	switch {
	case faults != i.faults:
		what = progress
	case operations != i.operations:
		what = workElsewhere
	case w.tap.LastMove() != i.moved || w.jumping:
	case !i.dozes && now >= max(i.since+dozeAfter, punctualFor):
		i.dozes = true
		run.Park(w.live.Stage(), clock.Duration(clock.Never))
		return
	default:
		return
	}
	i.since, i.moved, i.operations, i.faults, i.dozes = now, w.tap.LastMove(), operations, faults, false
	for _, l := range i.holding {
		l.n.later(l.release)
	}
	i.holding = nil
	for _, n := range w.nodes {
		if m := n.machine; m != nil && m.computer != nil {
			m.pace.counted = false
			m.computer.tell(what)
		}
	}
}

// pace has the deadlines that the requests of a machine have shown since its start.
type pace struct {
	session   time.Duration // the shortest one; 0 if it has none
	shortest  time.Duration // of its other timeouts
	heartbeat time.Duration // when it has sent the latest one
	records   int           // see supervisor.Leeway
	counted   bool          // records is up to date
}

func shorten(known *time.Duration, ms int32) {
	if d := time.Duration(ms) * time.Millisecond; d > 0 && (*known == 0 || d < *known) {
		*known = d
	}
}

func (p *pace) noteRequest(request kmsg.Request, now time.Duration) {
	switch req := request.(type) {
	case *kmsg.JoinGroupRequest:
		shorten(&p.session, req.SessionTimeoutMillis)
		shorten(&p.shortest, req.RebalanceTimeoutMillis)
	case *kmsg.ConsumerGroupHeartbeatRequest:
		shorten(&p.shortest, req.RebalanceTimeoutMillis)
		p.heartbeat = now
	case *kmsg.StreamsGroupHeartbeatRequest:
		shorten(&p.shortest, req.RebalanceTimeoutMillis)
		p.heartbeat = now
	case *kmsg.HeartbeatRequest, *kmsg.SyncGroupRequest, *kmsg.ShareGroupHeartbeatRequest:
		p.heartbeat = now
	case *kmsg.InitProducerIDRequest:
		if req.TransactionalID != nil {
			shorten(&p.shortest, req.TransactionTimeoutMillis)
		}
	case *kmsg.ProduceRequest: // mostly request.timeout.ms, which a consumer of the same program may have, too
		shorten(&p.shortest, req.TimeoutMillis)
	}
}

// noteResponse is called for each response to a machine. moved says that the tap has seen progress in it.
func (m *Machine) noteResponse(response kmsg.Response, moved bool) {
	switch resp := response.(type) {
	case *kmsg.FetchResponse, *kmsg.ShareFetchResponse: // a loop may fetch the same records again and again
		return
	case *kmsg.ConsumerGroupHeartbeatResponse: // brokers do not tell the session timeout of the newer protocols
		shorten(&m.pace.session, beatsInSession*resp.HeartbeatIntervalMillis)
	case *kmsg.ShareGroupHeartbeatResponse:
		shorten(&m.pace.session, beatsInSession*resp.HeartbeatIntervalMillis)
	case *kmsg.StreamsGroupHeartbeatResponse:
		shorten(&m.pace.session, beatsInSession*resp.HeartbeatIntervalMillis)
	}
	if moved && m.w.idle.on {
		m.computer.tell(progress)
	}
}

// mayBeLate returns a delay that is small beside all known timeouts of the machine.
func (m *Machine) mayBeLate() time.Duration {
	if m.w.Now() < punctualFor {
		return 0
	}
	late := latest
	if p := m.Release().Probes.Liveness; p != nil { // it may check when the program has last polled
		late = min(late, p.withDefaults().Period/lateShare)
	}
	for _, timeout := range []time.Duration{m.pace.session, m.pace.shortest, m.w.idle.within / lateShare} {
		if timeout > 0 {
			late = min(late, timeout/lateShare)
		}
	}
	return late
}

// leeway is supervisor.MachineConfig.Leeway.
func (m *Machine) leeway() supervisor.Leeway {
	p := &m.pace
	if !p.counted {
		p.records, p.counted = int(m.w.tap.Unfinished(int32(m.id))), true
	}
	return supervisor.Leeway{Late: m.mayBeLate(), Records: p.records,
		PunctualFrom: p.heartbeat + min(p.session*2/3, longestGap), PunctualUntil: p.heartbeat + p.session}
}

// punctual is the leeway of a hosted machine, whose deadlines are not known. No shortcut delays it by more than 20 ms.
func punctual() supervisor.Leeway { return supervisor.Leeway{} }

// holdFor returns for how long the network keeps a response from its client. That is only an empty one to a fetch, while the world
// has no news. The client then sends fewer fetches.
func (l *link) holdFor(x *wiretap.Exchange[struct{}]) time.Duration {
	w, m := l.n.w, l.n.machine
	if !w.idle.dozes || m == nil || x == nil || l.kafka.ending || l.kafka.pairs.Open() > 0 || !isEmptyFetch(x.Response) {
		return 0
	}
	now, leeway := w.Now(), m.leeway()
	d := min((now-w.idle.since)/lateShare, leeway.Late)
	return leeway.Limit(now, now+d) - now
}

func isEmptyFetch(response kmsg.Response) bool {
	resp, ok := response.(*kmsg.FetchResponse)
	return ok && resp.ErrorCode == 0 && !slices.ContainsFunc(resp.Topics, func(t kmsg.FetchResponseTopic) bool {
		return slices.ContainsFunc(t.Partitions, func(p kmsg.FetchResponseTopicPartition) bool { return p.ErrorCode != 0 || len(p.RecordBatches) > 0 })
	})
}

// hold releases the held response after some time, unless that has happened.
func (l *link) hold(d time.Duration) {
	w, k := l.n.w, l.kafka
	k.holds++
	number := k.holds
	w.idle.holding = append(w.idle.holding, l)
	w.At(w.Now()+d, func() {
		if k.holds == number {
			l.release()
		}
	})
}

// release delivers the held response, if there is one.
func (l *link) release() {
	if l.kafka == nil || l.kafka.held == nil {
		return
	}
	deliver, i := l.kafka.held, &l.n.w.idle
	l.kafka.held, i.holding = nil, slices.DeleteFunc(i.holding, func(x *link) bool { return x == l })
	if !l.over {
		deliver()
	}
}
