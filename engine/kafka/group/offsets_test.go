package group

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/coord"
)

func TestOffsetCommitResponseWaitsForTheCommit(t *testing.T) {
	w := newWorld(t)
	w.autoCommit = false
	code := w.simpleCommit("g", "a", 0, 5)
	if *code != -2 {
		t.Fatalf("response %s before the record is committed", errorName(*code))
	}
	if got := w.fetchOffset("g", "a", 0, false); got != "none" {
		t.Fatalf("OffsetFetch returns an uncommitted offset: %s", got)
	}
	if got := w.fetchOffset("g", "a", 0, true); got != "waits" {
		t.Fatalf("OffsetFetch with stable offsets must wait, got %s", got)
	}
	w.commit(0)
	w.want("commit", *code, 0)
	if got := w.fetchOffset("g", "a", 0, false); got != "5" {
		t.Fatalf("committed 5, fetched %s", got)
	}
}

func TestUncommittedOffsetsAreNeverFetched(t *testing.T) {
	w := newWorld(t)
	w.want("first", *w.simpleCommit("g", "a", 0, 5), 0)
	w.autoCommit = false
	lost := w.simpleCommit("g", "a", 0, 9)
	w.failover(0)
	w.want("lost commit", *lost, notCoordinator)
	w.autoCommit = true
	if got := w.fetchOffset("g", "a", 0, false); got != "5" {
		t.Fatalf("fetched %s, want the committed offset 5", got)
	}
}

func TestOffsetCommitErrorsArePerPartition(t *testing.T) {
	w := newWorld(t)
	w.want("unknown topic", *w.simpleCommit("g", "nope", 0, 1), unknownTopic)
	w.want("unknown partition", *w.simpleCommit("g", "a", 4, 1), unknownTopic)
	if len(w.log) != 0 || len(w.c.groups) != 0 {
		t.Errorf("rejected commits left %d records and %d groups", len(w.log), len(w.c.groups))
	}
	w.settings.OffsetMetadataMaxBytes = 0
	w.want("metadata too long", *w.simpleCommit("g", "a", 0, 1), kerr.OffsetMetadataTooLarge.Code)
	if s, exists := w.c.Inspect("g"); !exists || len(s.Offsets) != 0 {
		t.Errorf("got %+v, want an empty group, as in Kafka", s)
	}
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.Generation = 10, "g", -1
	req.Topics = []kmsg.OffsetCommitRequestTopic{{TopicID: [16]byte{9}, Partitions: make([]kmsg.OffsetCommitRequestTopicPartition, 1)}}
	w.c.OffsetCommit(req, func(r *kmsg.OffsetCommitResponse) {
		w.want("unknown topic id", r.Topics[0].Partitions[0].ErrorCode, unknownTopicID)
	})
}

func TestOffsetCommitOfAMemberRequiresTheGroup(t *testing.T) {
	for _, c := range []struct {
		version int16
		want    int16
	}{{8, illegalGeneration}, {9, groupNotFound}} {
		w := newWorld(t)
		req := kmsg.NewPtrOffsetCommitRequest()
		req.Version, req.Group, req.MemberID, req.Generation = c.version, "g", "m", 3
		w.want("commit", *w.sendCommit(req, "a", 0, 1), c.want)
	}
}

func TestFailedWriteFailsTheOffsetCommit(t *testing.T) {
	w := newWorld(t)
	w.writeError = coordinatorNotAvailable
	w.want("commit", *w.simpleCommit("g", "a", 0, 1), coordinatorNotAvailable)
	w.writeError, w.autoCommit = 0, false
	code := w.simpleCommit("g", "a", 0, 2)
	w.commit(coordinatorNotAvailable)
	w.want("timed-out commit", *code, coordinatorNotAvailable)
}

func TestTransactionalOffsetsAreVisibleAfterTheCommitMarker(t *testing.T) {
	for _, commit := range []bool{true, false} {
		w := newWorld(t)
		w.simpleCommit("g", "a", 0, 5)
		w.want("commit in a transaction", w.commitInTxn("g", 70, 0, 8, nil), 0)
		if got := w.fetchOffset("g", "a", 0, false); got != "5" {
			t.Errorf("OffsetFetch returns the offset of an open transaction: %s", got)
		}
		if got := w.fetchOffset("g", "a", 0, true); got != kerr.UnstableOffsetCommit.Message {
			t.Errorf("OffsetFetch with stable offsets returns %s", got)
		}
		w.failover(len(w.log)) // the offset is in the log, too
		w.mark(70, commit)
		want := "5"
		if commit {
			want = "8"
		}
		if got := w.fetchOffset("g", "a", 0, true); got != want {
			t.Errorf("transaction ended with commit=%v: fetched %s, want %s", commit, got, want)
		}
	}
}

