package unittests_test

import (
	"fmt"
	"testing"

	"trial/sim/service/compare"
)

// shopOrigin returns the rows that a service writes for the inputs with some numbers. row also gets the next value of a sequence.
func shopOrigin(row func(n, serial int) string, numbers ...int) compare.Result {
	text := ""
	for i, n := range numbers {
		if n > 0 { // 0 is a rollback
			text += row(n, i+1) + " "
		}
	}
	return table(text)
}

func TestValuesDecideWhetherAFieldIsCompared(t *testing.T) {
	const fails, passes, doubted = "fails", "passes", "is doubted"
	org := func(n, _ int) any { return 1234 * (n%3 + 1) }
	uuid := func(n, _ int) any { return fmt.Sprintf("00000000-0000-4000-8000-%012d", n) }
	due := func(n, _ int) any { return fmt.Sprintf("2026-03-%02dT10:00:00Z", n) }
	own, serial := func(n, _ int) any { return n }, func(_, serial int) any { return serial }
	all := []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}
	inputs := shopOrigin(func(n, _ int) string {
		return fmt.Sprintf("{'id':%d,'org':%v,'user':'%v','due':'%v','qty':1}", n, org(n, 0), uuid(n, 0), due(n, 0))
	}, all...)[orders]
	for name, c := range map[string]struct {
		field string
		value func(n, serial int) any
		want  string
	}{
		"an id of the input":         {"org_id", org, fails},
		"a version of the input":     {"version", org, fails},
		"a UUID of the input":        {"owner", uuid, fails},
		"a time of the input":        {"at", due, fails},
		"the number of the input":    {"order_no", own, fails},
		"that number in a text":      {"text", func(n, _ int) any { return fmt.Sprint("paid:", n) }, fails},
		"a computed id":              {"shard_id", func(n, _ int) any { return n % 2 }, fails},
		"a running count":            {"count", serial, fails},
		"a sequence like the input":  {"id", serial, passes},
		"a sequence in a text":       {"text", func(_, s int) any { return fmt.Sprint("paid:", s) }, passes},
		"a sequence with steps":      {"orderId", func(_, s int) any { return 1000 + 50*s }, passes},
		"an offset":                  {"offset", serial, passes},
		"a number that a retry adds": {"attempts", func(n, _ int) any { return 1 + n/13 }, doubted},
	} {
		rowWith := func(shift int) func(n, serial int) string {
			return func(n, s int) string {
				return fmt.Sprintf("{'of':'rec-%d','%s':'%v'}", n, c.field, c.value(n+shift, s+shift))
			}
		}
		clean, got := shopOrigin(rowWith(0), all...), shopOrigin(rowWith(1), all...)
		m := compare.Learn(compare.Rules{}, compare.Trace(inputs, clean, shopOrigin(rowWith(0), 1, 2, 8, 9, 10, 11, 12)), []compare.Result{clean, clean})
		is := passes
		if len(m.Compare(got, clean)) > 0 {
			is = fails
		} else if len(m.Doubts(got, clean)) > 0 {
			is = doubted
		}
		if is != c.want || len(m.Compare(clean, clean))+len(m.Doubts(clean, clean)) > 0 {
			t.Errorf("%s: a change %s, want: %s", name, is, c.want)
		}
	}
}

func TestASequenceInRowsThatAreOtherwiseEqualMayHaveGaps(t *testing.T) {
	row := func(_, serial int) string { return fmt.Sprintf("{'id':%d}", serial) }
	clean := shopOrigin(row, 1, 2, 3, 4)
	m := compare.Learn(compare.Rules{}, compare.Trace(clean[orders], clean, shopOrigin(row, 1, 4)), []compare.Result{clean, clean})
	expect(t, "a gap", m.Compare(shopOrigin(row, 1, 0, 2, 3, 4), clean), "")
	expect(t, "a loss", m.Compare(shopOrigin(row, 1, 0, 2, 3), clean), "missing")
}

func TestAnIDOfTheInputThatVariesWithTheSeedStaysMasked(t *testing.T) {
	clean := table("{'user_id':731} {'user_id':518}")
	m := compare.Learn(compare.Rules{}, compare.Trace(clean[orders], clean, nil), []compare.Result{clean, table("{'user_id':944} {'user_id':207}")})
	expect(t, "other ids", m.Compare(table("{'user_id':611} {'user_id':612}"), clean), "")
}
