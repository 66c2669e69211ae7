package reports

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/faults"
	"trial/sim/brokers/firstrun"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/world"
)

func runSmall(t *testing.T, e *plan.Engine, o run.RunOptions) run.Result {
	t.Helper()
	p, err := plan.ParsePlan(`plan 1
for 7s
brokers 1
net latency=1ms bytes.per.ms=100000 tcp.timeout=10s
disk sync=2ms bytes.per.ms=500000
topic t partitions=1 replicas=1
client c1 producer partitions=1 rate=4
faults
5s pause n1 for 1s
`)
	if err != nil {
		t.Fatal(err)
	}
	p.SetEngine(e)
	return run.Run(p, o)
}

func TestABrokerChoosesItsAddress(t *testing.T) {
	e := engineWith(1, plan.InISR, on(func(m *kmsg.MetadataResponse) {
		for i := range m.Brokers {
			m.Brokers[i].Host, m.Brokers[i].Port = "10.0.0.1", 9093
		}
	}))
	_, err := firstrun.Ask(e)
	if err == nil || !strings.Contains(err.Error(), "write port: 9093") {
		t.Errorf("without the port: %v", err)
	}
	e.Port = 9093
	res := runSmall(t, asked(t, e), run.RunOptions{})
	if res.Verdict != run.Pass || res.Differences != nil {
		t.Error(res.Sentence(), res.Differences)
	}
}

func TestAFailedFirstRunSavesItsLogs(t *testing.T) {
	root := t.TempDir()
	line := firstrun.SaveLogs(root, &plan.Plan{Brokers: 1}, []world.Log{{{Text: "no license"}}})
	text, err := os.ReadFile(filepath.Join(root, "first-run-1", "n1.log"))
	if string(text) != "   0.000s no license\n" || !strings.Contains(line, root) {
		t.Errorf("%q, %q, %v", line, text, err)
	}
}

// batchesOf calls f for the batch of each partition in a Produce request.
func batchesOf(f func(b kmsg.RecordBatch)) func(any) {
	return on(func(m *kmsg.ProduceRequest) {
		for _, topic := range m.Topics {
			for _, p := range topic.Partitions {
				var b kmsg.RecordBatch
				_ = b.ReadFrom(p.Records) // the clients send only whole batches
				f(b)
			}
		}
	})
}

func TestABrokerNeedsToServeOnlyOrdinaryClients(t *testing.T) {
	const recordValue = "a record of the first run"
	e := asked(t, engineWith(1, plan.InISR, func(message any) {
		if m, ok := message.(*kmsg.JoinGroupRequest); ok && m.SessionTimeoutMillis < 6000 {
			t.Errorf("a session of %d ms", m.SessionTimeoutMillis)
		}
		batchesOf(func(b kmsg.RecordBatch) {
			var r kmsg.Record
			err := r.ReadFrom(b.Records)
			switch value := string(r.Value); {
			case err != nil || b.Attributes != 0:
			case strings.HasPrefix(value, "\x00"):
				t.Errorf("%q looks like a value with a schema", value)
			case len(value) == len(recordValue) && value != recordValue:
				panic("a wrong checksum")
			}
		})(message)
	}))
	res := runSmall(t, e, run.RunOptions{})
	if res.Verdict != run.Pass || !strings.Contains(e.Lacks(plan.Checksums), "the broker ends") {
		t.Error(res.Sentence(), e.Offer.Lacking)
	}
}

func TestOneUnknownErrorRemovesNothing(t *testing.T) {
	responses := 0
	e := asked(t, engineWith(1, plan.InISR, on(func(m *kmsg.ProduceResponse) {
		responses++
		if responses%2 == 0 {
			m.Topics[0].Partitions[0].ErrorCode = kerr.UnknownServerError.Code
		}
	})))
	if e.Offer.Lacking != nil {
		t.Error(e.Offer.Lacking)
	}
}

func TestFaultsWaitForTheTopics(t *testing.T) {
	refusals := 0
	e := asked(t, engineWith(1, plan.InISR, on(func(m *kmsg.CreateTopicsResponse) {
		if refusals > 0 {
			refusals--
			m.Topics[0].ErrorCode = kerr.UnknownServerError.Code
		}
	})))
	for n, want := range map[int]string{100: "pass", 1 << 20: "SETUP"} {
		refusals = n
		res := runSmall(t, e, run.RunOptions{OnFault: func(x run.Struck) {
			if refusals > 0 {
				t.Errorf("%v at %v, before the topic exists", x.Fault, x.At)
			}
		}})
		if res.First() != want || want == "pass" && res.Faults != 1 {
			t.Errorf("after %d refusals: %s, with %d faults", n, res.Sentence(), res.Faults)
		}
	}
}

func TestALowLatestOffsetIsNoLoss(t *testing.T) {
	e := asked(t, engineWith(1, plan.InISR, on(func(m *kmsg.ListOffsetsResponse) {
		p := &m.Topics[0].Partitions[0]
		p.Offset = max(p.Offset-1, 0)
	})))
	res := runSmall(t, e, run.RunOptions{})
	if len(res.Violations) != 1 || res.Violations[0].Kind() != "ends-early" {
		t.Error(res.Violations)
	}
}

func TestABrokerInMemoryKeepsItsProcess(t *testing.T) {
	e := asked(t, engineWith(1, plan.InMemory, unchanged))
	res := runSeed(t, 2, scenario.Options{Engine: e})
	restarts := slices.ContainsFunc(res.Plan.Faults, func(f faults.Fault) bool { return f.Action.Downs() && plan.NamesBrokers(&res.Plan, f.Left[0]) })
	if res.Verdict != run.Pass || res.Faults == 0 || restarts || !strings.Contains(strings.Join(res.Notes, "\n"), "left out: restarts") {
		t.Error(res.Sentence(), res.Plan.Faults, res.Notes)
	}
}

func TestAZombieOutlastsTheBrokersOwnSession(t *testing.T) {
	e := asked(t, engineWith(1, plan.InISR, withConfig("group.consumer.session.timeout.ms", "45000")))
	outlasts := func(f faults.Fault) bool { return f.Class == plan.ConsumerHeartbeatClass && f.For > 45*clock.Second }
	for seed := uint64(3); seed < 40; seed += 4 {
		p, err := scenario.Draw(seed, scenario.Options{Engine: e, Scenario: plan.Core, For: scenario.Rounds(4)})
		if err != nil {
			t.Fatal(err)
		}
		if slices.ContainsFunc(p.Faults, outlasts) && p.For > scenario.Rounds(4) {
			return
		}
	}
	t.Errorf("no member expires, with a session of %v", e.Offer.ConsumerSession)
}

func TestTheTopicsWaitUntilTheClusterHasFormed(t *testing.T) {
	e := asked(t, engineWith(1, plan.InISR, unchanged))
	e.Offer.Formed = 4 * clock.Second
	p, err := scenario.Draw(1, scenario.Options{Engine: e, Scenario: "calm"})
	if err != nil {
		t.Fatal(err)
	}
	s := run.Open(p, run.RunOptions{})
	defer s.Abandon()
	err = s.Await("the topics", clock.Minute, s.Ready)
	if err != nil || s.Now() < clock.Instant(e.Offer.Formed) {
		t.Errorf("ready at %v: %v", s.Now(), err)
	}
}
