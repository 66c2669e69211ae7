package groups_test

import (
	"testing"

	"trial/checks/history"
	. "trial/checks/internal/histest"
)

// A topic was deleted and created again. Committed offsets belong to its name, so the group may still have those of the
// deleted topic, or none.
func TestOffsetsOfARecreatedTopic(t *testing.T) {
	begin := func(offset int64, why string, committed bool, unsettled string) func(h *H) {
		return func(h *H) {
			stored(h)
			h.Topic = history.TopicID{8}
			if committed {
				h.Assign(2, 2, 2)
				h.Commit(2, 7, history.OK)
				h.Events[len(h.Events)-2].Why = unsettled
				h.Revoke(2, 2)
			}
			h.Assign(1, 8, 1)
			h.Position(1, offset, why)
		}
	}
	for _, s := range []testCase{
		{name: "starts at the offset of the deleted topic", events: begin(5, history.WhyStart, false, "")},
		{name: "has no offset", events: begin(0, history.WhyReset, false, "")},
		{name: "starts at the offset of the new topic", events: begin(7, history.WhyStart, true, "")},
		{name: "starts at an offset of neither", want: "G6", events: begin(6, history.WhyStart, true, "")},
		{name: "lost the offset of the new topic", want: "G10", events: begin(0, history.WhyReset, true, "")},
		{name: "lost an offset that was committed while brokers still had the deleted topic", events: begin(0, history.WhyReset, true, history.WhyUnsettled)},
		{name: "applies auto.offset.reset after that loss", events: begin(0, history.WhyPolicy, true, history.WhyUnsettled)},
		{name: "applies it although all brokers had the new topic", want: "G6", events: begin(0, history.WhyPolicy, true, "")},
		{name: "starts at another offset than such a commit", want: "G6", events: begin(6, history.WhyStart, true, history.WhyUnsettled)},
	} {
		run(t, s)
	}
}

// The owner of a deleted partition reads and commits the new partition with the same name, until it revokes it.
func TestCommitOfTheOwnerOfADeletedTopic(t *testing.T) {
	commit := func(generation int32) func(h *H) {
		return func(h *H) {
			h.Topic = history.TopicID{21}
			h.Assign(1, 2, 1)
			h.Topic = history.TopicID{22}
			h.Assign(1, generation, 2)
			h.Assign(2, 4, 3)
			h.Client = 1
			h.Commit(generation, 5, history.OK)
		}
	}
	run(t, testCase{name: "in the generation in which it had the deleted topic", deleted: history.TopicID{21}, events: commit(2)})
	run(t, testCase{name: "in the same session", deleted: history.TopicID{21}, events: func(h *H) {
		commit(2)(h)
		h.Commit(3, 5, history.OK)
		h.Events[len(h.Events)-2].Session = 2
	}})
	run(t, testCase{name: "in a later generation", want: "G5", deleted: history.TopicID{21}, events: commit(3)})
}
