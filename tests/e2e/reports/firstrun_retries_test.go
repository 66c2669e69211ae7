package reports

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

func TestTheFirstKillLetsProducersRetryWrittenBatches(t *testing.T) {
	acknowledged, retries := map[string]bool{}, 0
	e := asked(t, engineWith(1, plan.InISR, func(message any) {
		resp, ok := message.(*kmsg.ProduceResponse)
		if !ok {
			return
		}
		for _, topic := range resp.Topics {
			for _, p := range topic.Partitions {
				batch := fmt.Sprint(topic.Topic, topic.TopicID, p.Partition, p.BaseOffset)
				if acknowledged[batch] {
					retries++
				}
				acknowledged[batch] = p.ErrorCode == 0
			}
		}
	}))
	p, err := scenario.Draw(2, scenario.Options{Engine: e, Scenario: plan.Core, For: scenario.Rounds(1)})
	if err != nil || p.Faults[1].Action != faults.Kill {
		t.Fatal(err, p.Faults)
	}
	p.Faults, retries = p.Faults[:2], 0
	clear(acknowledged)
	res := run.Run(p, run.RunOptions{})
	if res.Failed() || retries == 0 {
		t.Errorf("%s, with %d retries of written batches", res.Sentence(), retries)
	}
}
