package internal_test

import (
	"fmt"
	"testing"

	"trial/sim/service/compare"
	"trial/sim/service/promise"
	"trial/try/internal/checker"
)

func TestAWrongResultHasTheDirectionsOfAllItsValues(t *testing.T) {
	const sum, count = "sum: {of: value, in: out}", `always: 'len(items("out")) == len(inputs)'`
	for _, c := range []struct{ promise, out, want string }{
		{sum, "a=5 b=4", "[too-high]"}, {sum, "a=3", "[too-low]"}, {sum, "a=5 b=1", "[too-high too-low]"},
		{count, "a=1", "[too-low]"}, {count, "a=1 a=1 a=1 a=1", "[too-high]"},
	} {
		r, p := observed(t, c.promise)
		in := records("a=1 a=2 b=4")
		_, found := checker.Statement(r, p, checker.Result{Inputs: in, Acked: map[string]promise.Records{"in": in}, Topics: []string{"out"},
			Records: map[string]promise.Records{"out": records(c.out)}, HasExpired: func(promise.Record) bool { return false },
			Unacknowledged: func(string) promise.Records { return nil }})
		if got := fmt.Sprint(found.Failure(r, p, in).Observed); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestADifferenceHasItsDirection(t *testing.T) {
	balances := func(rows ...string) compare.Result {
		part, result := compare.Part{Kind: compare.Table, Name: "db.rows"}, compare.Result{}
		for _, text := range rows {
			result[part] = append(result[part], new(compare.Mask).Row("", text))
		}
		return result
	}
	const a, b = `{"id":"a","n":3}`, `{"id":"b","n":4}`
	r, p := observed(t, "same-result")
	for want, got := range map[string]compare.Result{
		"[too-high]": balances(`{"id":"a","n":5}`, b), "[too-low]": balances(a, `{"id":"b","n":1}`),
		"[consumed missing]": balances(a), "[extra]": balances(a, b, `{"id":"c","n":1}`),
	} {
		c := checker.Compared{Differences: compare.Learn(p.Rules, nil).Compare(got, balances(a, b))}
		if signs := fmt.Sprint(c.Ruling(r, p, records("a=3 b=4"), nil).Failure.Observed); signs != want {
			t.Errorf("%s, want %s", signs, want)
		}
	}
}
