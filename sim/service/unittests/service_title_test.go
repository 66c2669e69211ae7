package unittests_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

var insertOfBill = service.Request{Class: service.EachStatement, Peer: "db", Text: "INSERT INTO bills",
	Errors: []service.PeerError{{Name: "deadlock"}, {Name: "read-only", Advisory: true}}}

// busyShop returns a search whose service has nearly everything that a row of the table depends on.
func busyShop() *service.Search {
	s := shopSearch(service.WholeList, service.Shard{})
	v := &s.Map.Services[0]
	v.Writes, v.Volumes, v.WeakAcks, v.Lines = []string{"invoices", "audit"}, []string{"/data"}, []string{"orders"}, []string{"app.py:41"}
	v.Steps = append(v.Steps, faults.SyncRequest)
	v.Requests = slices.Concat(workClasses, startClasses, recoveryClasses, []string{"add-to-txn", "find-coordinator", "metadata", "list-offsets"})
	v.WritesFiles, v.CommitsSeldom, v.LogsIn, v.ListsOffsets, v.Discovers, v.ReadsNewTopics = true, true, true, true, true, true
	v.TxnCoordinator, v.Library, v.Transactions, v.TransactionMs, v.PollMs, v.MemoryLimit = "n3", javaLibrary, 2, 60_000, 300_000, 64<<20
	v.Peers[0].Requests = []service.Request{insertOfBill}
	v.Peers[1].Requests = []service.Request{service.NewCall("endpoint", "POST /charge")}
	s.Setting.Endpoint, s.Setting.MayAddPartitions, s.Setting.MayAddBrokers = "endpoint", true, true
	s.Setting.Topics[0].Unclean, s.Setting.Topics[0].Loaded = true, true
	for range 48 { // more than one scenario holds
		s.Map.Inputs = append(s.Map.Inputs, service.TimeInputs("at")...)
	}
	return s
}

// derivedNames returns those of a whole search whose handlers all run, and of enough further dense rounds to have each value.
func derivedNames(s *service.Search) (all []string) {
	seen := service.Behaviour{Guards: s.Map.Guards}
	for _, g := range seen.Guards {
		seen.Reactions = append(seen.Reactions, service.Reaction{Service: "app", Handler: true, Moment: faults.RequestFault{Text: g.Handler}})
	}
	for stage := range s.Stages() {
		for _, x := range stage.Situations {
			s.Passed(x, "", &service.Map{Behaviour: seen})
		}
		all = append(all, names(stage.Situations)...)
	}
	for range 30 {
		x, _ := s.Next()
		all = append(all, x.Name)
	}
	return all
}

// everyName returns the names of all rows, and each kind of composed name.
var everyName = sync.OnceValue(func() []string {
	plain := shopSearch(service.WholeList, service.Shard{})
	for i, r := range []service.Request{insertOfBill, {Class: "produce"}, {Class: "offset-commit"}} {
		plain.Map.Guards = append(plain.Map.Guards, service.Guard{Service: "app", Machine: "app-1", Handler: fmt.Sprint("app.py:", 50+i), Request: r})
	}
	all := derivedNames(plain)
	for _, change := range []func(*service.Search, *service.Service){
		func(*service.Search, *service.Service) {},
		func(_ *service.Search, v *service.Service) {
			v.Volumes, v.MemoryLimit, v.SharesGroups, v.Peers = nil, 0, true, nil
		},
		func(_ *service.Search, v *service.Service) {
			v.Requests, v.MemoryLimit, v.LeavesUncommitted = []string{"fetch", "produce", "offset-commit"}, 0, true
		},
		func(_ *service.Search, v *service.Service) {
			v.Writes, v.StartPeers = []string{"sums-changelog"}, []string{"snapshots"}
		},
		func(s *service.Search, v *service.Service) { v.Groups, s.Setting.MayAddPartitions = nil, false },
		func(s *service.Search, v *service.Service) {
			s.Map.Services = append(s.Map.Services, service.Service{Name: "api", Machines: []string{"api-1"}})
			s.Setting.Deployed = append(s.Setting.Deployed, service.Deployment{Service: "api", Previous: true, Rolls: true})
		},
	} {
		s := busyShop()
		change(s, &s.Map.Services[0])
		all = xslices.Union(all, names(s.Setting.Situations(s.Map, 1, false)))
	}
	for _, parent := range []string{"app: n2 is away for minutes", "together: slow links + odd records", "tombstone"} {
		handler := parent + "; POST /charge fails before the handler at app.py:50"
		all = append(all, handler, handler+" in an unusual way", handler+", and then the replica is killed", parent+"; then a handover",
			parent+"; "+service.Window{WindowKind: service.WindowKind{Service: "app"}}.Name(false),
			parent+"; "+service.Window{WindowKind: service.WindowKind{Service: "app"}, Length: clock.Second}.Name(false))
	}
	return xslices.Union(all, []string{"app: kill in a window", "app: kill in a long window", service.Situation{}.WithoutFaults().Name, "a run of the corpus",
		"together: slow links + odd records, but without these", "together: slow links + refused sends, variant 2",
		"random rounds of seed 7", "random rounds up to 1s kill app-1 for 1s; 2s kill n2 for 3s",
		"app: one replica, and connections break", "app: one replica with many partitions, and a broker is killed",
		"a timestamp that is out of order", "a timestamp that is late", "a timestamp that is ahead"})
})

