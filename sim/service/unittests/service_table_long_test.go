package unittests_test

import (
	"strings"
	"testing"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

func TestTheDefaultHasVolumeAndALongLifeAfterARestart(t *testing.T) {
	for _, c := range []struct {
		sample, name, want string
		change             func(*service.Setting)
	}{
		{"relay", "a burst", "burst for 5s", func(*service.Setting) {}},
		{"store", "a burst", "burst for 3s", func(*service.Setting) {}},
		{"relay", "a burst", "burst for 25s", func(s *service.Setting) { s.BurstWork = 200 }},
		{"store", "minutes of work after a restart", "kill app-1, app-2 for 1s; kill db for 1s; watch for 190s", func(*service.Setting) {}},
		{"relay", "minutes of work after a restart", "stop app-1, app-2 for 1s; watch for 190s", func(s *service.Setting) {
			s.Suspends = func(f faults.Fault) bool { return f.Action == faults.Kill }
		}},
	} {
		s := sampleSearches()[c.sample]
		c.change(s.Setting)
		x := xslices.Find(s.Selected(), func(x *service.Situation) bool { return x.Name == c.name })
		if x == nil || !x.Likely() || x.Quick() || x.Size != nil {
			t.Fatalf("%s of %s: %+v", c.name, c.sample, x)
		}
		if got := strings.Join(xslices.Map(x.Round, faults.Fault.String), "; "); got != c.want {
			t.Errorf("%s of %s is %q, want %q", c.name, c.sample, got, c.want)
		}
	}
}
