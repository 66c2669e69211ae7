package faults_test

import (
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/faults"
)

func TestAMomentOfARequestIsReadAndPrinted(t *testing.T) {
	for _, text := range []string{
		"kill app-1 after commit for 1s", "pause service 2 before send for 50s", "cut app-1 | rest after send for 3s", "stall app-1 for 3s",
		"slow app-1 > n1 by 0.2s before commit for 3s", "reset app-1 | n1 after commit", "late produce from app-1 after commit for 3s",
		"pause app-1 before call 3 to n1 for 4s", "stop app-1 after fetch for 1s", "pause app-1 before sync 2 for 1s",
	} {
		f, err := faults.ParseFault("1s " + text)
		if err != nil || f.String() != text || faults.Check(faults.Schedule{f}, []string{"n1"}, []string{"app-1"}) != nil {
			t.Errorf("%q is read as %q: %v", text, f, err)
		}
	}
	for _, text := range []string{"kill n1 after commit for 1s", "kill app-1, app-2 before send for 1s", "stall leader of t-0 for 1s"} {
		f, err := faults.ParseFault("1s " + text)
		if err == nil {
			err = faults.Check(faults.Schedule{f}, []string{"n1"}, []string{"app-1", "app-2"})
		}
		if err == nil || !strings.Contains(err.Error(), "one machine of a service") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// machines is a World whose nodes always run. It has only the methods that these tests need.
type machines struct {
	faults.World
	timers []machineTimer
	began  func(clock.Instant, string)
}

type machineTimer struct {
	at clock.Instant
	f  func()
}

func (m *machines) At(at clock.Instant, f func()) { m.timers = append(m.timers, machineTimer{at, f}) }
func (*machines) Brokers() []string               { return nil }
func (*machines) Clients() []string               { return nil }
func (*machines) Up(string) bool                  { return true }
func (*machines) Kill(string)                     {}

func (m *machines) Stall(node string, _ clock.Duration, began func(clock.Instant, string)) bool {
	if node == "program" {
		m.began = began
	}
	return node == "program"
}

func (m *machines) runTo(until clock.Instant) {
	for i := 0; i < len(m.timers); i++ {
		if timer := m.timers[i]; timer.f != nil && timer.at <= until {
			m.timers[i].f = nil
			timer.f()
		}
	}
}

func applyToMachines(t *testing.T, text string) (m *machines, in *faults.Injector, log *[]string) {
	s, err := faults.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	m, log = &machines{}, new([]string)
	return m, faults.Apply(m, s, nil, func(f faults.Fault, _ []string, skipped string, ended bool) {
		if !ended {
			*log = append(*log, strings.TrimSpace(f.At.String()+" "+f.String()+" "+f.Thread+skipped))
		}
	}), log
}

func TestAFaultWaitsForItsMoment(t *testing.T) {
	const s = clock.Instant(clock.Second)
	m, in, log := applyToMachines(t, "1s kill a after commit for 1s\n1s kill b before send for 1s\n5s kill c after send for 1s")
	in.Reached(0, "a", faults.RequestFault{When: faults.After, Kind: faults.CommitRequest})
	m.runTo(2 * s)
	in.Reached(2*s, "a", faults.RequestFault{When: faults.Before, Kind: faults.CommitRequest})
	in.Reached(2*s, "b", faults.RequestFault{When: faults.After, Kind: faults.CommitRequest})
	in.Reached(3*s, "a", faults.RequestFault{When: faults.After, Kind: faults.CommitRequest})
	if in.AwaitsRequest("a") || !in.AwaitsRequest("b") {
		t.Error("only the fault of b must still wait")
	}
	m.runTo(8 * s)
	in.Heal()
	want := []string{"3s kill a after commit for 1s", "7s kill b for 1s", "5s kill c after send for 1s its moment did not come"}
	if !slices.Equal(*log, want) || in.Injected() != 2 || in.Skipped() != 1 {
		t.Errorf("%q, want %q", *log, want)
	}
}

func TestAFaultCountsTheCallsToItsPeer(t *testing.T) {
	m, in, log := applyToMachines(t, "0s kill a before call 2 to db for 1s")
	m.runTo(0)
	for at, peer := range []string{"db", "cache", "db", "db"} {
		in.Reached(clock.Instant(clock.Ms(int64(at))), "a", faults.RequestFault{When: faults.Before, Kind: faults.CallRequest, Peer: peer})
	}
	if want := []string{"0.002s kill a before call 2 to db for 1s"}; !slices.Equal(*log, want) {
		t.Errorf("%q, want %q", *log, want)
	}
}

func TestAStallCountsWhenAThreadIsDelayed(t *testing.T) {
	const s = clock.Instant(clock.Second)
	m, in, log := applyToMachines(t, "1s stall program for 3s\n2s stall function for 3s\n9s stall program for 1s")
	m.runTo(2 * s)
	m.began(3*s, "worker")
	m.runTo(9 * s)
	in.Heal()
	if len(*log) != 3 || !strings.Contains((*log)[0], "only a program") || (*log)[1] != "3s stall program for 3s worker" || !strings.Contains((*log)[2], "was idle") {
		t.Errorf("%q", *log)
	}
}
