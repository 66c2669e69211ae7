package bytes

import (
	"fmt"
	"path"
	"strconv"
	"strings"
)

// Suffixes of the indexes of a segment.
const (
	OffsetIndex = ".index"
	TimeIndex   = ".timeindex"
	TxnIndex    = ".txnindex"
)

// SegmentPath returns the path of a segment's file with a suffix, such as ".log".
func SegmentPath(dir string, base int64, suffix string) string {
	return fmt.Sprintf("%s/%020d%s", dir, base, suffix)
}

// IndexFile is an offset index or a time index.
type IndexFile struct {
	Base    int64
	Suffix  string
	Segment string // path of the file that it describes
}

// IndexAt describes the index with a path, which may be the output of a compaction. ok is false for other files.
func IndexAt(name string) (f IndexFile, ok bool) {
	final := strings.TrimSuffix(name, ".cleaned")
	if f.Suffix = path.Ext(final); f.Suffix != OffsetIndex && f.Suffix != TimeIndex {
		return f, false
	}
	stem := strings.TrimSuffix(final, f.Suffix)
	base, err := strconv.ParseInt(path.Base(stem), 10, 64)
	f.Base, f.Segment = base, stem+".log"+name[len(final):]
	return f, err == nil
}

// IndexEntry says that the batch whose last offset is Last has a position, or is the first with the largest timestamp so far.
type IndexEntry struct{ Last, Value int64 }

// Decode returns the entries of the index. ok is false if the last one is incomplete.
func (f IndexFile) Decode(data []byte) (list []IndexEntry, ok bool) {
	r := &reader{p: data}
	for len(r.p) > 0 && !r.bad {
		if f.Suffix == OffsetIndex {
			list = append(list, IndexEntry{Last: f.Base + int64(r.i32()), Value: int64(r.i32())})
		} else {
			list = append(list, IndexEntry{Value: r.i64(), Last: f.Base + int64(r.i32())})
		}
	}
	return list, !r.bad
}

// AbortedTxn is an entry of a transaction index. Stable is the last stable offset after its marker.
type AbortedTxn struct{ Producer, First, Marker, Stable int64 }

// DecodeTxnIndex returns the complete entries of a transaction index.
func DecodeTxnIndex(data []byte) (list []AbortedTxn) {
	for r := (&reader{p: data}); len(r.p) > 0; {
		version, t := r.i16(), AbortedTxn{r.i64(), r.i64(), r.i64(), r.i64()}
		if r.bad || version != 0 {
			break
		}
		list = append(list, t)
	}
	return list
}
