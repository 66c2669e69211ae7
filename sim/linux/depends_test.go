package linux

import (
	"testing"
	"time"
)

// The dependency listens after 2 s, is checked after 4 s, and ends after 6 s.
func TestAServiceWaitsForItsCondition(t *testing.T) {
	for name, c := range map[string]struct {
		need        Need
		check, exit int
		start       float64 // at the earliest; below 0 for never
	}{
		"started":             {Need{Condition: HasStarted}, 1, 1, 0},
		"ready":               {Need{Condition: IsReady}, 1, 1, 2},
		"healthy":             {Need{Condition: IsHealthy}, 0, 1, 4},
		"unhealthy":           {Need{Condition: IsHealthy}, 1, 0, -1},
		"unhealthy, optional": {Need{Condition: IsHealthy, Optional: true}, 1, 0, 4},
		"completed":           {Need{Condition: HasSucceeded}, 0, 0, 6},
		"failed":              {Need{Condition: HasSucceeded}, 0, 1, -1},
		"failed, optional":    {Need{Condition: HasSucceeded, Optional: true}, 0, 1, 6},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeWorld(t)
			w.programs["check"] = exitsWith(c.check)
			w.programs["db"] = func(p *fakeProcess) {
				p.after(2, func() { p.c.listening = true })
				p.exit(6, c.exit)
			}
			db, _ := w.start(&Service{Name: "db", Port: 1, Restart: Never, HealthCommand: fakeCommand("check"), Health: HealthCheck{Interval: 4 * time.Second, Retries: 1}})
			c.need.Service = db.Service
			app, computer := w.start(&Service{Name: "app", After: []Need{c.need}})
			w.until(10)
			switch starts := computer.starts("app"); {
			case c.start < 0 && (len(starts) > 0 || !app.Failed() || app.Awaited().FailedAt() != db):
				t.Errorf("it has started at %v, and has failed: %v", starts, app.Failed())
			case c.start >= 0 && (len(starts) != 1 || starts[0] < c.start || starts[0] > c.start+1 || app.Awaited() != nil):
				t.Errorf("it has started at %v, want %v", starts, c.start)
			}
		})
	}
}

func TestOnlyTheFirstStartWaitsAndSyncs(t *testing.T) {
	w := newFakeWorld(t)
	db, dbComputer := w.start(&Service{Name: "db", Port: 1})
	_, appComputer := w.start(&Service{Name: "app", After: []Need{{Service: db.Service}}})
	w.until(1)
	if dbComputer.syncs > 0 {
		t.Error("the dependency is synced before it is ready")
	}
	dbComputer.listening = true
	w.until(3)
	w.fault("kill db for 5s")
	w.fault("kill app for 1s")
	w.until(9)
	dbComputer.listening = true
	w.until(12)
	if starts := appComputer.starts("app"); len(starts) != 2 || starts[1] > 5 || !db.Ready() {
		t.Errorf("app has started at %v; db is ready: %v", starts, db.Ready())
	}
	if dbComputer.syncs != 1 || appComputer.syncs != 0 {
		t.Errorf("%d syncs of the dependency, and %d of the service on trial", dbComputer.syncs, appComputer.syncs)
	}
}
