package trials_test

import (
	"regexp"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

// The service prints a record as soon as it has the response to its commit.
func TestAPausedProgramDoesNotGetItsResponseInRealTime(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	dir := t.TempDir()
	code, output := trials.Service(t, `--lines,charged (\S+),--replicas,1,--real-time,--keep-output,--artifacts,`+dir+
		",--faults,brief: 0.5s pause app-1 after commit for 0.5s; 1.5s pause app-1 after commit for 0.5s; 2.5s pause app-1 after commit for 0.5s", "commit-first print")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, complete)
	log := trytest.ReadText(t, dir+"/output.log")
	if pauses := regexp.MustCompile(`is paused\n.*continues\n.*got rec-`).FindAllString(log, -1); len(pauses) != 3 {
		t.Errorf("%d of 3 pauses are between the commit and the output:\n%s", len(pauses), log)
	}
}

// A moment that does not come would make the pass incomplete.
func TestMomentsOfLinksAndOutputComeInRealTime(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	code, output := trials.Service(t, `--lines,charged (\S+),--replicas,1,--real-time,--faults,brief: 0.5s pause app-1 before request OffsetCommit for 0.2s; `+
		`1s pause app-1 after output "got rec-" for 0.2s; 2s slow app-1 | rest by 0.01s until after commit; 3s hold offset-commit from app-1 until timeout OffsetCommit within 30s`, "print")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, complete)
}
