package format

import (
	"bytes"
	"math"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"trial/internal/kafka/record"
	"trial/internal/must"
)

// t0 is the start time of the files in testdata, in milliseconds.
const t0 = 1797519158000

func TestIndexesThatKafkaWrote(t *testing.T) {
	first := []OffsetEntry{{11, 339}, {20, 684}, {24, 979}, {29, 1240}, {34, 1518}, {39, 1796}}
	second := []OffsetEntry{{50, 521}, {55, 781}, {61, 1084}, {66, 1387}}
	offsetsFrom(0).agrees(t, "t-0/00000000000000000000.index", first...)
	offsetsFrom(42).agrees(t, "t-0/00000000000000000042.index", second...)
	offsetsFrom(42).reads(t, "killed/00000000000000000042.index", second...)
	offsetsFrom(42).agrees(t, "idle/00000000000000000042.index")

	// The last entry of each file was added by the roll or the shutdown, and the entry for
	// offset 45 by an earlier shutdown. The offset index has no matching entries.
	timesFrom(0).agrees(t, "t-0/00000000000000000000.timeindex",
		TimeEntry{t0 + 35, 11}, TimeEntry{t0 + 65, 20}, TimeEntry{t0 + 110, 24}, TimeEntry{t0 + 130, 29},
		TimeEntry{t0 + 132, 34}, TimeEntry{t0 + 134, 39}, TimeEntry{t0 + 135, 41})
	active := []TimeEntry{{t0 + 137, 45}, {t0 + 211, 50}, {t0 + 221, 55}, {t0 + 224, 61}, {t0 + 230, 66}}
	timesFrom(42).agrees(t, "t-0/00000000000000000042.timeindex", append(active, TimeEntry{t0 + 231, 68})...)
	timesFrom(42).reads(t, "killed/00000000000000000042.timeindex", active...)
	timesFrom(42).agrees(t, "idle/00000000000000000042.timeindex", TimeEntry{t0 + 137, 45})
}

// Applying the rule of LogSegment.append to Kafka's log gives Kafka's indexes. This confirms
// the meaning of the entries.
func TestMeaningOfIndexEntries(t *testing.T) {
	const intervalBytes = 250
	var offsets []OffsetEntry
	var times []TimeEntry
	largest := TimeEntry{Timestamp: -1}
	pos, since := 0, 0
	note := func() {
		if n := len(times); n == 0 || largest.Timestamp > times[n-1].Timestamp {
			times = append(times, largest)
		}
	}
	for log := testdata(t, "t-0/00000000000000000000.log"); len(log) > 0; {
		b, rest, err := record.Next(log)
		if err != nil {
			t.Fatal(err)
		}
		if b.MaxTimestamp() > largest.Timestamp {
			largest = TimeEntry{b.MaxTimestamp(), b.LastOffset()}
		}
		if since > intervalBytes {
			offsets = append(offsets, OffsetEntry{b.LastOffset(), int32(pos)})
			note()
			since = 0
		}
		pos, since, log = pos+len(b), since+len(b), rest
	}
	note() // the segment was rolled
	if got, want := AppendOffsets(nil, 0, offsets), testdata(t, "t-0/00000000000000000000.index"); !bytes.Equal(got, want) {
		t.Errorf("offset index\n%x, want\n%x", got, want)
	}
	if got, want := AppendTimes(nil, 0, times), testdata(t, "t-0/00000000000000000000.timeindex"); !bytes.Equal(got, want) {
		t.Errorf("time index\n%x, want\n%x", got, want)
	}
}

