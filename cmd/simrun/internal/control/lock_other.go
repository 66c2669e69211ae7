//go:build !unix

package control

import "os"

// holdReadyFile does nothing where the system has no advisory locks.
func holdReadyFile(string) (release func()) { return func() {} }

// readyFileInUse reports whether the process that wrote a file still runs.
func readyFileInUse(_ string, pid int) bool {
	p, err := os.FindProcess(pid)
	if err != nil {
		return false
	}
	_ = p.Release()
	return pid != os.Getpid()
}
