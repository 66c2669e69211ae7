package unittests_test

import (
	"testing"

	"trial/sim/service/compare"
)

func TestOnlyTheRowsOfOtherInputsAreRequired(t *testing.T) {
	const a, b = "{'of':'key-1','most':5} ", "{'of':'key-2','most':7} "
	without, with := table(a+b+"{'of':'all','most':12}"), table(a+b+"{'of':'all','most':13} {'of':'rec-9'}")
	m := compare.Learn(compare.Rules{}, nil, []compare.Result{without, without})
	for got, want := range map[string]string{
		"{'of':'key-1','most':999} " + b + "{'of':'all','most':1006} {'of':'new'}": "",
		a + "{'of':'key-2','most':6}": "has most 6, and 7",
		a:                             "is missing",
	} {
		expect(t, got, m.CompareOthers(table(got), without, with, []string{"key-1", "rec-9"}), want)
	}
}