func TestInvalidIndexes(t *testing.T) {
	for _, c := range []struct {
		name, data, want string
		parse            func([]byte) error
	}{
		{"half an entry", "\x00\x00\x00\x01\x00\x00\x00\x09\x00\x00\x00\x02", "not a multiple of 8", parseOffsets},
		{"below base", "\xff\xff\xff\xff\x00\x00\x00\x09", "byte 0: offset 41", parseOffsets},
		{"same offset", "\x00\x00\x00\x01\x00\x00\x00\x09\x00\x00\x00\x01\x00\x00\x00\x0a", "byte 8: offset 43", parseOffsets},
		{"same position", "\x00\x00\x00\x01\x00\x00\x00\x09\x00\x00\x00\x02\x00\x00\x00\x09", "byte 8: offset 44 at position 9", parseOffsets},
		{"hole", "\x00\x00\x00\x01\x00\x00\x00\x09" + strings.Repeat("\x00", 8) + "\x00\x00\x00\x02\x00\x00\x00\x0b", "byte 8: offset 42 at position 0", parseOffsets},
		{"half a time", "\x00\x00\x00\x00\x00\x00\x00\x09\x00\x00\x00\x01\x00", "not a multiple of 12", parseTimes},
		{"same time", "\x00\x00\x00\x00\x00\x00\x00\x09\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x09\x00\x00\x00\x02", "byte 12: timestamp 9", parseTimes},
		{"offset falls", "\x00\x00\x00\x00\x00\x00\x00\x09\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x0a\x00\x00\x00\x00", "byte 12: timestamp 10 of offset 42", parseTimes},
		{"no timestamp", "\xff\xff\xff\xff\xff\xff\xff\xff\x00\x00\x00\x00", "byte 0: timestamp -1", parseTimes},
	} {
		if err := c.parse([]byte(c.data)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error %v, want %q", c.name, err, c.want)
		}
	}
}

func parseOffsets(data []byte) error { _, err := ParseOffsets(data, 42); return err }
func parseTimes(data []byte) error   { _, err := ParseTimes(data, 42); return err }

func TestAnOffsetTooFarFromItsBaseStopsTheRun(t *testing.T) {
	for _, last := range []int64{41, 42 + math.MaxInt32 + 1} {
		func() {
			defer func() {
				if _, ok := recover().(must.Violation); !ok {
					t.Errorf("offset %d was written relative to 42", last)
				}
			}()
			AppendOffsets(nil, 42, []OffsetEntry{{last, 9}})
		}()
	}
}

func TestIndexesRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		base := rapid.Int64Range(0, math.MaxInt64-math.MaxInt32).Draw(t, "base")
		step := rapid.Int32Range(1, math.MaxInt32/8)
		var offsets []OffsetEntry
		var times []TimeEntry
		at, pos, ts := base-1, int32(0), int64(-1)
		for range rapid.IntRange(0, 7).Draw(t, "entries") {
			at, pos, ts = at+int64(step.Draw(t, "offsets")), pos+step.Draw(t, "bytes"), ts+int64(step.Draw(t, "ms"))
			offsets, times = append(offsets, OffsetEntry{at, pos}), append(times, TimeEntry{ts, at})
		}
		offsetsFrom(base).returns(t, offsets)
		timesFrom(base).returns(t, times)
		tail := make([]byte, 24*rapid.IntRange(1, 3).Draw(t, "tail"))
		codec[OffsetEntry]{offsetsFrom(base).parse, func(dst []byte, es []OffsetEntry) []byte {
			return append(AppendOffsets(dst, base, es), tail...)
		}}.returns(t, offsets)
	})
}

func FuzzOffsets(f *testing.F) {
	f.Add(testdata(f, "t-0/00000000000000000042.index"), int64(42))
	f.Add(testdata(f, "killed/00000000000000000042.index"), int64(math.MaxInt64))
	f.Fuzz(func(t *testing.T, data []byte, base int64) { offsetsFrom(max(base, 0)).acceptsAnyBytes(t, data) })
}

func FuzzTimes(f *testing.F) {
	f.Add(testdata(f, "t-0/00000000000000000042.timeindex"), int64(42))
	f.Add(testdata(f, "killed/00000000000000000042.timeindex"), int64(math.MaxInt64))
	f.Fuzz(func(t *testing.T, data []byte, base int64) { timesFrom(max(base, 0)).acceptsAnyBytes(t, data) })
}
