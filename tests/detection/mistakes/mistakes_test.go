// Package mistakes shows that the default trial finds each mistake of examples/mistakes, and passes its correction.
package mistakes

import (
	"math"
	"os"
	"os/exec"
	"slices"
	"testing"

	"trial/internal/data/xslices"
	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tools/evidence"
	"trial/tools/scoreboard/board"
)

func TestTheBoardOfTheExamples(t *testing.T) {
	examples, clients := suite.Path("examples/mistakes"), t.TempDir()
	suite.Tool(t, "redis-server")
	suite.Must(t, exec.Command("python3", "-m", "venv", clients))
	suite.Must(t, exec.Command(clients+"/bin/pip", "install", "-q", "-r", examples+"/requirements.txt"))
	t.Setenv("PATH", clients+"/bin:"+os.Getenv("PATH"))
	names, err := board.Names(examples)
	if err != nil || len(names) != 12 {
		t.Fatalf("%d services: %v", len(names), err)
	}
	rows, whole := detect.Rows(t, names, func(t *testing.T, i int) board.Result {
		r, err := board.Score(t.Context(), suite.Simrun(t), examples, names[i], "")
		t.Log(r.Text)
		if err != nil {
			t.Fatal(err)
		}
		if r.Mistake != "found" || r.Twin != "passes" {
			t.Error("want that the mistake is found, and its twin passes")
		}
		return r
	})
	if !whole {
		return
	}
	table := evidence.Table{Name: "mistakes"}
	found := xslices.Map(rows, func(r *board.Result) float64 { return math.Ceil(r.Seconds) })
	passed := xslices.Map(rows, func(r *board.Result) float64 { return math.Ceil(r.TwinSeconds) })
	table.Add("twelve small services", "bug found", "fix passes")
	table.Add("fastest", slices.Min(found), slices.Min(passed))
	table.Add("slowest", slices.Max(found), slices.Max(passed))
	detect.Publish(t, table)
}
