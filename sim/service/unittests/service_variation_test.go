package unittests_test

import (
	"fmt"
	"strings"
	"testing"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

func TestAVariationIsReadAsItIsPrinted(t *testing.T) {
	for want, v := range map[string]service.Variation{
		`with a.0.b="x; y / \" for 1s"`:       {Field: "a.0.b", Value: `"x; y / \" for 1s"`},
		`in "POST /orders" without "a;\n\"b"`: {In: "POST /orders", Field: "a;\n\"b"},
		"in orders with at 150m ahead":        {In: "orders", Field: "at", Shift: 150 * clock.Minute},
		"with (timestamp) 48h late":           {Field: service.Timestamp, Shift: -48 * clock.Hour},
		"with {{ms}} 10s late":                {Field: "{{ms}}", Shift: -10 * clock.Second},
	} {
		text := "1s varied-record " + v.String() + "; 2s tombstone / calm"
		if s := parse(t, text); v.String() != want || service.VariationOf(s[0][0]) != v || s.String() != text {
			t.Errorf("%s is printed as %v, and read as %v", want, v, s)
		}
	}
	for _, how := range []string{"", "with a", "with a=text", "with a 0s late", "with a 1d ahead", "with (timestamp)=0", "without a for 1s"} {
		if _, err := service.ParseEntry("1s varied-record " + how); err == nil || !strings.Contains(err.Error(), "as in: 2s varied-record with amount=0") {
			t.Errorf("%q: %v", how, err)
		}
	}
}

func manyInputs(n int) (list []service.Input) {
	for i := range n {
		list = append(list, service.Input{Variation: service.Variation{Field: fmt.Sprint("f", i), Value: "0"}, Situation: service.UnusualValues})
	}
	return list
}

func variedRows(seed uint64, inputs []service.Input) []service.Situation {
	s, m := shop(service.AllFaults)
	m.Inputs = inputs
	return xslices.Filter(s.Situations(m, seed, false), func(x service.Situation) bool { return x.Round[0].Action == service.VariedRecord })
}

func TestEachVariationIsInOneSituation(t *testing.T) {
	inputs := append(manyInputs(60), service.Input{Variation: service.Variation{Field: "note"}, Situation: service.ValidValues, Valid: true, Rare: false}, service.Input{Variation: service.Variation{Field: "at"}, Situation: service.MissingValues, Valid: false, Rare: true})
	rows := variedRows(1, inputs)
	got := xslices.Map(rows, func(x service.Situation) string {
		return fmt.Sprint(x.Name, ": ", len(x.Round), x.Likely(), x.Advisory)
	})
	want := "[unusual values: 48 true true values that the schema allows: 1 true false more missing values, part 1: 1 false true more unusual values, part 1: 12 false true]"
	if fmt.Sprint(got) != want {
		t.Error(got)
	}
	fields := func(r service.Round) string { return fmt.Sprint(xslices.Map(r, service.VariationOf)) }
	if fields(variedRows(2, inputs)[0].Round) == fields(rows[0].Round) {
		t.Error("another seed must choose other fields")
	}
}

func TestShrinkingHalvesVariedRecords(t *testing.T) {
	f := service.Failure{Schedule: service.Schedule{variedRows(1, manyInputs(48))[0].Round}, Round: 1}
	for most, needed := range map[int][]string{12: {"f47="}, 8: {"f0="}, 40: {"f3=", "f40="}} {
		if got, runs := shrinkTo(f, 100, needed...); got.Count() != len(needed) || runs > most {
			t.Errorf("%q: %v after %d runs", needed, got, runs)
		}
	}
}
