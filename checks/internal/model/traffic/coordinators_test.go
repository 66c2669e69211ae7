package traffic

import (
	"testing"

	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

type twoPartitions struct{ Brokers }

func (twoPartitions) Topic(int32, string) ([16]byte, int32) { return [16]byte{}, 2 }

func TestCoordinatorServesItsIDsWhileItsStateIsKnown(t *testing.T) {
	all := Coordinators[int]{Topic: "t", Brokers: twoPartitions{}}
	step := func(s view.CoordinatorStep, epoch int32, serves bool) {
		t.Helper()
		all.OnLog(1, 1, &view.CoordinatorLog{TP: view.TP{Topic: "t", Partition: 1}, LeaderEpoch: epoch, Step: s})
		if (all.Of(1, "a") != nil) != serves || all.Of(1, "b") != nil || all.Of(2, "a") != nil {
			t.Fatalf("wrong coordinators after %q in epoch %d", s, epoch)
		}
	}
	step(view.CoordinatorBegins, 4, false)
	step(view.CoordinatorLoaded, 4, true)
	step(view.CoordinatorEnds, 3, true)
	step(view.CoordinatorEnds, 4, false)
	step(view.CoordinatorBegins, 5, false)
	all.List[0].Read(&view.CoordinatorLog{Data: view.Raw("corrupt")}, func(*bytes.Record) {})
	step(view.CoordinatorLoaded, 5, false)
}
