// Package storedplans (internal) lists and reads the plans below seeds/, for the tests of all suites.
//
// Not here: the format of a file (seeds).
package storedplans

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/seeds"
	"trial/seeds/expect"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// OtherEngines are the folders with plans that do not run on Trial's engine.
var OtherEngines = []string{"kafka", "zookeeper"}

// Plan is the file of a stored plan.
type Plan struct {
	Path string // below seeds/, with slashes
	Text string
}

// OfTrial returns all plans for Trial's engine.
func OfTrial(t testing.TB) []Plan {
	t.Helper()
	return read(t, func(name string) bool { return !slices.Contains(OtherEngines, path.Dir(name)) })
}

// WithoutMutants returns the plans for Trial's engine that every binary can run.
func WithoutMutants(t testing.TB) []Plan {
	t.Helper()
	return slices.DeleteFunc(OfTrial(t), Plan.HasMutant)
}

// WithPrefix returns the plans whose paths begin so, such as "kafka/loss-". The test fails if there is none.
func WithPrefix(t testing.TB, prefix string) []Plan {
	t.Helper()
	return read(t, func(name string) bool { return strings.HasPrefix(name, prefix) })
}

func read(t testing.TB, wanted func(name string) bool) (plans []Plan) {
	t.Helper()
	folder := os.DirFS(filepath.Join(root(t), "seeds"))
	err := fs.WalkDir(folder, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".plan" || !wanted(name) {
			return err
		}
		text, err := fs.ReadFile(folder, name)
		plans = append(plans, Plan{name, string(text)})
		return err
	})
	if err != nil || len(plans) == 0 {
		t.Fatalf("found %d plans: %v", len(plans), err)
	}
	return plans
}

// root returns the folder of the project, which is above that of each test.
func root(t testing.TB) string {
	t.Helper()
	const deepest = 8
	for depth := range deepest {
		up := strings.Repeat("../", depth)
		_, err := os.Stat(up + "seeds/corpus.go")
		if err == nil {
			return up
		}
	}
	t.Fatal("this test must run in a folder of the project")
	return ""
}

// Name returns the name of the plan's subtest.
func (p Plan) Name() string { return strings.TrimSuffix(path.Base(p.Path), ".plan") }

// HasMutant reports whether only a binary with mutants can parse the plan.
func (p Plan) HasMutant() bool { return strings.Contains(p.Text, "\nmutant") }

// Parse returns the plan with its expected result.
func (p Plan) Parse(t testing.TB) seeds.File {
	t.Helper()
	f, err := seeds.Parse(p.Text)
	if err != nil {
		t.Fatalf("seeds/%s: %v", p.Path, err)
	}
	return f
}

// Check runs the plan with cluster.Run or cluster.Verify. The test fails unless the result is as expected.
func (p Plan) Check(t testing.TB, execute func(plan.Plan, run.RunOptions) run.Result) {
	t.Helper()
	f := p.Parse(t)
	r := execute(f.Plan, run.RunOptions{})
	err := expect.Result(&r, f.Expect, f.Loses, f.Reaches)
	if err != nil {
		t.Errorf("%v\nreplay: simrun replay seeds/%s", err, p.Path)
	}
}
