package report_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/kafka/wire"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

var t0 = view.TP{Topic: "t"}

// at is a fact n milliseconds after the start of the run.
func at(ms int, node int32, f engine.Fact) recording.Fact {
	return recording.Fact{At: clock.Instant(ms) * clock.Instant(clock.Millisecond), Node: node, Fact: f, New: true}
}

// explained explains the violation of a rule by the last fact.
func explained(rule string, offset int64, r *recording.Recording) explain.Story {
	r.Plan = plan.Plan{Brokers: 3}
	last := r.Facts[len(r.Facts)-1]
	return explain.Violation(r, checks.Violation{Rule: rule, Seq: -1, At: last.At, Partition: "t-0", Offset: offset, Node: last.Node, Fact: last.Fact.FactName()})
}

func batch(base, last int64, epoch int32) view.Batch {
	return view.Batch{Base: base, Last: last, LeaderEpoch: epoch}
}

func mustExplain(t *testing.T, s explain.Story, words ...string) {
	t.Helper()
	text := strings.Join(strings.Fields(s.Text()), " ")
	for _, w := range words {
		if !strings.Contains(text, w) {
			t.Errorf("the explanation does not contain %q:\n%s", w, s.Text())
		}
	}
}

// A leader that answers a fetch with a diverging epoch, and counts its offset nevertheless.
func TestACountedFetchOfADivergingFollowerIsTheCause(t *testing.T) {
	r := &recording.Recording{}
	r.Facts = []recording.Fact{
		at(1, 1, view.PartitionRegistered{TP: t0, Leader: 1, LeaderEpoch: 3, Replicas: []int32{1, 3}, ISR: []int32{1, 3}}),
		at(1, 1, view.BecameLeader{TP: t0, LeaderEpoch: 3, Start: 7}),
		at(2, 3, view.Appended{TP: t0, Batch: batch(7, 8, 2), AsLeader: true}),
		at(3, 1, view.FollowerFetched{TP: t0, LeaderEpoch: 3, Follower: 3, Offset: 9}),
		at(4, 3, view.Truncated{TP: t0, To: 7, End: 9}),
		at(5, 1, view.HWMoved{TP: t0, LeaderEpoch: 3, From: 7, To: 9, End: 9, Leader: true, MaximalISR: []int32{1, 3}, MinISR: 1}),
	}
	req, resp := kmsg.NewPtrFetchRequest(), kmsg.NewPtrFetchResponse()
	req.Version, resp.Version, req.ReplicaID = 12, 12, 3
	ask, answer := kmsg.NewFetchRequestTopicPartition(), kmsg.NewFetchResponseTopicPartition()
	ask.FetchOffset, ask.LastFetchedEpoch, answer.DivergingEpoch.Epoch, answer.DivergingEpoch.EndOffset = 9, 2, 2, 7
	req.Topics = []kmsg.FetchRequestTopic{{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{ask}}}
	resp.Topics = []kmsg.FetchResponseTopic{{Topic: "t", Partitions: []kmsg.FetchResponseTopicPartition{answer}}}
	frame := r.Options().OnFrame
	frame(sim.Frame{At: r.Facts[3].At, From: 3, To: 1, Data: wire.AppendRequest(nil, req, 5, nil)})
	frame(sim.Frame{At: r.Facts[4].At, From: 1, To: 3, Response: true, Data: wire.AppendResponse(nil, 5, resp)})
	mustExplain(t, explained("W3", 7, r), `because it counted n3's fetch from offset 9, which it had answered with "the logs differ"`,
		"n3 truncated its log from offset 9 to 7", "left the high watermark at 7 until n3 had copied the records 7 to 8")
}

func TestRecoveryThatLosesALeaderEpochIsTheCause(t *testing.T) {
	r := &recording.Recording{Facts: []recording.Fact{
		at(1, 3, view.Appended{TP: t0, Batch: batch(0, 4, 0)}),
		at(2, 3, view.Appended{TP: t0, Batch: batch(5, 9, 2)}),
		at(3, 3, view.LogOpening{TP: t0}),
		at(4, 3, view.LogOpened{TP: t0, End: 10, Epochs: []view.EpochStart{{Epoch: 2, Start: 5}}, Batches: []view.Batch{batch(5, 9, 2)}}),
	}}
	mustExplain(t, explained("W19", 0, r), "n3 began to recover its log", "recovered its log of t-0 with leader epoch 2 from offset 5",
		"should have the leader epochs 0 from offset 0, 2 from offset 5")
}

