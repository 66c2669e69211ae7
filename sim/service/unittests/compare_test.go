package unittests_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/sim/service/compare"
)

var orders = compare.Part{Kind: compare.Table, Name: "db.orders"}

// table returns a result with the rows of a text, in which ' stands for ".
func table(text string) compare.Result {
	mask, r := &compare.Mask{Epoch: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), Machines: []string{"app-1", "app-2"}}, compare.Result{}
	for row := range strings.FieldsSeq(strings.ReplaceAll(text, "'", `"`)) {
		r[orders] = append(r[orders], mask.Row("", row))
	}
	return r
}

func expect(t *testing.T, name string, list []compare.Difference, want string) {
	t.Helper()
	got := ""
	for _, d := range list {
		got += d.Text(strings.NewReplacer("hunter2", "hidden").Replace)
	}
	if (got == "") != (want == "") || !strings.Contains(got, want) {
		t.Errorf("%s: %q, want %q", name, got, want)
	}
}

func numbered(format string, from, to int) (text string) {
	for n := from; n <= to; n++ {
		text += fmt.Sprintf(format+" ", n)
	}
	return text
}

func TestCompare(t *testing.T) {
	const uuid = "{'of':'00000000-0000-4000-8000-%012d'}"
	for name, c := range map[string]struct {
		clean, other, got, want string // other is a second run without faults
		rules                   compare.Rules
	}{
		"another order":       {clean: "a b", got: "b a"},
		"a repeat":            {clean: "a b", got: "a b a"},
		"a forbidden repeat":  {clean: "a b", got: "a b b", rules: compare.Rules{Once: true}, want: "(value b) is repeated"},
		"a loss":              {clean: "rec-1 rec-2", got: "rec-1 rec-1", want: "(value rec-2) is missing"},
		"a loss among equals": {clean: "a a", got: "a", want: "or one like it, is missing"},
		"an addition":         {clean: "a", got: "a hunter2", want: "(value hidden) exists only with faults"},
		"a sum": {clean: "{'account_id':6,'cents':1024} {'account_id':7,'cents':1024}", got: "{'account_id':6,'cents':1024} {'account_id':7,'cents':1536}",
			want: "the row (account_id 7) has cents 1536, and 1024 without faults"},
		"a gap in a sequence":    {clean: "{'orderId':1} {'orderId':2}", got: "{'orderId':1} {'orderId':34}"},
		"a sequence in a text":   {clean: numbered("paid:%d", 1, 10), got: numbered("paid:%d", 3, 12)},
		"an amount is no id":     {clean: "{'totalpaid':1}", got: "{'totalpaid':2}", want: "has totalpaid 2"},
		"random ids":             {clean: numbered(uuid, 1, 2), got: numbered(uuid, 3, 4)},
		"a repeat hides no loss": {clean: numbered(uuid, 1, 2), got: numbered(uuid, 3, 3) + numbered(uuid, 3, 3), want: "missing"},
		"times and machines":     {clean: "['2026-01-01T00:00:01Z',1767225601000,'app-1']", got: "['2026-01-01T00:07:02.5Z',1767225699000,'app-2']"},
		"a time that is not set": {clean: "{'sent':1767225601}", got: "{'sent':null}", want: "has sent null"},
		"floats":                 {clean: "0.3", got: "0.30000000000000004"},
		"bookkeeping":            {clean: "{'a':1,'retryCount':0}", got: "{'a':1,'retryCount':2}"},
		"a payload":              {clean: `{'p':'{\'a\':1,\'b\':2}'}`, got: `{'p':'{\'b\':3,\'a\':1}'}`, want: "has p.b 3, and 2"},
		"an ignored field":       {clean: "{'status':'a'}", got: "{'status':'b'}", rules: compare.Rules{Ignore: []string{"orders.status"}}},
		"heartbeats":             {clean: "up up up", other: "up up", got: "up"},
		"ranks": {clean: "{'of':'rec-1','a':1} {'of':'rec-2','a':2}", other: "{'of':'rec-1','a':2} {'of':'rec-2','a':1}",
			got: "{'of':'rec-1','a':3} {'of':'rec-1','a':4}", want: "(of rec-2) is missing"},
	} {
		group := []compare.Result{table(c.clean)}
		if c.other != "" {
			group = append(group, table(c.other))
		}
		expect(t, name, compare.Learn(c.rules, nil, group).Compare(table(c.got), group[0]), c.want)
	}
}

func TestInputsWithAnUnknownOutcomeMayHaveAnyEffect(t *testing.T) {
	m := compare.Learn(compare.Rules{}, nil)
	between := func(got, least, most string) []compare.Difference {
		return m.CompareBetween(table(got), table(least), table(most))
	}
	expect(t, "half of it", between("rec-1 rec-2:open", "rec-1", "rec-1 rec-2:paid rec-3:paid"), "")
	expect(t, "a loss beside it", between("rec-2", "rec-1", "rec-1 rec-2"), "(value rec-1) is missing")
	expect(t, "a sum", between("12", "10", "15"), "")
	expect(t, "a sum and a new row", between("12", "10", "15 1"), "")
	expect(t, "a reservation that is not released", between("9", "10", "10"), "")
}

func TestLastValuesCountIfTheOthersVary(t *testing.T) {
	totals := func(values ...string) compare.Result {
		r, mask := compare.Result{}, &compare.Mask{}
		for _, v := range values {
			r[compare.Part{Kind: compare.Topic, Name: "t"}], r[compare.Part{Kind: compare.LastValues, Name: "t"}] = append(r[compare.Part{Kind: compare.Topic, Name: "t"}], mask.Row("k", v)), []compare.Row{mask.Row("k", v)}
		}
		return r
	}
	clean := totals("1", "2", "3")
	m := compare.Learn(compare.Rules{}, nil, []compare.Result{clean, totals("3")})
	expect(t, "fewer updates", m.Compare(totals("2", "3"), clean), "")
	expect(t, "a wrong end", m.Compare(totals("1", "\x00\x00\x00\x04"), clean), "the last values of topic t, the record (key k) has value 4, and 3")
	added := compare.Learn(compare.Rules{}, nil, []compare.Result{clean, clean}).Compare(totals("1", "1.5", "2.5", "3.5"), clean)
	expect(t, "an amount that is added twice", added, "has value 3.5, and 3")
	if excess := added[0].Excess(); excess.FloatString(1) != "0.5" {
		t.Errorf("the total is too high by %v", excess)
	}
	expect(t, "a late repeat", compare.Learn(compare.Rules{}, nil, []compare.Result{clean, clean}).Compare(totals("1", "2", "3", "1"), clean), "")
	if s := m.Scopes(clean); len(s) != 2 || s[0].LeftOut != nil || !slices.Equal(s[1].LeftOut, []string{compare.ValueField}) || !s[1].Uncounted {
		t.Errorf("%+v", s)
	}
}

func TestNames(t *testing.T) {
	for name, want := range map[string]bool{
		"db": true, "orders": true, "user": true, "name": true, "orders.user.name": true, "us*": true, "order": false, "items.user": false,
	} {
		if compare.Names(name, orders, "user.name") != want {
			t.Errorf("%s: want %v", name, want)
		}
	}
}
