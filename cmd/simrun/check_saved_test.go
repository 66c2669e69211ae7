package main_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/cmd/simrun/check"
	"trial/sim/report/timeline"
)

// A run on three brokers with min.insync.replicas=2, without faults. Do not write it again: later versions must read it.
const formatOne = "check/testdata/format-1.jsonl.gz"

func inFirstPartition(e *history.Event, topic check.Topic) bool {
	return e.Topic == history.TopicID(topic.ID) && e.Partition == 0
}

func TestVerdictsOfASavedHistory(t *testing.T) {
	// shorten removes the end of records-0 from the final read.
	shorten := func(s *check.Saved) {
		const end = 2
		s.History = s.History.Edited(func(e *history.Event) {
			switch {
			case !inFirstPartition(e, s.Topics[0]):
			case (e.Kind == history.Dumped || e.Kind == history.CommittedDump) && e.Offset >= end:
				e.Kind = history.AdminDone
			case e.Kind == history.DumpEnd || e.Kind == history.CommittedDumpEnd:
				e.Offset = end
			}
		})
	}
	// lose removes a record from the final read of a topic that may have gaps.
	lose := func(s *check.Saved) {
		s.History = s.History.Edited(func(e *history.Event) {
			if (e.Kind == history.Dumped || e.Kind == history.CommittedDump) && inFirstPartition(e, s.Topics[2]) && e.Offset == 0 {
				e.Kind = history.AdminDone
			}
		})
	}
	outage := func(s *check.Saved) { s.Outages = []timeline.Outage{{From: s.Began, To: s.Stopped}} }
	unclean := func(s *check.Saved) { s.Topics[2].Unclean = true }
	for _, c := range []struct {
		name    string
		changes []func(*check.Saved)
		want    string
	}{
		{"unchanged", nil, "pass"},
		{"a loss", []func(*check.Saved){lose, outage}, "fail: L3 record lost; 1 of"},
		{"a loss with unclean elections", []func(*check.Saved){lose, outage, unclean}, "loses: 1 of"},
		{"a loss with one in-sync replica", []func(*check.Saved){lose, outage, func(s *check.Saved) { s.Topics[2].MinISR = 1 }}, "loses: 1 of"},
		{"a loss without a sign of a fault", []func(*check.Saved){lose, unclean}, "fail: L3"},
		{"a loss and no cluster", []func(*check.Saved){lose, func(s *check.Saved) { s.Unreachable = "down" }}, "no verdict: down"},
		{"the read of a deposed leader", []func(*check.Saved){shorten}, "no verdict: records-0 ends at offset 2"},
		{"the read of a deposed coordinator", []func(*check.Saved){func(s *check.Saved) {
			s.History = s.History.Edited(func(e *history.Event) {
				if e.Kind == history.GroupOffset {
					e.Offset = -1
				}
			})
		}}, "no verdict: group g1 has offset -1"},
	} {
		s, err := check.Read(formatOne)
		if err != nil {
			t.Fatal(err)
		}
		for _, change := range c.changes {
			change(s)
		}
		if r, err := s.Judge("", t.TempDir()); err != nil || !strings.HasPrefix(r.Text(), c.want) {
			t.Errorf("%s: %v, want %q:\n%s", c.name, err, c.want, r.Text())
		}
	}
}

// storedHistory returns the file formatOne, and its text.
func storedHistory(t *testing.T) (packed []byte, text string) {
	packed, _ = os.ReadFile(formatOne)
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	all, _ := io.ReadAll(z)
	return packed, string(all)
}

