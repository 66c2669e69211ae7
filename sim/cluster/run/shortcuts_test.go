package run

import (
	"reflect"
	"strings"
	"testing"

	"trial/client"
	"trial/clock"
	"trial/sim/cluster/world"
)

// idle starts a cluster with a group consumer, in which nothing but fetches and heartbeats happens between the calls of the test.
// With an even seed, the controller also writes its no-op records.
func idle(t *testing.T, seed uint64, o RunOptions) *Stage {
	p := still(t, "t")
	p.Seed, p.Inspect, p.Buggify = seed, true, false
	if seed%2 == 1 {
		p.Set("metadata.max.idle.interval.ms", "0")
	}
	s := Open(p, o)
	TapClients(s)
	ok(t, s.AwaitReady(clock.Minute))
	_, err := s.GroupConsumer("reader", "g", []string{"t"})
	ok(t, err)
	ok(t, s.RunFor(20*clock.Second))
	return s
}

func TestShortcutsForIdleTimeChangeNoRun(t *testing.T) {
	for seed, fault := range []string{"kill leader of t-0 for 2s", "pause controller for 5s", "cut n1 | n2, n3 for 12s"} {
		play := func(o RunOptions) (*Stage, Result) {
			s := idle(t, uint64(seed), o)
			writer, err := s.Producer("writer")
			ok(t, err)
			ok(t, s.Fault(fault))
			for range 3 {
				writer.Send("t", client.AnyPartition, nil, []byte("v"))
				ok(t, s.RunFor(15*clock.Second))
			}
			return s, s.Finish()
		}
		fast, got := play(RunOptions{})
		slow, want := play(RunOptions{noShortcuts: true})
		if want.Failed() || want.Delivered == 0 || got.Hash != want.Hash || got.Sentence() != want.Sentence() {
			t.Errorf("%s: %#x %s, without shortcuts %#x %s", fault, got.Hash, got.Sentence(), want.Hash, want.Sentence())
		}
		a, b := TapOf(fast), TapOf(slow)
		if !reflect.DeepEqual(a.History.Events, b.History.Events) || !reflect.DeepEqual(a.UseOf("reader"), b.UseOf("reader")) || !reflect.DeepEqual(a.Errors(), b.Errors()) {
			t.Errorf("%s: the tap has seen something else without shortcuts", fault)
		}
	}
}

func TestAParkedBrokerIsStillInspected(t *testing.T) {
	s := idle(t, 1, RunOptions{})
	Park(s, 0)
	ok(t, s.RunFor(5*clock.Second))
	world.BrokerOf(s.run.Cluster, 2).Image().Topic("t").Partition(0).Replicas = nil
	if err := s.RunFor(5 * clock.Second); err == nil || !strings.Contains(err.Error(), "t-0: the registration") {
		t.Errorf("the damage gave %v", err)
	}
}
