package scenario

import (
	"slices"
	"strconv"

	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// DeliveryCase is a way to consume, combined with one kind of fault that occurs repeatedly.
type DeliveryCase struct {
	Key     string // "at-least-once/consumer-killed"
	Promise string // "at-least-once"
	Meets   string // description of the fault
	promise int
	absent  bool                 // the fault keeps a consumer away, and it continues later
	shares  bool                 // the consumers are a share group
	shape   func(w *plan.Client) // changes the consumers; nil for no change
	fault   func(p *plan.Plan, s *engine.Stream) faults.Fault
}

// Ways to consume without a delivery guarantee, which most applications use. Both have Kafka's
// defaults (enable.auto.commit=true, auto.offset.reset=latest). With AutoCommit records are
// processed between two polls, with AutoCommitAsync by other threads.
const (
	AutoCommit      = "auto-commit"
	AutoCommitAsync = "auto-commit-async"
)

// The guarantees of a share group, whose members accept records before or after they have written the outputs.
const (
	ShareAtMostOnce  = "share-at-most-once"
	ShareAtLeastOnce = "share-at-least-once"
)

// Excludes reports whether the delivery guarantee excludes lost records, and records that are
// processed twice.
func (c *DeliveryCase) Excludes() (lost, twice bool) {
	switch c.Promise {
	case "at-most-once":
		return false, true
	case ShareAtMostOnce:
		// Kafka lets an acknowledgement below the start offset succeed. So a member whose lock has expired does not learn
		// that another one has accepted the record, and both process it.
		return false, !c.absent
	case "at-least-once", ShareAtLeastOnce:
		return true, false
	case "exactly-once":
		return true, true
	}
	return false, false
}

// joined is the time in ms when a group has its partitions.
const joined = 4500

// consumerDefaults sets the defaults of Kafka's consumer.
func consumerDefaults(w *plan.Client) {
	w.EveryMs, w.Latest, w.ThinkMs, w.TxnID = 5000, 1, 500, 0 // auto.commit.interval.ms=5000
}

type deliveryFault struct {
	key, words string
	fault      func(p *plan.Plan, s *engine.Stream) faults.Fault
}

const consumerAsleep, consumerCutOff = "consumer-asleep", "consumer-cut-off"

// deliveryFaults are the faults of the delivery cases. Each one chooses its target and its
// duration.
var deliveryFaults = []deliveryFault{
	{"nothing", "nothing", nil},
	{"consumer-killed", "a consumer is killed", onWorker(faults.Kill, 200, 4000)},
	{consumerAsleep, "a consumer sleeps past its session", func(p *plan.Plan, s *engine.Stream) faults.Fault {
		f := onWorker(faults.Pause, 200, 3000)(p, s)
		own := p.Clients[slices.IndexFunc(p.Clients, func(c plan.Client) bool { return c.Name == f.Left[0].Node })].GroupSessionMs
		f.For += clock.Ms(p.SettingOr(shareSession, int64(own)))
		return f
	}},
	{consumerCutOff, "a consumer is cut off", func(p *plan.Plan, s *engine.Stream) faults.Fault {
		f := onWorker(faults.Cut, 500, 6000)(p, s)
		f.Right = []faults.Target{{Node: faults.Rest}}
		return f
	}},
	{"coordinator-killed", "the group's coordinator is killed", onLeader(faults.Kill, "__consumer_offsets-0")},
	{"leader-killed", "a leader of its topic is killed", onLeader(faults.Kill, "t-0")},
	{"power", "power fails at a leader of its topic", onLeader(faults.Power, "t-0")},
}

func onWorker(what faults.Action, least, most int64) func(*plan.Plan, *engine.Stream) faults.Fault {
	return func(p *plan.Plan, s *engine.Stream) faults.Fault {
		var names []string
		for _, c := range p.Clients {
			if c.Role == workload.Worker || c.Role == workload.Sharer {
				names = append(names, c.Name)
			}
		}
		return faults.Fault{Action: what, For: clock.Ms(s.Between(least, most)), Left: []faults.Target{{Node: names[s.Pick(len(names))]}}}
	}
}

func onLeader(what faults.Action, of string) func(*plan.Plan, *engine.Stream) faults.Fault {
	return func(_ *plan.Plan, s *engine.Stream) faults.Fault {
		return faults.Fault{Action: what, For: clock.Ms(s.Between(200, 3000)), Left: []faults.Target{{Node: faults.Leader, Of: of}}}
	}
}

// DeliveryCases returns all combinations of delivery guarantees and faults.
func DeliveryCases() []DeliveryCase {
	var list []DeliveryCase
	for _, p := range []struct {
		name    string
		promise int
		shape   func(w *plan.Client)
	}{
		{"at-most-once", workload.AtMostOnce, nil}, {"at-least-once", workload.AtLeastOnce, nil}, {"exactly-once", workload.ExactlyOnce, nil},
		{AutoCommit, workload.AutoCommit, consumerDefaults}, {AutoCommitAsync, workload.AutoCommitAsync, consumerDefaults},
	} {
		for _, f := range deliveryFaults {
			list = append(list, DeliveryCase{Key: p.name + "/" + f.key, Promise: p.name, Meets: f.words, promise: p.promise, shape: p.shape, fault: f.fault})
		}
	}
	for _, p := range []struct {
		name    string
		promise int
	}{{ShareAtMostOnce, workload.AtMostOnce}, {ShareAtLeastOnce, workload.AtLeastOnce}} {
		for _, f := range append(slices.Clip(deliveryFaults), deliveryFault{"share-coordinator-killed", "its share coordinator is killed", onLeader(faults.Kill, "__share_group_state-0")}) {
			list = append(list, DeliveryCase{Key: p.name + "/" + f.key, Promise: p.name, Meets: f.words, promise: p.promise, shares: true, fault: f.fault,
				absent: f.key == consumerAsleep || f.key == consumerCutOff})
		}
	}
	return list
}

const shareSession = "group.share.session.timeout.ms"

// shareInstead replaces the members of a consumer group by those of a share group, with the same session timeout.
func shareInstead(p *plan.Plan, s *engine.Stream) {
	session := int64(p.Clients[0].GroupSessionMs)
	for _, set := range []struct {
		key   string
		value int64
	}{
		{shareSession, session}, {"group.share.min.session.timeout.ms", session},
		{"group.share.heartbeat.interval.ms", session / 4}, {"group.share.min.heartbeat.interval.ms", session / 4},
		{"group.share.record.lock.duration.ms", s.Between(3000, 6000)}, {"group.share.min.record.lock.duration.ms", 1000},
		{"share.coordinator.state.topic.num.partitions", 1},
	} {
		p.Offer(set.key, strconv.FormatInt(set.value, 10))
	}
	for i := range p.Clients {
		w, c := p.Clients[i].Config, workload.Default(workload.Sharer)
		c.Topics, c.Partitions, c.Input, c.Output, c.Group, c.Promise = w.Topics, w.Partitions, w.Output, w.Output, 1, w.Promise
		c.RecordBytes, c.RequestMs, c.RetryMs, c.EveryMs, c.Commits = w.RecordBytes, w.RequestMs, w.RetryMs, w.EveryMs, workload.CommitSync
		c.StartMs = 1500 // after the admin has set share.auto.offset.reset=earliest
		p.Clients[i].Config = c
	}
	admin := plan.Client{Name: "operator", Config: workload.Default(workload.ShareAdmin)}
	admin.Group, admin.Topics, admin.Partitions, admin.EveryMs = 1, len(p.Topics), int(p.Topics[0].Partitions), 10_000
	p.Clients = append(p.Clients, admin)
}

// Draw generates the plan of a case. It has one producer, and a group of two or three consumers
// that write one output record for each input record.
func (c *DeliveryCase) Draw(seed uint64) (plan.Plan, error) {
	p, err := Draw(seed, Options{Scenario: "transactions", Mode: plan.Budget, steady: true})
	if err != nil {
		return p, err
	}
	noRetention(&p) // records deleted by retention would be neither lost nor delivered
	p.Clients = slices.DeleteFunc(p.Clients, func(c plan.Client) bool { return c.Role != workload.Worker || c.Group != 1 })
	for i := range p.Clients {
		w := &p.Clients[i]
		w.Promise, w.Aborts = c.promise, 0
		if c.promise != workload.ExactlyOnce {
			w.TxnID = 0
		}
		if c.shape != nil {
			c.shape(w)
		}
	}
	if c.shares {
		shareInstead(&p, engine.NewStream(seed, "plan/delivery/share"))
	}
	in := plan.Client{Name: "c" + strconv.Itoa(len(p.Clients)+1), Config: workload.Default(workload.Producer)}
	in.Name, in.Rate, in.Topics, in.Partitions, in.UntilMs = "shop", 60, len(p.Topics), int(p.Topics[0].Partitions), int(p.For.Ms())
	in.RequestMs, in.RetryMs = 2000, 100
	if c.shape != nil { // with auto.offset.reset=latest a new group starts at the end of the log
		in.StartMs = joined
	}
	p.Clients, p.Faults = append(p.Clients, in), nil
	if s := engine.NewStream(seed, "plan/delivery"); c.fault != nil {
		for at := plan.FaultsFrom + clock.Ms(s.Between(0, 3000)); at < p.For; at += clock.Ms(s.Between(6000, 10_000)) {
			f := c.fault(&p, s)
			f.At = clock.Instant(at)
			p.Faults = append(p.Faults, f)
		}
	}
	return p, p.Validate()
}
