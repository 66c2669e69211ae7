package history

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

// randomEvent sets any of the fields, so a field that the packer does not know fails the test.
func randomEvent(t *testing.T, rnd *rand.Rand) (e Event) {
	for _, f := range reflect.ValueOf(&e).Elem().Fields() {
		switch n := rnd.Uint64() >> (rnd.IntN(2) * rnd.IntN(64)); {
		case rnd.IntN(3) == 0:
		case f.CanInt():
			f.SetInt(int64(n))
		case f.CanUint():
			f.SetUint(n)
		case f.Kind() == reflect.Bool:
			f.SetBool(true)
		case f.Kind() == reflect.String:
			f.SetString(fmt.Sprint(n % 5))
		case f.Type() == reflect.TypeFor[TopicID]():
			f.Set(reflect.ValueOf(TopicID{15: byte(n)}))
		default:
			t.Fatalf("no random value of type %v", f.Type())
		}
	}
	return e
}

func TestPackedEventsAreUnchanged(t *testing.T) {
	var h History
	Pack(&h, 0)
	var want []Event
	rnd := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		e := randomEvent(t, rnd)
		e.Seq = h.Add(e)
		want = append(want, e)
	}
	if len(h.Events) > 2*blockEvents || h.Len() != 5000 {
		t.Errorf("%d of %d events are in memory", len(h.Events), h.Len())
	}
	for _, from := range []int64{0, 1, blockEvents, 4990, 5000} {
		var got []Event
		for e := range h.From(from) {
			got = append(got, *e)
		}
		if !slices.Equal(got, want[from:]) {
			t.Errorf("the events from %d on differ", from)
		}
	}
	twice := h.Edited(func(e *Event) { e.Offset++ }).Edited(func(e *Event) { e.Offset *= 2 })
	for e := range twice.All() {
		seq := rnd.Int64N(h.Len())
		if *h.At(seq) != want[seq] {
			t.Fatalf("event %+v, want %+v", *h.At(seq), want[seq])
		}
		if o := (want[e.Seq].Offset + 1) * 2; e.Offset != o || twice.At(e.Seq).Offset != o {
			t.Fatalf("edited event %d has offsets %d and %d, want %d", e.Seq, e.Offset, twice.At(e.Seq).Offset, o)
		}
	}
}

func TestOnlyUnpacksTheBlocksWithItsKinds(t *testing.T) {
	var h History
	Pack(&h, 0)
	var want, got []int64
	for i := range 5000 {
		if h.Add(Event{Kind: Delivered}); i%1000 == 999 {
			want = append(want, h.Add(Event{Kind: Resumed}))
		}
	}
	for i, b := range h.old.blocks {
		if !b.kinds.has(Resumed) {
			h.old.blocks[i].packed = nil // unpacking it would panic
		}
	}
	for e := range h.Only(Assigned, Resumed) {
		got = append(got, e.Seq)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
