package simdisk

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/disk/internal/disktest"
	"trial/engine"
)

func TestAJournalPassesTheSuiteOfDisks(t *testing.T) {
	seed := uint64(0)
	disktest.Run(t, func(*testing.T) disktest.Disk {
		seed++
		b := newBench(seed)
		UseJournal(b.v)
		return b
	})
}

// pagesOf returns a page for each letter.
func pagesOf(letters string) (b []byte) {
	for _, letter := range []byte(letters) {
		b = append(b, bytes.Repeat([]byte{letter}, pageBytes)...)
	}
	return b
}

// lettersOf is the reverse of pagesOf. A page of zeros is 0, and a mixed or short one is ?.
func lettersOf(b []byte) (letters string) {
	for page := range slices.Chunk(b, pageBytes) {
		if bytes.Count(page, page[:1]) == pageBytes {
			letters += string(max(page[0], '0'))
		} else {
			letters += "?"
		}
	}
	return letters
}

// step executes a line such as "append a xy". Positions and sizes are in pages.
func (b *bench) step(t *testing.T, line string) {
	w := strings.Fields(line)
	open := &engine.DiskOp{Kind: engine.OpOpen, Path: w[1]}
	b.Do(open)
	op := &engine.DiskOp{File: open.File, Path: w[1]}
	switch w[0] {
	case "create":
		op.Kind = engine.OpCreate
	case "remove":
		op.Kind = engine.OpRemove
	case "sync":
		op.Kind = engine.OpSyncFile
	case "syncdir":
		op.Kind = engine.OpSyncDir
	case "rename":
		op.Kind, op.NewPath = engine.OpRename, w[2]
	case "append":
		op.Kind, op.Data = engine.OpAppend, pagesOf(w[2])
	case "write":
		op.Kind, op.Pos, op.Data = engine.OpWriteAt, int64(w[2][0]-'0')*pageBytes, pagesOf(w[3])
	case "truncate":
		op.Kind, op.Size = engine.OpTruncate, int64(w[2][0]-'0')*pageBytes
	case "wait":
		op.Kind = engine.OpStat
		b.v.Delay(6*clock.Second, 0)
	}
	b.Do(op)
	if op.Err != nil {
		t.Fatalf("%s: %v", line, op.Err)
	}
}

// statesAfter returns all that power failures leave after some steps. At first the file a has the pages oo.
func statesAfter(t *testing.T, steps string, journal bool) string {
	states := map[string]bool{}
	for seed := range uint64(300) {
		b := newBench(seed)
		b.v.WriteFile("a", pagesOf("oo"))
		b.v.WriteFile("other/file", nil)
		if journal {
			UseJournal(b.v)
		}
		for line := range strings.SplitSeq(steps, ";") {
			b.step(t, line)
		}
		b.v.PowerFail()
		var files []string
		for _, name := range []string{"a", "b", "c"} {
			data, err := b.v.ReadFile(name)
			if err == nil {
				files = append(files, name+"="+lettersOf(data))
			}
		}
		states[strings.Join(files, ",")] = true
	}
	return strings.Join(slices.Sorted(maps.Keys(states)), " ")
}

func TestAJournalLeavesTheStatesOfExt4(t *testing.T) {
	for _, c := range []struct{ name, steps, want string }{
		{"metadata keeps its order", "create b; truncate a 1; create c", "a=o,b= a=o,b=,c= a=oo a=oo,b="},
		{"a sync commits the metadata of other files", "truncate a 1; create b; sync other/file", "a=o,b="},
		{"so does that of a directory", "create b; remove a; syncdir other", "b="},
		{"a sync does not write other files", "append a x; sync other/file", "a=oo a=oox"},
		{"metadata is committed by age, data is not", "create b; append b x; wait a", "a=oo,b= a=oo,b=x"},
		{"appends leave a prefix", "append a xy; append a z", "a=oo a=oox a=ooxy a=ooxyz"},
		{"an append needs earlier metadata", "create b; append a x", "a=oo a=oo,b= a=oox,b="},
		{"an overwrite does not", "create b; write a 0 x", "a=oo a=oo,b= a=xo a=xo,b="},
		{"pages are independent", "write a 0 xy", "a=oo a=oy a=xo a=xy"},
		{"a trimmed index may end with zeros", "truncate a 9; write a 2 x; truncate a 3; wait a", "a=oo0 a=oox"},
		{"an append after a truncation", "truncate a 1; append a x", "a=o a=oo a=ox"},
		{"a replacement has its data", "create b; append b x; rename b a", "a=oo a=oo,b= a=oo,b=x a=x"},
		{"a new name may lack it", "create b; append b x; rename b c; wait a", "a=oo,c= a=oo,c=x"},
		{"a rewritten file", "truncate a 0; append a x; wait a", "a=x"},
	} {
		if got := statesAfter(t, c.steps, true); got != c.want {
			t.Errorf("%s: %s leaves\n%s, want\n%s", c.name, c.steps, got, c.want)
		}
		if got := statesAfter(t, c.steps, false); got == c.want {
			t.Errorf("%s: a volume without a journal leaves the same: %s", c.name, got)
		}
	}
}
