package unittests_test

import (
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

func shop(kinds ...string) (*service.Setting, *service.Map) {
	app := service.Service{Name: "app", Machines: []string{"app-1", "app-2"}, Reads: []string{"orders"}, Writes: []string{"invoices"}, Timeouts: service.Timeouts{SessionMs: 10_000, DeliveryMs: 300_000},
		Groups: []string{"g"}, Coordinator: "n1", Leaders: []string{"n1", "n2"},
		Steps:    []faults.RequestKind{faults.JoinRequest, faults.FetchRequest, faults.SendRequest, faults.CommitRequest},
		Requests: []string{"fetch", "produce", "offset-commit"}, Peers: []service.Peer{{Name: "db", Calls: 3}, {Name: "endpoint", Calls: 1, Refuses: true}}}
	return &service.Setting{Machines: app.Machines, Dependencies: []string{"db"}, Topics: []service.Topic{{Name: "orders", Partitions: 4}}, Brokers: 3, Kinds: kinds, OpenPartitions: true,
			Deployed: []service.Deployment{{Service: "app", Previous: true, Rolls: true, Liveness: 31 * clock.Second}}},
		&service.Map{Services: []service.Service{app}, Events: service.Events()}
}

func names(list []service.Situation) []string {
	return xslices.Map(list, func(s service.Situation) string { return s.Name })
}

func hasShape(x service.Situation) bool { return slices.ContainsFunc(x.Round, service.IsShape) }

func TestSituationsAreReadAsTheyArePrinted(t *testing.T) {
	s, m := shop(service.AllFaults)
	for _, x := range s.Situations(m, 1, false) {
		read := parse(t, x.Round.String())[0]
		most := 4
		if hasShape(x) { // two of these events only set the numbers of partitions and replicas
			most = 7
		}
		if read.String() != x.Round.String() || len(read)-xslices.Count(read, faults.Fault.RefusesClient) > most {
			t.Errorf("%s: %v is read as %v", x.Name, x.Round, read)
		}
		if err := faults.Check(faults.Schedule(read), []string{"n1", "n2", "n3"}, []string{"app-1", "app-2", "db", "endpoint", "app"}); err != nil {
			t.Errorf("%s: %v", x.Name, err)
		}
	}
}

func TestTheShortListHasEveryFamilyAndComesFirst(t *testing.T) {
	s, m := shop(service.AllFaults)
	all := s.Situations(m, 1, false)
	short := xslices.Filter(all, service.Situation.Likely)
	for _, f := range service.Families {
		if f != service.Dense && !slices.ContainsFunc(short, func(s service.Situation) bool { return s.Family == f || f == service.Shapes && hasShape(s) }) {
			t.Errorf("the short list lacks %s", f)
		}
	}
	if !slices.Equal(names(short), names(all[:len(short)])) || len(short) > 120 || len(short) == len(all) {
		t.Errorf("%d of %d situations are likely, or they are not the first", len(short), len(all))
	}
	if other := s.Situations(m, 2, false); !slices.Equal(names(other), names(all)) || other[0].Round.String() == all[0].Round.String() {
		t.Error("another seed must have the same situations at other times")
	}
}

func TestSituationsFollowTheMap(t *testing.T) {
	for name, c := range map[string]struct {
		change     func(*service.Setting, *service.Map)
		has, lacks string
	}{
		"each call for a record": {func(*service.Setting, *service.Map) {}, "before call 3 to db for 4s", "call 4"},
		"the session":            {func(*service.Setting, *service.Map) {}, "before commit for 18s", "for 53s"},
		"Java's timeout": {func(_ *service.Setting, m *service.Map) {
			m.Services[0].DeliveryMs = service.DeliveryTimeout("apache-kafka-java").Ms()
		}, "| n1 for 128s", "for 308s"},
		"no records are sent": {func(_ *service.Setting, m *service.Map) { m.Services[0].Steps = m.Services[0].Steps[:2] }, "after fetch", "send"},
		"one replica":         {func(_ *service.Setting, m *service.Map) { m.Services[0].Machines = []string{"app-1"} }, "burst", "app-2"},
		"a spared database":   {func(s *service.Setting, _ *service.Map) { s.Dependencies, s.Spared = nil, []string{"db"} }, "| endpoint", "| db"},
		"a spared service":    {func(s *service.Setting, _ *service.Map) { s.Machines = nil }, "kill leader", "app-"},
		"a load with an end":  {func(_ *service.Setting, m *service.Map) { m.Events = []faults.Action{service.Silence} }, "silence", "burst"},
		"unclean elections":   {func(s *service.Setting, _ *service.Map) { s.Topics[0].Unclean = true }, "hold replication-answer from n2", "replication-answer from n1"},
		"a changelog of Quix": {func(_ *service.Setting, m *service.Map) { m.Services[0].Writes = []string{"changelog__g--sums"} }, "add-replica app", "add-partitions"},
		"a changelog":         {func(_ *service.Setting, m *service.Map) { m.Services[0].Writes = []string{"g-sums-changelog"} }, "add-replica app", "add-partitions"},
		"another engine": {func(s *service.Setting, _ *service.Map) {
			s.Possible = func(f faults.Fault) bool { return f.Action != faults.Hold }
		}, "cut", "hold"},
		"only deployments":        {func(s *service.Setting, _ *service.Map) { s.Kinds = []string{service.Deployments} }, "stop db", "kill"},
		"commits without a group": {func(_ *service.Setting, m *service.Map) { m.Services[0].Groups = nil }, "fast-forward by 561600s", "add-replica"},
		"no jumps":                {func(_ *service.Setting, m *service.Map) { m.Events = []faults.Action{service.Silence} }, "clockahead db", "fast-forward"},
		"only crashes":            {func(s *service.Setting, _ *service.Map) { s.Kinds = []string{service.Crashes} }, "power", "leader"},
	} {
		s, m := shop(service.AllFaults)
		c.change(s, m)
		text := service.Schedule(xslices.Map(s.Situations(m, 1, false), func(x service.Situation) service.Round { return x.Round })).String()
		if !strings.Contains(text, c.has) || strings.Contains(text, c.lacks) {
			t.Errorf("%s: the situations must have %q and lack %q:\n%s", name, c.has, c.lacks, text)
		}
	}
}

func TestAWrongEventGetsAnExample(t *testing.T) {
	for line, want := range map[string]string{
		"1s add-replica": "2s add-replica app", "1s fast-forward for 1m": "2s fast-forward by 192h for 2m", "1s month-end by 1h": "2s month-end for 2m",
		"1s month-end for 5s": "at least 20s", "1s fast-forward by 9999h for 1m": "at most 2160h",
		"1s burst": "2s burst for 3s", "1s tombstone for 1s": "as in: 2s tombstone", "soon silence for 1s": "2s silence for 3s", "1s burst for 10m": "at most 100s",
	} {
		if _, err := service.ParseEntry(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
}
