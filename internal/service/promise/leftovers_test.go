package promise

import (
	"testing"
	"time"

	"trial/internal/wiretap"
)

// commitScene delivers 60 records to app-1, in turn from the topics in and out. commits says after which of them it commits.
func commitScene(t *testing.T, commits func(topic string, offset int64) bool) (*scene, Records) {
	s := newScene(t)
	var records Records
	for offset := range int64(30) {
		for _, s.topic = range []string{"in", "out"} {
			s.fetchWith("app-1", offset, s.holding(offset, "k"))
			records = append(records, Record{Topic: s.topic, Offset: offset})
			if commits(s.topic, offset) {
				s.commit("app-1", offset+1, 0)
			}
		}
	}
	return s, records
}

func TestAStuckCommitIsToldFromASlowOne(t *testing.T) {
	for name, c := range map[string]struct {
		commits func(topic string, offset int64) bool
		stuck   bool
	}{
		"each record":                  {func(string, int64) bool { return true }, false},
		"offsets are elsewhere":        {func(string, int64) bool { return false }, false},
		"by count, unevenly":           {func(topic string, n int64) bool { return topic == "out" || n%16 == 15 }, false},
		"by count, rarely":             {func(topic string, n int64) bool { return n == 19 || topic == "out" && n > 26 }, false},
		"it ends for one with a timer": {func(topic string, n int64) bool { return topic == "out" && n%3 == 0 || n == 1 || n == 4 }, true},
		"it ends for one":              {func(topic string, n int64) bool { return topic == "out" || n < 10 }, true},
		"a lookup table":               {func(topic string, _ int64) bool { return topic == "out" }, false},
		"it ends for all":              {func(_ string, n int64) bool { return n < 10 }, false},
	} {
		s, records := commitScene(t, c.commits)
		if got := s.w.AwaitCommits(records, func(time.Duration) bool { return true }); (got != nil) != c.stuck {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestALateCommitEndsTheWait(t *testing.T) {
	s, records := commitScene(t, func(topic string, n int64) bool { return topic == "out" || n < 10 })
	var waited time.Duration
	got := s.w.AwaitCommits(records, func(d time.Duration) bool {
		if waited += d; waited > 5*time.Minute {
			s.topic = "in"
			s.commit("app-1", 30, 0)
		}
		return true
	})
	if got != nil || waited < 5*time.Minute || waited > 8*time.Minute {
		t.Errorf("after %v: %+v", waited, got)
	}
}

func TestOnlySomeStrayOutputsShowAPhantomInput(t *testing.T) {
	const fault = time.Minute
	for name, c := range map[string]struct {
		content    string
		at, marker time.Duration
		want       bool
	}{
		"a marker's key":             {"handled \x00\x00\x00\x01", fault + time.Second, fault, true},
		"a heartbeat near a marker":  {"alive", fault + time.Second, fault, false},
		"an empty message":           {"paid at 2027-01-05T03:01:00Z id 10000099", fault + time.Second, 0, true},
		"the same before any fault":  {"paid at 2027-01-05T03:01:00Z id 10000099", time.Second, 0, false},
		"an aggregate of equal form": {"paid total at 2027-01-05T03:01:00Z id 10000099", fault + time.Second, 0, false},
	} {
		w := &Witness{Tap: wiretap.New()}
		if c.marker > 0 {
			w.Tap.Markers = []wiretap.Marker{{At: c.marker, Machine: "app-1"}}
		}
		if got := shop(AtLeastOnce, 1, "paid", "paid").Phantoms(w, []Effect{{At: c.at, Content: c.content}}, fault); (got != nil) != c.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAHeartbeatHidesNoPhantomInput(t *testing.T) {
	const fault = time.Minute
	strays := []Effect{{At: time.Second, Content: "alive"}, {At: fault + time.Second, Content: "paid at 2027-01-05T03:01:00Z id 10000099"}}
	if shop(AtLeastOnce, 1, "paid", "paid").Phantoms(&Witness{Tap: wiretap.New()}, strays, fault) == nil {
		t.Error("no warning")
	}
}
