package bytes_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"trial/checks/bytes"
	"trial/internal/kafka/record"
)

func TestTransactionalIDsReadAsKmsgWritesThem(t *testing.T) {
	for version := range int16(2) {
		k, v := kmsg.NewTxnMetadataKey(), kmsg.NewTxnMetadataValue()
		k.TransactionalID = "x"
		v.Version, v.ProducerID, v.ProducerEpoch, v.TimeoutMillis, v.State = version, 7, 3, 5000, kmsg.TransactionState(bytes.TxnPrepareAbort)
		v.LastUpdateTimestamp, v.StartTimestamp = 20, 10
		v.Topics = []kmsg.TxnMetadataValueTopic{{Topic: "u", Partitions: []int32{1, 0}}, {Topic: "t", Partitions: []int32{2}}}
		want := bytes.TxnState{
			ID: "x", ProducerID: 7, NextID: -1, ProducerEpoch: 3, TimeoutMs: 5000, State: bytes.TxnPrepareAbort, UpdatedMs: 20, StartMs: 10,
			Partitions: []bytes.NamedPartition{{"t", 2}, {"u", 0}, {"u", 1}},
		}
		if version > 0 {
			v.PreviousProducerID, v.NextProducerID, v.ClientTransactionVersion = 6, 8, 2
			want.NextID, want.ClientVersion = 8, 2
		}
		got, ok := bytes.DecodeTxn(&bytes.Record{Key: k.AppendTo(nil), Value: v.AppendTo(nil)})
		if d := cmp.Diff(want, got); d != "" || !ok {
			t.Errorf("version %d, ok %v:\n%s", version, ok, d)
		}
		if gone, ok := bytes.DecodeTxn(&bytes.Record{Key: k.AppendTo(nil)}); !ok || !gone.Removed || gone.ID != "x" {
			t.Errorf("a tombstone reads as %+v", gone)
		}
	}
}

func TestGroupsReadAsKmsgWritesThem(t *testing.T) {
	for _, version := range []int16{0, 1, 2, 3, 4} {
		offset := kmsg.OffsetCommitKey{Version: 1, Group: "g", Topic: "t", Partition: 3}
		at := kmsg.NewOffsetCommitValue()
		at.Version, at.Offset, at.LeaderEpoch, at.Metadata, at.CommitTimestamp = version, 41, 2, "m", 77
		want := bytes.GroupRecord{Group: "g", IsOffset: true, At: bytes.NamedPartition{"t", 3}, Offset: 41, LeaderEpoch: -1, Metadata: "m", CommitMs: 77, ExpireMs: -1}
		if version >= 3 {
			want.LeaderEpoch = 2
		}
		if version == 1 {
			at.ExpireTimestamp, want.ExpireMs = 99, 99
		}
		got, ok := bytes.DecodeGroup(&bytes.Record{Key: offset.AppendTo(nil), Value: at.AppendTo(nil)})
		if d := cmp.Diff(want, got); d != "" || !ok {
			t.Errorf("offset, version %d, ok %v:\n%s", version, ok, d)
		}
		if version > 3 { // kmsg has only the older versions
			continue
		}
		leader, protocol, instance := "a", "range", "i"
		group := kmsg.GroupMetadataKey{Version: 2, Group: "g"}
		is := kmsg.NewGroupMetadataValue()
		is.Version, is.ProtocolType, is.Generation, is.Protocol, is.Leader = version, "consumer", 5, &protocol, &leader
		assignment := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: "t", Partitions: []int32{1, 0}}}}
		subscription := kmsg.ConsumerMemberMetadata{Version: 1, Topics: []string{"t", "u"}}
		is.Members = []kmsg.GroupMetadataValueMember{{MemberID: "a", InstanceID: &instance, Subscription: subscription.AppendTo(nil), Assignment: assignment.AppendTo(nil)}, {MemberID: "b", Assignment: []byte{1}}}
		want = bytes.GroupRecord{Group: "g", LeaderEpoch: -1, ExpireMs: -1, Protocol: "consumer", StateMs: -1, Generation: 5, Leader: "a", Members: []bytes.GroupMember{
			{ID: "a", Instance: "i", Topics: []string{"t", "u"}, Assigned: []bytes.NamedPartition{{"t", 0}, {"t", 1}}}, {ID: "b"},
		}}
		if version >= 2 {
			is.CurrentStateTimestamp, want.StateMs = 88, 88
		}
		if version < 3 {
			want.Members[0].Instance = ""
		}
		got, ok = bytes.DecodeGroup(&bytes.Record{Key: group.AppendTo(nil), Value: is.AppendTo(nil)})
		if d := cmp.Diff(want, got); d != "" || !ok {
			t.Errorf("group, version %d, ok %v:\n%s", version, ok, d)
		}
	}
}

func TestMarkersAreDecoded(t *testing.T) {
	for _, want := range []bytes.EndTxn{{true, 4}, {false, 0}} {
		var w record.Builder
		w.Reset(nil)
		w.SetProducer(7, 1, -1)
		w.SetTransactional()
		w.SetControl()
		w.AddEndTxn(1000, record.EndTxn(want))
		b, err := bytes.Decode(w.Batch())
		if got, ok := bytes.DecodeEndTxn(&b); err != nil || !ok || got != want {
			t.Errorf("%+v reads as %+v, %v, %v", want, got, ok, err)
		}
	}
}

func TestDamagedCoordinatorRecordsDoNotPanic(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := bytes.Record{Key: rapid.SliceOf(rapid.Byte()).Draw(t, "key"), Value: rapid.SliceOf(rapid.Byte()).Draw(t, "value")}
		kind, version := rapid.ByteMax(3).Draw(t, "kind"), rapid.ByteMax(4).Draw(t, "version")
		r.Key, r.Value = append([]byte{0, kind}, r.Key...), append([]byte{0, version}, r.Value...)
		bytes.DecodeTxn(&r)
		bytes.DecodeGroup(&r)
	})
}
