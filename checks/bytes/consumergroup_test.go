package bytes_test

import (
	"encoding/hex"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/checks/bytes"
)

// The bytes are from GroupCoordinatorRecordSerde of Apache Kafka 4.3.0.
func TestConsumerGroupsReadAsKafkaWritesThem(t *testing.T) {
	for text, want := range map[string]bytes.ConsumerGroupRecord{
		"0003000167 0000000000030100080000000000000004":                                               {Kind: bytes.GroupEpochRecord, Group: "g", Epoch: 3},
		"0006000167 0000000000030100080000000000000063":                                               {Kind: bytes.GroupTargetRecord, Group: "g", Epoch: 3},
		"000500016700016d 0000026900046170700a2f31302e302e302e31030261026204622e2a000075300001000100": {Kind: bytes.GroupMemberRecord, Group: "g", Member: "m", Instance: "i", Topics: []string{"a", "b"}, Regex: "b.*", RebalanceMs: 30000},
		"000500016700016d 000000000101010100000009000100110100000008020672616e67650301020000":         {Kind: bytes.GroupMemberRecord, Group: "g", Member: "m", SessionMs: 8, RebalanceMs: 9},
		"000800016700016d 000000000007000000060102010000000000000000000000000000000200000003010005020000000502020000000000000000000000000000000200000000010005020000000400": {
			Kind: bytes.GroupCurrentRecord, Group: "g", Member: "m", Epoch: 7, PreviousEpoch: 6, Unrevoked: true, Has: []bytes.OwnedPartition{{[16]byte{1}, 3, 5, ""}}, Revoking: []bytes.OwnedPartition{{[16]byte{2}, 0, 4, ""}}},
		"000800016700016d ": {Kind: bytes.GroupCurrentRecord, Group: "g", Member: "m", Removed: true},
	} {
		key, value, _ := strings.Cut(text, " ")
		r := bytes.Record{}
		r.Key, _ = hex.DecodeString(key)
		if value != "" {
			r.Value, _ = hex.DecodeString(value)
		}
		got, ok := bytes.DecodeConsumerGroup(&r)
		if d := cmp.Diff(want, got); d != "" || !ok {
			t.Errorf("%s, ok %v:\n%s", text, ok, d)
		}
		for n := range r.Value { // a truncated value is invalid
			if _, ok := bytes.DecodeConsumerGroup(&bytes.Record{Key: r.Key, Value: r.Value[:n]}); ok {
				t.Errorf("%s is read from %d bytes", text, n)
			}
		}
	}
	if _, ok := bytes.DecodeConsumerGroup(&bytes.Record{Key: []byte{0, 2, 0, 1, 'g'}}); ok {
		t.Error("a classic group is read as one of the other kind")
	}
}
