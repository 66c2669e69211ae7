// Package clientscripts has sequences of calls that must have the same results on Java's clients and on the simulated ones.
//
// Not here: their players (tests/e2e/gotest, tests/platforms/kafka/gotests).
package clientscripts

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"trial/client"
	"trial/sim/cluster"
	"trial/sim/simtest"
)

// scripts say what Java's clients and the simulated ones must do. A step is a call of the service, and after "=" its
// result, unless that is ok. During the steps "load" and "fault" the service sleeps, and the test sends ten records or injects a fault.
// Five seconds after "stop-soon" it stops the service. Each script runs with both group protocols.
var scripts = map[string]string{
	"commit-after-seek": `load; consumer; poll 20 = 10; commit; load; poll 20 = 10; seek; commit; close;
		consumer; poll 20 = 10; commit; close; consumer; poll 20 = 0`,
	"close-commits":              `load; consumer; poll 20 = 10; close; consumer auto; poll 20 = 10; close; close; consumer; poll 20 = 0`,
	"first-poll-joins":           `consumer latest; sleep 15; load; owned = 0 0; seek; commit; poll 20 = 0; owned = 1 1; load; poll 20 = 10`,
	"partitions-wait-for-a-poll": `consumer latest; poll 0 = 0; sleep 15; load; owned = 0 0; poll 20 = 0; owned = 1 1`,
	"denied-read": `consumer; poll 20 = 0; fault deny read to app-1 for 10s; load; poll 20 = TOPIC_AUTHORIZATION_FAILED;
		poll-on = 10`,
	"denied-group": `load; fault deny group to app-1 for 10s; consumer; poll 20 = GROUP_AUTHORIZATION_FAILED`,
	"corrupt-message": `consumer; poll 20 = 0; fault refuse fetch from app-1 with CORRUPT_MESSAGE for 10s; load; poll 20 = KafkaException;
		poll-on = 10`,
	"stop-in-a-poll": `consumer; poll 20 = 0; stop-soon; poll 60 = woken`,
	"repeated-commit": `producer; begin; send; fault hold end-txn-answer from rest for 80s; commit-txn = REQUEST_TIMED_OUT;
		abort-txn = failed; commit-txn; begin; send; commit-txn; sleep 1; consumer; poll 20 = 2`,
	"repeated-abort": `producer; begin; send; fault hold end-txn-answer from rest for 80s; abort-txn = failed; abort-txn;
		begin; send; commit-txn; sleep 1; consumer; poll 20 = 1`,
	"close-aborts": `producer; begin; send; load; close-producer; consumer; poll 20 = 10`,
}

// Config has Kafka's defaults, and no random faults.
var Config = simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Seeds: 1, Idle: true, Plan: func(p *cluster.Plan) { p.Faults = nil }, Faults: simtest.Crashes}

// Script is a script with a group protocol.
type Script struct {
	Protocol client.Protocol
	Calls    []string
	results  []string
}

// Each has a subtest for each script with each protocol.
func Each(t *testing.T, run func(*testing.T, Script)) {
	for name, text := range scripts {
		var s Script
		for step := range strings.SplitSeq(text, ";") {
			call, result, _ := strings.Cut(strings.TrimSpace(step), " = ")
			s.Calls, s.results = append(s.Calls, call), append(s.results, cmp.Or(result, "ok"))
		}
		for _, s.Protocol = range []client.Protocol{client.ClassicProtocol, client.ConsumerProtocol} {
			t.Run(name+"-"+s.Protocol.String(), func(t *testing.T) { run(t, s) })
		}
	}
}

// Follow compares the results of the service with the script, and does the steps of the test. A result begins with the number of
// its step, as in "1 ok".
func (s Script) Follow(c *simtest.Cluster, results *simtest.Effects) {
	shop := c.Producer("shop")
	for i, call := range s.Calls {
		want := fmt.Sprint(i+1, " ", s.results[i])
		c.Await(simtest.That(fmt.Sprintf("the result %q of %s", want, call), func() bool { return results.Count(want) > 0 }))
		switch verb, argument, _ := strings.Cut(call, " "); verb {
		case "load":
			for n := range 10 {
				shop.Send("orders", "", fmt.Sprint(i, "-", n))
			}
		case "fault":
			c.Fault(argument)
		case "stop-soon":
			c.RunFor(5 * time.Second)
			c.Fault("stop app-1 for 600s")
		}
	}
}
