//go:build !linux

package command

import "os"

// inForeground is only asked with virtual time, which needs Linux.
func inForeground(*os.File) bool { return false }
