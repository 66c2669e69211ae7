package play

import (
	"slices"
	"strings"
	"testing"

	"trial/engine/kafka/view"
	"trial/internal/report/recording"
	"trial/sim/cluster/plan"
)

// open restores a link, and returns the state at its instant.
func open(t *testing.T, s *Session, link string) *State {
	t.Helper()
	command(t, s, Command{Link: link + "&paused"})
	return watchUntil(t, s, "the instant of the link", func(s *State) bool { return s.Busy == "" })
}

// A consumer that has missed its removal still believes that it owns its partitions.
func TestOwnersAreThoseOfTheCoordinator(t *testing.T) {
	for _, fault := range []string{"pause+billing-2", "hold+heartbeat+from+billing-2+for+20s"} {
		s := session(t)
		g := open(t, s, "story=cluster&do=3s+"+fault+"&at=13s").Groups[0]
		assigned, _, _ := recording.Run(s.Plan()).Facts.Until(s.stage.Now()).Last[view.GroupAssigned]()
		if g.State != "stable" || g.Generation != assigned.Generation || len(assigned.Members) != 1 || !g.Members[1].Outside || len(g.Members[1].Partitions) > 0 {
			t.Fatalf("%s: %+v, but the coordinator has %+v", fault, g, assigned)
		}
		for _, tp := range assigned.Members[0].Assigned {
			if !slices.ContainsFunc(g.Positions, func(p Position) bool {
				return p.Partition == plan.PartitionName(tp.Topic, tp.Partition) && p.Owner == "billing-1" && p.Lag < 5
			}) {
				t.Errorf("%s: billing-1 does not read %v in %+v", fault, tp, g.Positions)
			}
		}
	}
}

func TestPartitionsOutlastAllBrokers(t *testing.T) {
	state := open(t, session(t), "story=cluster&do=3s+power+n1,+n2,+n3&at=4s")
	if len(state.Partitions) != 4 || slices.ContainsFunc(state.Partitions, func(p Partition) bool { return p.Leader != "" }) || !strings.Contains(state.Verdict.Headline, "no partition has a leader") {
		t.Errorf("%+v, %+v", state.Verdict, state.Partitions)
	}
}

// The producers' losses add up to those that the checkers find in the final read.
func TestLossesAreThoseOfTheFinalRead(t *testing.T) {
	for _, faults := range []string{"4s+cut+leader+of+payments-0+|+rest", "3.7s+hold+replication-answer+from+leader+of+payments-0+for+1s&do=4s+power+leader+of+payments-0"} {
		s := session(t)
		state := open(t, s, "story=cluster&do=2s+producer+zero+topic=payments+rate=50+records=200+acks=0&do=2s+producer+one+topic=payments+rate=50+records=200+acks=1"+
			"&do="+faults+"&do=10s+heal&at=25s")
		zero, one := state.Producers[2], state.Producers[3]
		if want := recording.Run(s.Plan()).Result.Lost; zero.Lost == 0 || one.Lost == 0 || zero.Lost+one.Lost != want || zero.Acked != 0 || state.Producers[0].Lost != 0 {
			t.Errorf("%s: the checkers count %d lost records: %+v", faults, want, state.Producers[2:])
		}
	}
}

func TestALinkRestoresTheSession(t *testing.T) {
	for _, isSaved := range []bool{false, true} {
		s, other := session(t), session(t)
		if isSaved {
			command(t, s, Command{Plan: s.Plan().String()})
		}
		for i, line := range []string{`send shop orders key="a&b=c #" value=1`, "kill n1 for 1s"} {
			watchUntil(t, s, "the next second", at(int64(2+i)))
			command(t, s, Command{Do: line})
		}
		was := watchUntil(t, s, "4 s", at(4))
		if got := open(t, other, was.Link); other.stage.Hash() != s.stage.Hash() || got.Story.Name != was.Story.Name || got.Link != was.Link+"&paused" {
			t.Errorf("%s\nhas become\n%s", was.Link, got.Link)
		}
	}
}

// A state has only the last records of a partition.
func TestASentRecordStaysCommitted(t *testing.T) {
	state := open(t, session(t), "story=cluster&do=2s+send+shop+orders+key=mine+value=1&do=2s+set+shop+rate=200&at=4s")
	if !strings.HasPrefix(state.Sent, "Key mine went to orders-") || !strings.HasSuffix(state.Sent, "and is committed.") {
		t.Error(state.Sent)
	}
}

// A fault that delays requests has its end in the plan, and the injector does not report it.
func TestADelayOfRequestsEnds(t *testing.T) {
	s := session(t)
	watchUntil(t, s, "the time 4 s", at(4))
	command(t, s, Command{Do: "hold heartbeat from n2 for 2s"})
	faults := func(state *State) (n int) {
		for _, x := range state.Nodes {
			n += len(x.Faults)
		}
		return n
	}
	watchUntil(t, s, "the delay", func(state *State) bool { return faults(state) == 1 })
	if left := faults(watchUntil(t, s, "the time 8 s", at(8))); left != 0 {
		t.Errorf("%d faults are in progress after their end", left)
	}
}
