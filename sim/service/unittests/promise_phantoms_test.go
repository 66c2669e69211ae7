package unittests_test

import (
	"testing"
	"time"

	"trial/checks/wiretap"
	"trial/sim/service/promise"
)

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
		w := &promise.Witness{Tap: wiretap.New()}
		if c.marker > 0 {
			w.Tap.Markers = []wiretap.Marker{{At: c.marker, Machine: "app-1"}}
		}
		if got := ordersOf(promise.AtLeastOnce, 1, "paid", "paid").Phantoms(w, []promise.Effect{{At: c.at, Content: c.content}}, fault); (got != nil) != c.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAHeartbeatHidesNoPhantomInput(t *testing.T) {
	const fault = time.Minute
	strays := []promise.Effect{{At: time.Second, Content: "alive"}, {At: fault + time.Second, Content: "paid at 2027-01-05T03:01:00Z id 10000099"}}
	if ordersOf(promise.AtLeastOnce, 1, "paid", "paid").Phantoms(&promise.Witness{Tap: wiretap.New()}, strays, fault) == nil {
		t.Error("no warning")
	}
}
