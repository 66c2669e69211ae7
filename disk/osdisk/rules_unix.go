//go:build unix && !(linux && portable)

package osdisk

import "os"

// windowsRules is true if directories cannot be synced, and cannot be renamed while a file in them is open.
const windowsRules = false

func renameIn(root *os.Root, from, to string) error { return root.Rename(from, to) }
