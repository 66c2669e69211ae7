package rounds

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/faults"
	"trial/internal/kafka/wire"
	"trial/net/simnet"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// A slow service may repeat a failed write only at its next turn.
func TestEachLimitOutlastsTwoTurnsOfASlowService(t *testing.T) {
	w := &promise.Witness{Tap: wiretap.New()}
	limits := func() map[string]time.Duration {
		of := func(a absence) time.Duration { return (&Outage{Injector: &Injector{}, Witness: w, absence: a}).Limit() }
		return map[string]time.Duration{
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

func TestAStallWithinTheDefaultRetriesOfKafkaJSIsNoWarning(t *testing.T) {
	for _, c := range []struct {
		client string
		longer time.Duration // than the timeouts explain
		warns  bool
	}{{"kafkajs", time.Minute, false}, {"kafkajs", 3 * time.Minute, true}, {"sarama", time.Minute, true}} {
		tap := wiretap.New()
		tap.Opened(1, 1, "app-1", "n1:9092")
		tap.Sent(time.Second, 1, wire.AppendRequest(nil, kmsg.NewPtrMetadataRequest(), 1, &c.client))
		o := Outage{Injector: &Injector{}, Witness: &promise.Witness{Tap: tap}, absence: absence{isBroker: true},
			Services: func() []service.Service { return []service.Service{{Machines: []string{"app-1"}}} }}
		if o.warnOfLateRecovery(o.expected() + c.longer); (o.Warning != "") != c.warns {
			t.Errorf("%+v: the warning is %q", c, o.Warning)
		}
	}
}
