package reuse

import "testing"

func TestSlicesComeBackEmpty(t *testing.T) {
	var s Slices[int]
	if got := s.Get(); got != nil {
		t.Errorf("an empty store returned %v", got)
	}
	s.Put([]int{1, 2, 3}, 100)
	if got := s.Get(); len(got) != 0 || cap(got) != 3 {
		t.Errorf("%v with capacity %d", got, cap(got))
	}
}

func TestSlicesAboveTheLimitAreDropped(t *testing.T) {
	var s Slices[int64]
	for range 2 { // Get makes room again
		for range processors + 5 {
			s.Put(make([]int64, 10), 80)
		}
		n := 0
		for s.Get() != nil {
			n++
		}
		if n != processors {
			t.Errorf("%d slices were kept for %d processors", n, processors)
		}
	}
}

func TestValuesComeBackAsTheyWere(t *testing.T) {
	var v Values[int]
	for range 100 { // a sync.Pool may drop what it gets
		p := v.Get()
		if *p == 7 {
			return
		}
		if *p != 0 {
			t.Fatalf("%d is neither new nor what Put got", *p)
		}
		*p = 7
		v.Put(p)
	}
	t.Error("nothing was used again")
}
