package formula

import (
	"fmt"
	"testing"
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
		f, err := Compile[Item](text)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(f.Fields()); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func TestANullFieldIsPresent(t *testing.T) {
	x := NewItem("", `{"a": {"b": null}}`, nil)
	if !(Field{"a", "b"}).In(x) || (Field{"a", "c"}).In(x) || (Field{"a", "b", "c"}).In(x) {
		t.Error("only a.b is in the item")
	}
}
