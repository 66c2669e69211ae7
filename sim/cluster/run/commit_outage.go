package run

import (
	"slices"

	"trial/checks/history"
	"trial/clock"
	"trial/sim/cluster/plan"
)

// commitOutages returns, for each client of RunOptions.Commits, the longest time in which it committed no offset and
// no transaction. Only times that begin in the fault phase count.
func (r *run) commitOutages() []Outage {
	if len(r.o.Commits) == 0 {
		return nil
	}
	var out []Outage
	var stalls []stall
	var ids []int32
	from, end := max(r.Plan.FirstChange(), r.o.OutagesFrom), clock.Instant(r.Plan.For)
	for _, c := range r.ManualClients {
		i := slices.IndexFunc(r.Plan.Actions, func(a plan.Action) bool { return len(a.Args) == 1 && a.Args[0] == c.Name })
		if i < 0 || !slices.Contains(r.o.Commits, c.Name) {
			continue
		}
		internal := r.Plan.InternalTopics()
		t, id := internal[0], r.Plan.Actions[i].Value("group.id", "")
		if id == "" {
			t, id = internal[1], r.Plan.Actions[i].Value("transactional.id", "")
		}
		out = append(out, Outage{Topic: t.Name, Partition: plan.CoordinatorPartition(id, t.Partitions)})
		stalls, ids = append(stalls, stall{waits: true, from: from}), append(ids, int32(c.ID))
	}
	for e := range r.History.All() {
		if e.Outcome == history.OK && (e.Kind == history.CommitDone || e.Kind == history.TxnEndDone && e.Commit) {
			if i := slices.Index(ids, e.Client); i >= 0 {
				stalls[i].end(e.At, e.At < end)
			}
		}
	}
	for i := range stalls {
		s := &stalls[i]
		if s.waits {
			s.keep(Span{s.since, end, true})
		}
		out[i].Write = s.longest
	}
	return out
}
