package client_test

import (
	"slices"
	"strconv"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/client/workload"
	"trial/clock"
)

func TestTheOperatorsMinimumLagFitsEveryTopic(t *testing.T) {
	const minLag = "log.cleaner.min.compaction.lag.ms"
	w := newWorld(t, 1, 1)
	w.cluster.create("t", 1)
	var lags []int
	w.cluster.fault = func(_ *broker, req kmsg.Request) fault {
		if alter, ok := req.(*kmsg.IncrementalAlterConfigsRequest); ok {
			if c := alter.Resources[0].Configs[0]; c.Name == minLag && c.Op == kmsg.IncrementalAlterConfigOpSet {
				lag, err := strconv.Atoi(*c.Value)
				if err != nil {
					t.Fatal(err)
				}
				lags = append(lags, lag)
			}
		}
		return none
	}
	others := func(config string) bool { return config != minLag && config != "min.compaction.lag.ms" }
	mix(w, &workload.Run{History: &history.History{}, Bootstrap: w.cluster.bootstrap(), Protects: others}, "operator configs=1 every.ms=10")
	w.Until("the operator has set 50 values", 10*clock.Minute, func() bool { return len(lags) >= 50 }) // one in five is its upper limit
	if got := slices.Max(lags); got > workload.LeastMaxCompactionLagMs {
		t.Errorf("the operator sets up to %d ms, but a topic may have max.compaction.lag.ms=%d", got, workload.LeastMaxCompactionLagMs)
	}
}
