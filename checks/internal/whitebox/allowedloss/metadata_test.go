package allowedloss

import (
	"reflect"
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/bytestest"
)

// A metadata log may begin after a snapshot, which has the earlier state.
func TestMetadataStartsWithASnapshot(t *testing.T) {
	made := bytestest.Batch(0, 1, bytestest.Topic("t", id), bytestest.Partition(id, 0, []int32{1, 2}, []int32{1, 2}, 1, 3))
	elected := bytestest.Batch(7, 2, bytestest.PartitionChange(id, 0, nil, 2))
	d := bytestest.Disk{
		1: {
			bytes.MetadataDir + "/00000000000000000007-0000000001.checkpoint": made,
			bytes.MetadataDir + "/00000000000000000009-0000000002.checkpoint": nil, // has nothing that the log does not have
			bytes.MetadataDir + "/00000000000000000007.log":                   elected,
		},
	}
	key := checks.Part{Topic: id}
	m := readMetadata(d, []int32{1})
	p := m.Partition(key)
	if p == nil || len(m.Problems) > 0 {
		t.Fatalf("partition %v, problems %v", p, m.Problems)
	}
	if c := p.Last(); p.Name() != "t-0" || c.Leader != 2 || c.LeaderEpoch != 4 || p.Changes[0].Offset != 6 {
		t.Errorf("%s: %+v", p.Name(), p.Changes)
	}
	d[2] = map[string][]byte{bytes.MetadataDir + "/00000000000000000000.log": append(made, elected...)}
	if m = readMetadata(d, []int32{1, 2}); m.Node != 2 || m.Partition(key).Changes[0].Offset != 1 {
		t.Errorf("n%d is believed, which knows less of the past", m.Node)
	}
}

func TestAContinuedReplayEqualsANewOne(t *testing.T) {
	made := bytestest.Batch(0, 1, bytestest.Topic("t", id), bytestest.Partition(id, 0, []int32{1, 2}, []int32{1, 2}, 1, 3))
	elect := func(at int64, leader int32) []byte {
		return bytestest.Batch(at, 2, bytestest.PartitionChange(id, 0, nil, leader))
	}
	first, second := bytestest.Path(bytes.MetadataDir), bytes.MetadataDir+"/00000000000000000003.log"
	var r replay
	for i, files := range []map[string][]byte{
		{first: made},
		{first: slices.Concat(made, elect(2, 2), make([]byte, 100))}, // preallocated
		{first: slices.Concat(made, elect(2, 2), make([]byte, 100)), second: elect(3, 1)},
		{first: slices.Concat(made, elect(2, 2)), second: slices.Concat(elect(3, 1), elect(4, 2)[:30])}, // torn
		{first: slices.Concat(made, elect(2, 2)), second: slices.Concat(elect(3, 1), elect(3, 2))},      // an offset twice
		{first: slices.Concat(made, elect(2, 2)[:70]), second: elect(3, 1)},                             // corrupt in the middle
		{first: slices.Concat(made, elect(2, 2))},
		{first: slices.Concat(made, elect(2, -1))}, // diverged
	} {
		d := bytestest.Disk{1: files}
		got, want := r.read(d, []int32{1}), readMetadata(d, []int32{1})
		log := bytes.DecodeLog(bytes.Segments(d, 1, bytes.MetadataDir))
		if got.End != log.End(0) || !reflect.DeepEqual(got.Partitions, want.Partitions) {
			t.Errorf("step %d: %+v up to offset %d, want %+v up to offset %d", i, got.Partitions, got.End, want.Partitions, log.End(0))
		}
	}
}

func TestALeaderHasRejoinedOnlyIfItWasFencedOutsideTheISR(t *testing.T) {
	isr := func(members ...int32) []byte { return bytestest.PartitionChange(id, 0, members, -2) }
	fence, unfence := bytestest.Fencing(2, 1), bytestest.Fencing(2, -1)
	for _, c := range []struct {
		name    string
		records [][]byte
		want    bool
	}{
		{"it was fenced", [][]byte{isr(1, 3), fence, unfence, isr(1, 2, 3)}, true},
		{"it was fenced, and lagged later", [][]byte{isr(1, 3), fence, unfence, isr(1, 2, 3), isr(1), isr(1, 2)}, true},
		{"it only lagged", [][]byte{unfence, isr(1, 3), isr(1, 2, 3)}, false},
		{"another broker was fenced", [][]byte{isr(1), bytestest.Fencing(3, -1), isr(1, 2)}, false},
		{"it stayed in the ISR", [][]byte{isr(1, 2), unfence}, false},
	} {
		w := newSimulation(checks.Topic{})
		w.records(append(c.records, bytestest.PartitionChange(id, 0, nil, 2))...)
		w.decide()
		epochs := w.log.epochs(readMetadata(w.disk, []int32{1}).Partition(t0))
		if len(epochs) != 2 || epochs[0].Rejoined != 0 || (epochs[1].Rejoined > 0) != c.want {
			t.Errorf("%s: %+v", c.name, epochs)
		}
	}
}
