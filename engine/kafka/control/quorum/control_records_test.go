package quorum

import (
	"encoding/hex"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/record"
)

// formatted is the snapshot that Kafka 4.3 writes when it formats a directory for the voters 4
// and 5 (kafka-storage format --initial-controllers).
const formatted = "0000000000000000000000ca00000000025d27d387002000000002000001a284e0f429000001a284e0f429ffffffffffffffffffffffffffff000000" +
	"032a0000000800000003160000000001a284e0f30200001e00000208000000050a000000010000e2010000040800000006cc010000030000000410e8" +
	"d5b97e836d1050bea7f5ed0e8814020b434f4e54524f4c4c45520a3132372e302e302e314c25000000000100000000000514e8d5b97e836d1050bea7" +
	"f5ed0e8814020b434f4e54524f4c4c455206686f737435238500000000010000000000000000000000030000003f000000000205af7b730020000000" +
	"00000001a284e0f495000001a284e0f495ffffffffffffffffffffffffffff000000011a00000008000000040600000000"

func TestRecordedVoters(t *testing.T) {
	snapshot, err := hex.DecodeString(formatted)
	if err != nil {
		t.Fatal(err)
	}
	leader := func(ids ...int32) record.Batch {
		m := kmsg.LeaderChangeMessage{LeaderID: ids[0]}
		for _, id := range ids {
			m.Voters = append(m.Voters, kmsg.LeaderChangeMessageVoter{VoterID: id})
		}
		var w record.Builder
		w.Reset(nil)
		w.SetControl()
		w.AddControl(1, record.ControlLeaderChange, m.AppendTo(nil))
		return w.Batch()
	}
	var data record.Builder
	data.Reset(nil)
	data.Add(1, nil, []byte{1, 20, 0, 0})
	for _, c := range []struct {
		name string
		log  []byte
		want []int32
	}{
		{"nothing", nil, nil},
		{"no word of it", data.Batch(), nil},
		{"a snapshot", snapshot, []int32{4, 5}},
		{"a leader's first record", slices.Concat(leader(1, 2, 3), data.Batch()), []int32{1, 2, 3}},
		{"the last word counts", slices.Concat(leader(1, 2, 3), snapshot, leader(2, 3)), []int32{2, 3}},
		{"a torn end", slices.Concat(leader(1), snapshot[:100]), []int32{1}},
	} {
		if got := RecordedVoters(c.log); !slices.Equal(got, c.want) {
			t.Errorf("%s: voters %v, want %v", c.name, got, c.want)
		}
	}
}
