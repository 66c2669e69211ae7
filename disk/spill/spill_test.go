package spill

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"weak"
)

func newFile(t *testing.T, limit int, works bool) (f *File, dir string) {
	dir = t.TempDir()
	if !works {
		dir = filepath.Join(dir, "missing")
	}
	t.Setenv("TMPDIR", dir)
	t.Setenv("TMP", dir)
	f = New(limit)
	t.Cleanup(f.Close)
	return f, dir
}

func TestFreedPlacesAreUsedAgainAndNoFileRemains(t *testing.T) {
	f, dir := newFile(t, 0, true)
	a, _ := f.Put(bytes.Repeat([]byte{1}, 1000))
	b, _ := f.Put([]byte("abcdef"))
	size := f.Size()
	f.Free(a)
	f.Put(bytes.Repeat([]byte{2}, 1010))
	got := make([]byte, 3)
	if f.Read(b, 2, got); string(got) != "cde" || f.Size() != size {
		t.Errorf("read %q from a file of %d bytes, want cde and %d", got, f.Size(), size)
	}
	f.Close()
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("%v remains", left)
	}
}

func TestATableIsLikeASlice(t *testing.T) {
	for _, works := range []bool{true, false} {
		f, _ := newFile(t, 1024, works)
		pool, rnd := f.NewPool(), rand.New(rand.NewPCG(1, 2))
		table := In[int, int64](pool)
		var want []int64
		for range 20000 {
			switch i, v := rnd.IntN(len(want)+3), rnd.Int64(); rnd.IntN(200) {
			case 0:
				i = max(i, len(want)-300)
				table.Truncate(i)
				want = want[:min(i, len(want))]
			case 1, 2, 3, 4, 5, 6:
				table.Put(i, v)
				want = append(want, make([]int64, max(0, i+1-len(want)))...)
				want[i] = v
			case 13:
				i = min(i, len(want))
				table.Insert(i, v)
				want = slices.Insert(want, i, v)
			case 7, 8, 9, 10, 11, 12:
				if got := table.Get(i); i < len(want) && got != want[i] || i >= len(want) && got != 0 {
					t.Fatalf("row %d of %d is %d", i, len(want), got)
				}
			default:
				table.Append(v)
				want = append(want, v)
			}
			pool.Trim()
		}
		var got []int64
		for _, v := range table.All() {
			got = append(got, *v)
		}
		if !slices.Equal(got, want) {
			t.Errorf("the table differs from the slice")
		}
		inMemory := 0
		for _, p := range table.pages {
			inMemory += 8 * cap(p.rows)
		}
		if works && inMemory > (1+maxGrowth)*1024+8*pageRows {
			t.Errorf("%d bytes are in memory", inMemory)
		}
	}
}

func TestPointersInStoredPagesStayValid(t *testing.T) {
	type row struct {
		n    int32
		list [2]struct{ b []byte }
	}
	f, _ := newFile(t, 0, true)
	table := In[int, row](f.NewPool())
	table.Extend(2*pageRows, row{n: 7})
	table.At(5).list[1].b = bytes.Repeat([]byte{9}, 100)
	target := weak.Make(&table.At(5).list[1].b[0])
	table.pool.Trim()
	if table.pages[0].rows != nil {
		t.Error("the page is not in the file")
	}
	runtime.GC()
	if target.Value() == nil || table.At(5).list[1].b[99] != 9 || table.At(pageRows).n != 7 {
		t.Error("rows have changed")
	}
}

func TestPagesOfAClosedFileAreUsedAgainWithoutTheirRows(t *testing.T) {
	type row struct{ to *int }
	var first *row
	for run := range 2 {
		f := New(1 << 20)
		table := In[int, row](f.NewPool())
		table.Extend(pageRows, row{&run})
		if run == 0 {
			first = table.At(0)
		} else if table.At(0) != first {
			t.Error("the second table has new memory")
		}
		if f.Close(); first.to != nil {
			t.Error("the unused page keeps the target of a pointer in memory")
		}
	}
}

func TestARecycledTableIsEmpty(t *testing.T) {
	var table Table[int, int]
	for round := range 3 {
		table.Extend(3*pageRows, round)
		for i, row := range table.All() {
			if *row != round {
				t.Fatalf("row %d is %d in round %d", i, *row, round)
			}
		}
		if table.Recycle(); table.Len() != 0 {
			t.Fatalf("%d rows", table.Len())
		}
	}
}
