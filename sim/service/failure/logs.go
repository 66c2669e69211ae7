package failure

import (
	"os"
	"path/filepath"

	"trial/internal/file/atomicfile"
	"trial/internal/text/escape"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// WriteLogs writes the plan of a run on another engine and the output of its nodes into a directory.
func WriteLogs(dir string, r *run.Result) error {
	err := os.MkdirAll(dir, 0o755)
	write := func(name, text string) {
		if err == nil {
			err = atomicfile.Save(filepath.Join(dir, name), []byte(text))
		}
	}
	write("run.plan", r.Plan.String())
	for i, log := range r.Logs {
		write(plan.LogNames(&r.Plan)[i]+".log", escape.Text(log.String()))
	}
	return err
}
