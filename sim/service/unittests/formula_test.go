package unittests_test

import (
	"fmt"
	"math/big"
	"strings"
	"testing"

	"trial/sim/service/formula"
)

func TestConditionsAboutAnItem(t *testing.T) {
	item := formula.NewItem("a", `{"amount":7,"price":1.5,"lines":[{"n":2}]}`, func(name string) string { return name + "!" })
	for text, want := range map[string]string{
		`value.amount % 2 == 1 && key == "a"`: "true",
		`value.price * value.lines[0].n == 3`: "true",
		`value.amount in [6, 7]`:              "true",
		`header("h") == "h"`:                  "false",
		`(value.tax ?? 0) > 0`:                "false",
		`value.tax > 0`:                       "may be absent",
		`value.amount`:                        "must be true or false",
		`amount > 1`:                          "may use key, value",
		`now().Year() > 0`:                    "may use key, value",
	} {
		holds := false
		f, err := formula.Compile[formula.Item](text)
		if err == nil {
			holds, err = f.Holds(item)
		}
		if err == nil && fmt.Sprint(holds) != want || err != nil && (len(want) < 6 || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: %v, %v; want %s", text, holds, err, want)
		}
	}
}

func TestAConditionAboutTheWorld(t *testing.T) {
	list := []formula.Item{formula.NewItem("a", `{"n":2}`, nil), formula.NewItem("b", `{"n":3}`, nil)}
	f, err := formula.Compile[formula.World](`sum(items("x"), .value.n) == 5 && len(inputs) == 1`)
	if err != nil {
		t.Fatal(err)
	}
	holds, err := f.Holds(formula.World{Inputs: list[:1], Items: func(string) []formula.Item { return list }})
	if !holds {
		t.Error(holds, err)
	}
}

func TestATotalHasRoomForUnknownOutcomesAndFloats(t *testing.T) {
	var total, cents formula.Total
	total.Add(big.NewRat(100, 1), true)
	total.Add(big.NewRat(5, 1), false)
	total.Add(big.NewRat(-3, 1), false)
	if total.String() != "97 to 105" || !total.Allows(big.NewRat(102, 1)) || total.Allows(big.NewRat(106, 1)) || total.Allows(big.NewRat(96, 1)) {
		t.Error(&total)
	}
	cents.Add(big.NewRat(1, 10), true)
	cents.Add(big.NewRat(2, 10), true)
	if !cents.Allows(new(big.Rat).SetFloat64(0.30000000000000004)) || cents.Allows(big.NewRat(31, 100)) {
		t.Error(&cents)
	}
}
