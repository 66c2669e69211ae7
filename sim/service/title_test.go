package service

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
)

// busyShop returns a search whose service has nearly everything that a row of the table depends on.
func busyShop() *Search {
	s := shopSearch(WholeList, Shard{})
	v := &s.Map.Services[0]
	v.Writes, v.Volumes, v.WeakAcks, v.Lines = []string{"invoices", "audit"}, []string{"/data"}, []string{"orders"}, []string{"app.py:41"}
	v.Steps = append(v.Steps, faults.SyncRequest)
	v.Requests = slices.Concat(decisive, frequent, starting, afterFaults, []string{"add-to-txn", "find-coordinator", "metadata", "list-offsets"})
	v.WritesFiles, v.CommitsSeldom, v.LogsIn, v.ListsOffsets, v.Discovers, v.ReadsNewTopics = true, true, true, true, true, true
	v.TxnCoordinator, v.Library, v.Transactions, v.TransactionMs, v.PollMs, v.MemoryLimit = "n3", javaLibrary, 2, 60_000, 300_000, 64<<20
	v.Peers[0].Requests = []Request{{Class: EachStatement, Peer: "db", Text: "INSERT INTO bills", Errors: []PeerError{{Name: "deadlock"}, {Name: "read-only", Advisory: true}}}}
	v.Peers[1].Requests = []Request{NewCall("endpoint", "POST /charge")}
	s.Map.Guards = xslices.Map([]Request{v.Peers[0].Requests[0], {Class: "produce"}, {Class: "offset-commit"}}, func(r Request) Guard {
		return Guard{Service: "app", Machine: "app-1", Handler: "app.py:50", Request: r}
	})
	s.Setting.Endpoint, s.Setting.MayAddPartitions, s.Setting.MayAddBrokers = "endpoint", true, true
	s.Setting.Topics[0].Unclean, s.Setting.Topics[0].Loaded = true, true
	for range mostVaried {
		s.Map.Inputs = append(s.Map.Inputs, TimeInputs("at")...)
	}
	return s
}

// everyName returns the names of all rows, and each kind of composed name.
func everyName() (all []string) {
	for _, change := range []func(*Search, *Service){
		func(*Search, *Service) {},
		func(_ *Search, v *Service) { v.Volumes, v.MemoryLimit, v.SharesGroups, v.Peers = nil, 0, true, nil },
		func(_ *Search, v *Service) {
			v.Requests, v.MemoryLimit, v.LeavesUncommitted = []string{"fetch", "produce", "offset-commit"}, 0, true
		},
		func(_ *Search, v *Service) {
			v.Writes, v.StartPeers = []string{"sums-changelog"}, []string{"snapshots"}
		},
		func(s *Search, v *Service) { v.Groups, s.Setting.MayAddPartitions = nil, false },
		func(s *Search, v *Service) {
			s.Map.Services = append(s.Map.Services, Service{Name: "api", Machines: []string{"api-1"}})
			s.Setting.Deployed = append(s.Setting.Deployed, Deployment{Service: "api", Previous: true, Rolls: true})
		},
	} {
		s := busyShop()
		change(s, &s.Map.Services[0])
		all = xslices.Union(all, names(s.all()), names(s.atGuards(s.Map.Guards, Situation{})))
	}
	for _, d := range dimensions {
		for _, v := range d.values {
			all = append(all, denseName([]Ingredient{{Value: v.name}}))
		}
	}
	for _, parent := range []string{"app: n2 is away for minutes", "together: slow links + odd records", "tombstone"} {
		handler := parent + "; POST /charge fails before the handler at app.py:50"
		all = append(all, handler, handler+" in an unusual way", handler+endings[0].name, parent+handoverSuffix,
			parent+"; "+Window{WindowKind: WindowKind{Service: "app"}}.Name(false),
			parent+"; "+Window{WindowKind: WindowKind{Service: "app"}, Length: clock.Second}.Name(false))
	}
	return xslices.Union(all, []string{"app: " + inWindow, "app: " + inLongWindow, Situation{}.WithoutFaults().Name, "a run of the corpus",
		"together: slow links + odd records, but without these", "together: slow links + refused sends, variant 2",
		"random rounds of seed 7", "random rounds up to 1s kill app-1 for 1s; 2s kill n2 for 3s",
		"app: one replica, and connections break", "app: one replica with many partitions, and a broker is killed",
		"a timestamp that is out of order", "a timestamp that is late", "a timestamp that is ahead"})
}

