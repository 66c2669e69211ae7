package unittests_test

import (
	"strings"
	"testing"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/sim/service"
	"trial/sim/service/ledger"
	"trial/sim/service/text"
)

func parseEntry(t *testing.T, line string) faults.Fault {
	t.Helper()
	f, err := service.ParseEntry("0s " + line)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestFaultsAreDescribedInEnglish(t *testing.T) {
	type fault struct {
		line, nodes, thread string
		ended               time.Duration
	}
	for f, want := range map[fault]string{
		{line: "kill app-1 after commit for 1s"}:                                 "app-1 is killed just after a commit, and restarts 1s later",
		{line: "sudden-kill app-1 before call 3 to db for 1s"}:                   "app-1 is killed just before a call to db, and restarts 1s later",
		{line: "kill leader of t-0 for 1s", nodes: "n2"}:                         "the leader of t-0 (n2) is killed, and restarts 1s later",
		{line: "power n1, n2 for 2s"}:                                            "brokers n1 and n2 lose power, and restart 2s later",
		{line: "kill n1 for 5400s", ended: time.Minute}:                          "broker n1 is killed, and restarts at 60.000s",
		{line: "reset app-1 | rest"}:                                             "all connections between app-1 and the brokers are reset",
		{line: "reset service 1 | rest", nodes: "app-2 n1 n2"}:                   "all connections between app-2 and the brokers are reset",
		{line: "cut n1 > rest before send of app-1 for 4s"}:                      "the network drops all packets from broker n1 to the other brokers for 4s, starting just before a send of app-1",
		{line: "cut app-1 | db until timeout db within 5m"}:                      "the network drops all packets between app-1 and db until a timeout of db",
		{line: "hold produce from app-1 for 2s"}:                                 "Produce requests from app-1 are delayed by 2s",
		{line: "hold produce from app-1 until after commit"}:                     "Produce requests from app-1 are held until a commit",
		{line: "stall app-1 for 20s", thread: "worker 1"}:                        "one thread (worker 1) of app-1 is frozen for 20s",
		{line: "deny read of orders to app-1 for 60s"}:                           "the brokers deny read access on orders to app-1 for 60s",
		{line: "refuse heartbeat at rest with any for 3s"}:                       "some heartbeat requests to all brokers fail with retriable errors for 3s",
		{line: `refuse one-statement "update" at db with deadlock for 3s`}:       `one of the statements with "update" to db fails with deadlock for 3s`,
		{line: "refuse produce-answer from app-1 with REQUEST_TIMED_OUT for 3s"}: "Produce requests from app-1 take effect, but then fail with REQUEST_TIMED_OUT for 3s",
		{line: "start-with 12 partitions"}:                                       "the run starts with 12 partitions",
	} {
		entry := parseEntry(t, f.line)
		entry.Thread = f.thread
		if got := text.Fault(ledger.Fault{Spec: entry, Nodes: strings.Fields(f.nodes), Ended: clock.Instant(f.ended)}); got != want {
			t.Errorf("%q: got %q, want %q", f.line, got, want)
		}
	}
	if got := text.Fault(ledger.Fault{Spec: faults.Fault{Action: "heal", Detail: "n1"}, Own: -1}); got != "heal n1" {
		t.Errorf("the end of a fault is described as %q", got)
	}
}

func TestEachFaultAndEventHasASentence(t *testing.T) {
	for _, action := range faults.Actions() {
		example := catalog.Of(action).Example
		if got := text.Fault(ledger.Fault{Spec: parseEntry(t, example)}); got == example || strings.ContainsAny(got, "{|") {
			t.Errorf("%q is described as %q", example, got)
		}
	}
	for _, event := range service.Events() {
		if f := (ledger.Fault{Spec: faults.Fault{Action: event}}); text.Fault(f) == f.WithNodes() {
			t.Errorf("%s has no sentence", event)
		}
	}
}
