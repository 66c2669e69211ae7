package clean

import (
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/clock"
)

// log10 returns a log whose segments have 10 offsets and 100 bytes each. The timestamps equal
// the offsets. The last segment is active.
func log10(segments int64) Log {
	l := Log{End: segments * 10, Stable: segments * 10, Checkpoint: -1, MaxLagMs: math.MaxInt64, MinDirty: One / 2}
	for i := range segments {
		l.Segments = append(l.Segments, Segment{Base: i * 10, Bytes: 100, FirstMs: i*10 + 1, LargestMs: i*10 + 9})
	}
	return l
}

func TestDirtyRange(t *testing.T) {
	for _, c := range []struct {
		name string
		edit func(l *Log)
		want Dirty
	}{
		{"without a checkpoint everything but the active segment", func(*Log) {}, Dirty{End: 40, DirtyBytes: 400}},
		{"without a checkpoint from the log start offset", func(l *Log) { l.Start = 20 }, Dirty{Start: 20, End: 40, CleanBytes: 200, DirtyBytes: 200}},
		{"from the checkpoint", func(l *Log) { l.Checkpoint = 30 }, Dirty{Start: 30, End: 40, CleanBytes: 300, DirtyBytes: 100}},
		{"a segment that is partly clean counts twice", func(l *Log) { l.Checkpoint = 33 }, Dirty{Start: 33, End: 40, CleanBytes: 400, DirtyBytes: 100}},
		{"nothing is left", func(l *Log) { l.Checkpoint = 40 }, Dirty{Start: 40, End: 40, CleanBytes: 400}},
		{"a checkpoint in the active segment", func(l *Log) { l.Checkpoint = 45 }, Dirty{Start: 45, End: 40, CleanBytes: 500}},
		{"a checkpoint in front of the log", func(l *Log) { l.Start, l.Checkpoint = 10, 5 }, Dirty{Start: 10, End: 40, Reset: true, CleanBytes: 100, DirtyBytes: 300}},
		{"a checkpoint behind the log", func(l *Log) { l.Checkpoint = 51 }, Dirty{End: 40, Reset: true, DirtyBytes: 400}},
		{"an open transaction holds back its segment", func(l *Log) { l.Stable = 25 }, Dirty{End: 20, DirtyBytes: 200}},
		{"a transaction that begins a segment holds back no other", func(l *Log) { l.Stable = 30 }, Dirty{End: 30, DirtyBytes: 300}},
		{"an open transaction in front of the checkpoint", func(l *Log) { l.Checkpoint, l.Stable = 33, 5 }, Dirty{Start: 33, End: 30, CleanBytes: 400}},
		{"min.compaction.lag.ms", func(l *Log) { l.MinLagMs = 81 }, Dirty{End: 20, DirtyBytes: 200}},
		{"min.compaction.lag.ms, to the millisecond", func(l *Log) { l.MinLagMs = 82 }, Dirty{End: 10, DirtyBytes: 100}},
		{"the first young segment ends the range, whatever follows", func(l *Log) { l.MinLagMs, l.Segments[1].LargestMs = 50, 70 }, Dirty{End: 10, DirtyBytes: 100}},
		{"max.compaction.lag.ms", func(l *Log) { l.MaxLagMs, l.Checkpoint = 79, 20 }, Dirty{Start: 20, End: 40, CleanBytes: 200, DirtyBytes: 200}},
		{"max.compaction.lag.ms, to the millisecond", func(l *Log) { l.MaxLagMs, l.Checkpoint = 78, 20 }, Dirty{Start: 20, End: 40, CleanBytes: 200, DirtyBytes: 200, OverdueMs: 1}},
		{"timestamps that are missing are never overdue", func(l *Log) { l.MaxLagMs, l.Segments[0].FirstMs = 0, -1 }, Dirty{End: 40, DirtyBytes: 400, OverdueMs: 89}},
		{"an empty log", func(l *Log) { l.Segments, l.End, l.Stable = l.Segments[:1], 0, 0; l.Segments[0].Bytes = 0 }, Dirty{}},
	} {
		l := log10(5)
		c.edit(&l)
		if d := cmp.Diff(c.want, l.Dirty(100)); d != "" {
			t.Errorf("%s: %s", c.name, d)
		}
	}
}

