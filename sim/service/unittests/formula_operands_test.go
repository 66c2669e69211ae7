package unittests_test

import (
	"fmt"
	"testing"

	"trial/sim/service/formula"
)

func TestTheOperandsOfAConditionHaveTheirValues(t *testing.T) {
	item := formula.NewItem("k", `{"net": 5, "tax": 1, "total": 7, "lines": [{"n": 1}, {"n": 0}]}`, nil)
	for text, want := range map[string]string{
		"value.total == value.net + value.tax":     "[{value.total 7} {value.net 5} {value.tax 1}]",
		`key != "k" || !(value.total > 3)`:         `[{key "k"} {value.total 7}]`,
		"(value.tip ?? 0) > 0":                     "[{value.tip ?? 0 0}]",
		"let n = len(value.lines); n > 2":          "[{n 2}]",
		"all(value.lines, .n > 0)":                 `[{first failing item of value.lines {"n":0}}]`,
		"value.tip != nil && value.tip.amount > 0": "[{value.tip null}]",
	} {
		f, err := formula.Compile[formula.Item](text)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(f.Operands(item)); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}
