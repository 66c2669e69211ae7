package bytes_test

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/bytestest"
)

func TestDamageNamesItsBatches(t *testing.T) {
	var batches [][]byte
	for o := range int64(5) {
		batches = append(batches, bytestest.Batch(o, 0, []byte("x")))
	}
	d, path, size := &bytestest.DamagedDisk{Disk: bytestest.Disk{}}, bytestest.Path("t-0"), len(batches[0])
	d.Put(1, "t-0", batches...)
	d.Put(2, "t-0", batches...)
	d.Corrupt(1, path, size+9) // the length of the batch, so that no reader finds the later ones
	d.Corrupt(1, path, 4*size-1)
	file := d.Files(1)[0]
	want := []bytes.Damage{{File: file, Offsets: checks.Range{From: 1, To: 4}, End: 4 * size}}
	if got := bytes.Damaged(d, 1, "t-0"); !slices.Equal(got, want) {
		t.Errorf("damage %v, want %v", got, want)
	}
	if got := bytes.Damaged(d, 2, "t-0"); got != nil {
		t.Errorf("another node has the damage %v", got)
	}
	for node := int32(1); node <= 2; node++ {
		if !slices.Equal(bytes.Intact(d).Read(node, file), slices.Concat(batches...)) {
			t.Errorf("the intact file of n%d has other bytes than were written", node)
		}
	}
}
