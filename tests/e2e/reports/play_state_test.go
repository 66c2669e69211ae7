package reports

import (
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/sim/cluster/plan"
	"trial/sim/lessons/play"
	"trial/sim/report/recording"
)

// open restores a link, and returns the state at its instant.
func open(t *testing.T, s *play.Session, link string) *play.State {
	t.Helper()
	command(t, s, play.Command{Link: link + "&paused"})
	return watchUntil(t, s, "the instant of the link", func(s *play.State) bool { return s.Busy == "" })
}

// A consumer that has missed its removal still believes that it owns its partitions.
func TestOwnersAreThoseOfTheCoordinator(t *testing.T) {
	for _, fault := range []string{"pause+billing-2", "hold+heartbeat+from+billing-2+for+20s"} {
		s := session(t)
		g := open(t, s, "story=cluster&do=3s+"+fault+"&at=13s").Groups[0]
		assigned, _, _ := recording.Run(s.Plan()).Facts.Until(13 * clock.Instant(clock.Second)).Last[view.GroupAssigned]()
		if g.State != "stable" || g.Generation != assigned.Generation || len(assigned.Members) != 1 || !g.Members[1].Outside || len(g.Members[1].Partitions) > 0 {
			t.Fatalf("%s: %+v, but the coordinator has %+v", fault, g, assigned)
		}
		for _, tp := range assigned.Members[0].Assigned {
			if !slices.ContainsFunc(g.Positions, func(p play.Position) bool {
				return p.Partition == plan.PartitionName(tp.Topic, tp.Partition) && p.Owner == "billing-1" && p.Lag < 5
			}) {
				t.Errorf("%s: billing-1 does not read %v in %+v", fault, tp, g.Positions)
			}
		}
	}
}

func TestPartitionsOutlastAllBrokers(t *testing.T) {
	state := open(t, session(t), "story=cluster&do=3s+power+n1,+n2,+n3&at=4s")
	if len(state.Partitions) != 4 || slices.ContainsFunc(state.Partitions, func(p play.Partition) bool { return p.Leader != "" }) || !strings.Contains(state.Verdict.Headline, "no partition has a leader") {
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

func TestTheVerdictIsWellOnlyIfAllIs(t *testing.T) {
	const hasty = "do=2s+consumer+hasty+group.id=hasty+topics=orders+auto.offset.reset=earliest+time=1s+enable.auto.commit=false+session.timeout.ms=6000+commit="
	for link, want := range map[string]string{
		hasty + "before&do=5s+kill+hasty+for+1s&at=15s":         "allowed",
		hasty + "after&do=5s+kill+hasty+for+1s&at=15s":          "repeated",
		hasty + "after&at=15s":                                  "kept",
		"do=5s+kill+billing-1&do=5s+kill+billing-2&at=7s":       "waiting",
		"do=5s+kill+billing-1&do=5s+kill+billing-2&at=15s":      "waiting",
		"do=3s+cut+desk+|+n1,n2,n3&at=7s":                       "waiting",
		"do=5s+consumer+late+group.id=late+topics=orders&at=8s": "kept",
		"do=2s+producer+p+topic=orders+rate=5+request.timeout.ms=500+delivery.timeout.ms=1000&do=3s+cut+p+|+n1,n2,n3+for+2s&at=12s": "failed",
	} {
		if v := open(t, session(t), "story=cluster&"+link).Verdict; v.Tone != want {
			t.Errorf("%s: %+v, want %s", link, v, want)
		}
	}
}

func TestCaptionsEndAtTheFirstActionOfThePerson(t *testing.T) {
	e := play.Cluster(7)
	e.Captions = []play.Caption{{At: 1e6, Text: "first"}, {At: 5e6, Text: "second"}, {At: 9e6, Text: "answer"}}
	s, err := play.New([]play.Entry{e})
	if err != nil {
		t.Fatal(err)
	}
	if got := open(t, s, "story=cluster&do=3s+close+billing-1&at=4s").Story.Captions; len(got) != 2 || got[0].Text != "first" || got[1].At != 3e6 {
		t.Errorf("%+v", got)
	}
	command(t, s, play.Command{Undo: true})
	if got := s.State().Story.Captions; len(got) != 3 || got[1].Text != "second" {
		t.Errorf("after undo: %+v", got)
	}
}

func TestUndoRemovesOneCommand(t *testing.T) {
	s := session(t)
	open(t, s, "story=cluster&at=2s")
	before := len(s.Plan().Actions)
	for _, c := range []play.Command{{Do: "kill n1"}, {Do: "close shop\nproducer shop-1 topic=orders rate=0"}, {Undo: true}} {
		command(t, s, c)
	}
	if own := s.Plan().Actions[before:]; len(own) != 1 || own[0].Verb != "kill" {
		t.Errorf("%v", own)
	}
}

func TestALinkHasTheSpeed(t *testing.T) {
	s := session(t)
	command(t, s, play.Command{Link: "story=cluster&at=2s&speed=0.1"})
	if state := s.State(); state.Speed != 0.1 || !strings.HasSuffix(state.Link, "&speed=0.1") {
		t.Errorf("speed %v in %s", state.Speed, state.Link)
	}
}

func TestALinkRestoresTheSession(t *testing.T) {
	for _, isSaved := range []bool{false, true} {
		s, other := session(t), session(t)
		if isSaved {
			command(t, s, play.Command{Plan: s.Plan().String()})
		}
		for i, line := range []string{`send shop orders key="a&b=c #" value=1`, "kill n1 for 1s"} {
			watchUntil(t, s, "the next second", at(int64(2+i)))
			command(t, s, play.Command{Do: line})
		}
		was := watchUntil(t, s, "4 s", at(4))
		if got := open(t, other, was.Link); other.Hash() != s.Hash() || got.Story.Name != was.Story.Name || got.Link != was.Link+"&paused" {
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
	command(t, s, play.Command{Do: "hold heartbeat from n2 for 2s"})
	faults := func(state *play.State) (n int) {
		for _, x := range state.Nodes {
			n += len(x.Faults)
		}
		return n
	}
	watchUntil(t, s, "the delay", func(state *play.State) bool { return faults(state) == 1 })
	if left := faults(watchUntil(t, s, "the time 8 s", at(8))); left != 0 {
		t.Errorf("%d faults are in progress after their end", left)
	}
}
