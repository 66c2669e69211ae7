package fencing_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/internal/model/fencing"
	"trial/checks/internal/model/membership"
	"trial/checks/internal/model/modeltest"
	"trial/engine/kafka/view"
	"trial/internal/kafka/wire"
)

type bench struct{ modeltest.Node }

func newBench(facts bool) *bench {
	b, cfg := &bench{}, fencing.Config{Trusted: func(string) bool { return true }, Complete: func() bool { return true }}
	if facts {
		cfg.Members = membership.New(b, cfg.Trusted)
		b.Models = append(b.Models, cfg.Members)
	}
	b.Models = append(b.Models, fencing.New(cfg))
	b.Pass(1)
	return b
}

func (b *bench) expect(t *testing.T, what, rule string) {
	t.Helper()
	if got := b.Violation(); got.Rule != rule {
		t.Errorf("%s: got %q, want %q: %s", what, got.Rule, rule, got.Reason)
	}
}

// ask sends a request, and returns the function that responds with a code.
func (b *bench) ask(key kmsg.Key, epoch int32) func(code int16) {
	req, _ := exchange(key, epoch, 0)
	respond := b.Receive(req)
	return func(code int16) {
		_, resp := exchange(key, epoch, code)
		respond(resp)
	}
}

func exchange(key kmsg.Key, epoch int32, code int16) (kmsg.Request, kmsg.Response) {
	switch key {
	case kmsg.Fetch:
		req := kmsg.NewPtrFetchRequest()
		req.Version, req.Topics = 12, []kmsg.FetchRequestTopic{{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{{CurrentLeaderEpoch: epoch}}}}
		return req, &kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{Topic: "t", Partitions: []kmsg.FetchResponseTopicPartition{{ErrorCode: code}}}}}
	case kmsg.Vote:
		return &kmsg.VoteRequest{Topics: []kmsg.VoteRequestTopic{{Partitions: []kmsg.VoteRequestTopicPartition{{CandidateEpoch: epoch}}}}},
			&kmsg.VoteResponse{Topics: []kmsg.VoteResponseTopic{{Partitions: []kmsg.VoteResponseTopicPartition{{ErrorCode: code, LeaderEpoch: epoch}}}}}
	case kmsg.WriteTxnMarkers:
		topics := []kmsg.WriteTxnMarkersResponseMarkerTopic{{Topic: "t", Partitions: []kmsg.WriteTxnMarkersResponseMarkerTopicPartition{{ErrorCode: code}}}}
		return &kmsg.WriteTxnMarkersRequest{Markers: []kmsg.WriteTxnMarkersRequestMarker{{CoordinatorEpoch: epoch}}},
			&kmsg.WriteTxnMarkersResponse{Markers: []kmsg.WriteTxnMarkersResponseMarker{{Topics: topics}}}
	case kmsg.Heartbeat:
		return &kmsg.HeartbeatRequest{Group: "g", MemberID: "a", Generation: epoch}, &kmsg.HeartbeatResponse{ErrorCode: code}
	case kmsg.JoinGroup:
		return &kmsg.JoinGroupRequest{Group: "g", InstanceID: new("i")}, &kmsg.JoinGroupResponse{ErrorCode: code}
	case kmsg.OffsetFetch:
		return &kmsg.OffsetFetchRequest{RequireStable: true, Groups: []kmsg.OffsetFetchRequestGroup{{Group: "g", MemberEpoch: epoch}}},
			&kmsg.OffsetFetchResponse{Groups: []kmsg.OffsetFetchResponseGroup{{ErrorCode: code}}}
	case kmsg.SyncGroup:
		return &kmsg.SyncGroupRequest{Group: "g", MemberID: "old", InstanceID: new("i"), Generation: epoch}, &kmsg.SyncGroupResponse{ErrorCode: code}
	case kmsg.OffsetCommit:
		return &kmsg.OffsetCommitRequest{Group: "g", MemberID: "a", Generation: epoch, Topics: []kmsg.OffsetCommitRequestTopic{{Topic: "t", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{}}}}},
			&kmsg.OffsetCommitResponse{Topics: []kmsg.OffsetCommitResponseTopic{{Partitions: []kmsg.OffsetCommitResponseTopicPartition{{ErrorCode: code}}}}}
	case kmsg.ConsumerGroupHeartbeat:
		return &kmsg.ConsumerGroupHeartbeatRequest{Group: "g", MemberID: "a", MemberEpoch: epoch, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{}},
			&kmsg.ConsumerGroupHeartbeatResponse{ErrorCode: code, MemberEpoch: epoch + 1}
	case kmsg.InitProducerID:
		return &kmsg.InitProducerIDRequest{TransactionalID: new("x"), ProducerEpoch: int16(epoch)}, &kmsg.InitProducerIDResponse{ErrorCode: code, ProducerEpoch: int16(epoch + 1)}
	case kmsg.AddOffsetsToTxn:
		return &kmsg.AddOffsetsToTxnRequest{TransactionalID: "x", ProducerEpoch: int16(epoch)}, &kmsg.AddOffsetsToTxnResponse{ErrorCode: code}
	}
	return &kmsg.EndTxnRequest{Version: 5, TransactionalID: "x", ProducerEpoch: int16(epoch), Commit: true}, &kmsg.EndTxnResponse{ErrorCode: code, ProducerEpoch: int16(epoch + 1)}
}

