package phrase

import "testing"

func TestPhrases(t *testing.T) {
	for _, c := range [][2]string{
		{Count(0, "record"), "0 records"}, {Count(1, "batch"), "1 batch"}, {Count(2, "batch"), "2 batches"},
		{List(nil, "and"), ""}, {List([]string{"a"}, "and"), "a"}, {List([]string{"a", "b", "c"}, "or"), "a, b or c"},
		{Range(3, 3), "3"}, {Range(3, 5), "3 to 5"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}