// Compaction keeps only the last record of a key, so the last record must count (KAFKA-5247).
func TestLaterPlainCommitReplacesATransactionalOne(t *testing.T) {
	w := newWorld(t)
	w.commitInTxn("g", 70, 0, 8, nil)
	w.simpleCommit("g", "a", 0, 5)
	w.mark(70, true)
	if got := w.fetchOffset("g", "a", 0, true); got != "5" {
		t.Errorf("fetched %s, want the offset of the later record, 5", got)
	}
}

func TestTombstoneDeletesPendingTransactionalOffsets(t *testing.T) {
	w := newWorld(t)
	w.commitInTxn("g", 70, 0, 8, nil)
	w.c.OnTopicsDeleted([]DeletedTopic{{"a", [16]byte{1}}})
	w.maybeCommit()
	w.mark(70, true)
	if got := w.fetchOffset("g", "a", 0, true); got != "none" {
		t.Errorf("fetched %s of a deleted topic", got)
	}
}

func TestOffsetsOfADeletedTopicAreDeleted(t *testing.T) {
	w := newWorld(t)
	w.simpleCommit("g", "a", 0, 5)
	w.simpleCommit("g", "b", 0, 6)
	w.c.OnTopicsDeleted([]DeletedTopic{{"a", [16]byte{99}}}) // an older topic with the same name
	w.maybeCommit()
	if got := w.fetchOffset("g", "a", 0, false); got != "5" {
		t.Errorf("the deletion of an older topic with the same name deleted the offset: %s", got)
	}
	w.c.OnTopicsDeleted([]DeletedTopic{{"a", [16]byte{1}}})
	w.maybeCommit()
	if a, b := w.fetchOffset("g", "a", 0, false), w.fetchOffset("g", "b", 0, false); a != "none" || b != "6" {
		t.Errorf("after the deletion of a: a %s, b %s", a, b)
	}
}

func TestOffsetFetchOfAllTopicsIsSorted(t *testing.T) {
	w := newWorld(t)
	w.simpleCommit("g", "b", 1, 1)
	w.simpleCommit("g", "a", 3, 2)
	w.simpleCommit("g", "a", 0, 3)
	req := kmsg.NewOffsetFetchRequestGroup()
	req.Group = "g"
	var got strings.Builder
	w.c.OffsetFetch(&req, 10, true, func(r kmsg.OffsetFetchResponseGroup) {
		for _, topic := range r.Topics {
			got.WriteString(topic.Topic)
			for _, p := range topic.Partitions {
				got.WriteString(string(rune('0'+p.Partition)) + "@" + string(rune('0'+p.Offset)) + " ")
			}
		}
	})
	if got.String() != "a0@3 3@2 b1@1 " {
		t.Errorf("got %q", got.String())
	}
}

// Kafka's clients accept any order, but a comparison with Kafka's responses does not.
func TestOffsetFetchReturnsUnknownTopicsLast(t *testing.T) {
	w := newWorld(t)
	w.simpleCommit("g", "a", 0, 3)
	a, _ := w.Topic("a")
	req := kmsg.NewOffsetFetchRequestGroup()
	req.Group = "g"
	req.Topics = []kmsg.OffsetFetchRequestGroupTopic{{TopicID: [16]byte{99}, Partitions: []int32{0}}, {TopicID: a.ID, Partitions: []int32{0}}}
	w.c.OffsetFetch(&req, 10, true, func(r kmsg.OffsetFetchResponseGroup) {
		if len(r.Topics) != 2 || r.Topics[0].Partitions[0].Offset != 3 || r.Topics[1].Partitions[0].ErrorCode != unknownTopicID {
			t.Errorf("got %+v", r.Topics)
		}
	})
}

func TestOffsetsBelongToATopicID(t *testing.T) {
	w := newWorld(t)
	w.simpleCommit("g", "a", 0, 5)
	fetch := func(id byte) kmsg.OffsetFetchResponseGroupTopicPartition {
		req := kmsg.NewOffsetFetchRequestGroup()
		req.Group = "g"
		req.Topics = []kmsg.OffsetFetchRequestGroupTopic{{TopicID: [16]byte{id}, Partitions: []int32{0}}}
		var p kmsg.OffsetFetchResponseGroupTopicPartition
		w.c.OffsetFetch(&req, 10, true, func(r kmsg.OffsetFetchResponseGroup) { p = r.Topics[0].Partitions[0] })
		return p
	}
	if p := fetch(1); p.Offset != 5 {
		t.Errorf("fetched %+v", p)
	}
	w.want("unknown topic id", fetch(9).ErrorCode, unknownTopicID)
	w.topics[0].ID = [16]byte{7} // the topic was deleted and created again
	if p := fetch(7); p.Offset != -1 || p.ErrorCode != 0 {
		t.Errorf("new topic with the same name: %+v", p)
	}
}

