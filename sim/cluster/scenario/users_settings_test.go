package scenario

import (
	"strings"
	"testing"

	"trial/checks"
	"trial/checks/liveness"
	"trial/client/workload"
	"trial/clock"
	"trial/sim/cluster/plan"
)

func TestGeneratedPlansHonourTheCallersSettings(t *testing.T) {
	set := []plan.Setting{
		{Key: plan.DefaultReplicas, Value: "2"}, {Key: plan.DefaultPartitions, Value: "5"}, {Key: "log.retention.hours", Value: "1"},
		{Key: "log.segment.bytes", Value: "2000000"}, {Key: "fetch.max.bytes", Value: "77777"},
	}
	for seed := range uint64(60) {
		p, err := Draw(seed, Options{Scenario: []string{plan.Core, plan.All}[seed%2], Set: set})
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for _, topic := range p.Topics {
			if topic.Partitions != 5 || topic.Replicas != 2 || p.Config(&topic, "retention.ms") != "" || p.Config(&topic, plan.SegmentBytes) != "" {
				t.Errorf("seed %d has the topic %+v", seed, topic)
			}
		}
		if got := p.Setting("fetch.max.bytes"); got != "77777" {
			t.Errorf("seed %d has fetch.max.bytes=%s", seed, got)
		}
	}
}

func TestLosslessPlansKeepTwoReplicas(t *testing.T) {
	for seed := range uint64(125) {
		p, err := Draw(seed, Options{Scenario: plan.Core, Mode: plan.Lossless, Set: []plan.Setting{{Key: plan.MinISR, Value: "1"}}})
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range p.Clients {
			if c.Anew != 0 && c.MinISR < 2 {
				t.Errorf("seed %d: %s may leave a partition with one replica", seed, c.Name)
			}
		}
	}
}

func TestASettingWithoutEffectChangesNothingElse(t *testing.T) {
	for seed := range uint64(150) {
		o := Options{Scenario: plan.Core}
		if seed%3 == 0 {
			o = Options{Scenario: Scenarios[int(seed/3)%len(Scenarios)].Name, Mode: GenericMode(seed)}
		}
		want, err := Draw(seed, o)
		if err != nil {
			t.Fatal(err)
		}
		o.Set = []plan.Setting{{Key: []string{"num.io.threads", "background.threads", "queued.max.requests"}[seed/3%3], Value: "7"}}
		want.Set(o.Set[0].Key, "7")
		if got, err := Draw(seed, o); err != nil || got.String() != want.String() {
			t.Fatalf("seed %d: %v; got\n%s\nwant\n%s", seed, err, got, want)
		}
	}
}

func TestClientsFitTheUsersSettings(t *testing.T) {
	set := settingsOf("cleanup.policy=compact group.min.session.timeout.ms=6000 transaction.max.timeout.ms=9000 message.max.bytes=5000 num.replica.fetchers=3")
	for seed := range uint64(100) {
		p, err := Draw(seed, Options{Scenario: plan.Core, Set: set})
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range p.ClientVersions() {
			lacksKeys := c.Role == workload.Producer && c.Spread != workload.SpreadKeys || c.Role == workload.Transactor && c.Accounts == 0
			isRefused := c.Role == workload.Worker && c.GroupSessionMs < 6000 || c.TxnTimeoutMs > 9000 || writes(c.Role) && c.BatchBytes > 5000
			if lacksKeys || isRefused || c.Role == workload.Compacter || c.Policies != 0 {
				t.Errorf("seed %d: %v %s", seed, c.Config, c.Then)
			}
		}
		if q := p.Updated(); q.Setting("num.replica.fetchers") != "3" || !p.Protects("max.message.bytes") || p.Protects("retention.ms") {
			t.Errorf("seed %d doesn't protect exactly the user's settings:\n%s", seed, p)
		}
	}
}

func TestSettingsThatCannotWorkAreRefused(t *testing.T) {
	for _, s := range settingsOf(`metadata.log.dir=/meta offsets.topic.replication.factor=9 offsets.topic.segment.bytes=1000
		broker.session.timeout.ms=120000 initial.broker.registration.timeout.ms=1000 broker.heartbeat.interval.ms=20000
		authorizer.class.name=` + plan.StandardAuthorizer) {
		if _, err := Draw(1, Options{Scenario: "groups", Set: []plan.Setting{s}}); err == nil || !strings.Contains(err.Error(), s.Key) {
			t.Errorf("%s: got %v", s.Key, err)
		}
	}
}

func TestOnlyDrawnSettingsOfAStoredPlanYield(t *testing.T) {
	const written = "plan 2\ntopic t retention.ms=5000\n"
	for text, want := range map[string]string{written: "5000", written + "drawn transaction.version t:retention.ms\n": ""} {
		p, err := plan.ParsePlan(text)
		if err != nil || p.Protects("retention.ms") {
			t.Fatalf("%q: operators must work as before; %v", text, err)
		}
		err = Override(&p, Options{Set: settingsOf("log.retention.hours=1")})
		if got := p.Config(&p.Topics[0], "retention.ms"); err != nil || got != want {
			t.Errorf("%q: got retention.ms=%s and %v, want %q", text, got, err, want)
		}
	}
}

func TestOnlyTheUsersLongWaitsExtendTheDeadlines(t *testing.T) {
	deadlines := func(seed uint64, o Options) (checks.Timeouts, liveness.Deadlines) {
		p, err := Draw(seed, o)
		if err != nil {
			t.Fatal(err)
		}
		timeouts := p.CheckerConfig().Timeouts
		return timeouts, liveness.DeadlinesAfter(0, timeouts)
	}
	for seed := range uint64(100) {
		if got, _ := deadlines(seed, Options{Scenario: []string{plan.Core, plan.All}[seed%2]}); got.Retries+got.Share != 0 {
			t.Errorf("seed %d draws a wait that the usual deadlines don't cover: %+v", seed, got)
		}
	}
	const long = clock.Instant(5 * clock.Minute)
	for _, s := range settingsOf("replica.fetch.backoff.ms=300000 replica.socket.timeout.ms=330000 controller.quorum.election.backoff.max.ms=300000") {
		if _, d := deadlines(1, Options{Scenario: plan.Core, Set: []plan.Setting{s}}); d.V4 < long || d.V5 < long {
			t.Errorf("%s outlasts the deadlines %+v", s.Key, d)
		}
	}
}
