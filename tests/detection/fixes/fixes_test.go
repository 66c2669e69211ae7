// Package fixes runs the default trial for each real bug of examples/fixes, and compares the result with that of its README.
//
// Each bug gets one run with one seed, and the times include the builds. A failure or warning counts if it shows the
// bug's symptom, and the fixed release runs the same fault scenario without it. A bug that can't run fails the test,
// which then publishes no table.
//
// These remarks are model-labelled:
//
//   - The misses probably need a particular thread order, a throttled response or a stricter guarantee, or another bug
//     hides them.
//   - The symptom patterns of franzgo-poll, sarama-order, sarama-stranded and spring-rollback were widened after
//     reading their reports.
//   - With some timings, a crash window shows another failure in Kafka Streams 3.7.1. It is probably KAFKA-18943, and
//     isn't confirmed on Apache Kafka.
package fixes

import (
	"fmt"
	"testing"

	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tools/evidence"
	"trial/tools/scoreboard/board"
)

var examples = suite.Path("examples/fixes")

// flags limit the trials that take too long. The README calls their result "cut".
var flags = map[string][]string{"kafkapython-selector": {"--budget", "3m"}}

func TestTheBoardOfFixedBugs(t *testing.T) {
	names, err := board.Names(examples)
	if err != nil {
		t.Fatal(err)
	}
	// The board reuses a report of the same simrun and service, so a corrected symptom needs no new trial.
	rows, whole := detect.Rows(t, names, func(t *testing.T, i int) board.Result {
		r, err := board.Score(t.Context(), suite.Simrun(t), examples, names[i], detect.Reports(t), flags[names[i]]...)
		t.Log(r.Text)
		if err != nil {
			t.Fatal(err)
		}
		if !r.Decided && !r.Cut { // a cut trial counts as a miss
			t.Error("the bug can't run, or a trial has no verdict")
		}
		return r
	})
	// A changed result is still a measurement, so it is stored and published.
	for i, r := range rows {
		want, err := board.Documented(examples, names[i])
		if err != nil {
			t.Fatal(err)
		}
		if r != nil && r.Mistake != want && (isFind(want) || isFind(r.Mistake)) {
			t.Errorf("examples/fixes/README.md has %q for this bug. Find the cause in %s/%s.*.json, and correct Trial or the page:\n%s",
				want, detect.Reports(t), names[i], r.Text)
		}
	}
	if whole {
		detect.Publish(t, bySet(rows))
	}
}

func isFind(result string) bool { return result == "found" || result == "warned" }

func bySet(rows []*board.Result) evidence.Table {
	table := evidence.Table{Name: "fixes"}
	table.Add("set", "used for tuning", "found", "only as warnings", "CPU seconds")
	for _, set := range []struct{ name, tuned string }{{"held-out", "no"}, {"open", "yes, on some"}, {"first", "yes"}} {
		results, all, seconds := map[string]int{}, 0, 0.0
		for _, r := range rows {
			if r.Set == set.name {
				results[r.Mistake]++
				all++
				seconds += r.Seconds
			}
		}
		table.Add("`"+set.name+"`", set.tuned, fmt.Sprintf("%d of %d", results["found"]+results["warned"], all), results["warned"], int(seconds))
	}
	return table
}
