package groups_test

import (
	"testing"

	"trial/checks"
	"trial/checks/history"
	. "trial/checks/internal/histest"
	"trial/clock"
)

func TestGenerations(t *testing.T) {
	back := func(h *H) {
		h.Assign(1, 4, 1)
		h.Revoke(4, 1)
		h.Start(2)
		h.Assign(2, 3, 2)
	}
	run(t, testCase{name: "an older generation", want: "G4", message: "group 3 returned to generation 3: client 2 joined it, but a member had already got generation 4", events: func(h *H) { stored(h); back(h) }})
	run(t, testCase{name: "an older generation after a group without offsets was deleted", events: back})
	run(t, testCase{name: "an older generation after all offsets had expired", kept: clock.Minute, events: func(h *H) { stored(h); h.Later(2 * clock.Minute); back(h) }})
	run(t, testCase{name: "an older generation for each member", events: func(h *H) {
		h.Assign(2, 4, 1)
		h.Revoke(4, 1)
		h.Assign(1, 5, 2)
		h.Revoke(5, 2)
		h.Assign(1, 1, 3)
		h.Commit(1, 0, history.OK)
		h.Revoke(1, 3)
		h.Assign(2, 2, 4)
	}})
	run(t, testCase{name: "an older generation for a member that had no partition before", events: func(h *H) {
		h.Assign(1, 4, 1)
		h.Revoke(4, 1)
		h.Assign(2, 1, 2)
		h.Commit(1, 0, history.OK)
	}})
	run(t, testCase{name: "an older generation after an allowed loss", ends: []checks.EraEnd{{Part: offsets, Epoch: 1}}, events: func(h *H) { stored(h); back(h) }})
	run(t, testCase{name: "an old response arrived late", events: func(h *H) {
		stored(h)
		h.Start(2)
		h.Assign(1, 4, 1)
		h.Revoke(4, 1)
		h.Assign(2, 3, 2)
	}})
}

// A generation is compared with those that were known when the member asked to join. A paused member
// may read the response much later.
func TestGenerationsAreComparedAtTheTimeOfTheJoinRequest(t *testing.T) {
	tell := func(asked clock.Instant) func(h *H) {
		return func(h *H) {
			stored(h)
			h.Later(clock.Second)
			h.Assign(1, 14, 1)
			h.Revoke(14, 1)
			h.Assign(2, 8, 2)
			h.Assign(2, 12, 2)
			h.Events[len(h.Events)-1].Timestamp = int64(asked)
		}
	}
	run(t, testCase{name: "paused, with two responses waiting", events: tell(clock.Instant(clock.Second / 2))})
	run(t, testCase{name: "it joined after another member got a newer generation", want: "G4", events: tell(clock.Instant(2 * clock.Second))})
}

func TestAMemberGetsItsGenerationAgainInANewGroup(t *testing.T) {
	again := func(h *H) {
		h.Assign(1, 2, 1)
		h.Lose(2, 1)
		h.Assign(2, 5, 2)
		h.Assign(1, 2, 3)
		joined := &h.Events[len(h.Events)-1]
		joined.Timestamp = int64(joined.At)
		h.Commit(2, 5, history.OK)
	}
	run(t, testCase{name: "the group had no offsets", events: again})
	run(t, testCase{name: "the group had to be kept", want: "G5", events: func(h *H) {
		stored(h)
		again(h)
	}})
}

func TestADeletionThatNoGenerationShows(t *testing.T) {
	for name, s := range map[string]testCase{
		"a member of the new group reports late": {want: "G4", events: func(h *H) {
			h.Assign(1, 2, 1)
			h.Lose(2, 1)
			h.Later(clock.Second)
			h.Assign(2, 2, 2)
			h.Commit(2, 5, history.OK)
			h.Assign(1, 1, 3)
		}},
		"a member of the old group reports late": {want: "G5", events: func(h *H) {
			h.Start(1)
			h.Start(2)
			h.Later(clock.Second)
			h.Assign(1, 2, 1)
			h.Assign(2, 5, 2)
			h.Client = 1
			h.Commit(2, 5, history.OK)
		}},
	} {
		run(t, testCase{name: name, events: s.events})
		run(t, testCase{name: name + ", but the group had offsets", want: s.want, events: func(h *H) {
			stored(h)
			s.events(h)
		}})
	}
}
