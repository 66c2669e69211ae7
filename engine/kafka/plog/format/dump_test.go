package format

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/record"
	"trial/internal/testkit/tier"
)

// dump runs DumpLogSegments on files of a directory. The tool reports problems on standard
// error, but its exit code is 0 even then.
func dump(t *testing.T, dir string, args ...string) string {
	t.Helper()
	cmd := tier.Java(t, append([]string{"-Xmx128m", "org.apache.kafka.tools.DumpLogSegments"}, args...)...)
	var out, complaints bytes.Buffer
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &out, &complaints
	if err := cmd.Run(); err != nil || complaints.Len() > 0 {
		t.Fatalf("%s: %v\n%s%s", cmd, err, out.Bytes(), complaints.Bytes())
	}
	return out.String()
}

// put writes the files of a segment, including its log, to a new directory.
func put(t *testing.T, base int64, log []byte, files map[string][]byte) (dir string) {
	t.Helper()
	dir = t.TempDir()
	files[Log] = log
	for suffix, data := range files {
		if err := os.WriteFile(filepath.Join(dir, SegmentName(base, suffix)), data, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// The entries differ from Kafka's: every batch except the first one is in the indexes, and the
// snapshot has all batches of the producers.
func TestKafkaReadsWhatWeWrite(t *testing.T) {
	const base = 42
	log := testdata(t, "t-0/00000000000000000042.log")
	var offsets []OffsetEntry
	var times []TimeEntry
	idempotent := Producer{ID: 1000, CoordinatorEpoch: -1, TxnFirst: -1}
	for rest := log; len(rest) > 0; {
		b, after, err := record.Next(rest)
		if err != nil {
			t.Fatal(err)
		}
		if pos := len(log) - len(rest); pos > 0 {
			offsets = append(offsets, OffsetEntry{b.LastOffset(), int32(pos)})
		}
		if n := len(times); n == 0 || b.MaxTimestamp() > times[n-1].Timestamp {
			times = append(times, TimeEntry{b.MaxTimestamp(), b.LastOffset()})
		}
		if b.ProducerID() == idempotent.ID {
			idempotent.Timestamp = b.MaxTimestamp()
			idempotent.Batches = append(idempotent.Batches, Batch{b.BaseSequence(), b.LastSequence(), b.BaseOffset(), b.LastOffset(), b.MaxTimestamp()})
		}
		rest = after
	}
	idempotent.Batches = idempotent.Batches[len(idempotent.Batches)-MaxBatches:]
	ps := append(remembered(), idempotent)
	dir := put(t, base, log, map[string][]byte{
		Index:     AppendOffsets(nil, base, offsets),
		TimeIndex: AppendTimes(nil, base, times),
		TxnIndex:  AppendAborted(nil, []Aborted{{2, 46, 48, 49}, {3, 43, 50, 46}}),
		Snapshot:  AppendProducers(nil, ps),
	})
	all := []string{SegmentName(base, Index), SegmentName(base, TimeIndex), SegmentName(base, TxnIndex), SegmentName(base, Snapshot)}

	sane := dump(t, dir, "--index-sanity-check", "--files", strings.Join(all[:2], ","))
	if strings.Count(sane, "passed sanity check") != 2 {
		t.Errorf("not both indexes are sane:\n%s", sane)
	}
	// The tool compares every entry with the log and reports differences.
	got := dump(t, dir, "--files", strings.Join(all, ","))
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
