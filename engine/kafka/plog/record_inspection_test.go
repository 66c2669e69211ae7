package plog

import (
	"reflect"
	"testing"

	"trial/internal/kafka/record"
	"trial/internal/kafka/record/codec"
)

// Records that are read as a stream are checked by the same rules as those in memory.
func TestLargeRecordsAreInspectedAsSmallOnes(t *testing.T) {
	for _, keyed := range []bool{false, true} {
		var looks [2]Look
		for i, size := range []int{1000, 2 * codec.InMemory} {
			var w record.Builder
			w.Reset(nil)
			w.Add(1000, nil, make([]byte, size))
			w.Add(2000, []byte("k"), []byte("v"))
			w.Compress(record.Zstd, 0)
			records := looks[i].Inspect(w.Batch(), &Rules{Keyed: keyed, BeforeMaxMs: 1 << 40, AfterMaxMs: 1 << 40}, "t-0", nil)
			if (records == nil) != (size > codec.InMemory) {
				t.Errorf("%d bytes of records in memory for a value of %d", len(records), size)
			}
			if largest := int(looks[i].Stats.Largest); largest < size || largest > size+16 {
				t.Errorf("the largest record has %d bytes, for a value of %d", largest, size)
			}
			looks[i].Stats.Largest = 0
		}
		if !reflect.DeepEqual(looks[0], looks[1]) || (looks[0].Code != 0) != keyed || looks[0].Stats.NullKeys != 1 {
			t.Errorf("keyed %v: %+v in memory, %+v as a stream", keyed, looks[0], looks[1])
		}
	}
}
