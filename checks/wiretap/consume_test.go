package wiretap_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
)

var kinds = map[history.Kind]string{
	history.Delivered: "received", history.Positioned: "begins", history.CommitInvoked: "commits", history.CommitDone: "committed", history.Assigned: "assigned",
	history.Revoked: "revoked", history.Lost: "lost", history.GroupOffset: "looked", history.FetchDone: "held", history.ListDone: "listed",
}

// events lists what consumers did in a partition. The records of one response are one line, up to a gap.
func events(tap *wiretap.Tap, topic string, partition int) (out []string) {
	var last history.Event
	for e := range tap.History.All() {
		if kinds[e.Kind] == "" || tap.Partition(e) != (wiretap.Partition{topic, partition}) {
			continue
		}
		s := fmt.Sprintf("%v %s %s %d", time.Duration(e.At), tap.Machine(e), kinds[e.Kind], e.Offset)
		if e.Kind == history.Delivered {
			if n := len(out) - 1; last.Kind == e.Kind && last.At == e.At && last.Offset+1 == e.Offset {
				s, _, _ = strings.Cut(out[n], "-")
				out = out[:n]
			}
			s += fmt.Sprint("-", e.Offset+1)
		}
		if e.Group != 0 {
			s += " for " + tap.Group(e) + "/" + e.Why
		}
		if e.Err != 0 {
			s += ": " + wire.ErrorName(e.Err)
		}
		out, last = append(out, s), *e
	}
	return out
}

func fetch(session, epoch int32, offsets ...int64) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.SessionID, req.SessionEpoch = session, epoch
	if len(offsets) > 0 {
		rt, rp := kmsg.NewFetchRequestTopic(), kmsg.NewFetchRequestTopicPartition()
		rt.Topic, rt.TopicID, rp.Partition, rp.FetchOffset = "t", topicID, 2, offsets[0]
		rt.Partitions = append(rt.Partitions, rp)
		req.Topics = append(req.Topics, rt)
	}
	return req
}

func fetched(session int32, batches []byte) *kmsg.FetchResponse {
	resp := kmsg.NewPtrFetchResponse()
	rt, rp := kmsg.NewFetchResponseTopic(), kmsg.NewFetchResponseTopicPartition()
	rt.Topic, rt.TopicID, rp.Partition, rp.RecordBatches = "t", topicID, 2, batches
	rt.Partitions = append(rt.Partitions, rp)
	resp.SessionID, resp.Topics = session, append(resp.Topics, rt)
	return resp
}

func TestEveryVersionOfFetchIsDecoded(t *testing.T) {
	newest, _ := wire.MaxVersion(int16(kmsg.Fetch))
	for v := int16(4); v <= newest; v++ {
		tap := wiretap.New()
		c := connect(t, tap, "app", 1)
		// The consumer begins in the middle of a batch, and the last batch is not complete.
		b := append(batch(5, 0, record.LZ4, nil, "5", "6", "7"), batch(8, 3, record.None, nil, "8")...)
		c.send(v, fetch(0, 0, 6))(fetched(0, append(b, b[:70]...)))
		want(t, events(tap, "t", 2), "1s app begins 6", "2s app received 6-9")
	}
}

func TestFetchSessionsOmitWhatHasNotChanged(t *testing.T) {
	tap := wiretap.New()
	c := connect(t, tap, "app", 1)
	c.send(12, fetch(0, 0, 0))(fetched(77, nil))
	c = connect(t, tap, "app", 2) // a session continues on another connection
	c.send(12, fetch(77, 1))(fetched(77, batch(0, 0, record.None, nil, "0", "1")))
	c.send(12, fetch(77, 2, 2))(fetched(77, batch(2, 2, record.None, nil, "2")))
	c.send(12, fetch(77, 3, 1))(fetched(77, batch(0, 0, record.None, nil, "0", "1"))) // a consumer that seeks
	want(t, events(tap, "t", 2), "1s app begins 0", "2s app received 0-2", "4s app received 2-3", "5s app begins 1", "6s app received 1-2")
}

