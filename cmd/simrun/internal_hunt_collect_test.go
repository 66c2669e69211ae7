package main_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/cmd/simrun/internal/hunt"
	"trial/internal/data/xslices"
)

func TestPartsThatHaveOneMistakeAreMerged(t *testing.T) {
	part := func(shard int, kind, mistake string) string {
		return fmt.Sprintf(`{"type":"failure","kind":%q,"rule":"fail","try":{"file":"trial.yaml","seed":"1","faults":"none"%s}}
{"type":"summary","shard":"%d/4","kinds":{%[1]q:2}}
`, kind, mistake, shard)
	}
	parts := []string{
		part(0, "fail more", `,"mistake":{"kind":"lost","needs":["load","replica-ends"]}`),
		part(1, "fail fewer", `,"mistake":{"kind":"lost","needs":["replica-ends"]}`),
		part(2, "fail other", `,"mistake":{"kind":"lost","needs":["peer-refuses"]}`),
		part(3, "fail released", ""),
	}
	for range 2 {
		r, err := hunt.Collect([]string{"-"}, strings.NewReader(strings.Join(parts, "")), nil)
		if err != nil {
			t.Fatal(err)
		}
		got := xslices.Map(r.Failures, func(f *hunt.Collected) string { return fmt.Sprint(f.Kind, " ", f.Runs, f.Shards) })
		if want := []string{"fail fewer 4 2", "fail other 2 1", "fail released 2 1"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
		slices.Reverse(parts)
	}
}

// The key unsafe has objects in the line of a run, and strings in that of a failure.
func TestARunThatLosesRecordsInModeLosslessIsCollected(t *testing.T) {
	const line = `{"seed":"0x1","hash":"ab","verdict":"fail","rules":["lossless"],"unsafe":[{"setting":"acks=1"}]}`
	r, err := hunt.Collect([]string{"-"}, strings.NewReader(line), nil)
	if err != nil || r.Failed != 1 || len(r.Failures) != 1 {
		t.Errorf("%+v, %v", r, err)
	}
}
