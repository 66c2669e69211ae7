package try

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/trials"
)

// onlyOurs is a harmless fault that Apache Kafka cannot have. It keeps a test from needing Java.
const onlyOurs = "; 0s refuse list-offsets at n1 with any for 0.1s"

func TestConfirmSaysWhatItDoesNotTry(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const noKafka = `beside kafka:4.4.0: not tried: the engine kafka:4.4.0 does not support the fault "refuse`
	for name, c := range map[string]struct {
		flags, service string
		code           int
		want           []string
	}{
		"the offer": {trials.LossFlags, "commit-first", cli.ExitFail, []string{`replay: +simrun try --in orders`, `confirm: +simrun try --confirm --in orders .* --faults 'brief: 1s kill`}},
		"a pass":    {trials.LossFlags + ",--confirm", "", cli.ExitPass, []string{"in the simulation: did not occur", "not tried: the replay passed", "in real time: not tried: the replay passed"}},
		"too long": {trials.LossFlags + onlyOurs + ",--confirm=5s", "commit-first", cli.ExitFail,
			[]string{"confirmation:\n  in the simulation: occurred again", noKafka, `in real time: not tried: it would take about \d+s; --confirm=1m allows that`}},
		"a stall": {trials.LossFlags + onlyOurs + "; 0s stall app-1 for 0.1s,--confirm", "commit-first", cli.ExitFail, []string{noKafka, "in real time: not tried: .*only in virtual time"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, c.flags, c.service)
			trytest.Expect(t, code, output, c.code, c.want...)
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
