package check

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"trial/checks"
	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/report"
)

// settings returns the configs on which the guarantees of a topic depend.
func (t *Topic) settings() string {
	text := fmt.Sprintf("replication factor %d", t.Replicas)
	if t.MinISR > 0 {
		text += fmt.Sprintf(", min.insync.replicas=%d", t.MinISR)
	}
	return text + fmt.Sprintf(", unclean.leader.election.enable=%t", t.Unclean)
}

// weakness returns when the configs of a topic allow the loss of committed records; "" if one fault is never enough.
func (t *Topic) weakness() string {
	var list []string
	if t.Unclean && t.Replicas > 1 {
		list = append(list, "no in-sync replica was alive at an election (case "+checks.CaseUncleanElection+")")
	}
	if t.Replicas == 1 || t.MinISR == 1 {
		cases := phrase.List([]string{checks.CaseMinISROne, checks.CaseAllUnsynced, checks.CaseEmptiedVolume}, "and")
		list = append(list, "the only in-sync replica lost its power or its disk (cases "+cases+"); a kill is not enough")
	}
	return strings.Join(list, ", or ")
}

// coordinatorTopics returns the internal topics that the workloads use. One that is hidden is like the topics of the check.
func (s *Saved) coordinatorTopics() (list []Topic, hidden []string) {
	for _, x := range [][2]string{{groups, checks.GroupTopic}, {transactions, checks.TxnTopic}} {
		if !s.has(x[0]) {
			continue
		}
		t := s.Topics[0]
		if known := xslices.Find(s.Internal, func(t *Topic) bool { return t.Name == x[1] }); known != nil {
			t = *known
		} else {
			hidden = append(hidden, x[1])
		}
		t.Name, t.ID = x[1], client.IDFromName(x[1])
		list = append(list, t)
	}
	return list, hidden
}

// allowances returns those that allow no loss of committed records.
func (s *Saved) allowances(seen Signs) checks.Allowances {
	a := checks.Allowances{
		Topics: map[history.TopicID]checks.KnownTopic{}, Partitions: map[checks.Part]checks.KnownPartition{}, ShortSnapshots: true,
		ClockSkew: 24 * clock.Hour,                          // the clocks of the brokers are unknown
		Faults:    []checks.FaultEvent{{Kind: checks.Slow}}, // so are the faults, and their end
	}
	if seen.any {
		a.Faults = append(a.Faults, checks.FaultEvent{Kind: checks.Kill, Seq: s.History.Len()})
	}
	internal, _ := s.coordinatorTopics()
	for _, t := range slices.Concat(s.Topics, internal) {
		a.Topics[history.TopicID(t.ID)] = checks.KnownTopic{Topic: checks.Topic{
			Name: t.Name, Partitions: t.Partitions, Replication: t.Replicas, MinISR: t.MinISR, Unclean: t.Unclean, TimeTypeChanges: t.AppendTime,
			Transactional: t.Name == transactions,
		}}
		for n := range t.Partitions {
			var p checks.KnownPartition
			for _, l := range s.Leaders {
				if k := len(p.Epochs); l.Topic == t.Name && l.Partition == n && (k == 0 || l.Epoch > p.Epochs[k-1].Epoch) {
					p.Epochs = append(p.Epochs, checks.LeaderEpoch{Epoch: l.Epoch, Leader: l.Leader})
				}
			}
			if (s.NoEpochs || len(p.Epochs) == 0 || p.Epochs[0].Epoch < 0) && seen.any { // responses may be from any leader
				p.Epochs = []checks.LeaderEpoch{{Epoch: 0, Leader: -1}, {Epoch: 1, Leader: -1}}
			}
			a.Partitions[t.part(n)] = p
		}
	}
	return a
}

// excuse is something that Kafka allows, and that clients cannot see happen. It is tried only if rules are violated without it.
type excuse struct {
	text string
	add  func(*checks.Allowances)
}

