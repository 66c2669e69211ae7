package load

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

func TestAReferenceSendsTheSameUnitsAtOtherTimes(t *testing.T) {
	s := &spec.Spec{Loads: []*spec.Load{{Rate: 10, Templates: make([]spec.Template, 1)}}}
	sends := []Send{{Number: 1, After: time.Second}, {Number: 2, After: time.Minute, partition: 1}, {Number: 3, After: time.Hour}}
	for want, list := range map[string][]Send{
		"1@0s 2@100ms 3@200ms":   Packed(s, sends),
		"2@0s 1@1ms 3@2ms":       Rushed(s, sends),
		"1@1s 2@1m13s 3@1h0m13s": Slowed(sends),
	} {
		if got := strings.Join(xslices.Map(list, func(x Send) string { return fmt.Sprint(x.Number, "@", x.After) }), " "); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestAUnitIsDoubtfulIfItsAnswerDiffers(t *testing.T) {
	sent := &Traffic{warmUnits: 1, units: []*unit{
		{number: 1, result: unitUnknown, why: "before the faults"},
		{number: 2, result: unitAcked},
		{number: 3, result: unitUnknown, why: "status 500"},
		{number: 4, result: unitUnknown, why: "status 409"},
		{number: 5, result: unitRefused, why: "refused"},
		{number: 6, result: unitAcked, records: promise.Records{{Key: "archived"}}},
	}}
	got := sent.Doubtful(map[int]string{4: "status 409"}, func(x promise.Record) bool { return x.Key == "archived" })
	if !maps.Equal(got, map[int]bool{3: true, 6: true}) {
		t.Errorf("%v", got)
	}
}

func TestOnlyOrdinaryUnitsAreContinued(t *testing.T) {
	s := &spec.Spec{Loads: []*spec.Load{{Rate: 10, Templates: make([]spec.Template, 1)}}}
	first := Send{index: 4, Number: 5, partition: 2}
	got := Continued(s, []Send{first, {index: 5, Number: 6}}, 3)
	if len(got) != 3 || got[2] != (Send{index: 6, Number: 7, After: 200 * time.Millisecond}) {
		t.Errorf("%+v", got)
	}
	for _, odd := range []Send{{index: 6, Number: 7}, {index: 5, Number: 6, large: true}, {index: 5, Number: 6, stamp: 1}} {
		if Continued(s, []Send{first, odd}, 3) != nil {
			t.Errorf("%+v is continued", odd)
		}
	}
}
