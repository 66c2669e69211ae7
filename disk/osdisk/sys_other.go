//go:build !linux || portable

package osdisk

import (
	"errors"
	"io"
	"os"
)

// This file replaces the system calls that only Linux has.

func openBeneath(*os.File, string, int) (f *os.File, unsupported bool, err error) {
	return nil, true, nil
}

// writeVec writes the pieces in order from pos on and returns how many bytes were written, even if
// there was an error.
func writeVec(f *os.File, pieces [][]byte, pos int64) (int, error) {
	written := 0
	for _, p := range pieces {
		for len(p) > 0 {
			n, err := writeOnce(f, p, pos+int64(written))
			written, p = written+n, p[n:]
			if err != nil {
				return written, err
			}
			if n == 0 {
				return written, io.ErrShortWrite
			}
		}
	}
	return written, nil
}

func syncData(f *os.File) error { return f.Sync() }

func syncsFileSystem(string) bool { return false }

func syncFileSystem(*os.File) error { return errors.ErrUnsupported }

func dirtyBytes() int64 { return 0 }

// preallocate does nothing: it is an optimisation that only some systems support.
func preallocate(*os.File, int64) error { return nil }
