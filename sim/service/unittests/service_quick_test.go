package unittests_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/testkit/sweep"
)

// drawPlain returns a service that only reads, only writes, or does both.
func drawPlain(t *rapid.T, name string) service.Service {
	_, m := shop()
	v := m.Services[0]
	v.Name, v.Peers, v.Machines = name, nil, []string{name + "-1", name + "-2"}[:rapid.IntRange(1, 2).Draw(t, "replicas")]
	switch rapid.SampledFrom([]string{"both", "reads", "writes"}).Draw(t, "work") {
	case "reads":
		v.Writes, v.Leaders, v.Requests = nil, nil, []string{"fetch", "offset-commit"}
		v.Steps = []faults.RequestKind{faults.JoinRequest, faults.FetchRequest, faults.CommitRequest}
	case "writes":
		v.Reads, v.Groups, v.Coordinator, v.Requests, v.Steps = nil, nil, "", []string{"produce"}, []faults.RequestKind{faults.SendRequest}
	}
	v.SharesGroups = len(v.Groups) > 0
	return v
}

func TestADependencyAddsToTheQuickListAndDisplacesNothing(t *testing.T) {
	const quickLength = 10
	sweep.Checks(t, 10)
	rapid.Check(t, func(t *rapid.T) {
		s, m := shop(service.AllFaults)
		deployed := s.Deployed
		s.Deployed, m.Services[0] = nil, drawPlain(t, "app")
		quick := func() []string { return names(xslices.Filter(s.Situations(m, 1, false), service.Situation.Quick)) }
		before := quick()
		if len(before) != quickLength {
			t.Fatalf("the core is %q", before)
		}
		kinds := rapid.SampledFrom([]string{"server", "endpoint", "database", "volume", "release", "service"})
		for i, kind := range rapid.SliceOfN(kinds, 1, 4).Draw(t, "additions") {
			v, name := &m.Services[rapid.IntRange(0, len(m.Services)-1).Draw(t, "owner")], fmt.Sprint(kind, i)
			switch kind {
			case "server":
				s.Dependencies = append(s.Dependencies, name)
				v.Peers = slices.Insert(v.Peers, 0, service.Peer{Name: name, Calls: 2, Requests: []service.Request{service.NewCall(name, "GET /a"), service.NewCall(name, "POST /b")}})
			case "endpoint":
				v.Peers = append(v.Peers, service.Peer{Name: name, Calls: 1, Refuses: true})
			case "database":
				v.Transactions = 2
			case "volume":
				v.Volumes, v.WritesFiles, v.Steps = []string{"data"}, true, append(v.Steps, faults.SyncRequest)
			case "release":
				s.Deployed = deployed
			case "service":
				m.Services = slices.Insert(m.Services, 0, drawPlain(t, name))
				s.Machines = append(s.Machines, m.Services[0].Machines...)
			}
			after := quick()
			lost, added := xslices.Filter(before, func(name string) bool { return !slices.Contains(after, name) }), len(after)-len(before)
			if len(lost) > 0 || added > quickLength || added == 0 && i == 0 && kind != "database" {
				t.Fatalf("%s adds %d situations, and displaces %q", name, added, lost)
			}
			before = after
		}
	})
}
