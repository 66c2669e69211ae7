package serve_test

import (
	"errors"
	"fmt"
	"maps"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/clock"
	"trial/engine/kafka"
	"trial/faults"
	"trial/host/serve"
)

// awaitState waits until a condition holds.
func awaitState(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("timed out waiting for: " + what)
		}
	}
}

func inject(t *testing.T, c *serve.Cluster, schedule string) {
	t.Helper()
	if err := c.Inject(schedule); err != nil {
		t.Fatalf("%s: %v", schedule, err)
	}
}

func TestSchedulesFromASeed(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{Brokers: 3, Settings: quick})
	cl := client(t, c, kgo.DefaultProduceTopic("orders"))
	create(t, cl, "orders", 2, 3)
	draw := func(d serve.Draw) string {
		t.Helper()
		text, err := c.DrawSchedule(d)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	// Users keep seeds in their tests, so this text must not change.
	const want = `# seed 7, 20s, brokers n1 n2 n3
0.055s   stop n1 for 1.297s
1.534s   slow n1 by 0.306s for 0.371s
1.99s    cut n2 | rest for 0.15s
6.561s   stop n1 for 1.208s
8.065s   slow n1 by 0.291s for 0.113s
12.956s  stop n2 for 2.568s
15.924s  slow n3 by 0.352s for 1.594s
`
	if got := draw(serve.Draw{Seed: 7, Duration: 20 * time.Second}); got != want {
		t.Errorf("seed 7 gives\n%s", got)
	}
	seen := map[string]bool{}
	for seed := range uint64(100) {
		text := draw(serve.Draw{Seed: seed, Duration: 10 * time.Second, Topic: "orders", Actions: []string{"pause", "kill", "cut"}})
		list, err := faults.Parse(text)
		if err != nil || len(list) == 0 || seen[list.String()] || time.Duration(list.End()) > 10*time.Second {
			t.Fatalf("%v: the schedule is empty, too long or that of another seed:\n%s", err, text)
		}
		seen[list.String()] = true
		for i, f := range list {
			if f.Action == faults.Stop || f.Action == faults.Slow || f.At < list[:i].End() {
				t.Fatalf("%v is not allowed, or overlaps:\n%s", f, text)
			}
		}
		for i := range list {
			list[i].At = list[i].At.Add(clock.Hour) // Inject checks all lines, and none begins
		}
		inject(t, c, list.String())
	}
	if err := c.Heal(); err != nil {
		t.Fatal(err)
	}
	inject(t, c, draw(serve.Draw{Seed: 1, Duration: time.Second, Overlap: true, Actions: []string{"kill", "pause", "cut", "slow"}}))
	if err := c.AwaitFaults(t.Context()); err != nil || len(c.Faults()) > 0 || !c.Running(1) || !c.Running(2) || !c.Running(3) {
		t.Errorf("after the schedule: %v, faults %v", err, c.Faults())
	}
	if err := cl.ProduceSync(t.Context(), kgo.StringRecord("a")).FirstErr(); err != nil {
		t.Error(err)
	}
	for want, d := range map[string]serve.Draw{
		"from 1s to 2h": {Duration: time.Millisecond}, "possible are kill": {Actions: []string{"power"}}, "did you mean orders?": {Topic: "order"},
	} {
		if _, err := c.DrawSchedule(d); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", d, err, want)
		}
	}
}

func TestFaultsEnd(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{Brokers: 3, Settings: quick})
	expect := func(want ...string) {
		t.Helper()
		if got := c.Faults(); !slices.Equal(got, want) {
			t.Errorf("faults: %q, want %q", got, want)
		}
	}
	inject(t, c, "\ufeffpause 1, 2\r\nslow 3 | clients by 1ms\r\ncut n1 | n3\r\n1h kill n3\r\n")
	inject(t, c, "resume 2")
	expect("pause n1", "slow n3 | clients by 0.001s", "cut n1 | n3")
	inject(t, c, "resume 3")
	expect("pause n1")
	inject(t, c, "kill 2 for 1h")
	if err := c.Heal(); err != nil || c.AwaitFaults(t.Context()) != nil || !c.Running(2) {
		t.Errorf("after Heal: %v, broker 2 runs: %v", err, c.Running(2))
	}
	expect()
	if err := c.Kill(3); err != nil { // not a fault of Inject
		t.Fatal(err)
	}
	inject(t, c, "# two steps\n10ms kill n1\n10ms restart n1\n20ms restart n3")
	if err := c.AwaitFaults(t.Context()); err != nil || !c.Running(1) || !c.Running(3) {
		t.Errorf("%v; brokers 1 and 3 run: %v, %v", err, c.Running(1), c.Running(3))
	}
	for schedule, want := range map[string]string{
		"pause 1\n\n2s kill n9": "line 3: no broker 9", "# nothing": "has no fault", "kill 1 for 3": `duration "3"`, "restart 1 for 3s": "has no duration",
		"cut 1 | 1": "named twice", "slow 1 | 2 by 1s": "those to clients", "resume": "needs a broker", "pase 1": "did you mean pause?",
	} {
		if err := c.Inject(schedule); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", schedule, err, want)
		}
	}
	expect()
}