func TestConsumersOfCommittedRecordsDoNotReceiveAbortedOnes(t *testing.T) {
	txn := func(w *record.Builder) { w.SetTransactional() }
	marker := func(offset int64, commit bool) []byte {
		var w record.Builder
		w.Reset(nil)
		w.SetProducer(5, 1, -1)
		w.SetBase(offset, 0)
		w.SetTransactional()
		w.SetControl()
		w.AddEndTxn(1, record.EndTxn{Commit: commit})
		return w.Batch()
	}
	var log []byte
	for _, b := range [][]byte{batch(0, 0, record.None, txn, "aborted"), marker(1, false), batch(2, 1, record.None, txn, "committed"), marker(3, true)} {
		log = append(log, b...)
	}
	for isolation, received := range [][]string{{"1s app begins 0", "2s app received 0-1", "2s app received 2-3"}, {"1s app begins 0", "2s app received 2-3"}} {
		tap := wiretap.New()
		c := connect(t, tap, "app", 1)
		req, resp := fetch(0, -1, 0), fetched(0, log)
		req.IsolationLevel = int8(isolation)
		if isolation == 1 {
			a := kmsg.NewFetchResponseTopicPartitionAbortedTransaction()
			a.ProducerID = 5
			resp.Topics[0].Partitions[0].AbortedTransactions = append(resp.Topics[0].Partitions[0].AbortedTransactions, a)
		}
		c.send(11, req)(resp)
		want(t, events(tap, "t", 2), received...)
	}
}

func TestGroupsAreFollowed(t *testing.T) {
	tap := wiretap.New()
	c := connect(t, tap, "app", 1)
	join := kmsg.NewPtrJoinGroupRequest()
	join.Group, join.SessionTimeoutMillis, join.RebalanceTimeoutMillis = "g", 10_000, 60_000
	c.send(7, join)(kmsg.NewPtrJoinGroupResponse())
	a := kmsg.NewConsumerMemberAssignment()
	at := kmsg.NewConsumerMemberAssignmentTopic()
	at.Topic, at.Partitions = "t", []int32{0, 2}
	a.Topics = append(a.Topics, at)
	sync, synced := kmsg.NewPtrSyncGroupRequest(), kmsg.NewPtrSyncGroupResponse()
	sync.Group, sync.MemberID, synced.MemberAssignment = "g", "m", a.AppendTo(nil)
	c.send(5, sync)(synced)

	version := int16(9)
	commit := func(offset int64, code int16) {
		req, resp := kmsg.NewPtrOffsetCommitRequest(), kmsg.NewPtrOffsetCommitResponse()
		rt, rp := kmsg.NewOffsetCommitRequestTopic(), kmsg.NewOffsetCommitRequestTopicPartition()
		req.Group, req.MemberID, rt.Topic, rp.Partition, rp.Offset = "g", "m", "t", 2, offset
		rt.Partitions = append(rt.Partitions, rp)
		req.Topics = append(req.Topics, rt)
		st, sp := kmsg.NewOffsetCommitResponseTopic(), kmsg.NewOffsetCommitResponseTopicPartition()
		st.Topic, sp.Partition, sp.ErrorCode = "t", 2, code
		st.Partitions = append(st.Partitions, sp)
		resp.Topics = append(resp.Topics, st)
		c.send(version, req)(resp)
		version -= 3
	}
	commit(5, 0)
	commit(6, 25)

	for _, v := range []int16{5, 8} { // without and with several groups in a request
		req, resp := kmsg.NewPtrOffsetFetchRequest(), kmsg.NewPtrOffsetFetchResponse()
		req.Group = "g"
		rt, rp := kmsg.NewOffsetFetchResponseTopic(), kmsg.NewOffsetFetchResponseTopicPartition()
		rt.Topic, rp.Partition, rp.Offset = "t", 2, -1
		rt.Partitions = append(rt.Partitions, rp)
		resp.Topics = append(resp.Topics, rt)
		rg, gt, gp := kmsg.NewOffsetFetchResponseGroup(), kmsg.NewOffsetFetchResponseGroupTopic(), kmsg.NewOffsetFetchResponseGroupTopicPartition()
		rg.Group, gt.Topic, gp.Partition, gp.Offset = "g", "t", 2, 5
		gt.Partitions = append(gt.Partitions, gp)
		rg.Topics = append(rg.Topics, gt)
		resp.Groups = append(resp.Groups, rg)
		c.send(v, req)(resp)
	}
	beat := kmsg.NewPtrHeartbeatRequest()
	beat.Group, beat.MemberID = "g", "m"
	c.send(4, beat)
	if at := tap.Heartbeat("g", "m"); at != c.now || tap.Heartbeat("g", "n") != 0 {
		t.Errorf("the last heartbeat was at %v", at)
	}
	leave := kmsg.NewPtrLeaveGroupRequest()
	m := kmsg.NewLeaveGroupRequestMember()
	m.MemberID = "m"
	leave.Group, leave.Members = "g", append(leave.Members, m)
	c.send(4, leave)(kmsg.NewPtrLeaveGroupResponse())
	want(t, events(tap, "t", 2), "4s app assigned 0 for g/m", "5s app commits 5 for g/m", "6s app committed 5 for g/m",
		"7s app commits 6 for g/m", "8s app committed 6 for g/m: UNKNOWN_MEMBER_ID",
		"10s app looked -1 for g/", "12s app looked 5 for g/", "14s app revoked 0 for g/m")
	if tap.Timeout().Seconds() != 60 {
		t.Errorf("the group waits for %v", tap.Timeout())
	}
}

