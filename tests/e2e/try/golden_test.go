package try

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

// These are the only tests of the words and the layout of reports. UPDATE_GOLDEN=1 rewrites their files; read the difference as a user.

// varying matches what depends on the Go version or the machine: times, counts, hashes and ids.
var varying = regexp.MustCompile(` *\b(0x)?[0-9a-f]*\d[0-9a-f.hms]*\b`)

func TestGoldenReports(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const ordinary = 16 // the most lines of an ordinary failure, apart from expected: and actual:
	const stop, sum = "--faults,brief: 1s stop app-1 for 1s", "sum: {of: value.amount, in: invoices}"
	const singly = "load: {topic: orders, keys: 5, rate: 1}" // so slow that the kill repeats one record in any schedule
	for name, c := range map[string]struct {
		flags, words, file string
		mostLines          int
	}{
		"lost":       {flags: "--situations,app: kill after commit,--,go,run," + suite.Path("examples/programs/billing"), mostLines: ordinary},
		"duplicate":  {flags: "--promise,once,--replicas,1,--faults," + trials.Repeating, mostLines: ordinary},
		"wrong-sum":  {flags: "--faults," + trials.Repeating, file: trytest.ResultFile("sums", singly, sum), mostLines: ordinary + 2},
		"crash-loop": {flags: "--replicas,1,--faults,calm", words: "poison"},
		"warning":    {flags: stop, words: "closes-twice"},
		"strict":     {flags: "--strict,--faults,brief: 1s stop app-1 for 8s", words: "quits-at-revoke"},
		"gap":        {flags: "--promise,once,--unless,crashes,--faults," + trials.Repeating},
		"verbose":    {flags: "-v,--faults,brief: 1s kill app-1 after commit for 1s", words: "commit-first"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, app := t.TempDir(), trials.App(t)
			args := append([]string{"try", "--jobs=1", "--artifacts", dir}, strings.Split(c.flags, ",")...)
			switch {
			case c.file != "":
				file := filepath.Join(dir, "trial.yaml")
				trytest.Must(0, os.WriteFile(file, []byte(strings.ReplaceAll(c.file, "SERVICE", app+" "+testapp.Service)), 0o666))
				args = append(args, file)
			case !strings.Contains(c.flags, ",--,"):
				args = append(append(args, "--", app, testapp.Service), strings.Fields(c.words)...)
				fallthrough
			default:
				args = append([]string{"try", "--in", "orders", "--out", "invoices"}, args[1:]...)
			}
			cmd := trials.Command(t, args...)
			cmd.Dir = suite.Path(".")
			_, stdout, _ := suite.Run(t, cmd)
			_, got, _ := strings.Cut(strings.NewReplacer(dir, "simrun-try", app, "./app", suite.Path("."), ".").Replace(stdout), "\n")
			if n := strings.Count(got, "\n"); c.mostLines > 0 && n > c.mostLines {
				t.Errorf("the report has %d lines, want at most %d", n, c.mostLines)
			}
			file := suite.Path("tests/e2e/try/testdata/reports/" + name + ".txt")
			if os.Getenv("UPDATE_GOLDEN") != "" {
				trytest.Must(0, os.WriteFile(file, []byte(got), 0o666))
			}
			if want := trytest.ReadText(t, file); shapeOf(got) != shapeOf(want) {
				t.Errorf("got\n%swant, apart from its numbers\n%s", got, want)
			}
		})
	}
}

var severalLost = regexp.MustCompile(`\d+ of \d+ records were lost\. For example, `)
var severalUndone = regexp.MustCompile(` \(none of the \d+ records from offset \d+ on was done\)`)

// shapeOf returns a report without its numbers. Whether a kill loses one record or several is such a number, because a
// run depends on the environment.
func shapeOf(report string) string {
	report = severalLost.ReplaceAllString(report, "1 record was lost: ")
	return varying.ReplaceAllString(severalUndone.ReplaceAllString(report, ""), "#")
}