func TestOffsetsExpire(t *testing.T) {
	week := 7 * 24 * clock.Hour
	t.Run("of a consumer without a group, a week after the commit", func(t *testing.T) {
		w := newWorld(t)
		w.simpleCommit("g", "a", 0, 5)
		w.run(week - clock.Hour)
		w.simpleCommit("g", "a", 1, 6)
		w.run(2 * clock.Hour)
		if a, b := w.fetchOffset("g", "a", 0, false), w.fetchOffset("g", "a", 1, false); a != "none" || b != "6" {
			t.Fatalf("older offset %s, newer offset %s", a, b)
		}
		w.run(week)
		if len(w.c.groups) != 0 {
			t.Error("the empty group was not deleted")
		}
	})
	t.Run("of an empty group, a week after it became empty", func(t *testing.T) {
		w := newWorld(t)
		p := w.stableGroup("g", 1)[0]
		w.want("commit", *p.commitOffset(0, 5), 0)
		for range 8 * 24 * 60 * 10 { // 8 days
			w.run(6 * clock.Second)
			w.want("heartbeat", p.heartbeat(), 0)
		}
		w.want("leave", p.leaveGroup(), 0)
		w.run(week - clock.Hour)
		if got := w.fetchOffset("g", "a", 0, false); got != "5" {
			t.Fatalf("expired a week after the commit: %s", got)
		}
		w.run(2 * clock.Hour)
		if got := w.fetchOffset("g", "a", 0, false); got != "none" {
			t.Fatalf("still %s", got)
		}
	})
	t.Run("not while a transaction is open", func(t *testing.T) {
		w := newWorld(t)
		w.simpleCommit("g", "a", 0, 5)
		w.commitInTxn("g", 70, 0, 8, nil)
		w.run(2 * week)
		w.mark(70, false)
		if got := w.fetchOffset("g", "a", 0, false); got != "5" {
			t.Fatalf("fetched %s", got)
		}
	})
	t.Run("at the time that an old client has requested", func(t *testing.T) {
		w := newWorld(t)
		req := kmsg.NewPtrOffsetCommitRequest()
		req.Version, req.Group, req.Generation, req.RetentionTimeMillis = 4, "g", -1, 1_800_000
		w.want("commit", *w.sendCommit(req, "a", 0, 5), 0)
		w.failover(0)
		w.run(25 * clock.Minute)
		if got := w.fetchOffset("g", "a", 0, false); got != "5" {
			t.Fatalf("fetched %s too early", got)
		}
		w.run(20 * clock.Minute)
		if got := w.fetchOffset("g", "a", 0, false); got != "none" {
			t.Fatalf("fetched %s", got)
		}
	})
}

// In a group with members, offsets of subscribed topics are kept, and those of other topics
// expire (KIP-211).
func TestOffsetsOfUnsubscribedTopicsExpireInAnActiveGroup(t *testing.T) {
	w := newWorld(t)
	p := w.stableGroup("g", 1)[0]
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.MemberID, req.Generation, req.RetentionTimeMillis = 9, "g", p.id, p.generation, -1
	w.want("commit b", *w.sendCommit(req, "b", 0, 6), 0)
	w.want("commit a", *p.commitOffset(0, 5), 0)
	for range 8 * 24 * 60 * 10 {
		w.run(6 * clock.Second)
		w.want("heartbeat", p.heartbeat(), 0)
	}
	if a, b := w.fetchOffset("g", "a", 0, false), w.fetchOffset("g", "b", 0, false); a != "5" || b != "none" {
		t.Errorf("subscribed topic a: %s; topic b: %s", a, b)
	}
}

func TestUnknownAndCorruptRecordsAreSkipped(t *testing.T) {
	w := newWorld(t)
	for _, r := range []coord.Record{
		{Key: []byte{}}, {Key: []byte{0, 99}, Value: []byte{1}}, {Key: []byte{0, 1, 0}}, {Key: []byte{0, 2, 9, 9}},
		{Key: offsetKey("g", topicPartition{"a", 0}), Value: []byte{0, 4, 1}}, {Key: classicKey("g"), Value: []byte{0, 3}},
	} {
		w.c.Apply(&coord.Entry{Record: r, ProducerID: -1})
	}
	if len(w.c.groups) != 0 || len(w.c.offsets.byGroup) != 0 {
		t.Errorf("left: %v %v", w.c.groups, w.c.offsets.byGroup)
	}
}
