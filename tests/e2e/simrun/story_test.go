package simrun

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/lessons/stories"
	"trial/sim/testkit/trytest"
)

// The output of each story is in testdata/stories. UPDATE_GOLDEN=1 writes it.
func TestStoriesPrintTheirAnswers(t *testing.T) {
	for _, s := range stories.All() {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			code, out, errs := simrun(t, "story", s.Name)
			if code != cli.ExitPass || errs != "" || trytest.TooWide(out) != "" {
				t.Fatalf("exit %d, too wide: %q\n%s", code, trytest.TooWide(out), errs)
			}
			file := filepath.Join("testdata", "stories", s.Name+".txt")
			if os.Getenv("UPDATE_GOLDEN") != "" {
				if err := os.WriteFile(file, []byte(out), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(file)
			if err != nil || string(want) != out {
				t.Errorf("%v; UPDATE_GOLDEN=1 go test -C tests ./e2e/simrun -run Stories rewrites %s. It prints\n%s", err, file, out)
			}
		})
	}
}

// The numbers come from the run: another setting gives another answer. The plan can be replayed, also with its captions.
func TestAStoryTakesSettings(t *testing.T) {
	_, out, _ := simrun(t, "story", "offset-reset", "--set", "auto.offset.reset=earliest", "--seed", "7")
	if !strings.Contains(trytest.Unbroken(out), "search earliest 150 150 0 - audit got all records") {
		t.Errorf("with earliest, it prints\n%s", out)
	}
	if _, out, _ := simrun(t, "story", "slow-handler", "--set", "max.poll.records=40"); !strings.Contains(trytest.Unbroken(out), "c1 was still processing 40 records") {
		t.Errorf("with max.poll.records=40, it prints\n%s", out)
	}
	code, text, errs := simrun(t, "story", "offset-reset", "--plan")
	file := filepath.Join(t.TempDir(), "a.plan")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil || code != cli.ExitPass {
		t.Fatal(err, errs)
	}
	if code, out, errs := simrun(t, "replay", file); code != cli.ExitPass {
		t.Errorf("exit %d\n%s%s", code, out, errs)
	}
	for _, c := range []struct{ args, want string }{
		{"akcs", "did you mean acks?"}, {"acks --set linger=5", "linger"}, {"acks --set group.protocol=none", "one of classic, consumer"},
		{"batches --set auto.offset.reset=latest", "no client with this setting"}, {"acks --seed x", "--seed"}, {"slow-handler --set max.pol.records=10", "did you mean max.poll.records?"}, {"slow-handler --set max.poll.records=ten", "--set: c1: max.poll.records=ten: it must be a whole number"},
		{"acks --html no/such/folder/a.html", "does not exist"},
	} {
		if code, _, errs := simrun(t, append([]string{"story"}, strings.Fields(c.args)...)...); code != cli.ExitUsage || !strings.Contains(trytest.Unbroken(errs), c.want) {
			t.Errorf("simrun story %s: exit %d, %s; want %q", c.args, code, errs, c.want)
		}
	}
}
