package invariant

import (
	"testing"

	"trial/engine/kafka/view"
)

func TestOnlyMembersCommitOffsets(t *testing.T) {
	form := func(w *world, generation int32, members ...string) {
		f := view.GroupFormed{Group: "g", Generation: generation}
		for _, id := range members {
			w.fact(1, view.GroupJoinReceived{Group: "g", ID: id})
			f.Members = append(f.Members, view.GroupMember{ID: id})
		}
		w.fact(1, f)
	}
	commit := func(w *world, generation int32, member string) {
		w.fact(1, view.GroupOffsetsCommitted{Group: "g", Generation: generation, Member: member, Transactional: true, Offsets: []view.GroupOffset{{TP: tp}}})
	}
	run(t, []testCase{
		{name: "members of the current generation commit", events: func(w *world) {
			form(w, 1, "a", "b")
			commit(w, 1, "a")
			form(w, 2, "b")
			commit(w, 2, "b")
			w.fact(1, view.GroupMemberRemoved{Group: "g", Generation: 2, ID: "b", Why: "replaced", By: "c"})
			commit(w, 2, "c")
		}},
		{name: "a commit without a member in an empty group", events: func(w *world) { form(w, 1); commit(w, -1, "") }},
		{name: "members of a consumer group with different epochs commit", events: func(w *world) {
			w.fact(1, view.GroupFormed{Group: "g", Generation: 4, Loaded: true, Assigns: true})
			commit(w, 3, "a")
		}},
		{name: "G5 a commit from an older generation", want: []string{"G5"}, events: func(w *world) { form(w, 1, "a"); form(w, 2, "a"); commit(w, 1, "a") }},
		{name: "G5 a commit from a removed member", want: []string{"G5"}, events: func(w *world) {
			form(w, 1, "a", "b")
			w.fact(1, view.GroupMemberRemoved{Group: "g", Generation: 1, ID: "b", Why: "expired"})
			commit(w, 1, "b")
		}},
	})
}
