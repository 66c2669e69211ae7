package firstrun

import (
	"fmt"
	"os"
	"path/filepath"

	"trial/internal/file/atomicfile"
	"trial/internal/text/escape"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// SaveLogs writes the output of each machine, and returns a line that says where. Each size of a cluster has its own folder,
// because a run with one node follows a failed one with more.
func SaveLogs(root string, p *plan.Plan, logs []world.Log) string {
	dir := filepath.Join(root, fmt.Sprint("first-run-", len(p.Hosts())))
	err := os.MkdirAll(dir, 0o755)
	for i, name := range plan.LogNames(p) {
		if err == nil {
			err = atomicfile.Save(filepath.Join(dir, name+".log"), []byte(escape.Text(logs[i].String())))
		}
	}
	if err != nil {
		return fmt.Sprint("the logs of the first run are not saved: ", err)
	}
	return "logs of the first run: " + dir
}
