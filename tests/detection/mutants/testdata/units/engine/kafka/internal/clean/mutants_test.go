package clean

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/internal/mutant"
)

// Each mutant changes the result of two rounds in one place.
func TestMutantsChangeTheResult(t *testing.T) {
	for _, c := range []struct{ id, log, right, wrong string }{
		{"LOG-15", `
			0 p7 txn a=1
			1 p8 txn b=1
			--
			2 p7 until=1 commit
			3 p8 until=1 abort
			4 z=1`, "0 p7 txn a=1\n1 p8 txn _\n--\n2 p7 until=1 commit\n3 p8 until=1 abort\n4 z=1\n", "0 p7 txn a=1\n1 p8 txn _\n--\n4 z=1\n"},
		{"LOG-16", `
			0 p7 a=1
			1 a=2
			2 z=1`, "0 p7 _\n1 a=2\n2 z=1\n", "1 a=2\n2 z=1\n"},
		{"LOG-17", `
			0 a=1
			1 =x`, "0 a=1\n1 _\n", "0 a=1\n"},
		{"SYN-W17", `
			0 a=1
			1 a=
			2 z=1`, "1 until=5100 a=\n2 z=1\n", "2 z=1\n"},
	} {
		for _, id := range []string{"", c.id} {
			p := parseLog(c.log)
			mutant.Use(t, id)
			p.segmentBytes = 1 // segments are not combined
			producers := p.producers()
			for pid, last := range producers {
				last.Sequence = int32(last.Offset) // as in parseBatch
				producers[pid] = last
			}
			var f Filter
			for now := range int64(3) {
				if _, err := p.round(new(Fill), &f, NewOffsetMap(1<<20, One), 5000+now, producers); err != nil {
					t.Fatal(err)
				}
				p.Checkpoint = -1 // clean the whole log again
			}
			want := map[string]string{"": c.right, c.id: c.wrong}[id]
			if d := cmp.Diff(want, p.String()); d != "" {
				t.Errorf("%q: %s", id, d)
			}
		}
	}
}
