package command

import (
	"path/filepath"

	"trial/sim/service/baseline"
	"trial/sim/service/spec"
	"trial/try/internal/report"
)

// HideOutputs keeps the files of this command out of the images of a trial. A replay line has no --junit, so it takes the files of
// the recorded command from its record.
func (t *TryCommand) HideOutputs(trial *spec.Spec) {
	trial.HideFromBuilds(t.artifacts, t.junit.Name, t.summary.file(), t.Corpus, mistakesOf(trial))
	if t.Recorded == "" {
		return
	}
	record, err := report.ReadRecord(t.Recorded)
	if err == nil { // the report names a record that cannot be read
		trial.HideFromBuilds(record.Outputs...)
	}
}

func mistakesOf(trial *spec.Spec) string { return filepath.Join(trial.Dir, baseline.FileName) }
