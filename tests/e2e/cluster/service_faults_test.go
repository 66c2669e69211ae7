package cluster_test

import (
	"slices"
	"testing"

	"trial/engine"
	"trial/faults"
	"trial/sim/cluster"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/world"
	"trial/sim/service"
)

// DrawInto only adds faults. They name services, and are about as many as the other faults.
func TestFaultsForServicesAreAdded(t *testing.T) {
	ofServices, others := 0, 0
	seen := map[faults.Action]int{}
	together, withBroker, long := 0, 0, 0
	for seed := range uint64(200) {
		o := cluster.Options{Mode: scenario.GenericMode(seed), NoClients: true}
		was, err := cluster.Draw(seed, o)
		if err != nil {
			t.Fatal(err)
		}
		p := was
		p.Faults = slices.Clone(was.Faults)
		service.DrawInto(&p, service.AllFaults)
		p.Faults = slices.DeleteFunc(p.Faults, func(f faults.Fault) bool {
			ts := slices.Concat(f.Left, f.Right)
			isService := func(x faults.Target) bool { return x.Node == faults.Service }
			if !slices.ContainsFunc(ts, isService) {
				return false
			}
			ofServices++
			seen[f.Action]++
			switch {
			case len(f.Left) == 2 && isService(f.Left[1]):
				together++
			case len(f.Left) == 2:
				withBroker++
			}
			if f.For.Ms() > 45_000 {
				long++
			}
			return true
		})
		for _, f := range p.Faults {
			if f.Timer.Class == "" && f.After.Kind != faults.Retried { // the others wait for a timer or a request, and are often skipped
				others++
			}
		}
		if p.String() != was.String() {
			t.Fatalf("seed %d: DrawInto changed other parts of the plan:\n%s\ninstead of\n%s", seed, &p, &was)
		}
	}
	if ofServices < others/2 || ofServices > 2*others {
		t.Errorf("%d faults for services and %d others", ofServices, others)
	}
	for _, a := range []faults.Action{faults.Kill, faults.Stop, faults.Pause, faults.Cut, faults.Reset} {
		if seen[a] < 50 {
			t.Errorf("%d faults of 200 plans are %s", seen[a], a)
		}
	}
	if together < 50 || withBroker < 50 || long < 10 {
		t.Errorf("%d faults of two services, %d of a service and a broker, %d pauses above 45 s", together, withBroker, long)
	}
}

// A fault finds the machines of services among the guests.
func TestServicesAreGuests(t *testing.T) {
	p, err := cluster.Draw(1, cluster.Options{Scenario: "calm", NoClients: true})
	if err != nil {
		t.Fatal(err)
	}
	live, err := run.OpenLive(p, cluster.RunOptions{}, 1_700_000_000_000,
		world.Guest{Name: "app", Program: &idle{}}, world.Guest{Name: "pay-2", Program: &idle{}, Service: true}, world.Guest{Name: "pay-1", Program: &idle{}, Service: true})
	if err != nil {
		t.Fatal(err)
	}
	for target, want := range map[string]string{"service 1": "pay-1", "service 2": "pay-2", "service 3": "pay-1"} {
		if got, err := live.Resolve(target); got != want || err != nil {
			t.Errorf("%s is %q, %v; want %s", target, got, err, want)
		}
	}
}

// idle is a guest that does nothing.
type idle struct{ engine.Program }

func (*idle) Boot(engine.Host) {}
