package unittests_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/clock"
	"trial/internal/kafka/wire"
	"trial/net/simnet"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
)

// The fault of outageOf lasts from 2s until outageEnds. Kafka has failed over at failedOver.
const failedOver, outageEnds = 10 * time.Second, 2*time.Second + 90*time.Minute

func outageOf(t *testing.T, fault string, w *promise.Witness) *rounds.Outage {
	p, err := plan.ParsePlan("plan 2\nfor 20s\nbrokers 3\nset broker.session.timeout.ms=3000\ntopic t partitions=1 replicas=3\nclient c1 consumer\nfaults\n2s " + fault + " for 90m")
	if err != nil {
		t.Fatal(err)
	}
	j := &rounds.Injector{}
	j.Stage = run.Open(p, run.RunOptions{OnFault: j.Follow})
	t.Cleanup(j.Stage.Abandon)
	o := &rounds.Outage{Injector: j, Witness: w, Services: func() []service.Service { return []service.Service{{Machines: []string{"app-1"}}} }}
	if err := j.Stage.RunTo(clock.Instant(failedOver)); err != nil || !o.Lasts(failedOver) || !o.OfBroker() {
		t.Fatalf("%s is no outage of a broker: %v", fault, err)
	}
	return o
}

// A slow service may repeat a failed write only at its next turn.
func TestEachLimitOutlastsTwoTurnsOfASlowService(t *testing.T) {
	w := &promise.Witness{Tap: wiretap.New()}
	lasting := outageOf(t, "kill n1", w)
	ending := *lasting
	ending.Lasts(outageEnds - time.Second)
	limits := func() map[string]time.Duration {
		return map[string]time.Duration{
			"an absent replica":    (&rounds.Outage{Injector: &rounds.Injector{}, Witness: w}).Limit(),
			"an absent broker":     lasting.Limit(),
			"the end of an outage": ending.Limit(),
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
	o := outageOf(t, "cut n1 | rest, clients", &promise.Witness{Tap: wiretap.New()})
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
		o, waiting := outageOf(t, "kill n1", &promise.Witness{Tap: tap}), promise.Records{{At: failedOver}}
		recovers := failedOver + (&rounds.Outage{Injector: &rounds.Injector{}, Witness: o.Witness}).Limit() + c.longer
		o.Overdue(failedOver, waiting)
		o.Overdue(recovers, waiting)
		if o.Overdue(recovers+time.Second, nil); (o.Warning != "") != c.warns {
			t.Errorf("%+v: the warning is %q", c, o.Warning)
		}
	}
}
