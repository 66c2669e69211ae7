//go:build unix

package osdisk

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"syscall"

	"github.com/gofrs/flock"
)

// fileKey is the identity of a file in the operating system.
type fileKey struct{ dev, ino uint64 }

func keyOf(_ *os.File, fi fs.FileInfo) (fileKey, bool) {
	st, ok := fi.Sys().(*syscall.Stat_t)
	if !ok {
		return fileKey{}, false
	}
	return fileKey{uint64(st.Dev), st.Ino}, true //nolint:unconvert // Dev is narrower on some architectures
}

// Descriptors returns the limit of the process for open descriptors (ulimit -n); 0: no limit.
func Descriptors() int {
	var l syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l); err != nil || l.Cur > 1<<30 {
		return 0
	}
	return int(l.Cur)
}

// links returns the number of names of a file.
func links(fi fs.FileInfo) uint64 {
	if st, ok := fi.Sys().(*syscall.Stat_t); ok {
		return uint64(st.Nlink) //nolint:unconvert // narrower on some architectures
	}
	return 1
}

// lockDir locks the directory itself, so that it needs no lock file. The kernel releases the lock
// when the process ends.
func lockDir(dir string) (io.Closer, error) {
	lock := flock.New(dir, flock.SetFlag(os.O_RDONLY))
	if locked, err := lock.TryLock(); !locked {
		return nil, cmp.Or(err, errInUse)
	}
	return lock, nil
}

// writeOnce writes with one system call, which may write only a part.
func writeOnce(f *os.File, data []byte, pos int64) (n int, err error) {
	err = retry(func() (err error) { n, err = syscall.Pwrite(int(f.Fd()), data, pos); return err })
	return max(n, 0), err
}

func isNoSpace(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// retry repeats a call that a signal interrupted.
func retry(call func() error) error {
	for {
		if err := call(); !errors.Is(err, syscall.EINTR) {
			return err
		}
	}
}
