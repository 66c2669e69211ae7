package unittests_test

import (
	"testing"
	"time"
)

func TestAMarkerIsWrittenOnceAndLookedUpAfterTheRestart(t *testing.T) {
	const selected, inserted, again = 10, 11, 29 // seconds
	for name, c := range map[string]struct {
		lookup int64           // the record of the statement in the last delivery
		writes []time.Duration // in milliseconds
		want   string
	}{
		"a marker":                 {7, []time.Duration{11_000}, "statement:5"},
		"a database server":        {7, nil, ""},
		"a log of each delivery":   {7, []time.Duration{11_000, 29_500}, ""},
		"dropped before a lookup":  {8, []time.Duration{11_000}, ""},
		"a write after the commit": {7, []time.Duration{11_000, 30_100}, "statement:5"},
		"another record's write":   {7, []time.Duration{12_000}, ""},
	} {
		s := newCodeScene()
		s.call(selected, 4, 7, "db.execute")
		s.call(inserted, 5, 7, "db.execute")
		s.call(inserted+1, 5, 8, "db.execute")
		s.call(again, 4, c.lookup, "db.execute").At += time.Second / 2 // the commit follows within a second
		m := s.Machines["app-1"]
		for _, milliseconds := range c.writes {
			m.VolumeWrites = append(m.VolumeWrites, milliseconds*time.Millisecond)
		}
		s.Machines["app-1"] = m
		got := ""
		if f, _ := s.Marker(s.trail); f != nil {
			got = placesOf(*f)
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
