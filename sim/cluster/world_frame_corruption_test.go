package cluster_test

import (
	"bytes"
	"testing"

	"trial/engine"
	"trial/internal/kafka/record"
	"trial/sim/cluster/world"
)

func batchOf(value string) []byte {
	var b record.Builder
	b.Reset(nil)
	b.Add(0, nil, []byte(value))
	return b.Batch()
}

// A flip changes one byte in the records of a batch, which the checksum detects. A frame without
// records is not changed.
func TestFlipDamagesOnlyWhatAChecksumCovers(t *testing.T) {
	const batchRecords = 61 // the size of a batch header
	draw := engine.NewStream(1, "test")
	one, two := batchOf("first records"), batchOf("second")
	head := []byte("some header of an answer, and then: ")
	frame := bytes.Join([][]byte{head, one, two, []byte("tail")}, nil)
	for range 200 {
		got := bytes.Clone(frame)
		if !world.CorruptRecords(got, draw) {
			t.Fatal("no batch found")
		}
		var at []int
		for i := range got {
			if got[i] != frame[i] {
				at = append(at, i)
			}
		}
		if len(at) != 1 {
			t.Fatalf("bytes %v changed, want one", at)
		}
		i := at[0] - len(head)
		if inOne, inTwo := i >= batchRecords && i < len(one), i >= len(one)+batchRecords && i < len(one)+len(two); !inOne && !inTwo {
			t.Fatalf("byte %d changed, which is in no batch's records", at[0])
		}
	}
	for _, b := range [][]byte{nil, head, one[:len(one)-1], bytes.Repeat([]byte{2}, 500)} {
		got := bytes.Clone(b)
		if world.CorruptRecords(got, draw) || !bytes.Equal(got, b) {
			t.Errorf("%d bytes without a whole batch were damaged", len(b))
		}
	}
}
