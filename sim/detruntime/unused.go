package detruntime

import (
	"os"
	"path/filepath"
	"time"
)

// keepUnused is how long the files of a runtime are kept after their last use. A new version of Go or of
// the edits has files of its own.
const keepUnused = 4 * 7 * 24 * time.Hour

// usedFile is a file whose time is that of the last use.
const usedFile = "used"

func markUsed(dir string) {
	name, now := filepath.Join(dir, usedFile), time.Now()
	if os.Chtimes(name, now, now) != nil {
		os.WriteFile(name, nil, 0o600) // without it, the files are removed earlier
	}
}

// removeUnused removes the runtimes below dir that were not used for a long time. They can be written
// again, so errors do not matter.
func removeUnused(dir string) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		info, err := os.Stat(filepath.Join(dir, e.Name(), usedFile))
		if err == nil && time.Since(info.ModTime()) > keepUnused {
			os.RemoveAll(filepath.Join(dir, e.Name()))
		}
	}
}