func leads(b *bench)    { b.Fact(view.BecameLeader{TP: view.TP{Topic: "t"}, LeaderEpoch: 5}) }
func classic(b *bench)  { b.Load(checks.GroupTopic, modeltest.Classic("i")) }
func consumer(b *bench) { b.Load(checks.GroupTopic, modeltest.Consumer(false)...) }

func noGroup(b *bench) { b.Load(checks.GroupTopic) }

func inPhase(p membership.Phase) func(*bench) {
	return func(b *bench) {
		classic(b)
		b.Fact(view.GroupPhaseChanged{Group: "g", Phase: string(p)})
	}
}

func inTxn(state kmsg.TransactionState) func(*bench) {
	key, value := kmsg.TxnMetadataKey{TransactionalID: "x"}, kmsg.TxnMetadataValue{ProducerEpoch: 5, State: state}
	return func(b *bench) { b.Load(checks.TxnTopic, modeltest.Record{key.AppendTo(nil), value.AppendTo(nil)}) }
}

func TestStateDecidesInBothDirections(t *testing.T) {
	ongoing, committed := inTxn(kmsg.TransactionStateOngoing), inTxn(kmsg.TransactionStateCompleteCommit)
	for _, c := range []struct {
		name    string
		state   func(*bench)
		key     kmsg.Key
		epoch   int32
		refusal *kerr.Error
		rule    string // R5: the refusal is required. Else it violates this rule
	}{
		{"old leader epoch", leads, kmsg.Fetch, 4, kerr.FencedLeaderEpoch, "R5"},
		{"future leader epoch", leads, kmsg.Fetch, 6, kerr.UnknownLeaderEpoch, "R5"},
		{"current leader epoch", leads, kmsg.Fetch, 5, kerr.FencedLeaderEpoch, "R4"},
		{"no leader epoch", leads, kmsg.Fetch, -1, kerr.FencedLeaderEpoch, "R4"},
		{"old generation", classic, kmsg.Heartbeat, 1, kerr.IllegalGeneration, "R5"},
		{"future generation", classic, kmsg.OffsetCommit, 3, kerr.IllegalGeneration, "R5"},
		{"current generation", classic, kmsg.Heartbeat, 2, kerr.UnknownMemberID, "G11"},
		{"replaced member", classic, kmsg.SyncGroup, 2, kerr.FencedInstanceID, "R5"},
		{"heartbeat before a join", inPhase(membership.Preparing), kmsg.Heartbeat, 2, kerr.RebalanceInProgress, "R5"},
		{"commit before a join", inPhase(membership.Preparing), kmsg.OffsetCommit, 2, kerr.RebalanceInProgress, "G11"},
		{"commit before an assignment", inPhase(membership.Completing), kmsg.OffsetCommit, 2, kerr.RebalanceInProgress, "R5"},
		{"join", consumer, kmsg.ConsumerGroupHeartbeat, 0, kerr.FencedMemberEpoch, "G11"},
		{"previous member epoch", consumer, kmsg.ConsumerGroupHeartbeat, 3, kerr.FencedMemberEpoch, "G11"},
		{"other member epoch", consumer, kmsg.ConsumerGroupHeartbeat, 4, kerr.FencedMemberEpoch, "R5"},
		{"commit of the owner", consumer, kmsg.OffsetCommit, 2, kerr.StaleMemberEpoch, "G11"},
		{"commit before it was the owner", consumer, kmsg.OffsetCommit, 1, kerr.StaleMemberEpoch, "R5"},
		{"commit in a future epoch", consumer, kmsg.OffsetCommit, 6, kerr.StaleMemberEpoch, "R5"},
		{"upgrade", classic, kmsg.ConsumerGroupHeartbeat, 0, kerr.UnreleasedInstanceID, "G11"},
		{"heartbeat after a downgrade", classic, kmsg.ConsumerGroupHeartbeat, 5, kerr.GroupIDNotFound, "R5"},
		{"heartbeat before a downgrade", consumer, kmsg.ConsumerGroupHeartbeat, 5, kerr.GroupIDNotFound, "G11"},
		{"first member", noGroup, kmsg.ConsumerGroupHeartbeat, 0, kerr.GroupIDNotFound, "G11"},
		{"first commit", noGroup, kmsg.OffsetCommit, -1, kerr.UnknownMemberID, "G11"},
		{"only static join", classic, kmsg.JoinGroup, 0, kerr.FencedInstanceID, "G11"},
		{"classic join of a consumer group", consumer, kmsg.JoinGroup, 0, kerr.UnknownMemberID, "G11"},
		{"offsets for a tool", consumer, kmsg.OffsetFetch, -1, kerr.UnknownMemberID, "G11"},
		{"wait for nothing", committed, kmsg.AddOffsetsToTxn, 5, kerr.ConcurrentTransactions, "T9"},
		{"wait for the markers", inTxn(kmsg.TransactionStatePrepareCommit), kmsg.AddOffsetsToTxn, 5, kerr.ConcurrentTransactions, "R5"},
		{"late end", ongoing, kmsg.EndTxn, 4, kerr.ProducerFenced, "R5"},
		{"end", ongoing, kmsg.EndTxn, 5, kerr.ProducerFenced, "T9"},
		{"repeated end", committed, kmsg.EndTxn, 4, kerr.ProducerFenced, "T9"},
		{"commit after an abort", inTxn(kmsg.TransactionStateCompleteAbort), kmsg.EndTxn, 4, kerr.InvalidTxnState, "R5"},
		{"future producer epoch", ongoing, kmsg.AddOffsetsToTxn, 6, kerr.ProducerFenced, "R5"},
		{"init of a fenced producer", committed, kmsg.InitProducerID, 3, kerr.ProducerFenced, "R5"},
	} {
		right, wrong := int16(0), c.refusal.Code
		if c.rule == "R5" {
			right, wrong = wrong, right
		}
		for code, want := range map[int16]string{right: "", kerr.RequestTimedOut.Code: "", wrong: c.rule} {
			b := newBench(true)
			c.state(b)
			b.ask(c.key, c.epoch)(code)
			b.expect(t, c.name+" with "+wire.ErrorName(code), want)
		}
	}
}

