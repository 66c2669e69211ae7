package internal_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/load"
)

func TestAReferenceSendsTheSameUnitsAtOtherTimes(t *testing.T) {
	s := &spec.Spec{Loads: []*spec.Load{{Rate: 10, Templates: make([]spec.Template, 1)}}}
	sends := []load.Send{{Number: 1, After: time.Second}, {Number: 2, After: time.Minute, Partition: 1}, {Number: 3, After: time.Hour}}
	for want, list := range map[string][]load.Send{
		"1@0s 2@100ms 3@200ms":   load.Packed(s, sends),
		"2@0s 1@1ms 3@2ms":       load.Rushed(s, sends),
		"1@1s 2@1m13s 3@1h0m13s": load.Slowed(sends),
	} {
		if got := strings.Join(xslices.Map(list, func(x load.Send) string { return fmt.Sprint(x.Number, "@", x.After) }), " "); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestAUnitIsDoubtfulIfItsAnswerDiffers(t *testing.T) {
	sent := &load.Traffic{WarmUnits: 1, Units: []*load.Unit{
		{Number: 1, Result: load.UnitUnknown, Why: "before the faults"},
		{Number: 2, Result: load.UnitAcked},
		{Number: 3, Result: load.UnitUnknown, Why: "status 500"},
		{Number: 4, Result: load.UnitUnknown, Why: "status 409"},
		{Number: 5, Result: load.UnitRefused, Why: "refused"},
		{Number: 6, Result: load.UnitAcked, Records: promise.Records{{Key: "archived"}}},
	}}
	got := sent.Doubtful(map[int]string{4: "status 409"}, func(x promise.Record) bool { return x.Key == "archived" })
	if !maps.Equal(got, map[int]bool{3: true, 6: true}) {
		t.Errorf("%v", got)
	}
}

func TestOnlyOrdinaryUnitsAreContinued(t *testing.T) {
	s := &spec.Spec{Loads: []*spec.Load{{Rate: 10, Templates: make([]spec.Template, 1)}}}
	first := load.Send{Index: 4, Number: 5, Partition: 2}
	got := load.Continued(s, []load.Send{first, {Index: 5, Number: 6}}, 3)
	if len(got) != 3 || got[2] != (load.Send{Index: 6, Number: 7, After: 200 * time.Millisecond}) {
		t.Errorf("%+v", got)
	}
	for _, odd := range []load.Send{{Index: 6, Number: 7}, {Index: 5, Number: 6, Large: true}, {Index: 5, Number: 6, Stamp: 1}} {
		if load.Continued(s, []load.Send{first, odd}, 3) != nil {
			t.Errorf("%+v is continued", odd)
		}
	}
}
