package bytes_test

import (
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/bytestest"
)

// disks are the volumes of one node: volume -> path -> content.
type disks [2]map[string][]byte

func (d disks) Files(int32) (out []checks.FileRef) {
	for v := range d {
		for _, path := range []string{"t-0/00000000000000000000.log", "t-0/00000000000000000002.log"} {
			if data, ok := d[v][path]; ok {
				out = append(out, checks.FileRef{Volume: int32(v), Path: path, Size: int64(len(data))})
			}
		}
	}
	return out
}

func (d disks) FilesIn(node int32, dir string) []checks.FileRef { return checks.In(d.Files(node), dir) }

func (d disks) Read(_ int32, f checks.FileRef) []byte { return d[f.Volume][f.Path] }

// A replica that was moved between volumes may have two copies. They count as one replica.
func TestTheLongerOfTwoCopiesOnOneNodeCounts(t *testing.T) {
	a, b, c := bytestest.Batch(0, 0, []byte("a")), bytestest.Batch(1, 0, []byte("b")), bytestest.Batch(2, 0, []byte("c"))
	stale := map[string][]byte{"t-0/00000000000000000000.log": a}
	whole := map[string][]byte{"t-0/00000000000000000000.log": append(a[:len(a):len(a)], b...), "t-0/00000000000000000002.log": c}
	for _, d := range []disks{{stale, whole}, {whole, stale}, {nil, whole}, {whole, nil}, {whole, whole}} {
		if l := bytes.DecodeLog(bytes.Segments(d, 1, "t-0")); l.End(0) != 3 || l.Tail != nil || len(l.Batches) != 3 {
			t.Errorf("the log ends at %d: %v", l.End(0), l.Tail)
		}
	}
	if got := bytes.Segments(disks{}, 1, "t-0"); len(got) != 0 {
		t.Errorf("without any copy: %v", got)
	}
}
