package unittests_test

import (
	"regexp"
	"slices"
	"testing"

	"trial/faults"
	"trial/faults/catalog"
	"trial/sim/service"
)

func clusterSearch(volumes ...string) *service.Search {
	store := service.Service{Name: "db", Machines: []string{"db-1", "db-2", "db-3", "db-4", "db-5"}, Cluster: true, Volumes: volumes}
	client := service.Service{Name: "client", Machines: []string{"client-1"}, OnlyClient: true, Peers: []service.Peer{{Name: "db-1", Calls: 1}}}
	m := &service.Map{Services: []service.Service{store, client}, WithoutKafka: true}
	s := &service.Setting{Machines: slices.Concat(store.Machines, client.Machines), Brokers: 3, Controller: true, Kinds: []string{service.AllFaults}}
	return &service.Search{Seed: 1, Selection: service.Selection{service.WholeList}, Map: m, Setting: s.For(m)}
}

func TestClusterFaultsSpareBrokersClientsAndTheLastCopy(t *testing.T) {
	outside := regexp.MustCompile(`\bn\d|rest|leader|controller|client`)
	for _, volumes := range [][]string{nil, {"data"}} {
		s := clusterSearch(volumes...)
		listed, drawn := service.Round{}, slices.Concat(s.Setting.Draw(1, 300)...)
		for _, x := range s.Selected() {
			listed = append(listed, x.Round...)
		}
		for _, all := range []service.Round{listed, drawn} {
			endsAll := false
			for _, f := range all {
				if outside.MatchString(f.String()) || slices.ContainsFunc(f.Left, func(n faults.Target) bool { return slices.Contains(f.Right, n) }) {
					t.Errorf("generated %v", f)
				}
				endsAll = endsAll || len(f.Left) > 1 && catalog.Of(f.Action).EndsProcess()
			}
			if endsAll != (volumes != nil) {
				t.Errorf("with the volumes %v, several instances end at once: %v", volumes, endsAll)
			}
		}
	}
}

func TestEachInstanceOfAClusterIsIsolatedByDefault(t *testing.T) {
	s := clusterSearch()
	s.Selection = service.Selection{service.LikelyList}
	for _, name := range s.Map.Services[0].Machines {
		isolates := func(x service.Situation) bool {
			f := x.Round[0]
			return f.Action == faults.Cut && !f.OneWay && len(f.Right) == 4 && f.Left[0].Node == name && s.Selection.Since(x) == 4
		}
		if !slices.ContainsFunc(s.Selected(), isolates) {
			t.Errorf("no new scenario isolates %s", name)
		}
	}
}
