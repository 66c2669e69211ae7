package effect

import (
	"testing"

	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/load"
)

func TestAPromiseCoversANewTopicAfterItsFirstEffect(t *testing.T) {
	f := &flow{Promise: &spec.Promise{From: "orders"}, by: spec.Selector{ID: func(x promise.Record) string { return x.Key }},
		has: map[string]bool{"late": true}, missing: map[string]bool{}, exempt: map[string]bool{}, undecided: map[string][]string{}}
	sent := &load.Traffic{}
	sent.NewTopics = map[string][]string{"orders": {"orders-new", "neworders"}}
	for key, topic := range map[string]string{"old": "orders", "skipped": "orders-new", "late": "orders-new", "unmatched": "neworders"} {
		f.suspendIfNew(sent, promise.Record{Topic: topic, Key: key})
	}
	f.adoptNewTopics(sent)
	if len(f.missing) != 1 || !f.missing["skipped"] || len(f.exempt) != 1 || !f.exempt["unmatched"] {
		t.Errorf("missing are %v, and exempt %v", f.missing, f.exempt)
	}
}
