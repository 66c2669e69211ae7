package format

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"trial/internal/kafka/record"
	"trial/internal/must"
)

func TestSnapshotsThatKafkaWrote(t *testing.T) {
	// A marker with transaction.version 2 has a new producer epoch, so no batch remains.
	aborted := Producer{ID: 2, Epoch: 1, TxnFirst: -1, Timestamp: 1797518566006}
	committed := Producer{ID: 1, Epoch: 1, TxnFirst: -1, Timestamp: 1797518565922}
	producers.agrees(t, "t-0/00000000000000000042.snapshot",
		Producer{ID: 0, CoordinatorEpoch: -1, TxnFirst: -1, Timestamp: t0 + 135, Batches: []Batch{{32, 33, 40, 41, t0 + 135}}}, committed, aborted)

	producers.agrees(t, "t-0/00000000000000000046.snapshot",
		Producer{ID: 0, CoordinatorEpoch: -1, TxnFirst: -1, Timestamp: t0 + 137, Batches: []Batch{{36, 37, 44, 45, t0 + 137}}}, committed, aborted)

	// A marker of version 1 keeps producer epoch and batches, but replaces the timestamp.
	const commit, abort = 1797518591154, 1797518591013
	producers.agrees(t, "t-0/00000000000000000069.snapshot",
		Producer{ID: 0, CoordinatorEpoch: -1, TxnFirst: -1, Timestamp: t0 + 137, Batches: []Batch{{36, 37, 44, 45, t0 + 137}}},
		Producer{ID: 1, Epoch: 2, CoordinatorEpoch: 2, TxnFirst: -1, Timestamp: commit, Batches: []Batch{{2, 3, 51, 52, commit}}},
		Producer{ID: 2, Epoch: 2, CoordinatorEpoch: 2, TxnFirst: -1, Timestamp: abort, Batches: []Batch{{1, 1, 47, 47, abort}}},
		Producer{ID: 1000, CoordinatorEpoch: -1, TxnFirst: -1, Timestamp: t0 + 226, Batches: []Batch{{10, 11, 64, 65, t0 + 226}}},
		Producer{ID: 1001, CoordinatorEpoch: -1, TxnFirst: 66, Timestamp: t0 + 231, Batches: []Batch{{1, 2, 67, 68, t0 + 231}}})
}

// remembered returns one producer of each kind: without batches, as Kafka writes it, with a
// marker after its batch, and with five batches whose sequence numbers wrap around.
func remembered() []Producer {
	return []Producer{
		{ID: 7, Epoch: 3, CoordinatorEpoch: 1, TxnFirst: -1, Timestamp: 900},
		{ID: 8, CoordinatorEpoch: -1, TxnFirst: 20, Timestamp: 500, Batches: []Batch{{0, 2, 20, 22, 500}}},
		{ID: 9, CoordinatorEpoch: 4, TxnFirst: -1, Timestamp: 800, Batches: []Batch{{5, 5, 23, 23, 501}}},
		{ID: 10, Epoch: 1, CoordinatorEpoch: -1, TxnFirst: -1, Timestamp: 505, Batches: []Batch{
			{math.MaxInt32 - 3, math.MaxInt32 - 2, 30, 31, 504}, {math.MaxInt32 - 1, 1, 32, 35, 503}, {2, 2, 36, 36, 502}, {3, 3, 38, 38, 505}, {4, 5, 40, 41, 505}}},
	}
}

func TestRecentBatchesFollowKafkasPart(t *testing.T) {
	ps := remembered()
	all := AppendProducers(nil, ps)
	for i := range ps {
		if n := len(ps[i].Batches); n > 0 {
			last := ps[i].Batches[n-1]
			last.Timestamp = ps[i].Timestamp
			ps[i].Batches = []Batch{last}
		}
	}
	kafkas := AppendProducers(nil, ps) // the bytes that Kafka would write
	if want := snapshotRows + len(ps)*rowBytes; len(kafkas) != want {
		t.Fatalf("%d bytes for what Kafka knows, want %d", len(kafkas), want)
	}
	if !bytes.Equal(all[snapshotSummed:len(kafkas)], kafkas[snapshotSummed:]) || len(all) == len(kafkas) {
		t.Errorf("the windows changed Kafka's part, or there are none:\n%x\n%x", all, kafkas)
	}
}

func TestEveryDamageToASnapshotIsDetected(t *testing.T) {
	whole := AppendProducers(nil, remembered())
	for i := range whole {
		if ps, err := ParseProducers(whole[:i]); err == nil {
			t.Errorf("the first %d bytes of %d were read as %v", i, len(whole), ps)
		}
		for bit := range 8 {
			bad := slices.Clone(whole)
			bad[i] ^= 1 << bit
			if _, err := ParseProducers(bad); err == nil {
				t.Errorf("byte %d, bit %d: a flipped bit went unnoticed", i, bit)
			}
		}
	}
	if _, err := ParseProducers(append(whole, 0)); err == nil {
		t.Error("a byte too many went unnoticed")
	}
}