func TestAssignmentsOfTheNewProtocolNameTopicsByID(t *testing.T) {
	tap := wiretap.New()
	c := connect(t, tap, "app", 1)
	req, resp := kmsg.NewPtrConsumerGroupHeartbeatRequest(), kmsg.NewPtrConsumerGroupHeartbeatResponse()
	req.Group, req.MemberID = "g", "m"
	at := kmsg.NewConsumerGroupHeartbeatResponseAssignmentTopic()
	at.TopicID, at.Partitions = topicID, []int32{2}
	resp.Assignment = &kmsg.ConsumerGroupHeartbeatResponseAssignment{Topics: []kmsg.ConsumerGroupHeartbeatResponseAssignmentTopic{at}}
	c.send(1, req)(resp)
	req.MemberEpoch = -1
	c.send(1, req)
	want(t, events(tap, "t", 2), "2s app assigned 0 for g/m", "3s app revoked 0 for g/m")
}

// Producer 5 begins first and aborts last, so a broker lists producer 6 first.
func TestAbortedTransactionsAreInTheOrderOfTheirMarkers(t *testing.T) {
	of := func(producer, offset int64, values ...string) []byte {
		return batch(offset, 0, record.None, func(w *record.Builder) {
			w.SetProducer(producer, 1, 0)
			if w.SetTransactional(); len(values) == 0 {
				w.SetControl()
				w.AddEndTxn(1, record.EndTxn{})
			}
		}, values...)
	}
	tap := wiretap.New()
	req, resp := fetch(0, -1, 0), fetched(0, slices.Concat(of(5, 0, "a"), of(6, 1, "b"), of(6, 2), of(5, 3), of(5, 4, "valid")))
	req.IsolationLevel = 1
	resp.Topics[0].Partitions[0].AbortedTransactions = []kmsg.FetchResponseTopicPartitionAbortedTransaction{{ProducerID: 6, FirstOffset: 1}, {ProducerID: 5, FirstOffset: 0}}
	connect(t, tap, "app", 1).send(11, req)(resp)
	want(t, events(tap, "t", 2), "1s app begins 0", "2s app received 4-5")
}

func TestCompactedAndCorruptRecordsAreNotReceived(t *testing.T) {
	whole := record.Batch(batch(0, 0, record.None, nil, "0", "1", "2"))
	var w record.Rewriter
	w.Reset(nil, whole, -1)
	_ = whole.Each(func(r record.Record) error {
		if r.Offset != 1 {
			w.Add(&r)
		}
		return nil
	})
	corrupt := batch(3, 3, record.None, nil, "3")
	corrupt[len(corrupt)-1]++
	tap := wiretap.New()
	connect(t, tap, "app", 1).send(11, fetch(0, -1, 0))(fetched(0, append(w.Batch(), corrupt...)))
	want(t, events(tap, "t", 2), "1s app begins 0", "2s app received 0-1", "2s app received 2-3")
}

