package rounds

import (
	"testing"
	"time"

	"trial/faults"
	"trial/internal/service"
	"trial/internal/service/exits"
	"trial/internal/service/promise"
	"trial/internal/wiretap"
	"trial/net/simnet"
)

// A slow service may repeat a failed write only at its next turn.
func TestEachLimitOutlastsTwoTurnsOfASlowService(t *testing.T) {
	w := &promise.Witness{Tap: wiretap.New()}
	limits := func() map[string]time.Duration {
		of := func(a absence) time.Duration { return (&Outage{Injector: &Injector{}, Witness: w, absence: a}).Limit() }
		_, end := Wait{Witness: w}.End(0, false)
		return map[string]time.Duration{
			"a missing effect":     end,
			"an absent replica":    of(absence{}),
			"an absent broker":     of(absence{isBroker: true, fault: &Injection{}}),
			"the end of an outage": of(absence{isBroker: true, endsSoon: true}),
			"a stop":               exits.Overtime{Slack: w.Pace.Slack()}.Limit(),
		}
	}
	usual := limits()
	w.Pace.Effects = 10 * time.Minute
	for name, limit := range limits() {
		if limit != usual[name]+20*time.Minute {
			t.Errorf("%s: the limit is %v, and %v for a quick service", name, limit, usual[name])
		}
	}
}

func TestTheLimitOfACutOutlastsAConnectionOnLinux(t *testing.T) {
	cut := &Injection{Fault: faults.Fault{Action: faults.Cut, For: service.ForGood}}
	o := Outage{Injector: &Injector{}, Witness: &promise.Witness{Tap: wiretap.New()}, absence: absence{isBroker: true, fault: cut}}
	if o.Limit() <= time.Duration(simnet.LinuxUserTimeout) {
		t.Errorf("the limit is %v", o.Limit())
	}
}
