// Package fixes runs the default trial for each real bug of examples/fixes, and compares the result with that of its README.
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

// cutAfter limits the trial of a bug that the README calls "cut", because its whole trial takes too long.
const cutAfter = "3m"

// expected returns the documented result of a bug, and the flags that it was measured with.
func expected(t *testing.T, name string) (result string, flags []string) {
	result, err := board.Documented(examples, name)
	if err != nil {
		t.Fatal(err)
	}
	if result == "cut" {
		return "missed", []string{"--budget", cutAfter}
	}
	return result, nil
}

func TestTheBoardOfFixedBugs(t *testing.T) {
	names, err := board.Names(examples)
	if err != nil {
		t.Fatal(err)
	}
	rows, whole := detect.Rows(t, names, func(t *testing.T, i int) board.Result {
		_, flags := expected(t, names[i])
		r, err := board.Score(t.Context(), suite.Simrun(t), examples, names[i], detect.Folder(t), flags...)
		t.Log(r.Text)
		if err != nil {
			t.Fatal(err)
		}
		if !r.Decided {
			t.Error("a trial has no verdict")
		}
		return r
	})
	// A changed result is still a measurement, so it is stored and published.
	for i, r := range rows {
		want, _ := expected(t, names[i])
		if r != nil && r.Mistake != want && (isFind(want) || isFind(r.Mistake)) {
			t.Errorf("examples/fixes/README.md has %q for this bug. Find the cause in %s/%s.*.json, and correct Trial or the page:\n%s",
				want, detect.Folder(t), names[i], r.Text)
		}
	}
	if whole {
		detect.Publish(t, bySet(rows))
	}
}

func isFind(result string) bool { return result == "found" || result == "warned" }

func bySet(rows []*board.Result) evidence.Table {
	table := evidence.Table{Name: "fixes"}
	table.Add("set", "was Trial tuned on it?", "the default finds", "of these as warnings", "CPU seconds")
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
