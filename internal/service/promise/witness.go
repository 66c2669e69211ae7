package promise

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/service"
	"trial/internal/wiretap"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// Witness collects what explains a lost, repeated or misplaced effect: the history of the user's clients, and
// events of the brokers that concern whole partitions or group members.
type Witness struct {
	Tap *wiretap.Tap
	// Aim is the window for which this run repeats another one, or nil.
	Aim *service.Window
	// Rerun is known if this run repeats a failed one to explain it.
	Rerun Rerun
	// Pace is that of the services. All waits for their progress follow it.
	Pace Pace
	// Waited is how long the latest wait has lasted in vain after the last new result. It is 0 if that wait has succeeded, or was cut short.
	Waited time.Duration

	stage  *run.Stage
	engine *plan.Engine // nil for Trial's own
	events []brokerEvent
	// dataLosses are the faults that can remove records from a log: power failures and emptied volumes.
	dataLosses []brokerEvent
	polls      map[string][]handover // by machine
	appends    []handover
	expiry
	compounds compounds
	groups    map[string]groupState
	shares    sharing
	spans     []span        // of the faults that end by themselves
	lastMove  time.Duration // when a group changed last
	known     knownWeaknesses

	rereads rereads
	written writtenContent
}

// Watch starts to follow a run with guests.
func Watch(s *run.Stage) *Witness {
	w := &Witness{Tap: run.TapOf(s), stage: s, engine: run.EngineOf(s), groups: map[string]groupState{}, polls: map[string][]handover{}}
	w.Tap.KeepBatches = true
	p := s.Plan()
	w.Tap.LongestSession = max(p.SettingOr("group.consumer.max.session.timeout.ms", 0), p.SettingOr("group.streams.max.session.timeout.ms", 0))
	run.BorrowFacts(s, w.fact)
	s.OnFault(w.struck)
	w.watchFaultLog()
	return w
}

// watchFaultLog follows what faults do to the nodes.
func (w *Witness) watchFaultLog() {
	c := run.ClusterOf(w.stage)
	w.compounds = compounds{brokers: c.Plan.BrokerNames(), resolve: w.stage.Resolve}
	w.stage.OnFault(w.compounds.struck)
	emit := c.FaultLog.Emit
	c.FaultLog.Emit = func(e checks.FaultEvent) {
		emit(e)
		node := c.NodeName(engine.NodeID(e.Node))
		w.compounds.changed(&e, node)
		if e.Kind == checks.PowerFail || e.Kind == checks.Wipe {
			w.dataLosses = append(w.dataLosses, brokerEvent{at: time.Duration(e.At), node: node})
		}
	}
}

// Sent returns all records that guests have tried to send, with each attempt.
func (w *Witness) Sent() (all Records) {
	for _, b := range w.Tap.SentBatches() {
		all = append(all, OfBatch(b)...)
	}
	return all
}

// FirstRecord returns when a client first sent or received a record. Without one, the result is after every event.
func (w *Witness) FirstRecord() time.Duration {
	for e := range w.Tap.History.All() {
		if e.Kind == history.SendInvoked || e.Kind == history.Delivered {
			return time.Duration(e.At)
		}
	}
	return forever
}

// ClientEvent is an event in the history of the user's clients, with names in place of numbers; see wiretap.Tap.
type ClientEvent struct {
	history.Event
	in             wiretap.Partition
	At             time.Duration
	Machine, Group string
	Txn            *wiretap.Txn
	Done           time.Duration // when the success response to a commit arrived; 0 if none did

	index      int   // its position in the history, or among the deliveries of share groups
	shared     bool  // of a share group
	deliveries int16 // of a record in a share group
}

// ClientEvents returns the events of consumers that f selects. A commit is one event, with its result.
func (w *Witness) ClientEvents(f func(history.Kind, wiretap.Partition) bool) (list []*ClientEvent) {
	commits := map[int64]*ClientEvent{}
	index := 0
	for e := range w.Tap.History.All() {
		index++
		switch p := w.Tap.Partition(e); {
		case e.Kind == history.SendInvoked || e.Kind == history.SendDone:
		case e.Kind == history.CommitDone:
			if c := commits[e.Op]; c != nil && e.Outcome == history.OK {
				c.Done = time.Duration(e.At)
			} else if c != nil {
				c.Err = e.Err
			}
		case f(e.Kind, p):
			list = append(list, &ClientEvent{Event: *e, index: index, in: p, At: time.Duration(e.At), Machine: w.Tap.Machine(e), Group: w.Tap.Group(e), Txn: w.Tap.Txn(e)})
			commits[e.Op] = list[len(list)-1]
		}
	}
	if w.UsesShareGroups() {
		list = append(list, w.shareEvents(f)...)
		slices.SortStableFunc(list, func(a, b *ClientEvent) int { return cmp.Compare(a.At, b.At) })
	}
	return list
}

// brokerEvent is an event of a broker.
type brokerEvent struct {
	kind      brokerEventKind
	at        time.Duration
	node      string
	topic     string
	partition int
	offset    int64
	end       int64 // of the log before a truncation
	group     string
	member    string
	why       string
}

type brokerEventKind uint8

const (
	becameLeader brokerEventKind = iota // offset: its log end
	truncated                           // offset: the new log end
	opened                              // offset: the log end after a start
	deleted                             // offset: the new log start
	removed                             // why a group removed a member
	rebalanced                          // a group began to wait for its members
)

// fact is called for every fact of the brokers.
func (w *Witness) fact(at clock.Instant, node string, f engine.Fact) {
	if w.engine != nil && !w.engine.KafkaLogs { // the ends of its logs are not known
		return
	}
	if lent, isLent := f.(*engine.LentFact); isLent {
		if a, ok := lent.Fact.(*view.Appended); !ok || !a.AsLeader { // no other lent fact matters here
			return
		}
		f = lent.Copy()
	}
	e := brokerEvent{at: time.Duration(at), node: node}
	w.group(e.at, f)
	w.shares.fact(e.at, node, f)
	w.expiry.fact(e.at, node, f)
	switch f := f.(type) {
	case view.Appended:
		if f.AsLeader && !strings.HasPrefix(f.Topic, "__") {
			w.appends = append(w.appends, handover{e.at, wiretap.Partition{Topic: f.Topic, Number: int(f.Partition)}, f.Base, f.Last})
		}
		return
	case view.BecameLeader:
		e.kind, e.topic, e.partition, e.offset = becameLeader, f.Topic, int(f.Partition), f.Start
	case view.Truncated:
		e.kind, e.topic, e.partition, e.offset, e.end = truncated, f.Topic, int(f.Partition), f.To, f.End
	case view.LogOpened:
		e.kind, e.topic, e.partition, e.offset = opened, f.Topic, int(f.Partition), f.End
	case view.LogStartMoved:
		e.kind, e.topic, e.partition, e.offset = deleted, f.Topic, int(f.Partition), f.To
	case view.GroupRebalanceStarted:
		e.kind, e.group = rebalanced, f.Group
	case view.GroupMemberRemoved:
		e.kind, e.group, e.member, e.why = removed, f.Group, f.ID, f.Why
	default:
		return
	}
	if !strings.HasPrefix(e.topic, "__") {
		w.events = append(w.events, e)
	}
}
