package command

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/pflag"

	"trial/internal/file/atomicfile"
	"trial/internal/file/input"
	"trial/internal/text/escape"
	"trial/sim/cluster/plan"
	"trial/sim/verdict"
	"trial/try/internal/report"
)

// replayVariable limits the trial of one test to one run. Its value is TEST:SEED:FAULTS, so it needs no file of the failure.
const replayVariable = "TRIAL_REPLAY"

// frameworkTest is the test of pytest, JUnit or another framework to which a trial belongs.
type frameworkTest struct {
	name     string // "" without one
	command  string
	replayed bool // replayVariable names this test
}

func (f *frameworkTest) flags(set *pflag.FlagSet) {
	set.StringVar(&f.name, "test", "", "`name` of the calling test, for test frameworks: it gets its own folder in --artifacts, and $"+replayVariable+" can replay its failure")
	set.StringVar(&f.command, "test-command", "", "`command` that reruns only the test named by --test; the report prints it")
}

var notInTestID = regexp.MustCompile(`[^A-Za-z0-9_]+`)

// longestTestID leaves room in the paths of Windows.
const longestTestID = 60

// id returns a name that is safe for a folder and in a shell. The checksum keeps similar names apart.
func (f *frameworkTest) id() string {
	words := notInTestID.ReplaceAllString(f.name, "-")
	words = words[max(len(words)-longestTestID, 0):]
	sum := sha256.Sum256([]byte(f.name))
	return strings.TrimLeft(fmt.Sprintf("%s-%x", strings.TrimRight(words, "-"), sum[:3]), "-")
}

// folder returns the folder of the trial's files, or "" if root is.
func (f *frameworkTest) folder(root string) string {
	if f.name == "" || root == "" {
		return root
	}
	return filepath.Join(root, f.id())
}

// rerunLine says how the framework repeats a run.
func (f *frameworkTest) rerunLine(seed uint64, faults string) string {
	assignment := replayVariable + "=" + escape.ShellLine([]string{fmt.Sprintf("%s:%d:%s", f.id(), seed, faults)})
	if f.command == "" {
		return "run this test with " + assignment
	}
	return assignment + " " + f.command
}

// joinTest lets the report say how the test repeats a failure. If replay is such a value of replayVariable for this test, its
// run replaces the search. Other tests are tried as usual, so a forgotten variable does not turn them off.
func (t *TryCommand) joinTest(replay string) error {
	if t.test.name == "" {
		return nil
	}
	t.Rerun = t.test.rerunLine
	if replay == "" {
		return nil
	}
	id, run, _ := strings.Cut(replay, ":")
	seed, faults, _ := strings.Cut(run, ":")
	if _, err := plan.ParseSeed(seed); err != nil || faults == "" {
		return input.Errorf("%s=%q is not TEST:SEED:FAULTS; copy the value from the rerun: line of a failure", replayVariable, replay)
	}
	if id != t.test.id() {
		return nil
	}
	t.test.replayed = true
	t.seed, t.faults = seed, faults
	t.situations, t.KeepGoing = nil, false
	if record := report.RecordIn(t.test.folder(t.artifacts)); t.artifacts != "" && exists(record) {
		t.Recorded = record
	}
	return nil
}

// conclude adds to a report what replayVariable has done.
func (f *frameworkTest) conclude(rep *report.Report) {
	switch {
	case f.name == "":
	case f.replayed && rep.Verdict == report.Pass:
		rep.LeaveOut(verdict.Shortfall{Code: "replay", Subject: replayVariable, Text: replayVariable + " limited this test to one run"})
	case !f.replayed && os.Getenv(replayVariable) != "":
		rep.Notes = append(rep.Notes, verdict.Notef("replay-ignored", "%s names a test other than %s, so this test ran as usual", replayVariable, f.id()))
	}
}

// save writes the text of a report to dir, or beside the files of its run.
func (f *frameworkTest) save(rep *report.Report, dir string) {
	if output := rep.Artifacts["output"]; output != "" {
		dir = filepath.Dir(output)
	}
	if dir == "" || f.name == "" {
		return
	}
	err := os.MkdirAll(dir, 0o777)
	if err == nil {
		err = atomicfile.Save(filepath.Join(dir, "report.txt"), []byte(escape.Text(rep.Text())))
	}
	if err == nil {
		err = saveAnnotations(filepath.Join(dir, "annotations.txt"), rep.Annotations())
	}
	if err != nil {
		rep.Notes = append(rep.Notes, verdict.Notef("write-failed", "cannot save the report: %v", err))
	}
}

// saveAnnotations writes the file that the Action prints. Without annotations it removes those of an earlier trial.
func saveAnnotations(file, text string) error {
	if text != "" {
		return atomicfile.Save(file, []byte(text))
	} else if exists(file) {
		return os.Remove(file)
	}
	return nil
}

// reportJSON is the output of simrun try --json. With Text, no package for another language needs to format a report.
type reportJSON struct {
	*report.Report
	Text string `json:"text"`
}

func newReportJSON(r *report.Report) reportJSON {
	return reportJSON{r.Published(), escape.Text(r.Text())}
}