// Snapshots with a correct CRC and invalid content.
func TestInvalidSnapshots(t *testing.T) {
	kafkas := testdata(t, "t-0/00000000000000000042.snapshot")
	ours := AppendProducers(nil, remembered())
	windows := snapshotRows + 4*rowBytes
	ended := AppendProducers(nil, []Producer{{ID: 1, TxnFirst: -1, CoordinatorEpoch: 1, Ended: []Ended{{9, 12}}}})
	for _, c := range []struct {
		name, want string
		data       []byte
		at         int
		to         string
	}{
		{"foreign tail", "unknown bytes", append(slices.Clone(kafkas), "more bytes"...), 0, ""},
		{"later windows", "version 257", ours, windows + 4, "\x01"},
		{"many producers", "2147483647 producers expected, but the file has room for 3", kafkas, 6, "\x7f\xff\xff\xff"},
		{"negative sequence", "do not match", kafkas, snapshotRows + 10, "\xff"},
		{"batch before the log", "do not match", kafkas, snapshotRows + 22, "\x01"},
		{"later ended", "version 257", ended, snapshotRows + rowBytes + 4, "\x01"},
		{"many ended", "255 ended transactions expected, but the file has room for 1", ended, snapshotRows + rowBytes + 9, "\xff"},
		{"ended by nobody", "producer 1 of 1", ended, snapshotRows + rowBytes + 13, "\x01"},
		{"ended before it began", "from offset 9 to 3", ended, snapshotRows + rowBytes + 29, "\x03"},
		{"window of nobody", "for producer 66 of 4", ours, windows + recentHeaderBytes, "\x00\x00\x00\x42"},
		{"window too long", "255 recent batches", ours, windows + recentHeaderBytes + 4, "\xff"},
		{"empty window", "0 recent batches", ours, windows + recentHeaderBytes + 4, "\x00"},
		{"windows out of order", "byte 229: invalid entry: 5 recent batches for producer 1 of 4", ours, windows + recentHeaderBytes + producerHeaderBytes + batchBytes, "\x00\x00\x00\x01"},
	} {
		data := slices.Clone(c.data)
		copy(data[c.at:], c.to)
		if ps, err := ParseProducers(sum(data)); err == nil || !strings.Contains(err.Error(), c.want) || ps != nil {
			t.Errorf("%s: error %v with %v, want %q", c.name, err, ps, c.want)
		}
	}
}

// sum sets the correct CRC of a snapshot.
func sum(data []byte) []byte {
	if len(data) >= snapshotRows {
		binary.BigEndian.PutUint32(data[snapshotCRC:], record.CRCUpdate(0, data[snapshotSummed:]))
	}
	return data
}

func TestInvalidBatchesStopTheRun(t *testing.T) {
	for _, bs := range [][]Batch{{{0, 0, 5, 4, 0}}, {{0, 0, 0, math.MaxInt32 + 1, 0}}, {{0, 1, 5, 5, 0}}, make([]Batch, 6)} {
		func() {
			defer func() {
				if _, ok := recover().(must.Violation); !ok {
					t.Errorf("%v was written", bs)
				}
			}()
			AppendProducers(nil, []Producer{{Batches: bs}})
		}()
	}
}

func TestProducersRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var ps []Producer
		for range rapid.IntRange(0, 4).Draw(t, "producers") {
			p := Producer{
				ID: rapid.Int64().Draw(t, "id"), Epoch: rapid.Int16().Draw(t, "epoch"), CoordinatorEpoch: rapid.Int32().Draw(t, "coordinator"),
				TxnFirst: rapid.Int64Min(-1).Draw(t, "txn"), Timestamp: rapid.Int64Range(-1, 3).Draw(t, "timestamp"),
			}
			for range rapid.IntRange(0, MaxBatches).Draw(t, "batches") {
				b := Batch{FirstSeq: rapid.Int32Min(0).Draw(t, "seq"), Base: rapid.Int64Range(0, 1<<62).Draw(t, "base"), Timestamp: rapid.Int64Range(-1, 3).Draw(t, "time")}
				delta := rapid.Int32Min(0).Draw(t, "delta")
				b.LastSeq, b.Last = record.AddSequence(b.FirstSeq, delta), b.Base+int64(delta)
				if rapid.IntRange(0, 4).Draw(t, "no sequence") == 0 {
					b.FirstSeq, b.LastSeq = -1, -1
				}
				p.Batches = append(p.Batches, b)
			}
			for range rapid.IntRange(0, 2).Draw(t, "ended") {
				first := rapid.Int64Range(0, 1<<62).Draw(t, "first")
				p.Ended = append(p.Ended, Ended{first, first + rapid.Int64Range(1, 1<<40).Draw(t, "length")})
			}
			ps = append(ps, p)
		}
		producers.returns(t, ps)
	})
}

func FuzzProducers(f *testing.F) {
	f.Add(testdata(f, "t-0/00000000000000000069.snapshot"))
	f.Add(AppendProducers(nil, remembered()))
	f.Add(sum([]byte("\x00\x01CRC.\x00\x00\x00\x00tpsw\x00\x01")))
	f.Fuzz(func(t *testing.T, data []byte) {
		producers.acceptsAnyBytes(t, data)
		producers.acceptsAnyBytes(t, sum(slices.Clone(data))) // otherwise almost every input fails at the CRC
	})
}
