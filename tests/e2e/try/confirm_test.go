package try

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/tests/internal/trials"
)

// onlyOurs is a harmless fault that Apache Kafka cannot have. It keeps a test from needing Java.
const onlyOurs = "; 0s refuse list-offsets at n1 with any for 0.1s"

func TestConfirmRepeatsALossOrSaysWhyNot(t *testing.T) {
	const noKafka = `confirmations: [{engine: 'kafka:4.4.0', result: not tried, why: '~"refuse list-offsets'}]`
	cases{
		"a pass": service(trials.LossFlags+",--confirm", "").gives(cli.ExitPass, `confirmations: [{engine: trial, realTime: false, result: did not occur},
			{engine: 'kafka:4.4.0', result: not tried, why: '~passed'}, {realTime: true, result: not tried, why: '~passed'}]`),
		"too long": service(trials.LossFlags+onlyOurs+",--confirm=5s", "commit-first").gives(cli.ExitFail, noKafka, "replay: '~^simrun try --in orders'",
			`confirmations: [{engine: trial, realTime: false, result: occurred again}, {realTime: true, result: not tried, why: '~\d+s.*--confirm=1m'}]`),
		"a stall": service(trials.LossFlags+onlyOurs+"; 0s stall app-1 for 0.1s,--confirm", "commit-first").gives(cli.ExitFail, noKafka,
			"confirmations: [{realTime: true, result: not tried, why: '~0s stall app-1.*virtual time'}]"),
		// One kill loses a record only if the program does not get the response to its commit.
		"in real time": func(t *testing.T) {
			r := trials.Confirmed(t, trials.LossFlags+onlyOurs+",--confirm")
			if c := r.Confirmations[2]; !c.RealTime || c.Result != "occurred again" || !c.Report.RealTime || !strings.Contains(c.Report.Replay, "--real-time") {
				t.Error(r.Text)
			}
		},
	}.run(t)
}
