package reports

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
	"trial/clock"
	"trial/engine/kafka"
	"trial/sim/brokers/firstrun"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/testkit/sweep"
)

func asked(t *testing.T, e *plan.Engine) *plan.Engine {
	t.Helper()
	e, err := firstrun.Ask(e)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func runSeed(t *testing.T, seed uint64, o scenario.Options) run.Result {
	t.Helper()
	o.Scenario, o.For = cmp.Or(o.Scenario, plan.Core), cmp.Or(o.For, scenario.Rounds(2))
	p, err := scenario.Draw(seed, o)
	if err != nil {
		t.Fatal(err)
	}
	return run.Run(p, run.RunOptions{})
}

func unchanged(any) {}

// minimal is a broker with few requests in old versions, whose fetches do not wait.
func minimal(message any) {
	offered := ask.Versions{kmsg.Produce: 7, kmsg.Fetch: 6, kmsg.ListOffsets: 1, kmsg.Metadata: 2, kmsg.ApiVersions: 2, kmsg.FindCoordinator: 1,
		kmsg.JoinGroup: 2, kmsg.SyncGroup: 1, kmsg.Heartbeat: 1, kmsg.LeaveGroup: 1, kmsg.OffsetCommit: 2, kmsg.OffsetFetch: 1}
	switch m := message.(type) {
	case *kmsg.ApiVersionsResponse:
		for i := range m.ApiKeys {
			m.ApiKeys[i].MaxVersion = cmp.Or(offered[kmsg.Key(m.ApiKeys[i].ApiKey)], -1)
		}
	case *kmsg.FetchRequest:
		m.MaxWaitMillis = 0
	}
}

// picky is a broker that announces more than it accepts, and has no controller.
func picky(message any) {
	switch m := message.(type) {
	case *kafka.Config:
		m.Settings = maps.Clone(m.Settings)
		delete(m.Settings, "group.min.session.timeout.ms")
	case *kmsg.ApiVersionsResponse:
		m.ApiKeys = slices.DeleteFunc(m.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool { return k.ApiKey == int16(kmsg.DescribeQuorum) })
	case *kmsg.MetadataRequest:
		m.AllowAutoTopicCreation = true
	case *kmsg.MetadataResponse:
		m.ControllerID = -1
	case *kmsg.EndTxnResponse:
		m.ErrorCode = kerr.UnsupportedVersion.Code
	case *kmsg.CreateTopicsRequest:
		for i, c := range m.Topics[0].Configs {
			m.Topics[0].Configs[i].Name = strings.Replace(c.Name, "index.", "no.index.", 1)
		}
	}
}

func TestPlansFitTheBroker(t *testing.T) {
	for name, x := range map[string]struct {
		edit  func(any)
		notes []string
	}{
		"minimal": {minimal, []string{"lack CreateTopics", "lack InitProducerID", "topic ids", "ignores the wait of a fetch", "power failures"}},
		"picky":   {picky, []string{"EndTxn fails: UNSUPPORTED_VERSION", "no.index.interval.bytes", "creates each topic"}},
	} {
		t.Run(name, func(t *testing.T) {
			res := runSeed(t, 1, scenario.Options{Engine: asked(t, engineWith(1, plan.InISR, x.edit))})
			if res.Failed() || res.Faults == 0 || res.Activity.OffsetCommits == 0 || res.Events > 50_000 {
				t.Errorf("%s, with %d faults, %d events and %+v", res.Sentence(), res.Faults, res.Events, res.Activity)
			}
			for _, want := range x.notes {
				if notes := strings.Join(res.Notes, "\n"); !strings.Contains(notes, want) {
					t.Errorf("%q is not in:\n%s", want, notes)
				}
			}
		})
	}
}

func TestAFullBrokerLacksNothing(t *testing.T) {
	e := asked(t, engineWith(0, plan.InISR, unchanged))
	if o := e.Offer; o.Lacking != nil || o.Broken != nil || o.Configs != nil || o.Notes != nil || o.NoCluster != "" || !o.TxnV2 || !o.Epochs || o.Failover < clock.Second || o.PollEvery != 0 || o.ConsumerSession != 0 {
		t.Errorf("%+v", o)
	}
}

func TestEachScenarioFitsOrSaysWhyNot(t *testing.T) {
	all := []*plan.Engine{engineWith(1, plan.Synced, minimal), engineWith(1, plan.InISR, picky), engineWith(0, plan.InStore, unchanged),
		engineWith(0, plan.InMemory, unchanged)}
	for _, e := range all {
		e = asked(t, e)
		for _, sc := range scenario.Scenarios {
			for seed := range uint64(sweep.Runs(t, 2)) {
				p, err := scenario.Draw(seed, scenario.Options{Engine: e, Scenario: sc.Name})
				if err != nil && strings.Contains(err.Error(), "cannot run the scenario") {
					break
				}
				saved, unreadable := plan.ParsePlan(p.String())
				if err != nil || unreadable != nil || saved.String() != p.String() || strings.Contains(p.String(), "n1 | n1") {
					t.Errorf("%s, %s, seed %d: %v, %v\n%v", e.Durability, sc.Name, seed, err, unreadable, p.Faults)
					break
				}
			}
		}
	}
}

func TestABrokerThatCannotWorkSaysWhy(t *testing.T) {
	for want, edit := range map[string]func(any){
		`"localhost:9092", which clients cannot reach`: func(message any) {
			if m, ok := message.(*kmsg.MetadataResponse); ok && len(m.Brokers) > 0 {
				m.Brokers[0].Host = "localhost"
			}
		},
		"POLICY_VIOLATION (no license)": func(message any) {
			if m, ok := message.(*kmsg.ProduceResponse); ok {
				p := &m.Topics[0].Partitions[0]
				p.ErrorCode, p.ErrorMessage = kerr.PolicyViolation.Code, new("no license")
			}
		},
		"the nodes are not one cluster": func(message any) {
			if cfg, ok := message.(*kafka.Config); ok {
				cfg.Voters = cfg.Voters[cfg.NodeID-1:][:1]
			}
		},
	} {
		e, err := firstrun.Ask(engineWith(0, plan.InISR, edit))
		if err == nil {
			_, err = scenario.Draw(1, scenario.Options{Engine: e})
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestThePromiseDecidesTheVerdict(t *testing.T) {
	for _, x := range []struct {
		promise  plan.Durability
		brokers  int32
		scenario string
		want     run.Verdict
	}{
		{plan.InISR, 1, "power", run.Empty},
		{plan.InISR, 3, "power", run.Pass},
		{plan.Synced, 1, plan.Core, run.Failed},
		{plan.InQuorum, 3, plan.Core, run.Failed},
		{plan.InStore, 1, plan.Core, run.Failed},
	} {
		res := runSeed(t, 3, scenario.Options{Engine: asked(t, engineWith(x.brokers, x.promise, unchanged)), Scenario: x.scenario})
		if res.Verdict != x.want || (res.Emptied != nil) != (x.promise == plan.InStore) {
			t.Errorf("%+v: %s, with the lost disks %v", x, res.Sentence(), res.Emptied)
		}
	}
}

func TestABrokerThatSyncsSurvivesBlackouts(t *testing.T) {
	syncs := func(message any) {
		if cfg, ok := message.(*kafka.Config); ok {
			cfg.Settings = maps.Clone(cfg.Settings)
			cfg.Settings["log.flush.interval.messages"] = "1"
		}
	}
	res := runSeed(t, 2, scenario.Options{Engine: asked(t, engineWith(1, plan.Synced, syncs))})
	if res.Failed() || res.Blackouts == 0 {
		t.Errorf("%s, with %d power failures", res.Sentence(), res.Blackouts)
	}
}

func TestConsumersDoNotWaitIfTheWaitsOfPartitionsAddUp(t *testing.T) {
	var longest int32
	e := asked(t, engineWith(1, plan.InISR, func(message any) {
		if m, ok := message.(*kmsg.FetchRequest); ok && len(m.Topics) > 0 {
			m.MaxWaitMillis *= int32(len(m.Topics[0].Partitions))
			longest = max(longest, m.MaxWaitMillis)
		}
	}))
	longest = 0
	res := runSeed(t, 1, scenario.Options{Engine: e, Scenario: "calm", For: scenario.Rounds(1)})
	if res.Failed() || longest > 0 || !strings.Contains(strings.Join(res.Notes, "\n"), "left out: fetches that wait") {
		t.Errorf("%s, with a wait of %d ms and the notes %q", res.Sentence(), longest, res.Notes)
	}
}