func TestAHistoryIsReadHoweverItWasSaved(t *testing.T) {
	_, text := storedHistory(t)
	want, err := check.Read(formatOne)
	if err != nil {
		t.Fatal(err)
	}
	wide := "\xff\xfe" + strings.Join(strings.Split(strings.ReplaceAll(text, "\n", "\r\n"), ""), "\x00") + "\x00"
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = z.Write([]byte(wide)) // a buffer has no errors
	_ = z.Close()
	for name, content := range map[string]string{"byte order mark": "\ufeff" + text, "UTF-16": wide, "packed UTF-16": packed.String()} {
		file := filepath.Join(t.TempDir(), "history")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := check.Read(file); err != nil || got.ID != want.ID || got.History.Len() != want.Events {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAnEndlessLineIsRefused(t *testing.T) {
	_, text := storedHistory(t)
	header, _, _ := strings.Cut(text, "\n")
	for _, start := range []string{`{"id":"`, header + "\n" + `{"why":"`} {
		file := filepath.Join(t.TempDir(), "history")
		must(t, os.WriteFile(file, []byte(start+strings.Repeat("x", 17<<20)), 0o600))
		if _, err := check.Read(file); err == nil || !strings.Contains(err.Error(), "the limit for a line of a history") {
			t.Error(err)
		}
	}
}

func TestWrongFilesAreRejected(t *testing.T) {
	packed, text := storedHistory(t)
	for content, want := range map[string]string{
		"":                             "not a history saved by simrun check",
		string(packed[:len(packed)/2]): "damaged after",
		text[:strings.LastIndex(text, `{"kind"`)]:                          "damaged after",
		strings.Replace(text, `"format":1`, `"format":2`, 1):               "use a newer one",
		strings.Replace(text, `"id":"`, `"id":"../`, 1):                    "not a history saved by simrun check",
		strings.Replace(text, `"op":1,`, `"op":99999999999999,`, 1):        "is damaged",
		strings.Replace(text, `"send-done"`, `"sent"`, 1):                  "is damaged",
		strings.Replace(text, `"op":1,`, "\"note\":\"\xf6\",\"op\":1,", 1): "invalid UTF-8",
		strings.Join(strings.Split(text, ""), "\x00"):                      "UTF-16 with a byte order mark",
	} {
		file := filepath.Join(t.TempDir(), "history")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := check.Read(file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}

func TestALostRecordStaysUnreadWithoutLag(t *testing.T) {
	at := func(ms int64) clock.Instant { return clock.Instant(clock.Ms(ms)) }
	s, r := &check.Saved{Stopped: at(300)}, &check.Report{}
	charts := s.Charts(&check.Fates{
		Acks: []check.Ack{{At: at(40), ID: 1}, {At: at(60), ID: 2}, {At: at(90), ID: 3}}, Missing: map[history.RecordID]bool{2: true},
		Read: map[int32]map[history.RecordID]clock.Instant{0: {1: at(120), 3: at(210)}},
	}, r)
	if unread, lag := charts[0].Values, charts[1].Values; !slices.Equal(unread, []int64{0, 1, 3, 2, 2, 1, 1}) || !slices.Equal(lag, []int64{0, 10_000, 60_000, 60_000, 110_000, 0, 0}) {
		t.Errorf("unread %v, lag %v", unread, lag)
	}
	if r.LongestLagMs != 110 || r.LongestSilenceMs != 210 {
		t.Errorf("%+v", r.Counts)
	}
}

// A kill need not cause lag, because it stops the writers of a partition together with its readers. So this history has
// readers that get nothing.
func TestUnreadRecordsAreLag(t *testing.T) {
	s, err := check.Read(formatOne)
	if err != nil {
		t.Fatal(err)
	}
	lag := func() int64 {
		r, err := s.Judge("", "")
		if err != nil {
			t.Fatal(err)
		}
		return r.LongestLagMs
	}
	usual := lag()
	s.History = s.History.Edited(func(e *history.Event) {
		if e.Kind == history.Delivered {
			e.Kind = history.AdminDone
		}
	})
	if got, run := lag(), s.Stopped.Sub(s.Began).Ms(); got <= usual || got < run/2 {
		t.Errorf("a run of %d ms has %d ms of lag with deliveries, and %d without", run, usual, got)
	}
}

func TestOnlyFailoversAroundAGenerationExcuseItsReuse(t *testing.T) {
	at := func(seconds int64) clock.Instant { return clock.Instant(0).Add(clock.Ms(1000 * seconds)) }
	var h history.History
	h.Add(history.Event{At: at(100), Kind: history.Assigned, Group: 1, Generation: 5})
	h.Add(history.Event{At: at(110), Kind: history.CommitDone, Group: 1})
	for elections, want := range map[[2]int64]bool{{99, 105}: true, {105, 105}: false, {90, 95}: false, {10, 105}: false, {200, 205}: false} {
		var o check.Observed
		for i, second := range elections {
			o.Leaders = append(o.Leaders, timeline.Leader{Partition: int32(i), Leader: 1}, timeline.Leader{At: at(second), Partition: int32(i), Leader: 2, Epoch: 1})
		}
		got := o.Signs().ReusedGenerations(&h, []checks.Violation{{Rule: "G5", Seq: 1}})
		if (got != nil) != want || want && (got[0].GroupNumber != 1 || got[0].Generation != 5) {
			t.Errorf("elections at %v s: %+v", elections, got)
		}
	}
}
