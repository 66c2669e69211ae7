//go:build linux && (amd64 || arm64)

package described

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"trial/clock"
	"trial/sim/brokers"
	"trial/sim/cluster/run"
	"trial/tests/internal/example"
	"trial/tests/internal/leasebroker"
)

func TestMain(m *testing.M) { leasebroker.Main(m) }

const withJournal = `services:
  store: {command: SELF journal}
  greeting: {command: SELF greet, environment: ["STORE=http://store:8080"], depends_on: [store]}
node:
  start: SELF broker
  environment: {LISTEN: "{{.Host}}:{{.Port}}", DATA: {{.Data}}, STORE: "http://store:8080"}
`

func TestFaultsBetweenABrokerAndItsService(t *testing.T) {
	e := example.Must(leasebroker.Load(t, withJournal))
	var series brokers.Series
	defer series.Close()
	cases := [][]string{
		{"3s pause store for 0.1s", ` 0\.000s got hello`, ` 0\.000s \* n1 starts`, ` 1\.\d+s got 00:00:01 at 00:00:01`},
		{"3s cut n1 | store for 8s", `the store is away\n.*exit status 1\n.*n1 starts`, `has ended by itself after a fault`},
		{"3s late store-write from n1 for 5s\nafter 3s, after 1 store-write message: kill sender for 1s", `got 00:00:05 at 00:00:05`, `got 00:00:03 at 00:00:08`},
		{"3s late store-write-answer from store after reset of receiver for 1s", `the write has failed`},
		{"3s hold call-answer from store for 2s", `got 00:00:03 at 00:00:03`, `the write has failed.*(Timeout|deadline)`},
		{`3s refuse call "PUT /lease" at store with 503 for 1s`, `failed: status 503`, `n1 gets 503 from store for PUT /lease`, `at 00:00:02\n.*at 00:00:04`},
		{`3s refuse call-answer at store with 500 for 1s`, `failed: status 500`, `got 00:00:03`},
		{`3s refuse call "GET" at store with 500 for 1s`, `has met no such request`},
		{"3s kill n1 after call 3 to store for 1s", ` 4\.\d+s \* n1 is killed`},
		{"3s clockahead n1 by 1m for 2s\n7s clockback store by 2s for 2s", `got 00:01:04 at 00:00:04`, `got 00:00:06 at 00:00:06`, `got 00:00:08 at 00:00:06`},
		{"3s power store for 1s", `the files are still there`, `got 00:00:12`},
	}
	var last run.Result
	for _, c := range cases {
		last = series.Run(leasebroker.Plan(e, c[0]))
		leasebroker.Expect(t, last, c[1:]...)
	}
	if shared, why := series.Shared(); shared != len(cases)-1 {
		t.Errorf("%d runs have started from the copy: %v", shared, why)
	}
	if cold := run.Run(last.Plan, run.RunOptions{}); cold.Hash != last.Hash {
		t.Errorf("a cold run has the hash %x, and its branch %x", cold.Hash, last.Hash)
	}
}

func TestAStageCanNameAService(t *testing.T) {
	s := run.Open(leasebroker.Plan(example.Must(leasebroker.Load(t, withJournal+"  port: 9093\n")), ""), run.RunOptions{})
	defer s.Abandon()
	const refusal = "refuse one-call at store with 429 for 1s"
	example.Must(0, s.RunFor(2*clock.Second))
	example.Must(0, run.CheckFault(s, refusal))
	example.Must(0, s.Fault(refusal))
	example.Must(0, s.RunFor(clock.Second))
	example.Must(0, s.Kill("store"))
	example.Must(0, s.RunFor(3*clock.Second))
	leasebroker.Expect(t, s.Finish(), ` 0\.000s got hello`, `status 429`, `the store is away`, `the files are still there`)
}

func TestOnlyFaultsExcuseTheEndOfABroker(t *testing.T) {
	// The broker must outlive its first run, which waits for the end of a consumer's session. A fault excuses it for a minute.
	e := example.Must(leasebroker.Load(t, strings.Replace(withJournal, "SELF broker", "SELF broker & sleep 100; exit 2", 1)))
	for fault, want := range map[string]string{"": "EXIT", "58s cut n1 | c1 for 1s": "EXIT", "58s cut n1 | store for 1s": "pass"} {
		p := leasebroker.Plan(e, fault)
		p.For = 101 * clock.Second
		if r := run.Run(p, run.RunOptions{}); r.First() != want {
			t.Errorf("with %q: %s", fault, r.Sentence())
		}
	}
}

func TestABrokerThatDoesNotStopIsKilled(t *testing.T) {
	e := example.Must(leasebroker.Load(t, strings.Replace(withJournal, "SELF broker", "trap '' TERM; SELF broker; sleep 9999", 1)))
	leasebroker.Expect(t, run.Run(leasebroker.Plan(e, "3s stop n1 for 1s"), run.RunOptions{}), `has not ended within 30s`, `is killed, because(.*\n)+.*n1 starts`)
}

func TestWrongServicesSayWhatIsRight(t *testing.T) {
	for services, want := range map[string]string{
		"[db]":                                   `broker.yaml:3: a mapping belongs here`,
		"{db: {comand: x}}":                      `did you mean command`,
		"{db: {command: no-such-store}}":         `no-such-store`,
		"{db: {command: 'sleep {{.Data}}'}}":     `only a node can use .*volumes`,
		"{n2: {command: sleep 1}}":               `cannot be the name of a service`,
		"{sender: {command: sleep 1}}":           `another meaning in a plan`,
		"{db: {command: x, previous: y}}":        `is not under test`,
		"{db: {command: x, depends_on: [s3]}}":   `there is no service "s3"`,
		"{db: {command: echo no disk; exit 3}}":  `db exited .*4 starts.* exit status 3.*\nno disk\nlogs of the first run: simrun-logs`,
		"{db: {command: sleep 999, port: 5432}}": `db is not ready after 2m0s: it must listen at port 5432`,
		"{db: {command: sleep 999, healthcheck: {test: exit 1, interval: 1s}}}": `db is unhealthy`,
		"{job: {command: echo no table; exit 1, restart: 'no'}}":                `the job job has failed.*\nno table`,
	} {
		_, err := leasebroker.Load(t, "node: {start: SELF broker}\nservices: "+services)
		if err == nil || !regexp.MustCompile(want).MatchString(err.Error()) {
			t.Errorf("%s: %v, want %s", services, err, want)
		}
	}
}

func TestTheClockOfAServiceDoesNotJump(t *testing.T) {
	e := example.Must(leasebroker.Load(t, withJournal))
	for _, e.Offer.ServicesStart = range []clock.Duration{e.Offer.ServicesStart, 40 * clock.Second} { // the second time is too short
		r := run.Run(leasebroker.Plan(e, "5s pause store for 0.1s"), run.RunOptions{})
		leasebroker.Expect(t, r, `got 00:00:\d\d at 00:00:`)
		if all := fmt.Sprint(r.Logs); strings.Contains(all, "has jumped") || r.Faults != 1 {
			t.Errorf("%d faults:\n%s", r.Faults, all)
		}
	}
}
