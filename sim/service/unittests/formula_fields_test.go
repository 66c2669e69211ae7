package unittests_test

import (
	"fmt"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/service/formula"
)

func TestFieldsAreThoseThatAnExpressionExpects(t *testing.T) {
	for text, want := range map[string]string{
		`value.amount > 100 or value.prority == "high"`: "[value.amount value.prority]",
		`value.a.b == value["c"] && value.a.b > 1`:      "[value.a.b value.c]",
		`value.items[0] == "nut"`:                       "[value.items]",
		`"nut" in value.items`:                          "[value.items]",
		`key != "" and header("a") == "b"`:              "[]",
		`(value.discount ?? 0) < value.amount`:          "[value.amount]",
		`value.error == nil or value.error.code == 7`:   "[]",
		`nil != value.error`:                            "[]",
		`value.user?.name == "a"`:                       "[]",
		`"tip" not in value or value.tip > 0`:           "[]",
	} {
		f, err := formula.Compile[formula.Item](text)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(f.Fields()); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func TestFieldsOfAWholeResultHaveTheirSources(t *testing.T) {
	for text, want := range map[string]string{
		`sum(inputs, .value.amount) == sum(items("out"), #.value.cents)`:                "[:value.amount out:value.cents]",
		`let big = filter(items("out"), .value.a > 1); big[0].value.b == 2`:             "[out:value.a out:value.b]",
		`all(inputs, {let x = #; any(items("out"), .value.order == x.value.id)})`:       "[out:value.order :value.id]",
		`items("out") | map(.value) | all(.value.a > 0 and all(.lines, .sku != "nut"))`: "[out:value.value.a out:value.lines.sku]",
		`first(inputs)?.value.a > 0`: "[:value.a]",
		`all(inputs, .value.tip == nil) and all(items("out"), .value.tip > 0)`: "[out:value.tip]",
		`all(values(groupBy(inputs, .key)), len(#) == 1 and #[0].key != "")`:   "[]",
	} {
		f, err := formula.Compile[formula.World](text)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(xslices.Map(f.Fields(), func(x formula.Field) string { return x.Source + ":" + x.String() })); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func TestAFieldMayBeNullOrInAnyElement(t *testing.T) {
	x := formula.NewItem("", `{"a": {"b": null}, "list": [{}, {"c": 1}]}`, nil)
	for path, want := range map[string]bool{"value.a.b": true, "value.a.c": false, "value.a.b.c": false, "value.list.c": true, "value.list.d": false} {
		if got := (formula.Field{Path: strings.Split(path, ".")}).In(x); got != want {
			t.Errorf("%s: %v", path, got)
		}
	}
}
