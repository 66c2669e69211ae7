package internal_test

import (
	"testing"

	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

func TestAPromiseCoversANewTopicAfterItsFirstEffect(t *testing.T) {
	r := following(&spec.Promise{Kind: promise.AtLeastOnce, From: "orders", Topic: "out"})
	r.traffic.NewTopics = map[string][]string{"orders": {"orders-new", "neworders"}}
	r.loaded("orders", "old", "skipped", "late", "unmatched")
	for i, topic := range []string{"orders", "orders-new", "orders-new", "neworders"} {
		r.traffic.Acked["orders"][i].Topic = topic
	}
	r.wrote("out", "late")
	if missing, exempt := r.missed(), r.Flows[0].Exempt; missing != "old skipped" || len(exempt) != 1 || !exempt["unmatched"] {
		t.Errorf("missing are %v, and exempt %v", missing, exempt)
	}
}
