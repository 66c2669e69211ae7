package timeline

import (
	"testing"

	"trial/sim/report/recording"
)

func TestAnOffsetFetchSaysWhetherThereIsACommittedOffset(t *testing.T) {
	for result, want := range map[string]string{"offset 51": "committed offset 51", "no committed offset": "no committed offset", "": ""} {
		x := Request{Result: result}
		if offsets(&x, &recording.Request{API: "OffsetFetch", Partition: "t-0", Result: result, Empty: result == "no committed offset"}); x.Text != "t-0" || x.Result != want {
			t.Errorf("%q became %q of %q", result, x.Result, x.Text)
		}
	}
}