func TestAStoredLeaderEpochFileIsExplainedWithoutAFact(t *testing.T) {
	v := checks.Violation{Rule: "W19", Seq: -1, Partition: "t-0", Node: 3, Reason: "n3 stored the recovery point 15"}
	mustExplain(t, explain.Violation(&recording.Recording{Plan: plan.Plan{Brokers: 3}}, v), "n3 stored the recovery point 15")
}

// The explanation says whether the transaction has an end marker, and which limit the broker used.
func TestTheLimitOfAFetchIsTheCause(t *testing.T) {
	r := &recording.Recording{Facts: []recording.Fact{
		at(1, 2, view.Appended{TP: t0, Batch: batch(4, 6, 0), AsLeader: true, Producer: view.ProducerBatch{ID: 5, Transactional: true}}),
		at(2, 2, view.BecameLeader{TP: t0, LeaderEpoch: 1, Start: 7, HW: 6}),
		at(3, 2, view.FetchServed{TP: t0, LeaderEpoch: 1, Asked: 4, From: 4, End: 6, HW: 6, LEO: 7, Follower: -1, Committed: true}),
	}}
	mustExplain(t, explained("W6", 4, r), "W6 fetch beyond the last stable offset", "It has no end marker yet", "it used its high watermark, 6, as the limit",
		"no record of the new leader epoch is committed", "The last stable offset was 4")
	marker := at(2, 2, view.TxnEnded{TP: t0, Producer: 5, Commit: true, Offset: 7})
	r.Facts = []recording.Fact{r.Facts[0], marker, r.Facts[2]}
	mustExplain(t, explained("W6", 4, r), "appended the end marker", "It was not committed yet: the high watermark was still 6")
}

func TestTheRegistrationAfterAnUncleanShutdownIsTheCause(t *testing.T) {
	registered := func(offset int64, leader int32, epoch int32, isr, elr []int32) view.PartitionRegistered {
		return view.PartitionRegistered{TP: t0, Offset: offset, Leader: leader, LeaderEpoch: epoch, PartitionEpoch: epoch, Replicas: []int32{1, 3}, ISR: isr, ELR: elr}
	}
	r := &recording.Recording{Facts: []recording.Fact{
		at(1, 1, view.QuorumRole{Role: "leader", Epoch: 1, Leader: 1}),
		at(1, 1, view.BrokerRegistered{Offset: 1, ID: 3, Epoch: 1}),
		at(2, 1, registered(2, 3, 0, []int32{3}, nil)),
		at(3, 1, registered(3, -1, 1, nil, []int32{3})),
		at(4, 1, view.BrokerRegistered{Offset: 4, ID: 3, Epoch: 4, Fenced: true}),
		at(5, 3, registered(5, 3, 2, []int32{3}, nil)),
	}}
	mustExplain(t, explained("W9", -1, r), "The ISR was empty, the ELR n3", "n3 registered again and reported an unclean shutdown. The controller n1 left it in the ELR of t-0",
		"n3 became the leader of t-0 in leader epoch 2 after its unclean shutdown", "should have removed n3 from the ELR when it registered (0.004s)")
}

// A member id of before a restart is not confused with the member that its client is now.
func TestAnOutdatedCommitNamesBothGenerations(t *testing.T) {
	formed := func(generation int32, ids ...string) view.GroupFormed {
		f := view.GroupFormed{Group: "g", Generation: generation}
		for _, id := range ids {
			f.Members = append(f.Members, view.GroupMember{ID: id})
		}
		return f
	}
	r := &recording.Recording{Plan: plan.Plan{Brokers: 3}, Facts: []recording.Fact{
		at(1, 2, formed(1, "a", "b")),
		at(2, 2, view.GroupRebalanceStarted{Group: "g", Generation: 1}),
		at(3, 2, view.GroupMemberRemoved{Group: "g", Generation: 1, ID: "b", Why: "expired"}),
		at(3, 2, formed(2, "a", "c")),
		at(4, 2, view.GroupOffsetsCommitted{Group: "g", Generation: 1, Member: "a", Offsets: []view.GroupOffset{{TP: t0, Offset: 3}}}),
	}}
	s := explain.Violation(r, checks.Violation{Rule: "G5", Seq: -1, At: r.Facts[4].At, Offset: -1, Node: 2, Group: "g", Fact: "group-offsets"})
	mustExplain(t, s, "for generation 1, although g was in generation 2", "Member c joined g", "n2 removed member b from g: its session had timed out", "ILLEGAL_GENERATION")
}