func TestTitlesAreUniqueAndUseStandardTerms(t *testing.T) {
	private := regexp.MustCompile(`\b(replicas?|away|refuse[sd]?|loads?|stop(ped)?|stays|held|cut|silence|quiet|wide|effect|odd|links?|meets?|its (work|records|input|volume|restart)|a (long )?window|session($|[,;]| [^t]))\b`)
	bareBroker := regexp.MustCompile(`(^|[^r] )n\d\b`)
	named := map[string]string{}
	for _, name := range everyName() {
		title := Title(name)
		if private.MatchString(title) || bareBroker.MatchString(title) && !strings.HasPrefix(title, "random faults") {
			t.Errorf("%q is displayed as %q", name, title)
		}
		if other, taken := named[title]; taken {
			t.Errorf("%q and %q are both displayed as %q", name, other, title)
		}
		named[title] = name
		for _, typed := range []string{name, title, title + " (pairs)"} {
			if got := ParseSelection("quick," + typed).Names(); isName(typed) && !slices.Equal(got, []string{name}) {
				t.Errorf("%q selects %q, want %q", typed, got, name)
			}
		}
	}
}

// A wording that matches nothing has a typo, or its row is gone.
func TestEachWordingIsUsed(t *testing.T) {
	all := everyName()
	titles := strings.Join(xslices.Map(all, Title), "\n")
	for _, w := range slices.Concat(fixedTitles, composedTitles, patternTitles) {
		pattern := regexp.MustCompile(`\\\{\w+\\\}`).ReplaceAllString(regexp.QuoteMeta(w[toTitle]), ".*")
		if !regexp.MustCompile(pattern).MatchString(titles) {
			t.Errorf("no scenario has the title %q", w[toTitle])
		}
	}
}

func TestATitleKeepsTheUsersWords(t *testing.T) {
	for name, want := range map[string]string{
		"app: n2 is away, and then the replica is stopped":       "app: broker n2 unavailable, then graceful shutdown",
		"app: kill after commit":                                 "app: kill after commit",
		"replica: load is away":                                  "replica: load unavailable",
		"app: db refuses SELECT 1 WHERE n2 is away":              "app: db rejects SELECT 1 WHERE n2 is away",
		"app: db refuses SET a = {node} + odd records":           "app: db rejects SET a = {node} + odd records",
		"app: db refuses BEGIN; SELECT 'x: clean stop'":          "app: db rejects BEGIN; SELECT 'x: clean stop'",
		"app: it may not write to n2":                            "app: one instance is denied writes to n2",
		"app: clean stop after call 2 to replica":                "app: graceful shutdown after call 2 to replica",
		"app: one record is slow at away.py:3" + endings[2].name: "app: one record is slow at away.py:3, then rebalance",
	} {
		if got := Title(name); got != want || storedName(got) != name {
			t.Errorf("%q is displayed as %q, which selects %q; want %q", name, got, storedName(got), want)
		}
	}
}

func TestANameAndItsTitleSelectTheSameRun(t *testing.T) {
	s := shopSearch(LikelyList, Shard{})
	for i, x := range s.List() {
		if r := s.Coverage.Of(x); r.Title != Title(x.Name) || !MeansSame(r.Title, x.Name) {
			t.Errorf("the result of %q has the title %q", x.Name, r.Title)
		}
		if i%10 > 0 { // each look-up lists the whole table
			continue
		}
		if got := s.Named(Title(x.Name), false); len(got) == 0 || got[0].Name != x.Name || got[0].Faults().String() != x.Faults().String() {
			t.Errorf("%q selects %v, want %v", Title(x.Name), got, x)
		}
	}
}