// isrOf returns the ISR of partition 0 of a topic, as a broker has it.
func isrOf(c *serve.Cluster, id int32, topic string) (isr []int32) {
	_ = c.Do(id, func(b *kafka.Broker) {
		if p := b.Image().Partition(topic, 0); p != nil {
			isr = slices.Sorted(slices.Values(p.ISR))
		}
	})
	return isr
}

// The other processes do not know of the fault. They still must not reach the broker: else it would stay the active
// controller.
func TestABrokerInItsOwnProcessIsCutOff(t *testing.T) {
	t.Parallel()
	nodes := startNodes(t, serve.Config{Peers: peersOn(t, 3), Data: t.TempDir(), Settings: quick}, 1, 2, 3)
	create(t, client(t, nodes[0]), "t", 1, 3)
	var id int32
	_ = nodes[0].Do(1, func(b *kafka.Broker) { id = b.View().ControllerID })
	own, other := nodes[id-1], nodes[id%3]
	if err := other.Inject("cut controller"); err == nil || !strings.Contains(err.Error(), fmt.Sprintf("broker %d runs in another process", id)) {
		t.Errorf("at another process: %v", err)
	}
	first, _ := own.DrawSchedule(serve.Draw{Seed: 3})
	if second, err := other.DrawSchedule(serve.Draw{Seed: 3}); err != nil || first != second || !strings.Contains(first, "brokers n1 n2 n3") {
		t.Errorf("%v; the processes have different schedules:\n%s\n%s", err, first, second)
	}
	for _, c := range nodes {
		inject(t, c, fmt.Sprintf("1ms cut n%d", id))
	}
	awaitState(t, "an ISR without the broker", func() bool { isr := isrOf(other, id%3+1, "t"); return len(isr) == 2 && !slices.Contains(isr, id) })
	if err := client(t, own).Ping(t.Context()); err != nil || len(other.Faults()) > 0 {
		t.Errorf("a client gets %v; the other process has the faults %v", err, other.Faults())
	}
	inject(t, own, fmt.Sprint("resume ", id))
	awaitState(t, "a full ISR", func() bool { return len(isrOf(own, id, "t")) == 3 })
}

// Faults, rules and the page need no credentials, and a cut applies to the listener that brokers use.
func TestControlOfASecuredCluster(t *testing.T) {
	t.Parallel()
	settings := maps.Clone(quick)
	settings["listeners"], settings["listener.security.protocol.map"] = "A://127.0.0.1:0,B://127.0.0.1:0", "A:SASL_SSL,B:SASL_PLAINTEXT"
	c := start(t, serve.Config{
		Brokers: 3, Settings: settings, TLS: t.TempDir(), Topics: []serve.Topic{{Name: "t", Partitions: 1, Replicas: 3}},
		Users: []serve.User{{Name: "alice", Password: "a"}}, ACLs: []string{"allow alice write topic t"},
	})
	if _, err := c.Fail(serve.Rule{API: "Produce", Error: "MESSAGE_TOO_LARGE", Times: 1}); err != nil {
		t.Fatal(err)
	}
	cl := client(t, c, as("alice", "a"), kgo.DialTLSConfig(c.ClientTLS()), kgo.DefaultProduceTopic("t"))
	if err := cl.ProduceSync(t.Context(), kgo.StringRecord("a")).FirstErr(); !errors.Is(err, kerr.MessageTooLarge) {
		t.Errorf("with the rule: %v", err)
	}
	inject(t, c, "cut follower of t-0")
	produceAll(t, cl, kgo.StringRecord("b")) // succeeds when the follower has left the ISR
	api := c.Control(true)                   // otherwise protected records need a token
	awaitState(t, "a smaller ISR", func() bool { return len(view[viewState](t, api, "view?topic=t").Topic.Chosen.ISR) == 2 })
	if got := view[viewRecords](t, api, "view/records?topic=t").Records; len(got) != 1 || string(got[0].Value) != `{"text":"b","size":1}` {
		t.Errorf("records: %+v", got)
	}
	if err := c.Heal(); err != nil {
		t.Fatal(err)
	}
	awaitState(t, "a full ISR", func() bool { return len(isrOf(c, 1, "t")) == 3 })
}

func TestHealCancelsAFaultThatWaitsForARole(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{Brokers: 3, Settings: quick, Topics: []serve.Topic{{Name: "t", Replicas: 2}}})
	inject(t, c, "stop follower of t-0")
	inject(t, c, "20ms pause follower of t-0")
	awaitState(t, "the fault waits for a follower", func() bool {
		got := httptest.NewRecorder()
		c.Control(true).ServeHTTP(got, httptest.NewRequest("GET", "http://localhost/ctl/schedule", nil))
		return strings.Contains(got.Body.String(), `"pending":[]`)
	})
	if err := errors.Join(c.Heal(), c.AwaitFaults(t.Context())); err != nil || len(c.Faults()) > 0 {
		t.Errorf("after Heal: %v, faults %v", err, c.Faults())
	}
}
