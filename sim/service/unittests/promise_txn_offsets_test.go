package unittests_test

import (
	"slices"
	"strings"
	"testing"

	"trial/sim/service/causes"
	"trial/sim/service/promise"
)

func TestARepeatedOutputNamesOffsetsOutsideTheTransaction(t *testing.T) {
	for _, isInside := range []bool{false, true} {
		s := started(t)
		for i, machine := range []string{"app-1", "app-2"} {
			s.epoch = int16(i + 1)
			s.assign(machine, true)
			s.fetch(machine, 1)
			s.write(machine, 1)
			s.endTxn(machine, map[bool]int64{true: int64(i + 1), false: -1}[isInside])
		}
		s.commit("app-2", 2, 0)
		f := s.broken(promise.Once)
		if (f.Code == causes.OffsetsOutside || strings.Contains(outline(f), "fact offsets-outside")) == isInside {
			t.Errorf("with offsets in the transaction: %v\n%s", isInside, f.Text())
		}
	}
}

func TestOutputsAreToldInTheOrderOfTheirSends(t *testing.T) {
	s := started(t)
	for range 2 {
		s.fetch("app-1", 1)
		s.write("app-1", 1)
	}
	slices.Reverse(s.out.Effects) // as a reader of several partitions may get them
	tells(t, s.broken(promise.Once), "why redelivered-", "consumed app-1 in-0@1 g\n", "produced app-1 n1 out-0@1", "consumed app-1 in-0@1 g again", "produced app-1 n1 out-0@2")
}
