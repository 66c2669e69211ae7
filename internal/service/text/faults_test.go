package text

import (
	"strings"
	"testing"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/service"
	"trial/internal/service/ledger"
)

func TestFaultsAreDescribedInEnglish(t *testing.T) {
	for f, want := range map[ledger.Fault]string{
		{Text: "kill app-1 after commit for 1s"}:                                 "app-1 is killed just after a commit, and restarts 1s later",
		{Text: "sudden-kill app-1 before call 3 to db for 1s"}:                   "app-1 is killed just before a call to db, and restarts 1s later",
		{Text: "kill leader of t-0", Who: "n2"}:                                  "the leader of t-0 (n2) is killed",
		{Text: "power n1, n2 for 2s"}:                                            "brokers n1 and n2 lose power, and restart 2s later",
		{Text: "kill n1 for 5400s", Ended: clock.Instant(time.Minute)}:           "broker n1 is killed, and restarts at 60.000s",
		{Text: "reset app-1 | rest"}:                                             "all connections between app-1 and the brokers are reset",
		{Text: "reset service 1 | rest", Who: "app-2, n1, n2"}:                   "all connections between app-2 and the brokers are reset",
		{Text: "cut n1 > rest before send of app-1 for 4s"}:                      "the network drops all packets from broker n1 to the other brokers for 4s, starting just before a send of app-1",
		{Text: "cut app-1 | db until timeout db within 5m"}:                      "the network drops all packets between app-1 and db until a timeout of db",
		{Text: "hold produce from app-1 for 2s"}:                                 "Produce requests from app-1 are delayed by 2s",
		{Text: "hold produce from app-1 until after commit"}:                     "Produce requests from app-1 are held until a commit",
		{Text: "stall app-1 (thread worker 1) for 20s"}:                          "one thread (worker 1) of app-1 is frozen for 20s",
		{Text: "deny read of orders to app-1 for 60s"}:                           "the brokers deny read access on orders to app-1 for 60s",
		{Text: "refuse heartbeat at rest with any for 3s"}:                       "some heartbeat requests to all brokers fail with retriable errors for 3s",
		{Text: `refuse one-statement "update" at db with deadlock for 3s`}:       `one of the statements with "update" to db fails with deadlock for 3s`,
		{Text: "refuse produce-answer from app-1 with REQUEST_TIMED_OUT for 3s"}: "Produce requests from app-1 take effect, but then fail with REQUEST_TIMED_OUT for 3s",
		{Text: "start-with 12 partitions"}:                                       "the run starts with 12 partitions",
		{Text: "heal n1", Own: -1}:                                               "heal n1",
	} {
		if got := Fault(f); got != want {
			t.Errorf("%q: got %q, want %q", f.Text, got, want)
		}
	}
}

func TestEachFaultAndEventHasASentence(t *testing.T) {
	for _, action := range faults.Actions() {
		example := catalog.Of(action).Example
		if got := Fault(ledger.Fault{Text: example}); got == example || strings.ContainsAny(got, "{|") {
			t.Errorf("%q is described as %q", example, got)
		}
	}
	for _, event := range service.Events() {
		if faultWords[event] == "" {
			t.Errorf("%s has no sentence", event)
		}
	}
}
