// Package findings repeats each bug of examples/findings/findings.txt, and shows that the other pipelines there pass.
package findings

import (
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"trial/tests/internal/detect"
	"trial/tests/internal/example"
	"trial/tests/internal/suite"
)

var folder = suite.Path("examples/findings")

type finding struct{ name, pipeline, report string }

func table() (list []finding) {
	for line := range strings.Lines(string(example.Must(os.ReadFile(folder + "/findings.txt")))) {
		if c := strings.Split(line, "|"); line[0] != '#' {
			list = append(list, finding{strings.TrimSpace(c[0]), strings.TrimSpace(c[1]), strings.TrimSpace(c[3])})
		}
	}
	return list
}

// byLibrary runs a subtest for each finding. Those of one folder run in turn, because the first one installs the packages of all.
func byLibrary(t *testing.T, list []finding, test func(*testing.T, finding)) {
	if len(list) == 0 {
		t.Fatal("there is no pipeline")
	}
	libraries := map[string][]finding{}
	for _, f := range list {
		library := path.Dir(f.pipeline)
		libraries[library] = append(libraries[library], f)
	}
	for _, library := range slices.Sorted(maps.Keys(libraries)) {
		t.Run(library, func(t *testing.T) {
			t.Parallel()
			for _, f := range libraries[library] {
				t.Run(path.Base(f.name), func(t *testing.T) {
					detect.Resume(t)
					test(t, f)
				})
			}
		})
	}
}

// run returns the result of the script.
func run(t *testing.T, name string, flags ...string) example.Result {
	cmd := exec.CommandContext(t.Context(), "./run", append([]string{name, "--json", "--jobs", "1", "--shrink-runs", "0", "--artifacts", ""}, flags...)...)
	cmd.Dir = folder
	cmd.Env = append(cmd.Environ(), "SIMRUN="+suite.Simrun(t))
	return example.ResultOf(t, cmd)
}

func TestEachFindingRepeats(t *testing.T) {
	byLibrary(t, table(), func(t *testing.T, f finding) {
		run(t, f.name).Expect(t, "verdict: fail", f.report)
	})
}

// The default trials of these pipelines would take an hour, so each has a third of the quick list.
func TestPipelinesWithoutAFindingPass(t *testing.T) {
	var others []finding
	for _, file := range example.Must(fs.Glob(os.DirFS(folder), "*/*.yaml")) {
		if !slices.ContainsFunc(table(), func(f finding) bool { return f.pipeline == file }) {
			others = append(others, finding{name: file, pipeline: file})
		}
	}
	byLibrary(t, others, func(t *testing.T, f finding) {
		r := run(t, f.pipeline, "--situations", "quick", "--shard", "2/3")
		if r.Verdict != "pass" || len(r.Occurred()) == 0 {
			t.Errorf("want a pass of situations that have occurred, got %s", r.Verdict)
		}
	})
}
