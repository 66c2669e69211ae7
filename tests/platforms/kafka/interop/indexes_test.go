package interop

import (
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/engine/kafka/plog/format"
	batches "trial/internal/kafka/record"
	"trial/tests/internal/suite"
)

// dumpSegment runs DumpLogSegments. The tool reports problems on standard error, but its exit code is 0 even then.
func dumpSegment(t *testing.T, args ...string) string {
	t.Helper()
	out, complaints := tool(t, append([]string{"-Xmx128m", "org.apache.kafka.tools.DumpLogSegments"}, args...)...)
	if complaints != "" {
		t.Fatalf("%s:\n%s%s", args, out, complaints)
	}
	return out
}

// writeSegment writes the files of a segment, including its log, to a new directory.
func writeSegment(t *testing.T, base int64, log []byte, files map[string][]byte) (dir string) {
	t.Helper()
	dir = t.TempDir()
	files[format.Log] = log
	for suffix, data := range files {
		if err := os.WriteFile(filepath.Join(dir, format.SegmentName(base, suffix)), data, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func batchOf(firstSeq, lastSeq int32, base, last, timestamp int64) format.Batch {
	return format.Batch{FirstSeq: firstSeq, LastSeq: lastSeq, Base: base, Last: last, Timestamp: timestamp}
}

// The entries differ from Kafka's: every batch except the first one is in the indexes, and the
// snapshot has all batches of the producers.
func TestKafkaReadsWhatWeWrite(t *testing.T) {
	const base = 42
	log, err := os.ReadFile(suite.Path("engine/kafka/plog/format/testdata/t-0/00000000000000000042.log"))
	if err != nil {
		t.Fatal(err)
	}
	var offsets []format.OffsetEntry
	var times []format.TimeEntry
	idempotent := format.Producer{ID: 1000, CoordinatorEpoch: -1, TxnFirst: -1}
	for rest := log; len(rest) > 0; {
		b, after, err := batches.Next(rest)
		if err != nil {
			t.Fatal(err)
		}
		if pos := len(log) - len(rest); pos > 0 {
			offsets = append(offsets, format.OffsetEntry{Last: b.LastOffset(), Pos: int32(pos)})
		}
		if n := len(times); n == 0 || b.MaxTimestamp() > times[n-1].Timestamp {
			times = append(times, format.TimeEntry{Timestamp: b.MaxTimestamp(), Offset: b.LastOffset()})
		}
		if b.ProducerID() == idempotent.ID {
			idempotent.Timestamp = b.MaxTimestamp()
			idempotent.Batches = append(idempotent.Batches, batchOf(b.BaseSequence(), b.LastSequence(), b.BaseOffset(), b.LastOffset(), b.MaxTimestamp()))
		}
		rest = after
	}
	idempotent.Batches = idempotent.Batches[len(idempotent.Batches)-format.MaxBatches:]
	ps := []format.Producer{
		{ID: 7, Epoch: 3, CoordinatorEpoch: 1, TxnFirst: -1, Timestamp: 900},
		{ID: 8, CoordinatorEpoch: -1, TxnFirst: 20, Timestamp: 500, Batches: []format.Batch{batchOf(0, 2, 20, 22, 500)}},
		{ID: 9, CoordinatorEpoch: 4, TxnFirst: -1, Timestamp: 800, Batches: []format.Batch{batchOf(5, 5, 23, 23, 501)}},
		{ID: 10, Epoch: 1, CoordinatorEpoch: -1, TxnFirst: -1, Timestamp: 505, Batches: []format.Batch{
			batchOf(math.MaxInt32-3, math.MaxInt32-2, 30, 31, 504), batchOf(math.MaxInt32-1, 1, 32, 35, 503),
			batchOf(2, 2, 36, 36, 502), batchOf(3, 3, 38, 38, 505), batchOf(4, 5, 40, 41, 505)}},
		idempotent,
	}
	dir := writeSegment(t, base, log, map[string][]byte{
		format.Index:     format.AppendOffsets(nil, base, offsets),
		format.TimeIndex: format.AppendTimes(nil, base, times),
		format.TxnIndex:  format.AppendAborted(nil, []format.Aborted{{Producer: 2, First: 46, Last: 48, LastStable: 49}, {Producer: 3, First: 43, Last: 50, LastStable: 46}}),
		format.Snapshot:  format.AppendProducers(nil, ps),
	})
	var all []string
	for _, suffix := range []string{format.Index, format.TimeIndex, format.TxnIndex, format.Snapshot} {
		all = append(all, filepath.Join(dir, format.SegmentName(base, suffix)))
	}

	sane := dumpSegment(t, "--index-sanity-check", "--files", strings.Join(all[:2], ","))
	if strings.Count(sane, "passed sanity check") != 2 {
		t.Errorf("not both indexes are sane:\n%s", sane)
	}
	// The tool compares every entry with the log and reports differences.
	got := dumpSegment(t, "--files", strings.Join(all, ","))
	if n := strings.Count(got, "\noffset: "); n != len(offsets) {
		t.Errorf("%d entries of the offset index, want %d", n, len(offsets))
	}
	if n := strings.Count(got, "\ntimestamp: "); n != len(times) {
		t.Errorf("%d entries of the time index, want %d", n, len(times))
	}
	for _, want := range []string{
		"offset: 68 position: 1468",
		"timestamp: 1797519158231 offset: 68",
		"version: 0 producerId: 3 firstOffset: 43 lastOffset: 50 lastStableOffset: 46",
		"producerId: 7 producerEpoch: 3 coordinatorEpoch: 1 currentTxnFirstOffset: OptionalLong.empty lastTimestamp: 900",
		"producerId: 8 producerEpoch: 0 coordinatorEpoch: -1 currentTxnFirstOffset: OptionalLong[20] lastTimestamp: 500 firstSequence: 0 lastSequence: 2 lastOffset: 22 offsetDelta: 2 timestamp: 500",
		"producerId: 9 producerEpoch: 0 coordinatorEpoch: 4 currentTxnFirstOffset: OptionalLong.empty lastTimestamp: 800 firstSequence: 5 lastSequence: 5 lastOffset: 23 offsetDelta: 0 timestamp: 800",
		"producerId: 10 producerEpoch: 1 coordinatorEpoch: -1 currentTxnFirstOffset: OptionalLong.empty lastTimestamp: 505 firstSequence: 4 lastSequence: 5 lastOffset: 41 offsetDelta: 1 timestamp: 505",
		"producerId: 1000 producerEpoch: 0 coordinatorEpoch: -1 currentTxnFirstOffset: OptionalLong.empty lastTimestamp: 1797519158226 firstSequence: 10 lastSequence: 11 lastOffset: 65 offsetDelta: 1 timestamp: 1797519158226",
	} {
		if !strings.Contains(got, "\n"+want+"\n") {
			t.Errorf("Kafka did not read %q", want)
		}
	}
	if t.Failed() {
		t.Log(got)
	}
}
