package simtest_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/simtest"
)

// A service sends a record each second. A kill before its request keeps the record from the broker, and a kill after the response
// keeps the acknowledgement from the service.
func TestAFaultBeginsWithAMomentOfAService(t *testing.T) {
	for _, c := range []struct {
		moment         string
		inPlan         bool
		unacknowledged int
	}{{"before send", false, 0}, {"after send", false, 1}, {"after send", true, 1}} {
		line := "kill sender-1 " + c.moment + " for 30s"
		cfg := simtest.Config{Topics: orders, Seeds: 1}
		if c.inPlan {
			cfg.Plan = func(p *plan.Plan) { p.Faults, _ = faults.Parse("5s kill service 1 " + c.moment + " for 30s") }
		}
		simtest.Live(t, cfg, func(lc *simtest.LiveCluster) {
			var acked atomic.Int64
			lc.Service("sender", 1, func(ctx context.Context, m *simtest.Machine) error {
				cl, err := kgo.NewClient(kgo.SeedBrokers(lc.Addrs()...), kgo.Dialer(m.DialContext), kgo.AllowIdempotentProduceCancellation())
				if err != nil {
					return err
				}
				defer cl.Close()
				for i := 0; ctx.Err() == nil; i++ {
					call, cancel := context.WithTimeout(context.Background(), 3*time.Second) // it outlasts the kill, and would get a response
					err = cl.ProduceSync(call, &kgo.Record{Topic: "orders", Value: fmt.Append(nil, i)}).FirstErr()
					cancel()
					if err == nil {
						acked.Add(1)
					}
					time.Sleep(time.Second)
				}
				return nil
			})
			lc.RunFor(5 * time.Second)
			if !c.inPlan {
				lc.Fault(line)
			}
			reader := lc.Consumer("reader", "orders")
			lc.RunFor(5 * time.Second)
			stored, known := len(reader.Records()), int(acked.Load())
			lc.Check(known > 2 && known < 8 && stored-known == c.unacknowledged, "%s: the broker has %d records, and the service knows of %d", line, stored, known)
		})
	}
}
