package linux

import (
	"testing"

	"trial/faults"
)

func TestASpareHasPassedTheMomentsOfItsStart(t *testing.T) {
	x := &spare{owner: &Machine{}, output: []Line{{Text: "loading the rates"}}}
	x.owner.declare("/app/billing.py", []site{{Line: 3, reached: true}, {Line: 9}})
	for _, c := range []struct {
		kind faults.RequestKind
		text string
		want bool
	}{
		{faults.LineReached, "billing.py:3", true},
		{faults.LineReached, "billing.py:9", false},
		{faults.LineReached, "other.py:3", false},
		{faults.LinePrinted, "the rates", true},
		{faults.LinePrinted, "ready", false},
	} {
		if x.hasPassed(faults.RequestFault{Kind: c.kind, Text: c.text}) != c.want {
			t.Errorf("%+v", c)
		}
	}
}