// excuses returns those that the configs and the observations permit. lost means that committed records are missing.
func (s *Saved) excuses(seen Signs, lost bool, violations []checks.Violation) (list []excuse) {
	if !seen.any {
		return nil
	}
	internal, _ := s.coordinatorTopics()
	if weak := xslices.Filter(s.Topics, func(t Topic) bool { return t.weakness() != "" }); lost && weak != nil {
		list = append(list, lossIn("the topics", weak...))
	}
	for _, t := range internal {
		if t.weakness() != "" {
			list = append(list, lossIn(t.Name, t))
		}
	}
	if seen.leaderless && s.has(transactions) {
		list = append(list, excuse{"Kafka omits the marker of a transaction for a partition without a leader (case T), and partitions may have had none.", func(a *checks.Allowances) {
			for _, t := range slices.Concat(s.Topics, internal) {
				for n := int32(0); n < t.Partitions && (t.Name == transactions || t.Name == checks.GroupTopic); n++ {
					a.Unmarked = append(a.Unmarked, checks.Weakness{Kind: weakness.MissingMarker, Part: t.part(n)})
				}
			}
		}})
	}
	if reused := seen.ReusedGenerations(s.History, violations); reused != nil {
		list = append(list, excuse{"Kafka can reuse a classic group's generation id if the coordinator fails over twice in quick succession, and this run saw leader changes.", func(a *checks.Allowances) {
			a.Weaknesses = append(a.Weaknesses, reused...)
		}})
	}
	return list
}

// ReusedGenerations returns the generations that the groups with violations may have lost. One failover must precede such a
// generation, and another must follow it. The metadata shows both late, and only in the partitions of the check.
func (s Signs) ReusedGenerations(h *history.History, violations []checks.Violation) (list []checks.Weakness) {
	const uncommitted = clock.Minute // longer than a follower stays in the ISR without fetching
	for _, v := range violations {
		if v.Seq < 0 || !weakness.ReusedGeneration.Excuses(v.Rule) {
			continue
		}
		w := checks.Weakness{Kind: weakness.ReusedGeneration, Until: clock.Never, GroupNumber: h.At(v.Seq).Group}
		for e := range h.Only(history.Assigned) {
			if e.Seq <= v.Seq && e.Group == w.GroupNumber && e.Generation > w.Generation {
				w.At, w.Generation = e.At, e.Generation
			}
		}
		near := xslices.Filter(s.failovers, func(at clock.Instant) bool { return w.At.Add(-uncommitted) <= at && at <= w.At.Add(uncommitted) })
		if w.Generation > 0 && len(near) > 1 && slices.Max(near) >= w.At {
			list = append(list, w)
		}
	}
	return list
}

// lossIn allows the loss of any committed record. Clients cannot tell at which election it happened, so the checkers
// must not rely on leader epochs, as in case M.
func lossIn(name string, topics ...Topic) excuse {
	text := fmt.Sprintf("The configs of %s (%s) allow a loss if %s. If none of your faults did that, it is a bug.", name, topics[0].settings(), topics[0].weakness())
	return excuse{text, func(a *checks.Allowances) {
		for _, t := range topics {
			for n := range t.Partitions {
				a.Ends = append(a.Ends, checks.EraEnd{Part: t.part(n), Epoch: math.MaxInt32, Case: checks.CaseMetadata})
			}
		}
	}}
}

func (s *Saved) assumptions(seen Signs) []report.Assumption {
	t := &s.Topics[0]
	list := []report.Assumption{{ID: "alone", Text: "Nobody else wrote to the topics and groups of the check, changed their configs, or forced an unclean election."}}
	if t.weakness() == "" {
		cases := phrase.List([]string{checks.CaseLastInSync, checks.CaseLastKnownLeader, checks.CaseAllUnsynced, checks.CaseEmptiedVolume}, "and")
		text := fmt.Sprintf("Some in-sync replica of each partition kept its data. Kafka may lose records if all of them lose power or disks, "+
			"or if the last one does while fewer than %d are in sync (cases %s).", min(cmp.Or(t.MinISR, 2), t.Replicas), cases)
		list = append(list, report.Assumption{ID: "copies", Text: text, Affects: []string{"fail"}})
	}
	if t.MinISR == 0 {
		list = append(list, report.Assumption{ID: "min-isr", Text: "The brokers have no min.insync.replicas, so acks=all means a majority of the replicas.", Affects: []string{"fail"}})
	}
	if _, hidden := s.coordinatorTopics(); hidden != nil {
		text := fmt.Sprintf("The configs of %s cannot be read, and are those of the topics of the check.", phrase.List(hidden, "and"))
		list = append(list, report.Assumption{ID: "internal-topics", Text: text, Affects: []string{"fail"}})
	}
	if s.NoEpochs {
		list = append(list, report.Assumption{ID: "leader-epochs", Affects: []string{"fail"},
			Text: "No consumer fetched from a deposed leader. Before Kafka 2.1 it cannot notice that, and may read records again (KIP-320)."})
	}
	text := "The verdict holds for the faults of this run only."
	if !seen.any {
		text = "The metadata showed no sign of a fault. Without faults a pass says little."
	}
	return append(list, report.Assumption{ID: "faults", Text: text, Affects: []string{"pass"}})
}
