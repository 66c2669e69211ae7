package simtest

import (
	"os"
	"runtime"
	"slices"

	"trial/faults"
	"trial/sim/internal/process"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/child"
)

// faultBegan records a coverage gap for each machine that might have lost data in a power failure. Files are real, so it loses none.
func (c *live) faultBegan(f faults.Fault, machines []string) {
	for _, machine := range machines {
		disk, isService := c.disks.Load(machine)
		if !isService || f.Action != faults.Power && f.Action != faults.Lose {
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
		c.noteGap("unsynced files of "+service, text)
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
