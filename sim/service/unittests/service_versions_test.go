package unittests_test

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/faults"
	"trial/sim/service"
)

// versionsFile has a line for each scenario of the samples, and a column for each released version. A cell has the shortest list with
// the scenario and a digest of its faults, as in quick/5c1e, or else a dash.
const versionsFile = "testdata/versions.txt"

// sampleSearches returns searches of typical services. Don't change them, or the columns of earlier releases become useless.
func sampleSearches() map[string]*service.Search {
	sample := func(list string, change func(*service.Search, *service.Service)) *service.Search {
		app := service.Service{Name: "app", Machines: []string{"app-1", "app-2"}, Reads: []string{"orders"}, Writes: []string{"invoices"},
			Timeouts: service.Timeouts{SessionMs: 45_000, DeliveryMs: 120_000}, Groups: []string{"g"}, SharesGroups: true, Coordinator: "n1", Leaders: []string{"n1", "n2"},
			Steps:    []faults.RequestKind{faults.JoinRequest, faults.FetchRequest, faults.SendRequest, faults.CommitRequest},
			Requests: []string{"fetch", "produce", "offset-commit", "offset-fetch", "join-group", "sync-group", "heartbeat", "metadata", "find-coordinator"}}
		s := &service.Search{Seed: 1, Selection: service.Selection{list}, Map: &service.Map{Services: []service.Service{app}, Events: service.Events()},
			Setting: &service.Setting{Machines: app.Machines, Topics: []service.Topic{{Name: "orders", Partitions: 4, Loaded: true}}, Brokers: 3, Kinds: []string{service.AllFaults}}}
		s.Setting.OpenPartitions, s.Setting.OpenReplicas = true, []string{"app"}
		s.Setting.MayAddBrokers, s.Setting.MayAddPartitions = true, true
		change(s, &s.Map.Services[0])
		return s
	}
	endpoint := service.Peer{Name: "endpoint", Calls: 1, Refuses: true}
	return map[string]*service.Search{
		"relay": sample(service.LikelyList, func(*service.Search, *service.Service) {}),
		"caller": sample(service.LikelyList, func(s *service.Search, v *service.Service) {
			v.Library = "librdkafka"
			v.Writes, v.Leaders, v.Peers, v.CommitsSeldom, s.Setting.Endpoint = nil, nil, []service.Peer{endpoint}, true, "endpoint"
			v.Steps, v.Requests = slices.Delete(v.Steps, 2, 3), slices.Delete(v.Requests, 1, 2)
		}),
		"store": sample(service.WholeList, func(s *service.Search, v *service.Service) {
			v.Peers, v.Volumes, v.WritesFiles, v.ListsOffsets, v.Transactions, v.PollMs = []service.Peer{{Name: "db", Calls: 2}}, []string{"/data"}, true, true, 2, 300_000
			v.Steps, v.Requests, s.Setting.Dependencies = append(v.Steps, faults.SyncRequest), append(v.Requests, "list-offsets", "leave-group"), []string{"db"}
		}),
	}
}

// sampleScenarios returns the scenarios of the samples, by the keys of their lines.
func sampleScenarios() map[string]service.Situation {
	all := map[string]service.Situation{}
	for name, s := range sampleSearches() {
		for _, x := range s.Selected() {
			all[name+" "+x.Name] = x
		}
	}
	return all
}

func cellOf(x service.Situation) string {
	list := service.WholeList
	if x.Quick() {
		list = service.QuickList
	} else if x.Likely() {
		list = service.LikelyList
	}
	return fmt.Sprintf("%s/%.2x", list, sha256.Sum256([]byte(x.Faults().String())))
}

func TestEachScenarioKnowsItsVersion(t *testing.T) {
	lists := []string{service.QuickList, service.LikelyList, service.WholeList}
	today := sampleScenarios()
	released := releasedCells(t, today)
	for _, key := range slices.Sorted(maps.Keys(today)) {
		x := today[key]
		shortest, digest, _ := strings.Cut(cellOf(x), "/")
		for _, list := range lists[slices.Index(lists, shortest):] {
			if list == service.WholeList && !strings.HasPrefix(key, "store ") {
				continue
			}
			want := 1
			if pausesItsService(x) { // no digest shows this change
				want = 2
			}
			for i, cell := range released[key] {
				was, wasDigest, _ := strings.Cut(cell, "/")
				if wasDigest != digest || slices.Index(lists, was) > slices.Index(lists, list) {
					want = i + 2
				}
			}
			// A row of additions holds for all services, so it may be later than this sample needs, if another sample needs that.
			if got := (service.Selection{list}).Since(x); got > service.Version {
				t.Errorf("%q is from version %d, so raise Version", key, got)
			} else if got < want {
				t.Errorf("%q is in the list %s, with these faults, since version %d and not %d; add it to additions in versions.go", key, list, want, got)
			} else if got > want && !isNewInAnotherSample(today, released, x.Name, got) {
				t.Errorf("%q is in the list %s since version %d and not %d, so baselines would hide new bugs there", key, list, want, got)
			}
		}
	}
}

func pausesItsService(x service.Situation) bool {
	return slices.ContainsFunc(x.Round, func(f faults.Fault) bool {
		return f.Action == faults.Pause && x.Service != "" && strings.HasPrefix(f.Left[0].Node, x.Service)
	})
}

func isNewInAnotherSample(today map[string]service.Situation, released map[string][]string, name string, version int) bool {
	for key, x := range today {
		if x.Name == name && released[key][version-2] != cellOf(x) {
			return true
		}
	}
	return false
}

// releasedCells reads versionsFile. With UPDATE_GOLDEN it first adds the column of the newest version that has a stored baseline.
func releasedCells(t *testing.T, today map[string]service.Situation) map[string][]string {
	const unversioned = 2 // versions that wrote no number
	stored, _ := filepath.Glob("../../../tests/e2e/simrun/testdata/stored/baselines/version-*")
	newest := unversioned + len(stored)
	text, err := os.ReadFile(versionsFile)
	if err != nil {
		t.Fatal(err)
	}
	cells, columns := map[string][]string{}, 0
	for line := range strings.Lines(string(text)) {
		own, key, _ := strings.Cut(strings.TrimSpace(line), " | ")
		cells[key] = strings.Fields(own)
		columns = len(cells[key])
	}
	for key := range today {
		if cells[key] == nil {
			cells[key] = slices.Repeat([]string{"-"}, columns)
		}
	}
	if columns >= newest {
		return cells
	} else if os.Getenv("UPDATE_GOLDEN") == "" {
		t.Fatalf("%s lacks version %d; run this test with UPDATE_GOLDEN=1", versionsFile, newest)
	}
	text = nil
	for _, key := range slices.Sorted(maps.Keys(cells)) {
		cell := "-"
		if x, exists := today[key]; exists {
			cell = cellOf(x)
		}
		cells[key] = append(cells[key], cell)
		text = fmt.Appendln(text, strings.Join(cells[key], " "), "|", key)
	}
	if err := os.WriteFile(versionsFile, text, 0o666); err != nil {
		t.Fatal(err)
	}
	return cells
}