func TestTitlesAreUniqueAndUseStandardTerms(t *testing.T) {
	private := regexp.MustCompile(`\b(replicas?|away|refuse[sd]?|loads?|stop(ped)?|stays|held|cut|silence|quiet|wide|effect|odd|links?|meets?|its (work|records|input|volume|restart)|a (long )?window|session($|[,;]| [^t]))\b`)
	bareBroker := regexp.MustCompile(`(^|[^r] )n\d\b`)
	named := map[string]string{}
	for _, name := range everyName() {
		title := service.Title(name)
		if private.MatchString(title) || bareBroker.MatchString(title) && !strings.HasPrefix(title, "random faults") {
			t.Errorf("%q is displayed as %q", name, title)
		}
		if other, taken := named[title]; taken {
			t.Errorf("%q and %q are both displayed as %q", name, other, title)
		}
		named[title] = name
		for _, typed := range []string{name, title, title + " (pairs)"} {
			if got := service.ParseSelection("quick," + typed).Names(); (service.Selection{typed}).HasOnlyNames() && !slices.Equal(got, []string{name}) {
				t.Errorf("%q selects %q, want %q", typed, got, name)
			}
		}
	}
}

// Each template in title_table.go must match the title of some fault scenario. Otherwise it has a typo, or the scenario was deleted.
func TestEachWordingIsUsed(t *testing.T) {
	titles, placeholder := xslices.Map(everyName(), service.Title), regexp.MustCompile(`\{\w+\}`)
	for _, wording := range inSource(t, "../title_table.go", `(?m)^\t\{".*, "(.*)"( \+ \w+)?\},$`) {
		words := placeholder.Split(wording, -1)
		hasWords := func(title string) (has bool) {
			for _, w := range words {
				if _, title, has = strings.Cut(title, w); !has {
					break
				}
			}
			return has
		}
		if !slices.ContainsFunc(titles, hasWords) {
			t.Errorf("no scenario has the title %q", wording)
		}
	}
}

func TestATitleKeepsTheUsersWords(t *testing.T) {
	for name, want := range map[string]string{
		"app: n2 is away, and then the replica is stopped":                   "app: broker n2 unavailable, then graceful shutdown",
		"app: kill after commit":                                             "app: kill after commit",
		"replica: load is away":                                              "replica: load unavailable",
		"app: db refuses SELECT 1 WHERE n2 is away":                          "app: db rejects SELECT 1 WHERE n2 is away",
		"app: db refuses SET a = {node} + odd records":                       "app: db rejects SET a = {node} + odd records",
		"app: db refuses BEGIN; SELECT 'x: clean stop'":                      "app: db rejects BEGIN; SELECT 'x: clean stop'",
		"app: it may not write to n2":                                        "app: one instance is denied writes to n2",
		"app: clean stop after call 2 to replica":                            "app: graceful shutdown after call 2 to replica",
		"app: one record is slow at away.py:3, and then the partitions move": "app: one record is slow at away.py:3, then rebalance",
	} {
		got := service.Title(name)
		if selected := (service.Selection{got}).Names()[0]; got != want || selected != name {
			t.Errorf("%q is displayed as %q, which selects %q; want %q", name, got, selected, want)
		}
	}
}

func TestANameAndItsTitleSelectTheSameRun(t *testing.T) {
	s := shopSearch(service.LikelyList, service.Shard{})
	for i, x := range s.List() {
		if r := s.Coverage.Of(x); r.Title != service.Title(x.Name) || !service.MeansSame(r.Title, x.Name) {
			t.Errorf("the result of %q has the title %q", x.Name, r.Title)
		}
		if i%10 > 0 { // each look-up lists the whole table
			continue
		}
		if got := s.Named(service.Title(x.Name), false); len(got) == 0 || got[0].Name != x.Name || got[0].Faults().String() != x.Faults().String() {
			t.Errorf("%q selects %v, want %v", service.Title(x.Name), got, x)
		}
	}
}
