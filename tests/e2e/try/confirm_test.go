package try

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// onlyOurs is a harmless fault that Apache Kafka cannot have. It keeps a test from needing Java.
const onlyOurs = "; 0s refuse list-offsets at n1 with any for 0.1s"

func TestConfirmSaysWhatItDoesNotTry(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const noKafka = `confirmations: [{engine: 'kafka:4.4.0', result: not tried, why: '~"refuse list-offsets'}]`
	for name, c := range map[string]struct {
		flags, service string
		code           int
		want           []string
	}{
		"the offer": {trials.LossFlags, "commit-first", cli.ExitFail, []string{`replay: '~^simrun try --in orders'`, `confirm: "~^simrun try --confirm --in orders .* --faults 'brief: 1s kill"`}},
		"a pass": {trials.LossFlags + ",--confirm", "", cli.ExitPass, []string{`confirmations: [{engine: trial, realTime: false, result: did not occur},
			{engine: 'kafka:4.4.0', result: not tried, why: '~passed'}, {realTime: true, result: not tried, why: '~passed'}]`}},
		"too long": {trials.LossFlags + onlyOurs + ",--confirm=5s", "commit-first", cli.ExitFail,
			[]string{noKafka, `confirmations: [{engine: trial, realTime: false, result: occurred again}, {realTime: true, result: not tried, why: '~\d+s.*--confirm=1m'}]`}},
		"a stall": {trials.LossFlags + onlyOurs + "; 0s stall app-1 for 0.1s,--confirm", "commit-first", cli.ExitFail, []string{noKafka, "confirmations: [{realTime: true, result: not tried, why: '~0s stall app-1.*virtual time'}]"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, c.flags, c.service)
			trytest.ExpectJSON(t, code, output, c.code, c.want...)
		})
	}
}

// One kill loses a record only if the program does not get the response to its commit.
func TestConfirmRepeatsALossInRealTime(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	r := trials.Confirmed(t, trials.LossFlags+onlyOurs+",--confirm")
	if c := r.Confirmations[2]; !c.RealTime || c.Result != "occurred again" || !c.Report.RealTime || !strings.Contains(c.Report.Replay, "--real-time") {
		t.Error(r.Text)
	}
}
