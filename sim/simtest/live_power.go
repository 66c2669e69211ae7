package simtest

import (
	"os"
	"runtime"
	"slices"

	"trial/sim/internal/child"
	"trial/sim/internal/process"
	"trial/sim/service/promise"
	"trial/sim/verdict"
)

// notePowerFailure records a coverage gap for each machine that might have lost data. Files are real, so it loses none.
func (c *live) notePowerFailure(machines []string) {
	for _, machine := range machines {
		disk, isService := c.disks.Load(machine)
		if !isService {
			continue
		}
		if paths := slices.DeleteFunc(disk.(*process.Disk).TakeUnsynced(), c.isOutput); len(paths) > 0 {
			c.line("%s lost power, but kept the unsynced file %s", machine, slices.Min(paths))
		} else if runtime.GOOS == "linux" || !process.HasOpenedFiles() { // elsewhere syncs are invisible
			continue
		}
		service := promise.ServiceOf(machine)
		text := service + " lost power with unsynced files (on Linux, -v names one). Live keeps their contents, so their loss " +
			"was not tested: sync them, or run the program with a volume in simrun try"
		c.mu.Lock()
		c.seen.Gaps = append(c.seen.Gaps, verdict.Shortfall{Subject: "unsynced files of " + service, Text: text})
		c.mu.Unlock()
	}
}

// isOutput reports whether a file is where this process prints, or records its run.
func (c *live) isOutput(path string) bool {
	file, err := os.Stat(path)
	return err == nil && slices.ContainsFunc([]string{"/dev/stdout", "/dev/stderr", c.attempt.Files.Trace, child.RunDir + "/" + child.FileNotes}, func(name string) bool {
		output, err := os.Stat(name)
		return err == nil && os.SameFile(file, output)
	})
}
