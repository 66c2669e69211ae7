package partlog_test

import (
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/partlog"
	. "trial/checks/internal/histest"
)

// A consumer keeps its position when a topic is deleted and created again. The position need not exist in the new topic.
func TestPositionsInARecreatedTopic(t *testing.T) {
	for _, c := range []struct {
		name  string
		topic history.TopicID
		why   string
		fails bool
	}{
		{"kept position", history.TopicID{8}, history.WhyRecreated, false},
		{"committed offset", history.TopicID{8}, history.WhyStart, false},
		{"seek to a committed offset", history.TopicID{8}, history.WhySeek, false},
		{"seek in the same topic", history.TopicID{}, history.WhySeek, true},
		{"same topic", history.TopicID{}, history.WhyStart, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := New()
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Topic = c.topic
			if c.topic != (history.TopicID{}) {
				h.Sent(x, All, 0)
			}
			h.Position(1, 2, c.why)
			h.Position(1, 0, history.WhyTruncation)
			r := partlog.Check(&h.History, &checks.Allowances{Default: checks.Topic{Name: "t"}})
			if r.Findings.Failed() != c.fails {
				t.Errorf("violations %v", r.Findings.Violations())
			}
		})
	}
}

// The validation of a kept position can end at records that are not committed. The next leader need not have them.
func TestValidatedPositionsInARecreatedTopic(t *testing.T) {
	for validated, fails := range map[int64]bool{1: true, 5: false} {
		h := New()
		h.Sent(a, All, 0)
		h.Topic = history.TopicID{8}
		h.Sent(x, All, 0)
		h.Position(1, 9, history.WhyRecreated)
		h.Position(1, validated, history.WhyTruncation)
		h.Position(1, 0, history.WhyTruncation)
		r := partlog.Check(&h.History, &checks.Allowances{Default: checks.Topic{Name: "t"}})
		if r.Findings.Failed() != fails {
			t.Errorf("from offset %d: violations %v", validated, r.Findings.Violations())
		}
	}
}

// A retry goes to the new topic, and a consumer reads the first attempt from the deleted one only after that.
func TestARecordMayBeInADeletedTopicAndInTheNewOne(t *testing.T) {
	h := New()
	old := h.Topic
	h.Sent(a, All, 0)
	h.Topic = history.TopicID{8}
	h.Deliver(1, 0, a, 0)
	h.At(h.Len() - 1).Bad = history.Misplaced
	h.Topic = old
	h.Deliver(2, 0, a, 0)
	if r := partlog.Check(&h.History, &checks.Allowances{Default: checks.Topic{Name: "t"}}); r.Findings.Failed() {
		t.Errorf("violations %v", r.Findings.Violations())
	}
}

func TestAnOutdatedBrokerMayAcknowledgeARecordInTheDeletedTopic(t *testing.T) {
	for topic, fails := range map[history.TopicID]bool{{8}: false, {}: true} {
		h := New()
		h.Sent(b, All, 0)
		h.Topic = topic
		if !fails {
			h.Sent(x, All, 0)
		}
		h.Sent(a, All, -1)
		h.Dump(At(map[bool]history.RecordID{false: x, true: b}[fails], 0))
		if r := partlog.Check(&h.History, &checks.Allowances{Default: checks.Topic{Name: "t"}}); r.Findings.Failed() != fails {
			t.Errorf("topic %v: violations %v", topic, r.Findings.Violations())
		}
	}
}