func TestTheFilthiestLogIsCleanedFirst(t *testing.T) {
	l := log10(5)
	for _, c := range []struct {
		name string
		d    Dirty
		want bool
	}{
		{"at the ratio", Dirty{CleanBytes: 100, DirtyBytes: 100}, false},
		{"above the ratio", Dirty{CleanBytes: 99, DirtyBytes: 100}, true},
		{"below it, but overdue", Dirty{CleanBytes: 500, DirtyBytes: 1, OverdueMs: 1}, true},
		{"overdue, but nothing to do", Dirty{CleanBytes: 500, OverdueMs: 1}, false},
		{"empty", Dirty{}, false},
	} {
		if got := l.Wanted(c.d); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
	a, b := Dirty{CleanBytes: 1 << 60, DirtyBytes: 1 << 61}, Dirty{CleanBytes: 1 << 60, DirtyBytes: 1<<61 + 1}
	if a.Filthier(b) || !b.Filthier(a) || a.Filthier(a) {
		t.Error("a byte more does not decide")
	}
}

func TestGroups(t *testing.T) {
	limits := Limits{Bytes: 250, IndexBytes: 50}
	for _, c := range []struct {
		name string
		edit func(s []Segment)
		want []int
	}{
		{"by bytes", func([]Segment) {}, []int{2, 2, 1}},
		{"an exact fit", func(s []Segment) { s[2].Bytes = 50 }, []int{3, 2}},
		{"a large one stays alone", func(s []Segment) { s[1].Bytes = 900 }, []int{1, 1, 2, 1}},
		{"by offset index", func(s []Segment) { s[0].IndexBytes, s[1].IndexBytes = 25, 26 }, []int{1, 2, 2}},
		{"by time index", func(s []Segment) { s[2].TimeIndexBytes, s[3].TimeIndexBytes = 25, 26 }, []int{2, 1, 2}},
		{"by offsets: the next segment tells how far one reaches", func(s []Segment) {
			s[2].Base, s[3].Base, s[4].Base = math.MaxInt32+2, math.MaxInt32+3, math.MaxInt32+4
		}, []int{1, 2, 2}},
		{"by offsets: the largest distance", func(s []Segment) {
			s[2].Base, s[3].Base, s[4].Base = math.MaxInt32+1, math.MaxInt32+3, math.MaxInt32+4
		}, []int{2, 2, 1}},
		{"by offsets: an empty segment has none", func(s []Segment) {
			s[1].Bytes, s[2].Base, s[3].Base, s[4].Base = 0, 1<<40, 1<<40+1, 1<<40+2
		}, []int{2, 2, 1}},
	} {
		l := log10(5)
		c.edit(l.Segments)
		var got []int
		for _, g := range Group(l.Segments, limits, l.Segments[4].Base+10) {
			got = append(got, len(g))
		}
		if d := cmp.Diff(c.want, got); d != "" {
			t.Errorf("%s: %s", c.name, d)
		}
	}
	l := log10(2)
	if got := Group(l.Segments, limits, math.MaxInt32+2); len(got) != 2 {
		t.Error("the end of the range does not bound the last segment: ", got)
	}
}

func TestPace(t *testing.T) {
	p := Pace{PerSecond: 1000}
	ms := func(n int64) clock.Instant { return clock.Instant(0).Add(clock.Duration(n) * clock.Millisecond) }
	for _, c := range []struct{ at, bytes, wait int64 }{
		{100, 500, 0},   // within the interval the rate is not checked
		{400, 100, 200}, // 600 bytes take 600 ms
		{700, 300, 0},   // 600 + 100 ms are over
		{901, 5, 4},     // 305 bytes in 301 ms
		{2000, 0, 0},    // no I/O
		{3000, 900, 0},  // slower than allowed
	} {
		if got := p.Wait(ms(c.at), c.bytes); got != clock.Duration(c.wait)*clock.Millisecond {
			t.Errorf("at %d ms after %d bytes: %v, want %d ms", c.at, c.bytes, got, c.wait)
		}
	}
	free := Pace{}
	if got := free.Wait(ms(1000), 1<<40); got != 0 {
		t.Error("without a limit: ", got)
	}
	if got := (&Pace{PerSecond: 10_000_000_000}).durationOf(25_000_000_000); got != 2500*clock.Millisecond {
		t.Error(got)
	}
}

func TestParseRatio(t *testing.T) {
	for s, want := range map[string]Ratio{"0.5": One / 2, "1": One, "1.0": One, "0": 0, ".25": One / 4, "0.01": One / 100, "0.1234567891": 123456789, "2.5E-4": 250_000} {
		if got, ok := ParseRatio(s); !ok || got != want {
			t.Errorf("%s is %d, %v", s, got, ok)
		}
	}
	for _, s := range []string{"", ".", "1.1", "2", "-1", "1e-3", "0,5", "100000000000000000000000", "x"} {
		if got, ok := ParseRatio(s); ok {
			t.Errorf("%q is %d", s, got)
		}
	}
}
