package invariant

import (
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
)

func TestClassicGroupMembers(t *testing.T) {
	asks := func(w *world, id string) { w.fact(1, view.GroupJoinReceived{Group: "g", ID: id}) }
	form := func(w *world, generation int32, members ...view.GroupMember) {
		w.fact(1, view.GroupFormed{Group: "g", Generation: generation, Members: members})
	}
	a, b, s := view.GroupMember{ID: "a"}, view.GroupMember{ID: "b"}, view.GroupMember{ID: "s1", Instance: "s"}
	assign := func(w *world, generation int32, members ...view.GroupMember) {
		w.fact(1, view.GroupAssigned{Group: "g", Generation: generation, Members: members})
	}
	rebalance := func(w *world) { w.fact(1, view.GroupRebalanceStarted{Group: "g", Generation: 1, Why: "for fun"}) }
	atOnce := func(w *world) { w.at -= clock.Instant(clock.Millisecond); rebalance(w) }
	run(t, []testCase{
		{name: "members that join with their member id, and static members", events: func(w *world) {
			asks(w, "")
			asks(w, "a")
			form(w, 1, a, s)
			assign(w, 1, a, s)
			asks(w, "b")
			atOnce(w)
			asks(w, "a")
			form(w, 2, a, b)
			w.fact(1, view.GroupMemberRemoved{Group: "g", Generation: 2, ID: "b", Why: "expired"})
			atOnce(w)
		}},
		{name: "a KIP-848 member joins after the classic members have left", events: func(w *world) {
			asks(w, "a")
			form(w, 1, a)
			w.fact(1, view.GroupMemberRemoved{Group: "g", Generation: 1, ID: "a", Why: "expired"})
			w.fact(1, view.GroupAssigned{Group: "g", Generation: 1, Members: []view.GroupMember{b}, Assigns: true})
		}},
		{name: "an old client needs no member id", events: func(w *world) { w.fact(1, view.GroupJoinReceived{Group: "g", Old: true}); form(w, 1, a) }},
		{name: "G8 a member without a client", want: []string{"G8"}, events: func(w *world) { asks(w, ""); asks(w, "a"); form(w, 1, a, b) }},
		{name: "G8 a rebalance without a cause", want: []string{"G8"}, events: func(w *world) {
			asks(w, "a")
			form(w, 1, a)
			rebalance(w)
		}},
		{name: "a group waits for a member that does not join", events: func(w *world) {
			asks(w, "a")
			w.fact(1, view.GroupPendingMemberRemoved{Group: "g"})
			w.at -= clock.Instant(clock.Millisecond)
			w.fact(1, view.GroupFormed{Group: "g", Generation: 1, Members: []view.GroupMember{a}, Complete: true})
		}},
		{name: "G8 a complete group waits until another member joins", want: []string{"G8"}, events: func(w *world) {
			asks(w, "a")
			w.fact(1, view.GroupPendingMemberRemoved{Group: "g", Complete: true})
			asks(w, "b")
		}},
		{name: "G8 a complete group does not start its generation", want: []string{"G8"}, events: func(w *world) {
			asks(w, "a")
			w.fact(1, view.GroupPendingMemberRemoved{Group: "g"})
			w.fact(1, view.GroupFormed{Group: "g", Generation: 1, Members: []view.GroupMember{a}, Complete: true})
		}},
		{name: "G1 partitions for a member that has not joined", want: []string{"G1"}, events: func(w *world) {
			asks(w, "a")
			form(w, 1, a)
			assign(w, 1, b)
		}},
	})
}

func TestAGroupLeaderDoesNotIgnorePartitionsWithoutAnOwner(t *testing.T) {
	settled := func(generation int32, topic string, partitions int32) func(w *world) {
		return func(w *world) {
			w.alone()
			w.generation(200, "m") // it subscribes to a, and has no partitions
			w.OnLeaderSettled(w.at, &history.LeaderSettled{Group: "g", ID: "m", Generation: generation, Topics: []string{topic}, Partitions: []int32{partitions}})
		}
	}
	cfg := checks.Config{Topics: []checks.Topic{{Name: checks.GroupTopic, Compacted: true}}}
	run(t, []testCase{
		{name: "G3 the leader knows the partition", want: []string{"G3"}, cfg: cfg, events: settled(1, "a", 1)},
		{name: "its metadata lack the topic", cfg: cfg, events: settled(1, "a", 0)},
		{name: "no member subscribes to the topic", cfg: cfg, events: settled(1, "b", 1)},
		{name: "the log has another generation", cfg: cfg, events: settled(2, "a", 1)},
	})
}

func TestAGenerationMayRepeatAnInstanceOnlyAfterAMissedTombstone(t *testing.T) {
	twins := func(replicas checks.LogState) func(*world) {
		return func(w *world) {
			p := w.part()
			p.cleaned, p.generations = &cleaned{replicas: replicas}, map[string]*bytes.GroupRecord{}
			w.onGeneration(p, &bytes.GroupRecord{Group: "g", Members: []bytes.GroupMember{{ID: "a", Instance: "i"}, {ID: "b", Instance: "i"}}})
		}
	}
	run(t, []testCase{
		{name: "G1 no tombstone was missed", want: []string{"G1"}, events: twins(checks.Complete)},
		{name: "a tombstone was missed", events: twins(checks.Untrusted)},
	})
}
