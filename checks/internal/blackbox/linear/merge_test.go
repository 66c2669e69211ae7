package linear

import (
	"cmp"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestMergeEqualsAGeneralSort(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var m Partitions
		var d dense
		produces := make([]timed, rapid.IntRange(0, 6).Draw(t, "produces"))
		for i := range produces {
			produces[i] = timed{step{produce, int64(i)}, rapid.Int64Range(0, 9).Draw(t, "call"), inf}
			d.order = append(d.order, m.sends.Len())
			m.sends.Append(send{inv: produces[i].call, compByList: inf})
		}
		kind := rapid.SampledFrom([]stepKind{latest, deliver}).Draw(t, "kind")
		others := make([]timed, rapid.IntRange(0, 8).Draw(t, "others"))
		for i := range others {
			others[i] = timed{step{kind, rapid.Int64Range(0, 9).Draw(t, "index")}, int64(i), inf}
			m.scratch.others.Append(others[i])
		}
		want := slices.Concat(produces, others)
		slices.SortStableFunc(want, func(a, b timed) int {
			return cmp.Or(cmp.Compare(a.index, b.index), cmp.Compare(a.kind, b.kind), cmp.Compare(a.call, b.call))
		})
		m.merge(d, kind == latest)
		var got []timed
		for _, o := range m.scratch.merged.All() {
			got = append(got, *o)
		}
		if !slices.Equal(got, want) {
			t.Fatalf("%v, want %v", got, want)
		}
	})
}
