package hunt

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/cluster/plan"
)

// A process can be killed between any two steps, so a name must never stand for an incomplete file.
func TestCorpusFilesAreComplete(t *testing.T) {
	name := filepath.Join(t.TempDir(), "a.plan")
	for _, text := range []string{"first", "second"} {
		if err := write(name, []byte(text)); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(name); string(got) != text {
			t.Errorf("%q, %v; want %q", got, err, text)
		}
	}
	if list, _ := os.ReadDir(filepath.Dir(name)); len(list) != 1 {
		t.Errorf("%d files are left", len(list))
	}
}

// A corpus that cannot be written any more does not end the hunt, and failures are still kept.
func TestHuntContinuesWithoutItsCorpus(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	dir := filepath.Join(t.TempDir(), "corpus")
	var warnings strings.Builder
	c, err := openCorpus(dir, &warnings)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	c.keep(&plan.Plan{})
	c.keep(&plan.Plan{Seed: 1})
	for _, rule := range []string{"W1", "W2"} {
		name, err := c.keepFailure(&Failure{Rule: rule})
		if _, missing := os.Stat(name); err != nil || missing != nil {
			t.Errorf("the plan of %s is lost: %v, %v", rule, err, missing)
		}
	}
	if c.lost == nil || strings.Count(warnings.String(), "the hunt continues") != 1 {
		t.Errorf("%v\n%s", c.lost, warnings.String())
	}
}

func TestCorpusIsADirectory(t *testing.T) {
	name := filepath.Join(t.TempDir(), "corpus")
	if err := os.WriteFile(name, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := openCorpus(name, nil); err == nil || !strings.Contains(err.Error(), "this is a file") {
		t.Error(err)
	}
}
