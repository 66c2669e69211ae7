//go:build !portable

package osdisk

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// openBeneath opens a file below an open directory with one system call. os.Root needs one for each
// element of the path, and several more. If unsupported is true, the caller has to use os.Root.
func openBeneath(dir *os.File, name string, flag int) (f *os.File, unsupported bool, err error) {
	how := unix.OpenHow{Flags: uint64(flag) | unix.O_CLOEXEC | unix.O_LARGEFILE, Resolve: unix.RESOLVE_BENEATH}
	if flag&os.O_CREATE != 0 {
		how.Mode = 0o644
	}
	var fd int
	err = retry(func() (err error) {
		fd, err = unix.Openat2(int(dir.Fd()), name, &how)
		return err
	})
	switch {
	case err == nil:
		return os.NewFile(uintptr(fd), name), false, nil
	case errors.Is(err, unix.ENOSYS), errors.Is(err, unix.EPERM), errors.Is(err, unix.EAGAIN): // an old kernel, a sandbox, a race
		return nil, true, nil
	}
	return nil, false, &fs.PathError{Op: "openat2", Path: name, Err: err}
}

// writeVec writes the pieces in order from pos on and returns how many bytes were written, even if
// there was an error. os.File.WriteAt does not report a write that was cut short because the disk
// was full.
func writeVec(f *os.File, pieces [][]byte, pos int64) (int, error) {
	total := 0
	for _, p := range pieces {
		total += len(p)
	}
	written := 0
	for written < total {
		var n int
		var err error
		if at := pos + int64(written); len(pieces) == 1 {
			n, err = writeOnce(f, pieces[0], at)
		} else {
			err = retry(func() (err error) { n, err = unix.Pwritev(int(f.Fd()), pieces, at); return err })
		}
		if err != nil {
			return written, err
		}
		if n == 0 {
			return written, io.ErrShortWrite
		}
		written += n
		for len(pieces) > 0 && n >= len(pieces[0]) {
			n -= len(pieces[0])
			pieces = pieces[1:]
		}
		if n > 0 {
			pieces[0] = pieces[0][n:]
		}
	}
	return written, nil
}

// syncData flushes the data and the length of a file, without its times.
func syncData(f *os.File) error {
	return retry(func() error { return syscall.Fdatasync(int(f.Fd())) })
}

// syncsFileSystem reports whether syncFileSystem makes all files durable and reports errors. Linux
// reports them since version 5.8. Only file systems that also flush the cache of the device
// qualify. Network file systems may not forward the call to their server.
func syncsFileSystem(dir string) bool {
	var name unix.Utsname
	var major, minor int
	if err := unix.Uname(&name); err != nil {
		return false
	}
	if _, err := fmt.Sscanf(unix.ByteSliceToString(name.Release[:]), "%d.%d", &major, &minor); err != nil || major < 5 || major == 5 && minor < 8 {
		return false
	}
	var st unix.Statfs_t
	if err := retry(func() error { return unix.Statfs(dir, &st) }); err != nil {
		return false
	}
	switch uint32(st.Type) {
	case unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.F2FS_SUPER_MAGIC:
		return true
	}
	return false
}

func syncFileSystem(dir *os.File) error {
	return retry(func() error { return unix.Syncfs(int(dir.Fd())) })
}

// dirtyBytes returns the bytes in the page cache of the system that are not on a device yet.
func dirtyBytes() int64 {
	data, err := os.ReadFile("/proc/meminfo")
	if err != nil {
		return math.MaxInt64
	}
	var sum int64
	for _, name := range []string{"\nDirty:", "\nWriteback:"} {
		_, value, _ := strings.Cut(string(data), name)
		var kib int64
		if _, err := fmt.Sscan(value, &kib); err != nil {
			return math.MaxInt64
		}
		sum += kib << 10
	}
	return sum
}

// preallocate reserves space without changing the length. It succeeds on a file system without this
// feature.
func preallocate(f *os.File, size int64) error {
	if size == 0 {
		return nil
	}
	err := retry(func() error { return syscall.Fallocate(int(f.Fd()), unix.FALLOC_FL_KEEP_SIZE, 0, size) })
	if errors.Is(err, syscall.EOPNOTSUPP) || errors.Is(err, syscall.ENOSYS) {
		return nil
	}
	return err
}
