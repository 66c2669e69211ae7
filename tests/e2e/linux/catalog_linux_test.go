// Package linux_test shows that each fault which sim/linux claims reaches a real program.
package linux_test

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/linux"
	"trial/sim/testkit/faulttest"
)

// With this argument the test binary is a service that keeps reading its clock, and using its volume in every way that can fail.
const asVolumeUser = "use-volume"

func init() {
	for len(os.Args) == 2 && os.Args[1] == asVolumeUser {
		fd, err := syscall.Creat("data/a", 0o644)
		fmt.Println(time.Now().UnixMilli(), err)
		fmt.Println(syscall.Write(fd, []byte("record"))) // os.File would retry a short write
		_ = syscall.Close(fd)
		for _, name := range []string{"data/a", "data"} {
			if f, err := os.Open(name); err == nil {
				fmt.Println(f.Sync(), f.Close())
			}
		}
		fmt.Println(os.Truncate("data/a", 1), os.Rename("data/a", "data/b"), os.Remove("data/b"))
		time.Sleep(50 * time.Millisecond)
	}
}

func TestAProgramGetsEachFaultThatVirtualTimeClaims(t *testing.T) {
	if err := linux.VirtualTime(); err != nil {
		t.Skip(err)
	}
	dir := t.TempDir()
	without, _ := runWithFault(t, dir, false, "")
	if again, _ := runWithFault(t, dir, false, ""); faulttest.Unchanged(without, again) == "" {
		t.Fatal("two runs without a fault differ, so a difference shows no effect")
	}
	faulttest.EachClaim(t, catalog.VirtualTime, "app-1", func(t *testing.T, f faults.Fault) string {
		with, skipped := runWithFault(t, dir, false, f.String())
		// This program sends no Kafka requests. The network and the brokers apply the faults that need some.
		d := catalog.Of(f.Action)
		needsRequests := d.Syntax.Has(catalog.Class|catalog.Permission) || d.Harm.Has(catalog.Garbles)
		if skipped != "" || needsRequests {
			return skipped
		}
		return faulttest.Unchanged(without, with)
	})
}

// No two runs are equal in real time, so this shows only that no fault is skipped.
func TestAProgramGetsEachFaultThatRealTimeClaims(t *testing.T) {
	faulttest.EachClaim(t, catalog.RealTime, "app-1", func(t *testing.T, f faults.Fault) string {
		_, skipped := runWithFault(t, t.TempDir(), true, f.String())
		return skipped
	})
}

// runWithFault returns the trace of the cluster, with the hash of the program as its last event, and why the fault was skipped.
func runWithFault(t *testing.T, dir string, realTime bool, fault string) (trace, skipped string) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var events strings.Builder
	p, err := scenario.Draw(1, scenario.Options{Scenario: "calm", Mode: plan.Unbounded, Brokers: 1, NoClients: true})
	must(err)
	p.Faults = nil
	live, err := run.OpenLive(p, run.RunOptions{Trace: &events}, 0)
	must(err)
	must(live.Advance(clock.Instant(time.Second)))
	w, err := linux.Open(live, linux.Config{Epoch: time.Unix(1e9, 0), RealTime: realTime})
	must(err)
	defer w.Close()
	self, err := os.Executable()
	must(err)
	must(os.MkdirAll(dir+"/data", 0o755))
	must(w.Add(&linux.Service{Name: "app", Names: []string{"app-1"}, Dir: dir, Volumes: []string{"data"},
		Command: func(*linux.Machine) ([]string, []string) { return []string{self, asVolumeUser}, nil }}))
	must(w.Run(w.Now() + 10*time.Millisecond))
	live.Stage().OnFault(func(s run.Struck) { skipped += s.Skipped })
	if fault != "" {
		if err := live.Fault(fault); err != nil {
			return "", err.Error()
		}
	}
	if !realTime {
		must(w.Run(w.Now() + 900*time.Millisecond))
	}
	return fmt.Sprintf("%send n1 programs %x #0", &events, w.ProgramsHash()), skipped
}
