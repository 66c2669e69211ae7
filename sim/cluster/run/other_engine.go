package run

import (
	"slices"

	"trial/checks"
	"trial/checks/all"
	"trial/checks/history"
	"trial/clock"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// observeFromOutside prepares the checkers and the hooks for an engine other than Trial's own.
func (r *run) observeFromOutside(p *plan.Plan, h *world.Hooks) {
	r.panel.FromOutside(all.Outside{
		KafkaLogs: p.Engine.KafkaLogs, KRaft: p.Engine.Metadata == plan.FromKRaft, ProducersExpire: p.Setting("producer.id.expiration.ms") != "",
		Described: p.Engine.Described,
	})
	r.responses.Findings().Described = p.Engine.Described
	if !p.UsesZooKeeper() {
		return
	}
	ofKafka := func(f sim.Frame) bool { return !p.IsVoter(int32(f.From)) && !p.IsVoter(int32(f.To)) }
	if onFrame := h.OnFrame; onFrame != nil {
		h.OnFrame = func(f sim.Frame) {
			if ofKafka(f) {
				onFrame(f)
			}
		}
	}
	if onSend := h.OnSend; onSend != nil {
		h.OnSend = func(f sim.Frame, arrives clock.Instant) {
			if ofKafka(f) {
				onSend(f, arrives)
			}
		}
	}
}

// awaitTransactions delays the final read while a transaction is open and may still time out. Only after that can the read
// show that it hangs (V6). Trial's own engine reports facts from which that follows at once.
func (r *run) awaitTransactions() bool {
	if r.Other == nil || len(r.Guests) > 0 {
		return true
	}
	d, _ := r.panel.Deadlines()
	t := r.Plan.CheckerConfig().Timeouts.WithDefaults()
	for limit := max(d.V3, r.Now()).Add(t.Transaction + t.Slack + observeEvery); r.Other.HasOpenTransaction() && r.Now() < limit; {
		if !r.until(r.Now().Add(observeEvery)) {
			return false
		}
	}
	return true
}

// unreadable returns a violation for each partition with a leader whose final read has failed. The checkers find lost
// records by that read, so the run must not pass without it. Trial's own engine reports such losses itself.
func (r *run) unreadable() (list []checks.Violation) {
	if r.Other == nil || r.Incarnation(world.DumpID) == 0 {
		return nil
	}
	read := map[checks.Part]bool{}
	for e := range r.History.All() {
		if e.Kind == history.DumpEnd && e.Why == "" {
			read[checks.Part{Topic: e.Topic, Partition: e.Partition}] = true
		}
	}
	for _, wanted := range r.Workload.Topics {
		t := r.NewestImage().Topic(wanted.Name)
		for i := range int32(wanted.Partitions) {
			if p, name := t.Partition(i), plan.PartitionName(wanted.Name, i); p != nil && p.Leader >= 0 && !read[checks.Part{Topic: t.ID, Partition: i}] {
				v := checks.Violation{Rule: "V5", Code: "final-read", Seq: -1, At: r.Now(), Offset: -1, Node: p.Leader, Client: int32(world.DumpID), Partition: name}
				v.Say("%s cannot be read to its end, although all faults have ended and n%d is its leader", name, p.Leader)
				list = append(list, v)
			}
		}
	}
	return list
}

// closeEngine ends the processes of another engine, and adds their part to the result.
func (r *run) closeEngine(res *Result) {
	if r.Other == nil {
		return
	}
	report := r.Other.Close()
	res.Hash ^= report.Hash
	res.Logs, res.Notes, res.Unchecked = report.Logs, slices.Concat(r.Plan.EngineNotes(), r.setupNotes(), report.Notes), Unchecked(r.Plan.Engine)
}

// Unchecked returns the rules that a run cannot check on an engine, in the order of checks.Rules.
func Unchecked(e *plan.Engine) (rules []string) {
	if e == nil || e.IsEnsemble() {
		return nil
	}
	hidden := map[string]bool{"C3": true, "R3": true, "R4": true, "V16": true, "G11": true, "G13": true, "T9": true, "C1": !e.KafkaLogs,
		"S8": !e.KafkaLogs, "S9": !e.KafkaLogs, "V1": e.Metadata == plan.FromRequests}
	for _, r := range checks.Rules() {
		if hidden[r.Code] || r.Area == checks.AreaAccess || r.Code[0] == 'W' || slices.Equal(r.Packages, []string{"invariant"}) || slices.Contains(r.Packages, "membership") {
			rules = append(rules, r.Code)
		}
	}
	return rules
}

// Abandon ends a run without a result. A run on another engine must end with Finish or Abandon, which end its processes.
func (s *Stage) Abandon() {
	if !s.finished {
		s.finished = true
		s.run.closeEngine(&s.result)
	}
}
