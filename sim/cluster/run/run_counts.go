package run

import (
	"slices"

	"trial/checks"
	"trial/checks/all"
	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/sim/cluster/plan"
)

// changeCounts counts leader and ISR changes in the committed metadata.
type changeCounts struct{ elections, isrChanges int64 }

func (t *changeCounts) add(was, now engine.Fact) {
	before, known := was.(view.PartitionRegistered)
	if !known {
		return
	}
	p := now.(view.PartitionRegistered)
	if p.LeaderEpoch > before.LeaderEpoch {
		t.elections++
	}
	if !slices.Equal(p.ISR, before.ISR) {
		t.isrChanges++
	}
}

// ackCounts counts successful sends by their acks setting.
type ackCounts struct {
	asked                     []int8 // by operation, a dense integer
	acked, ackedOne, sentZero int64
}

func (c *ackCounts) on(e *history.Event) {
	switch {
	case e.Kind == history.SendInvoked:
		for int64(len(c.asked)) <= e.Op {
			c.asked = append(c.asked, 0)
		}
		c.asked[e.Op] = e.Acks
	case e.Kind == history.SendDone && e.Outcome == history.OK && e.Op < int64(len(c.asked)):
		switch c.asked[e.Op] {
		case 0:
			c.sentZero++
		case 1:
			c.ackedOne++
			c.acked++
		default:
			c.acked++
		}
	}
}

// addAllowed adds the allowed losses to the result.
func (r *Result) addAllowed(report *all.Report) {
	r.LogStates, r.Void = report.Logs, report.WhyUntrusted
	if f := report.Losses.QuorumDataLoss; f != nil {
		r.Forgot = f.String()
	}
	r.AllowedLosses = report.Losses.Entries
	for _, e := range r.AllowedLosses {
		r.Ledger = append(r.Ledger, e.String())
		if e.Case == checks.CaseUncleanElection && e.Offset >= e.Committed {
			continue // the winner of the unclean election had all committed records
		}
		topic, partition := plan.SplitPartition(e.Name)
		r.LossesIn = append(r.LossesIn, PartitionLoss{topic, partition, e.Case, e.Holders, e.Advice()})
	}
	r.Allowed = report.Allowed
	for _, a := range report.Allowed {
		switch a.What {
		case "lost":
			r.Lost += a.Count
			r.Losses = append(r.Losses, LossLine{a.Explanation, a.Case, a.Count})
		case "duplicated":
			r.Duplicated += a.Count
		}
	}
}

// checkBudget reports a violation if faults in budget mode have cost a record that was acknowledged
// with acks=all. The budget should have rejected a fault that allows such a loss.
func (r *Result) checkBudget(at clock.Instant) {
	for _, l := range r.Losses {
		if r.Plan.Mode == plan.Budget && checks.LossCaseOf(l.Case).BeyondBudget {
			v := checks.Violation{Rule: "BUDGET", Seq: -1, At: at, Offset: -1, Record: l.First}
			v.Say("%d records acknowledged with acks=all were lost although all faults were within the budget: %v (case %v)", l.Lost, l.Say(), checks.Words(l.Case))
			r.Violations = append(r.Violations, v)
		}
	}
}
