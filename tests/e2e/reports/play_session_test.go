package reports

import (
	"strings"
	"testing"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/lessons/play"
)

func never() bool { return false }

func session(t *testing.T, changes ...string) *play.Session {
	t.Helper()
	e := play.Cluster(7)
	text := e.Plan.String()
	for i := 0; i < len(changes); i += 2 {
		if !strings.Contains(text, changes[i]) {
			t.Fatalf("the plan has no %q", changes[i])
		}
		text = strings.Replace(text, changes[i], changes[i+1], 1)
	}
	p, err := plan.ParsePlan(text)
	if err != nil {
		t.Fatal(err)
	}
	e.Plan = p
	s, err := play.New([]play.Entry{e})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// watch lets time pass until a state has what the test waits for.
func watchUntil(t *testing.T, s *play.Session, what string, has func(*play.State) bool) *play.State {
	t.Helper()
	for range 3000 {
		s.Run(clock.Second/30, never)
		if state := s.State(); state != nil && has(state) {
			return state
		}
	}
	t.Fatalf("no state with %s", what)
	return nil
}

func command(t *testing.T, s *play.Session, c play.Command) {
	t.Helper()
	if err := s.Start(c); err != nil {
		t.Fatalf("%+v: %v", c, err)
	}
}

func at(seconds int64) func(*play.State) bool {
	return func(s *play.State) bool { return s.At >= seconds*1e6 }
}

// The cluster of the page works without a person: everybody is up, and records arrive.
func TestTheClusterOfThePageWorks(t *testing.T) {
	s := watchUntil(t, session(t), "6 s", at(6))
	if s.Verdict.Tone != "kept" || len(s.Nodes) != 3 || len(s.Partitions) != 4 || len(s.Producers) != 2 || len(s.Groups) != 1 {
		t.Fatalf("%+v", s)
	}
	for _, p := range s.Partitions {
		if p.Leader == "" || p.HW == 0 || len(p.Records) == 0 || p.Records[len(p.Records)-1].Value == "" {
			t.Errorf("%+v", p)
		}
	}
	if g := s.Groups[0]; g.State != "stable" || len(g.Members) != 2 || g.Members[0].Received == 0 || len(g.Positions) != 4 {
		t.Errorf("%+v", g)
	}
	if s.Producers[0].Acked < 20 || s.Rate.Acked[len(s.Rate.Acked)-2] == 0 {
		t.Errorf("%+v", s.Producers)
	}
}

func TestAnEarlierInstantLooksTheSame(t *testing.T) {
	s := session(t)
	watchUntil(t, s, "3 s", at(3))
	command(t, s, play.Command{Do: "kill leader of orders-0"})
	seen := watchUntil(t, s, "5 s", at(5))
	five, hash := int64(5_000_000), uint64(0)
	command(t, s, play.Command{GoTo: &five})
	watchUntil(t, s, "an end of the way", func(s *play.State) bool { return s.Busy == "" })
	hash = s.Hash()
	one := 1.0
	command(t, s, play.Command{Speed: &one})
	watchUntil(t, s, "8 s", at(8))
	command(t, s, play.Command{GoTo: &five})
	past := watchUntil(t, s, "an end of the way", func(s *play.State) bool { return s.Busy == "" })
	if s.Hash() != hash || past.At != five || past.End < 8_000_000 || len(past.Rate.Acked) < 30 {
		t.Errorf("hash %x, was %x; at %d of %d", s.Hash(), hash, past.At, past.End)
	}
	for i, p := range past.Partitions { // the killed broker has the log that it had then
		for k, r := range p.Replicas {
			if was := seen.Partitions[i].Replicas[k]; !r.Online && r.End != was.End || r.Online != was.Online || r.End == 0 {
				t.Errorf("%s on %s: %+v, was %+v", p.Name, r.Node, r, was)
			}
		}
	}
	// Another action begins another future.
	command(t, s, play.Command{Do: "heal"})
	if state := s.State(); state.End != five {
		t.Errorf("the old future still ends at %d", state.End)
	}
	command(t, s, play.Command{Undo: true})
	command(t, s, play.Command{Undo: true})
	state := watchUntil(t, s, "an end of the way", func(s *play.State) bool { return s.Busy == "" })
	if last := state.Lines[len(state.Lines)-1].Text; strings.Contains(last, "kill") || state.Nodes[0].State != "up" {
		t.Errorf("after undo: %s, %+v", last, state.Nodes)
	}
	if err := s.Start(play.Command{Undo: true}); err == nil {
		t.Error("a third action was undone")
	}
}

// The saved plan has the same events as the session, also after steps back and with a speed that divides no second.
func TestASavedSessionReplays(t *testing.T) {
	s := session(t)
	speed := 0.7
	command(t, s, play.Command{Speed: &speed})
	for i, line := range []string{"pause n2 for 2s", "send shop orders key=a value=b", "close billing-1", "cut n3 | rest", "producer more topic=orders rate=30 acks=1", "heal"} {
		watchUntil(t, s, "the next second", at(int64(2+i)))
		command(t, s, play.Command{Do: line})
		if i == 3 {
			back := int64(4_321_000)
			command(t, s, play.Command{GoTo: &back})
			command(t, s, play.Command{Do: "power n3"})
			command(t, s, play.Command{Speed: &speed})
		}
	}
	watchUntil(t, s, "9 s", at(9))
	saved, err := plan.ParsePlan(s.Plan().String())
	if err != nil {
		t.Fatal(err)
	}
	replayed := run.Open(saved, run.RunOptions{})
	if err := replayed.RunTo(clock.Instant(saved.For)); err != nil || replayed.Hash() != s.Hash() {
		t.Errorf("%v: the plan has the hash %x, the session %x:\n%v", err, replayed.Hash(), s.Hash(), saved)
	}
	command(t, s, play.Command{Plan: saved.String()})
	end := int64(saved.For / clock.Microsecond)
	command(t, s, play.Command{GoTo: &end})
	watchUntil(t, s, "an end of the way", func(s *play.State) bool { return s.Busy == "" })
	if replayed.Hash() != s.Hash() {
		t.Error("the loaded session has another hash")
	}
}

// A plan that is loaded and saved keeps the actions that are still to come.
func TestASavedSessionKeepsLaterActions(t *testing.T) {
	s := session(t)
	p := s.Plan()
	p.For, p.Actions = 20*clock.Second, nil
	for i, line := range []string{"producer late topic=orders rate=2", "kill n1"} {
		a, err := plan.ParseAction(line)
		if err != nil {
			t.Fatal(err)
		}
		a.At = clock.Instant(1+14*i) * clock.Instant(clock.Second)
		p.Actions = append(p.Actions, a)
	}
	command(t, s, play.Command{Plan: p.String()})
	watchUntil(t, s, "2 s", at(2))
	if saved := s.Plan(); saved.For != p.For || len(saved.Actions) != 2 {
		t.Errorf("the saved plan is\n%v", saved)
	}
}

// Records that only the leader had are reported as lost when another broker takes over.
func TestALossIsInTheHeadline(t *testing.T) {
	s := session(t, "rate=6 keys=anna,finn,gina,ben,hugo,ida acks=all", "rate=300 acks=1")
	watchUntil(t, s, "3 s", at(3))
	command(t, s, play.Command{Do: "cut leader of orders-0 | rest"})
	state := watchUntil(t, s, "a loss", func(s *play.State) bool { return s.Verdict.Tone == "allowed" || s.At > 15e6 })
	if !strings.Contains(state.Verdict.Headline, "with acks=1 only the leader had them") {
		t.Errorf("%+v", state.Verdict)
	}
}

func TestAWrongCommandChangesNothing(t *testing.T) {
	s := session(t)
	state := watchUntil(t, s, "2 s", at(2))
	fast, early := 1e9, int64(-1)
	for _, c := range []struct {
		c    play.Command
		want string
	}{
		{play.Command{Do: "dance"}, "unknown action"},
		{play.Command{Do: "kill n7"}, "n7"},
		{play.Command{Do: "hold heartbeet from n2 for 1s"}, "heartbeet"},
		{play.Command{Do: "kill n1 fro 5s"}, "for example"},
		{play.Command{Do: "kill leader of order-0 for 1s"}, "order-0"},
		{play.Command{Link: "story=none"}, "no story none"},
		{play.Command{Link: "story=cluster&do=1s+kill+n7"}, "n7"},
		{play.Command{Link: "story=cluster&do=2s+kill+n1&do=1s+kill+n2"}, "sort"},
		{play.Command{Link: "story=cluster&speed=NaN"}, "from 0 to 100"},
		{play.Command{Link: "story=cluster&at=9999h"}, "from 0"},
		{play.Command{Plan: strings.Replace(s.Plan().String(), "\nbrokers", "\nengine other\nbrokers", 1)}, "engine"},
		{play.Command{Speed: &fast}, "from 0 to 100"},
		{play.Command{GoTo: &early}, "from 0"},
		{play.Command{Story: "none"}, "no story none"},
		{play.Command{Plan: "plan 1\n"}, "has no topic"},
		{play.Command{Undo: true}, "no action to undo"},
	} {
		s.Do(c.c)
		if got := s.State(); !strings.Contains(got.Error, c.want) || got.At != state.At || len(got.Lines) != len(state.Lines) {
			t.Errorf("%+v: %q, want %q", c.c, got.Error, c.want)
		}
	}
}

// A deleted topic is no loss, also if there is another one with its name.
func TestADeletedTopicIsNoLoss(t *testing.T) {
	s := session(t)
	watchUntil(t, s, "3 s", at(3))
	for _, line := range []string{"close desk", "delete payments"} {
		command(t, s, play.Command{Do: line})
	}
	watchUntil(t, s, "the deletion", func(s *play.State) bool { return len(s.Partitions) == 3 })
	command(t, s, play.Command{Do: "create payments replicas=3"})
	state := watchUntil(t, s, "the new topic", func(s *play.State) bool { return len(s.Partitions) == 4 && s.At > 6e6 })
	if state.Verdict.Tone == "allowed" || len(state.Partitions[3].Records) != 0 {
		t.Errorf("%+v, %+v", state.Verdict, state.Partitions[3])
	}
}
