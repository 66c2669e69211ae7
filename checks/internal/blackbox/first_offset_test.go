package blackbox_test

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox"
	"trial/checks/internal/histest"
)

// t-0 begins at a high offset. t-1 was created during the run and begins at offset 0.
func TestOffsetsOfLogsThatBeginHigh(t *testing.T) {
	const first = 1 << 40
	for _, c := range []struct {
		name string
		hw   int64 // in a fetch response for t-0
		want []string
	}{
		{"high watermark at the end of the log", first + 2, nil},
		{"high watermark above the end of the log", first + 3, []string{"L8"}},
		{"high watermark below an acknowledged offset", first + 1, []string{"L8"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := histest.New()
			h.Sent(histest.ID(1, 1), histest.All, 0)
			h.Sent(histest.ID(1, 2), histest.All, 1)
			h.Deliver(1, 0, histest.ID(1, 1), 0)
			h.Latest(2, 0)
			h.Partition = 1
			h.Sent(histest.ID(2, 1), histest.All, 0)
			h.Sent(histest.ID(2, 2), histest.All, 1)
			h.Delete(1, 1, 0)
			h.Latest(2, 0)
			h.Partition = 0
			h.Delete(-5, 0, 0) // below the first offset
			h.Fetch(c.hw-first, 0)
			h.Dump(histest.At(histest.ID(1, 1), 0), histest.At(histest.ID(1, 2), 0))
			for i := range h.Events {
				e := &h.Events[i]
				if e.Partition == 1 || e.Kind == history.SendInvoked || e.Kind == history.SendAttempt {
					continue
				}
				e.Offset += first
				if e.Kind == history.Fetched {
					e.Query += first
				}
			}
			r := blackbox.Check(&h.History, checks.Allowances{FirstOffset: first})
			if got := rules(r); !slices.Equal(got, c.want) {
				t.Errorf("violated rules %v, want %v", got, c.want)
			}
			for _, v := range r.Violations {
				if v.Offset >= 0 && v.Offset < first {
					t.Errorf("the violation is at offset %d, which t-0 does not have", v.Offset)
				}
			}
		})
	}
}

// A low watermark below the requested offset violates L11. That shows which offset the checkers take a request for.
func TestOffsetsOfDeletionsBesideLogsThatBeginHigh(t *testing.T) {
	const first = 1 << 40
	for _, c := range []struct {
		name           string
		requested, low int64
		fails          bool
	}{
		{"in a log from offset 0", 1, 1, false},
		{"too little of it", 1, 0, true},
		{"below the first offset", first - 5, first, false},
		{"which counts as the first one", first - 5, -1, true},
	} {
		h := histest.New()
		h.Delete(c.requested, c.low, 0)
		if got := rules(blackbox.Check(&h.History, checks.Allowances{FirstOffset: first})); slices.Contains(got, "L11") != c.fails {
			t.Errorf("%s: violated rules %v", c.name, got)
		}
	}
}

func TestDamageOfAHighLogExplainsNothingInALogFromZero(t *testing.T) {
	const first = 1 << 40
	for offset, want := range map[int64]bool{first + 5: false, 5: true} {
		h := histest.New()
		h.Deliver(1, 0, histest.ID(1, 1), 0)
		e := &h.Events[len(h.Events)-1]
		e.Offset, e.Bad = offset, "wrong checksum"
		a := checks.Allowances{FirstOffset: first}
		a.Damage = []checks.Damage{{Partition: a.Name(checks.Part{Topic: e.Topic, Partition: e.Partition}), Offsets: checks.Range{From: first, To: first + 10}}}
		if got := rules(blackbox.Check(&h.History, a)); slices.Contains(got, "L9") != want {
			t.Errorf("a corrupt batch at offset %d: rules %v", offset, got)
		}
	}
}
