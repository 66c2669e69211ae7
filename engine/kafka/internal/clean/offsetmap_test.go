package clean

import (
	"encoding/hex"
	"fmt"
	"math"
	"testing"
	"unsafe"

	"pgregory.net/rapid"
)

func TestOffsetMapIsAMap(t *testing.T) {
	if n := unsafe.Sizeof(slot{}); n != slotBytes {
		t.Fatalf("a slot takes %d bytes", n)
	}
	m := NewOffsetMap(slotBytes*50, One) // it becomes full to the last slot
	rapid.Check(t, func(t *rapid.T) {
		offsets := rapid.Int64Range(0, 80).Draw(t, "offsets")
		m.Reset(offsets)
		if len(m.slots) > 50 {
			t.Fatalf("%d slots are more than the memory allows", len(m.slots))
		}
		model := map[string]int64{}
		for at := range offsets {
			key := fmt.Sprint(rapid.IntRange(0, 60).Draw(t, "key"))
			if full := len(model) == 50; m.full() != full {
				t.Fatalf("full is %v with %d keys", m.full(), len(model))
			} else if full {
				break
			}
			m.put([]byte(key), at)
			model[key] = at
			if m.End() != at+1 || m.Len() != len(model) {
				t.Fatalf("end %d, %d keys at offset %d, %d keys", m.End(), m.Len(), at, len(model))
			}
		}
		for i := range 61 {
			want, ok := model[fmt.Sprint(i)]
			if !ok {
				want = -1
			}
			if got := m.get([]byte(fmt.Sprint(i))); got != want {
				t.Fatalf("key %d at %d, want %d", i, got, want)
			}
		}
	})
}

func TestOffsetMapHasTheCapacityOfKafkas(t *testing.T) {
	for _, c := range []struct {
		bytes int64
		load  Ratio
		limit int
	}{
		{DefaultMapBytes, DefaultLoadFactor, 5033164}, // (int) (134217728 / 24 * 0.9)
		{240, DefaultLoadFactor, 9},
		{240, One, 10},
		{1, DefaultLoadFactor, 1},
		{math.MaxInt64, One, math.MaxInt32 / 24},
	} {
		if got := NewOffsetMap(c.bytes, c.load).limit; got != c.limit {
			t.Errorf("%d bytes filled to %d: %d keys, want %d", c.bytes, c.load, got, c.limit)
		}
	}
}

// A small range after a large one releases memory. Otherwise the memory is reused.
func TestOffsetMapMemory(t *testing.T) {
	m := NewOffsetMap(DefaultMapBytes, DefaultLoadFactor)
	m.Reset(100_000)
	large := len(m.slots)
	m.Reset(50_000)
	if cap(m.slots) != large {
		t.Error("the memory was not used again")
	}
	m.Reset(100)
	if cap(m.slots) > 1000 {
		t.Errorf("%d slots for 100 offsets", cap(m.slots))
	}
}

// The hash determines which records a collision removes. So it must be the same on every
// machine, and the same as Kafka's.
func TestHashIsMD5(t *testing.T) {
	h := hash([]byte("key"))
	if got := fmt.Sprintf("%016x%016x", h.hi, h.lo); got != "3c6e0b8a9c15224a8228b9a98ca1531d" {
		t.Error(got, hex.EncodeToString([]byte("key")))
	}
}