// A group coordinator that has another committed offset than its log.
func TestTheRecordThatACoordinatorLostIsTheCause(t *testing.T) {
	commit := view.GroupOffsetsCommitted{Group: "g", Offsets: []view.GroupOffset{{TP: t0, Offset: 3}}}
	r := &recording.Recording{Plan: plan.Plan{Brokers: 3}, Facts: []recording.Fact{
		at(1, 1, view.GroupOffsetsRemoved{Group: "g", Partitions: []view.TP{t0}}),
		at(2, 1, commit),
		at(3, 2, view.GroupCoordinatorState{Loaded: true}),
	}}
	v := checks.Violation{Rule: "G9", Seq: -1, At: r.Facts[2].At, Partition: "__consumer_offsets-0", Offset: 5, Node: 2, Group: "g", Fact: "groups",
		Value: checks.Value{Name: "committed offset", Of: "t-0", Had: -1, Want: 3, Record: 4}}
	mustExplain(t, explain.Violation(r, v), "this commit (record 4) is newer than the tombstone", "committed offset 3 of t-0 for g")
	v.Value = checks.Value{Name: "expiration time", Of: "t-0", Had: 0, Want: -1, Record: 4}
	mustExplain(t, explain.Violation(r, v), "although its record has none, so the offset counts as expired")
}

func TestTheMarkerThatDidNotCountIsTheCause(t *testing.T) {
	producer := view.ProducerBatch{ID: 5, Epoch: 1, Transactional: true}
	next := producer
	next.Epoch++
	marker := batch(5, 5, 0)
	marker.Control = true
	r := &recording.Recording{Facts: []recording.Fact{
		at(1, 1, view.Appended{TP: t0, Batch: batch(4, 4, 0), Producer: producer}),
		at(2, 1, view.Appended{TP: t0, Batch: marker, Producer: next}),
		at(9, 1, view.ProducersExpired{TP: t0, IDs: []int64{5}, AfterMs: 60_000}),
	}}
	mustExplain(t, explained("W16", 0, r), "The marker began producer epoch 2, which has no batch yet", "only 0.007s after its last transaction marker (producer.id.expiration.ms is 60000)")
}

func TestTheSkippedMetadataRecordIsTheCause(t *testing.T) {
	r := &recording.Recording{Plan: plan.Plan{Brokers: 3}, Facts: []recording.Fact{
		at(1, 1, view.MetadataApplied{Offset: 7, Hash: 1}),
		at(1, 2, view.MetadataApplied{Offset: 7, Hash: 1}),
		at(2, 1, view.PartitionRegistered{TP: t0, Offset: 7, Leader: 1, ISR: []int32{1}}),
		at(2, 1, view.MetadataApplied{Offset: 8, Hash: 2}),
		at(3, 2, view.MetadataApplied{Offset: 8, Hash: 1}),
	}}
	v := checks.Violation{Rule: "W15", Seq: -1, At: r.Facts[4].At, Offset: -1, Node: 2, Fact: "meta-apply"}
	mustExplain(t, explain.Violation(r, v), "n2 did not apply the metadata record at offset 7 (t-0, leader n1, ISR n1)")
	v = checks.Violation{Rule: "C3", Seq: -1, At: r.Facts[4].At, Offset: -1, Node: 2, Value: checks.Value{Name: "metadata offset", Of: "n2", Had: 7, Want: 8}}
	mustExplain(t, explain.Violation(r, v), "The broker n2 still used the metadata of offset 7, although n2 had applied the records below 8", "changed only the offset")
}

func TestTheReplicaThatALeaderDidNotWaitForIsTheCause(t *testing.T) {
	r := &recording.Recording{Facts: []recording.Fact{
		at(1, 3, view.FollowerFetched{TP: t0, LeaderEpoch: 1, Follower: 1, Offset: 99}),
		at(2, 3, view.ISRProposed{TP: t0, LeaderEpoch: 1, Added: []view.AddedReplica{{Broker: 1, End: 99}}}),
		at(3, 3, view.HWMoved{TP: t0, LeaderEpoch: 1, From: 99, To: 100, End: 100, Leader: true, MaximalISR: []int32{1, 3}, MinISR: 1}),
	}}
	mustExplain(t, explained("W4", 99, r), "n3 asked the controller to add n1 to the ISR of t-0",
		"it knew only that n1, which it had proposed for the ISR, had the records below 99", "until n1 had fetched from offset 100")
}

