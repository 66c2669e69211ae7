package program

import (
	"os"
	"testing"
	"time"

	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/testkit/faulttest"
	"trial/sim/cluster"
)

// With this argument the test binary is a service that keeps using its volume in every way that can fail.
const asVolumeUser = "use-volume"

func init() {
	for len(os.Args) == 2 && os.Args[1] == asVolumeUser {
		for _, name := range []string{"data/a", "data"} {
			_ = os.WriteFile("data/a", []byte("record"), 0o644)
			if f, err := os.Open(name); err == nil {
				_, _ = f.Sync(), f.Close()
			}
		}
		_, _, _ = os.Truncate("data/a", 1), os.Rename("data/a", "data/b"), os.Remove("data/b")
		time.Sleep(50 * time.Millisecond)
	}
}

func TestAProgramGetsEachFaultThatItsExecutorClaims(t *testing.T) {
	for _, place := range []catalog.Place{catalog.VirtualTime, catalog.RealTime} {
		t.Run(place.String(), func(t *testing.T) {
			if err := VirtualTime(); err != nil && place == catalog.VirtualTime {
				t.Skip(err)
			}
			faulttest.EachClaim(t, place, "app-1", func(t *testing.T, f faults.Fault) string { return injectIntoProgram(t, place, f) })
		})
	}
}

// injectIntoProgram returns why a fault was not injected, or "".
func injectIntoProgram(t *testing.T, place catalog.Place, f faults.Fault) string {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	live := openCalmCluster(t)
	w, err := Open(live, Config{Epoch: time.Unix(1e9, 0), RealTime: place == catalog.RealTime})
	must(err)
	defer w.Close()
	self, err := os.Executable()
	must(err)
	dir := t.TempDir()
	must(os.Mkdir(dir+"/data", 0o755))
	must(w.Add(&Service{Name: "app", Names: []string{"app-1"}, Dir: dir, Volumes: []string{"data"},
		Command: func(*Machine) ([]string, []string) { return []string{self, asVolumeUser}, nil }}))
	must(w.Run(w.Now() + 10*time.Millisecond))

	injected, why := false, "it was neither injected nor skipped"
	live.Stage().OnFault(func(s cluster.Struck) {
		if injected = s.Skipped == ""; !injected {
			why = s.Skipped
		}
	})
	if err := live.Fault(f.String()); err != nil {
		return err.Error()
	}
	if catalog.Of(f.Action).Syntax.Has(catalog.Change) { // it waits for a Kafka request, and the network applies it
		return ""
	}
	for end := w.Now() + time.Second; !injected && w.Now() < end; {
		must(w.Run(w.Now() + 50*time.Millisecond))
	}
	if injected {
		return ""
	}
	return why
}
