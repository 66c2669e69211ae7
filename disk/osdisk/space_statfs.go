//go:build linux || darwin || freebsd

package osdisk

import "syscall"

// spaceOf returns the free bytes of a file system that a process may use, and its total size.
func spaceOf(dir string) (free, total int64, err error) {
	var st syscall.Statfs_t
	if err := retry(func() error { return syscall.Statfs(dir, &st) }); err != nil {
		return 0, 0, err
	}
	return int64(st.Bavail) * int64(st.Bsize), int64(st.Blocks) * int64(st.Bsize), nil
}
