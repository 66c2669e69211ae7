//go:build portable

package osdisk

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// windowsRules is true if directories cannot be synced, and cannot be renamed while a file in them is open. The tag
// portable imposes these rules on Linux, so that tests reach the code that deals with them.
const windowsRules = true

// renameIn fails as on Windows if this process has a file below from open.
func renameIn(root *os.Root, from, to string) error {
	dir, err := filepath.Abs(root.Name())
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return err
	}
	fds, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return err
	}
	for _, fd := range fds {
		name, _ := os.Readlink("/proc/self/fd/" + fd.Name()) // it may be closed by now
		if strings.HasPrefix(name, filepath.Join(dir, from)+"/") && !strings.HasSuffix(name, " (deleted)") {
			return &os.LinkError{Op: "rename", Old: from, New: to, Err: syscall.EACCES}
		}
	}
	return root.Rename(from, to)
}