func TestTwoJoinsWithOneInstanceIDMayFenceEachOther(t *testing.T) {
	b := newBench(true)
	classic(b)
	first, second := b.ask(kmsg.JoinGroup, 0), b.ask(kmsg.JoinGroup, 0)
	second(0)
	first(kerr.FencedInstanceID.Code)
	b.expect(t, "the replaced join", "")
}

func TestTrafficAloneShowsAnOlderEpoch(t *testing.T) {
	for _, key := range []kmsg.Key{kmsg.Fetch, kmsg.Vote, kmsg.WriteTxnMarkers, kmsg.SyncGroup, kmsg.ConsumerGroupHeartbeat, kmsg.InitProducerID, kmsg.AddOffsetsToTxn, kmsg.EndTxn} {
		b := newBench(false)
		b.ask(key, 9)(0)
		b.Fault(checks.Restart)
		concurrent := b.ask(key, 4)
		b.ask(key, 5)(0)
		b.ask(key, 5)(0)
		concurrent(0)
		b.expect(t, key.Name(), "")
		b.ask(key, 4)(0)
		b.expect(t, key.Name(), "R5")
	}
}

func TestCommitMustBeValidAtItsWrite(t *testing.T) {
	key, value := kmsg.OffsetCommitKey{Version: 1, Group: "g", Topic: "t"}, kmsg.OffsetCommitValue{Version: 3}
	b := newBench(true)
	write := func() {
		b.Log(checks.GroupTopic, view.CoordinatorWrites, modeltest.Record{key.AppendTo(nil), value.AppendTo(nil)})
	}
	classic(b)
	first := b.ask(kmsg.OffsetCommit, 2)
	write()
	b.ask(kmsg.OffsetCommit, 2)
	b.Fact(view.GroupFormed{Group: "g", Generation: 3, Members: []view.GroupMember{{ID: "a"}}})
	first(0)
	b.expect(t, "a response in the next generation", "")
	write()
	b.expect(t, "a write in the next generation", "G5")
}

func TestOnlyTheProducerThatRaisedItsEpochMayRetry(t *testing.T) {
	key, value := kmsg.TxnMetadataKey{TransactionalID: "x"}, kmsg.TxnMetadataValue{ProducerEpoch: 5}
	for raisedBy, want := range map[int64]string{0: "", -1: "R5"} {
		b := newBench(true)
		inTxn(kmsg.TransactionStateEmpty)(b)
		b.Receive(&kmsg.InitProducerIDRequest{TransactionalID: new("x"), ProducerID: raisedBy, ProducerEpoch: 4})(&kmsg.InitProducerIDResponse{ProducerEpoch: 5})
		respond := b.ask(kmsg.InitProducerID, 4)
		b.Log(checks.TxnTopic, view.CoordinatorWrites, modeltest.Record{key.AppendTo(nil), value.AppendTo(nil)})
		respond(0)
		b.expect(t, "a retry", want)
	}
}

func TestErrorOfAFaultIsNoDecision(t *testing.T) {
	b := newBench(true)
	leads(b)
	b.Forced = true
	b.ask(kmsg.Fetch, 5)(kerr.FencedLeaderEpoch.Code)
	b.expect(t, "an error", "")
	b.ask(kmsg.Fetch, 4)(0)
	b.expect(t, "a success", "R5")
}
