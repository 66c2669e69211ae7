package cluster_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/cluster/compare"
	"trial/sim/cluster/plan"
)

// twoWorkers is a plan in which an exactly-once group copies 100 records.
func twoWorkers(t *testing.T, settings, faults string) plan.Plan {
	t.Helper()
	worker := " worker topics=2 partitions=2 output=1 group=1 group.session.ms=6000 promise=exactly-once txn.timeout.ms=30000 request.ms=15000 " + settings
	p, err := plan.ParsePlan(comparedCluster + `set offsets.topic.num.partitions=1
set transaction.state.log.num.partitions=1
set transaction.abort.timed.out.transaction.cleanup.interval.ms=1000
set group.consumer.min.session.timeout.ms=6000
set group.consumer.session.timeout.ms=6000
set group.consumer.min.heartbeat.interval.ms=1000
set group.consumer.heartbeat.interval.ms=1000
topic t partitions=2 replicas=3 assignment=1:2:3
topic u replicas=3 assignment=1:2:3
topic __consumer_offsets replicas=3 assignment=2:3:1 cleanup.policy=compact
topic __transaction_state replicas=3 assignment=3:1:2 cleanup.policy=compact
do 1s producer input topic=t rate=4 records=100 partitioner.class=RoundRobinPartitioner
client c1` + worker + " txn.id=1\nclient c2" + worker + " txn.id=2\nfaults\n" + faults)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestAPlantedDifferenceInAGroupOrATransactionIsFound(t *testing.T) {
	t.Parallel()
	const zombie = "after 12s, after 1 txn-offsets message of c2: pause c2 for 12s"
	longSession := func(p *plan.Plan) { p.Set("group.consumer.session.timeout.ms", "20000") }
	for name, c := range map[string]struct {
		settings, faults string
		change           func(*plan.Plan)
		want             []compare.Kind
	}{
		"another seed":    {"", zombie, func(p *plan.Plan) { p.Seed++ }, nil},
		"no eviction":     {"protocol=consumer", "12s pause c2 for 12s", longSession, []compare.Kind{compare.Generations, compare.Evictions}},
		"a late eviction": {"protocol=consumer", "12s kill c2 for 27s", longSession, []compare.Kind{compare.Generations, compare.Unowned}},
		"a timeout":       {"", zombie, func(p *plan.Plan) { p.Clients[1].TxnTimeoutMs = 4000 }, []compare.Kind{compare.Fencing}},
		"lost input":      {"", "", func(p *plan.Plan) { p.Actions[0].With[2].Value = "99" }, []compare.Kind{compare.Offsets, compare.Outcomes}},
	} {
		p, other := twoWorkers(t, c.settings, c.faults), twoWorkers(t, c.settings, c.faults)
		c.change(&other)
		list := compare.Differences(&p, compare.Run{Engine: "a", Observed: observe(t, p)}, compare.Run{Engine: "b", Observed: observe(t, other)})
		got := xslices.Map(list, func(d compare.Difference) compare.Kind { return d.Kind })
		if (got == nil) != (c.want == nil) || slices.ContainsFunc(c.want, func(k compare.Kind) bool { return !slices.Contains(got, k) }) {
			t.Errorf("%s: %v, want %v", name, list, c.want)
		}
	}
}

func TestGroupsTransactionsAndErrorsAreObserved(t *testing.T) {
	t.Parallel()
	p := twoWorkers(t, "aborts=3", "12s stop n2 for 5s")
	o := observe(t, p)
	if first := o.Partition("__consumer_offsets-0").States[0]; !slices.Equal(first.Replicas, []int32{2, 3, 1}) {
		t.Errorf("the coordinator's partition begins as %+v", first)
	}
	g := o.Groups[0]
	if i := xslices.LastIndex(g.Generations, func(x compare.Generation) bool { return x.Ms < p.For.Ms() }); g.Offsets != 100 || !maps.Equal(g.Generations[i].Members, map[string]int{"c1": 1, "c2": 1}) {
		t.Errorf("%+v", g)
	}
	for _, x := range o.Transactors {
		if x.Committed.Visible != 50 || x.Committed.Records != 50 || x.Aborted.Records == 0 || x.Aborted.Visible != 0 {
			t.Errorf("%+v", x)
		}
	}
	leaks := *o
	leaks.Transactors = slices.Clone(o.Transactors)
	leaks.Transactors[0].Aborted.Visible, leaks.Transactors[0].Committed.Visible = 1, 49
	if list := compare.Differences(&p, compare.Run{Engine: "a", Observed: o}, compare.Run{Engine: "b", Observed: &leaks}); len(list) != 1 || list[0].Kind != compare.Outcomes {
		t.Errorf("an aborted record is visible in place of a committed one: %v", list)
	}
	only := compare.OnlyErrors(o.Errors, observe(t, twoWorkers(t, "aborts=3", "")).Errors)
	if !slices.ContainsFunc(only, func(name string) bool { return strings.HasSuffix(name, " NOT_COORDINATOR") }) || slices.Contains(only, "JoinGroup MEMBER_ID_REQUIRED") {
		t.Errorf("errors only with the failover: %q", only)
	}
}
