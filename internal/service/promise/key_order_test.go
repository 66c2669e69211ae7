package promise

import (
	"fmt"
	"strings"
	"testing"
)

func TestOnlyRepetitionsInOrderAreAllowed(t *testing.T) {
	var rs Records
	for i := range 6 {
		rs = append(rs, Record{Topic: "t", Offset: int64(i), Key: "k", Value: fmt.Sprint(i)})
	}
	for effects, want := range map[string]string{
		"012345":     "",
		"0135":       "", // lost effects are not an order
		"012 012345": "", // a service that starts again
		"0123 1 123": "",
		"0213":       "t-0@2 came directly after t-0@0, without t-0@1 between them",
		"10":         "t-0@1 came before t-0@0",
		"0123 14 23": "t-0@4 came directly after t-0@1, without t-0@2 between them", // two machines at the same time
		"0123 12":    "t-0@2 came last, although t-0@3 is after it",
	} {
		b := Check{Title: "e", Kind: InOrderByKey, Records: rs}
		for _, id := range strings.ReplaceAll(effects, " ", "") {
			b.Effects = append(b.Effects, Effect{n: len(b.Effects), ID: string(id)})
		}
		if wrong := b.Broken(); wrong != (want != "") || !strings.HasSuffix(b.headline, want) {
			t.Errorf("%s: %q, want %q", effects, b.headline, want)
		}
	}
}
