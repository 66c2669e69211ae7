package verdict

import "testing"

func TestDecide(t *testing.T) {
	undone, short := []string{"3 seeds"}, []Shortfall{{Subject: "kills", Text: "no kill"}}
	for _, c := range []struct {
		Facts
		want Verdict
	}{
		{Facts{}, Pass},
		{Facts{Strict: true}, Pass},
		{Facts{Warnings: 1}, Pass},
		{Facts{Shortfalls: short}, Incomplete},
		{Facts{Warnings: 1, Strict: true}, FailStrict},
		{Facts{Shortfalls: short, Strict: true}, FailStrict},
		{Facts{Undone: undone, Shortfalls: short, Strict: true}, None},
		{Facts{Undone: undone, Failed: true}, Fail},
	} {
		var joined Facts
		joined.Join(c.Facts)
		joined.Join(Facts{})
		if Decide(c.Facts) != c.want || Decide(joined) != c.want {
			t.Errorf("%+v gives %v, and %v beside a pass; want %v", c.Facts, Decide(c.Facts), Decide(joined), c.want)
		}
	}
}