func TestTheNextSequenceNumberIsNamed(t *testing.T) {
	rejected := func(last, next int32) explain.Story {
		before := view.ProducerBatch{ID: 5, First: last, Last: last}
		return explained("W16", 8, &recording.Recording{Facts: []recording.Fact{
			at(1, 3, view.Appended{TP: t0, Batch: batch(7, 7, 0), AsLeader: true, Producer: before}),
			at(2, 3, view.AppendRefused{TP: t0, Producer: view.ProducerBatch{ID: 5, First: next, Last: next}}),
		}})
	}
	mustExplain(t, rejected(1<<31-1, 0), "n3 rejected sequence number 0 of producer id 5 for t-0, but it is the next one after 2147483647 (the numbers wrap around)",
		"It should have accepted 0 after 2147483647")
	mustExplain(t, rejected(6, 7), "but it is the next one after 6.")
}

func TestAnExpiredOffsetNamesItsCommitAndItsReader(t *testing.T) {
	r := &recording.Recording{Plan: plan.Plan{Brokers: 3}, Facts: []recording.Fact{
		at(1, 2, view.GroupAssigned{Group: "g", Generation: 1, Members: []view.GroupMember{{ID: "a"}, {ID: "b", Assigned: []view.TP{t0}}}}),
		at(2000, 2, view.GroupOffsetsCommitted{Group: "g", Offsets: []view.GroupOffset{{TP: t0, Offset: 51}}}),
		at(4000, 2, view.GroupOffsetsRemoved{Group: "g", Why: "expiry", Partitions: []view.TP{t0}}),
	}}
	s := explain.Violation(r, checks.Violation{Rule: "G10", Seq: -1, At: r.Facts[2].At, Offset: -1, Node: 2, Group: "g", Fact: "group-offsets-removed"})
	mustExplain(t, s, "n2 stored g's committed offset 51 of t-0", "deleted g's committed offset 51 of t-0 as expired 2s after its commit, although member b", "It should have kept the offset")
}

func TestTheMissingProducerEpochIsNamed(t *testing.T) {
	r := &recording.Recording{Plan: plan.Plan{Brokers: 3}, Facts: []recording.Fact{
		at(1, 3, view.TxnChanged{Txn: view.Txn{ID: "x", State: "Ongoing", ProducerEpoch: 38}}),
		at(2, 3, view.TxnTimedOut{ID: "x", StartMs: 1000, NowMs: 11_600, TimeoutMs: 10_000}),
		at(3, 3, view.HWMoved{Leader: true}),
	}}
	v := checks.Violation{Rule: "T9", Seq: -1, At: r.Facts[2].At, Offset: -1, Node: 3, Txn: "x", Fact: "hw", Value: checks.Value{Name: "producer epoch", Of: "PrepareAbort", Had: 38, Want: 39}}
	mustExplain(t, explain.Violation(r, v), "it had been open for 10.6s, and its timeout is 10s", "n3 aborted the timed-out transaction of x, but wrote PrepareAbort with the old producer epoch 38",
		"It should have written PrepareAbort with producer epoch 39")
}

func TestListsInReasonsHaveNoBrackets(t *testing.T) {
	v := checks.Violation{Seq: -1}
	v.Say("the members %q of group %q, the ISR %v, %v and %v%v", []string{"a", "b"}, "g", []int32{1, 2}, checks.Sequences{}, checks.Sequences{First: 1, Last: 2}, checks.Citation(7))
	if got := explain.Violation(&recording.Recording{}, v).Did; got != "The members a and b of group g, the ISR n1 and n2, sequence number 0 and sequence numbers 1 to 2." {
		t.Error(got)
	}
}

func TestAFetchBeyondTheHighWatermarkSaysWhatTheBrokerKnew(t *testing.T) {
	r := &recording.Recording{Facts: []recording.Fact{
		at(1, 2, view.FetchServed{TP: t0, Asked: 33, From: 33, End: 34, HW: 33, LEO: 34, Follower: -1}),
	}}
	mustExplain(t, explained("W6", 33, r), "W6 fetch beyond the high watermark", "it knew only that the records below 33 are committed")
}
