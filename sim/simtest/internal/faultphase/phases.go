package faultphase

import (
	"slices"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// faultPhases repeats a seed's random faults for work that their first phase missed: work that begins late, comes in bursts or
// lasts long. Work is a new input record, or the first delivery of a record to a service. Retries, redeliveries and outputs
// don't count, because faults cause them, and would then never end.
type faultPhases struct {
	clients  *Clients
	onRepeat func(faults.Schedule)
	faults   faults.Schedule // of one phase
	length   clock.Duration
	pauses   *engine.Stream

	began, ends clock.Instant // the latest phase
	resumes     clock.Instant // the earliest next phase for steady work; the pause lets the test's waits succeed

	firstWork, burstBegan, lastWork clock.Instant
	consumers                       map[int32]bool               // the clients that have received a record
	services                        map[int32]string             // by client
	next                            map[topicUse]map[int32]int64 // by partition: the offset after the highest one delivered
}

// topicUse says that a service, or a client of the test, sends to a topic or consumes it.
type topicUse struct {
	service string
	kind    history.Kind
	topic   history.TopicID
}

// burstGap is the idle time after which further input counts as a new burst.
const burstGap = 10 * clock.Second

// Follow repeats the faults of a plan for the work of the simulated clients, and in Live for that which the tap sees. onRepeat gets each
// further phase.
func (x *Clients) Follow(p plan.Plan, tapped *history.History, onRepeat func(faults.Schedule)) {
	phases := &faultPhases{clients: x, onRepeat: onRepeat, length: p.For, pauses: engine.NewStream(p.Seed, "simtest/fault-phases"),
		consumers: map[int32]bool{}, services: map[int32]string{}, next: map[topicUse]map[int32]int64{}}
	phases.faults = xslices.Filter(p.Faults, func(f faults.Fault) bool { return !f.Anchored() && f.At < clock.Instant(p.For) })
	phases.begin(0)
	phases.watch(run.ClusterOf(x.Stage).History)
	if x.Config.Live {
		phases.watch(tapped)
	}
}

func (x *faultPhases) watch(h *history.History) {
	earlier := h.Watch
	h.Watch = func(e *history.Event) {
		if earlier != nil {
			earlier(e)
		}
		if e.Kind == history.Delivered || e.Kind == history.SendInvoked && !x.consumers[e.Client] {
			x.moved(e)
		}
	}
}

// moved handles an input record or a delivery. The first use of a topic begins a burst, too.
func (x *faultPhases) moved(e *history.Event) {
	if x.services[e.Client] == "" {
		x.services[e.Client] = promise.ServiceOf(x.clients.Stage.NodeName(engine.NodeID(e.Client)))
	}
	now, use := x.clients.Stage.Now(), topicUse{x.services[e.Client], e.Kind, e.Topic}
	next, isKnown := x.next[use]
	if !isKnown {
		next = map[int32]int64{}
		x.next[use] = next
	}
	isSend := e.Kind == history.SendInvoked
	isNew := isSend || e.Offset >= next[e.Partition]
	if !isSend {
		x.consumers[e.Client], next[e.Partition] = true, max(next[e.Partition], e.Offset+1)
	}
	if isNew && !x.clients.Calmed || !isKnown { // Calm waits for the faults to end, and a service may send for ever
		x.worked(now, !isKnown || isSend && now >= x.lastWork.Add(burstGap))
	}
}

// worked starts the next phase if it is due.
func (x *faultPhases) worked(now clock.Instant, beginsBurst bool) {
	if x.lastWork == 0 {
		x.firstWork, beginsBurst = now, true
	}
	if x.lastWork = now; beginsBurst {
		x.burstBegan = now
	}
	if now >= x.resumes || now >= x.ends && x.missed(x.began, x.burstBegan) {
		x.repeat(now.Add(-clock.Duration(now)%clock.Millisecond + clock.Millisecond)) // plans count milliseconds
	}
}

// missed reports whether work began too long after the start of a phase to meet most of its faults.
func (x *faultPhases) missed(phase, work clock.Instant) bool { return work > phase.Add(x.length/3) }

func (x *faultPhases) begin(at clock.Instant) {
	x.began, x.ends = at, at.Add(x.length)
	x.resumes = x.ends.Add(clock.Ms(x.pauses.N(2 * x.length.Ms())))
}

// repeat schedules a phase whose first faults can strike at a given time.
func (x *faultPhases) repeat(at clock.Instant) {
	clients := x.clients
	x.begin(at.Add(-plan.FaultsFrom)) // the cluster has already formed
	// A group needs a session timeout to recover from one fault of a service, so these would pile up if each phase had them.
	missedWork := x.missed(clients.scheduled, x.firstWork)
	hitsServices := missedWork || at >= max(clients.Until, clients.scheduled).Add(clock.Duration(UnstableRest))
	var absolute, ofClients faults.Schedule
	for _, f := range x.faults {
		switch {
		case service.HitsService(f) && !hitsServices:
		case clients.Config.Live || !service.HitsService(f):
			f.At = max(x.began.Add(clock.Duration(f.At)), at)
			absolute = append(absolute, f)
		case clients.Begun && !(missedWork && f.Request.When != ""): // those are still waiting for their injection point
			f.At = f.At.Add(clock.Ms(at.Sub(clients.Origin).Ms() + 1))
			ofClients = append(ofClients, f)
		}
	}
	if !run.ExtendFaults(clients.Stage, absolute, x.ends) {
		return
	}
	clients.schedule(ofClients)
	if hitsServices {
		clients.scheduled = at
	}
	x.onRepeat(slices.Concat(absolute, ofClients))
}
