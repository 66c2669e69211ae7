package command

import (
	"os"

	"golang.org/x/sys/unix"
)

// inForeground reports whether this process may read its terminal.
func inForeground(terminal *os.File) bool {
	group, err := unix.IoctlGetUint32(int(terminal.Fd()), unix.TIOCGPGRP)
	return err == nil && int(group) == unix.Getpgrp()
}
