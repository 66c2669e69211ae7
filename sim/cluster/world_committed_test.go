package cluster_test

import (
	"reflect"
	"testing"

	"trial/engine"
	"trial/engine/kafka/view"
	"trial/sim/cluster/world"
)

func TestOnlyTheFirstReportOfAChangeIsNew(t *testing.T) {
	partition := func(id byte, offset int64) engine.Fact {
		return view.PartitionRegistered{TP: view.TP{Topic: "t", ID: view.TopicID{id}}, Offset: offset}
	}
	broker := func(offset int64) engine.Fact { return view.BrokerRegistered{ID: 1, Offset: offset} }
	var c world.Committed
	for i, x := range []struct {
		fact, was engine.Fact
		isNew     bool
	}{
		{broker(0), nil, true}, {broker(0), nil, false}, {partition(1, 2), nil, true}, {partition(1, 3), partition(1, 2), true},
		{broker(4), broker(0), true}, {partition(2, 5), nil, true},
		{broker(0), nil, false}, {partition(1, 2), nil, false}, {partition(1, 3), nil, false}, // a node has restarted
		{view.QuorumRole{}, nil, false},
	} {
		if was, isNew := c.Add(x.fact); isNew != x.isNew || !reflect.DeepEqual(was, x.was) {
			t.Errorf("fact %d: new is %v, after %v", i, isNew, was)
		}
	}
	if p := c.Partition("t", 0); p == nil || p.Offset != 5 {
		t.Errorf("t-0 is %v", p)
	}
}