// rebalance joins group g with the partitions of t that the member keeps, and gets an assignment.
func (c *client) rebalance(kept []int32, assigned ...int32) {
	sub := kmsg.ConsumerMemberMetadata{Version: 1, OwnedPartitions: []kmsg.ConsumerMemberMetadataOwnedPartition{{Topic: "t", Partitions: kept}}}
	c.send(5, &kmsg.JoinGroupRequest{Group: "g", MemberID: c.machine, Protocols: []kmsg.JoinGroupRequestProtocol{{Metadata: sub.AppendTo(nil)}}})
	synced := &kmsg.SyncGroupResponse{}
	if len(assigned) > 0 {
		a := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: "t", Partitions: assigned}}}
		synced.MemberAssignment = a.AppendTo(nil)
	}
	c.send(3, &kmsg.SyncGroupRequest{Group: "g", MemberID: c.machine})(synced)
}

func TestAMemberKeepsItsPositionInThePartitionsThatItKeeps(t *testing.T) {
	tap := wiretap.New()
	a, b := connect(t, tap, "a", 1), connect(t, tap, "b", 2)
	a.rebalance(nil, 2)
	a.send(11, fetch(0, -1, 7))
	a.rebalance([]int32{2}, 1, 2) // cooperative
	a.send(11, fetch(0, -1, 7))
	a.rebalance(nil, 2) // eager
	a.send(11, fetch(0, -1, 7))
	a.rebalance([]int32{2}) // it gives up its last partition
	b.now = a.now
	b.rebalance(nil, 2)
	a.now = b.now
	a.rebalance(nil, 2) // b has not noticed the rebalance
	want(t, events(tap, "t", 2), "3s a assigned 0 for g/a", "4s a begins 7", "9s a revoked 0 for g/a", "11s a assigned 0 for g/a", "12s a begins 7",
		"15s a revoked 0 for g/a", "18s b assigned 0 for g/b", "21s b lost 0 for g/b", "21s a assigned 0 for g/a")
}

func TestATopicIsTheSameByNameAndByID(t *testing.T) {
	tap := wiretap.New()
	c := connect(t, tap, "app", 1)
	assign := func(epoch int32, partitions ...int32) {
		topics := []kmsg.ConsumerGroupHeartbeatResponseAssignmentTopic{{TopicID: topicID, Partitions: partitions}}
		c.send(1, &kmsg.ConsumerGroupHeartbeatRequest{Group: "g", MemberID: "m", MemberEpoch: epoch})(
			&kmsg.ConsumerGroupHeartbeatResponse{Assignment: &kmsg.ConsumerGroupHeartbeatResponseAssignment{Topics: topics}})
	}
	assign(0, 2)
	c.send(13, fetch(0, -1, 7)) // by id
	assign(1, 1, 2)
	c.send(11, fetch(0, -1, 7)) // by name
	assign(2)
	want(t, events(tap, "t", 2), "2s app assigned 0 for g/m", "3s app begins 7", "8s app revoked 0 for g/m")
}

func TestTheFetchOfAReplicaIsNoDelivery(t *testing.T) {
	for _, version := range []int16{11, 15} {
		tap, req := wiretap.New(), fetch(0, -1, 0)
		req.ReplicaID, req.ReplicaState.ID = 2, 2
		connect(t, tap, "app", 1).send(version, req)(fetched(0, batch(0, 0, record.None, nil, "above the high watermark")))
		want(t, events(tap, "t", 2))
	}
}

func TestRecordsAreUnfinishedAtTheirOwnerUntilTheCommit(t *testing.T) {
	tap := wiretap.New()
	a := connect(t, tap, "a", 1)
	a.rebalance(nil, 2)
	a.send(11, fetch(0, -1, 0))(fetched(0, batch(0, 0, record.None, nil, "x", "y", "z")))
	received := tap.Unfinished('a')
	commit := &kmsg.OffsetCommitRequest{Group: "g", MemberID: "a",
		Topics: []kmsg.OffsetCommitRequestTopic{{Topic: "t", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: 2, Offset: 2}}}}}
	a.send(8, commit)(&kmsg.OffsetCommitResponse{
		Topics: []kmsg.OffsetCommitResponseTopic{{Topic: "t", Partitions: []kmsg.OffsetCommitResponseTopicPartition{{Partition: 2}}}}})
	if left, other := tap.Unfinished('a'), tap.Unfinished('b'); received != 3 || left != 1 || other != 0 {
		t.Errorf("%d, after the commit %d, and %d at another machine", received, left, other)
	}
}
