//go:build !unix && !windows

package osdisk

import (
	"errors"
	"io"
	"io/fs"
	"os"
)

// On systems such as WebAssembly this package only builds, so that simulations can import it. No volume opens there,
// because lockDir fails.

const windowsRules = false

type fileKey struct{}

func renameIn(root *os.Root, from, to string) error             { return root.Rename(from, to) }
func keyOf(*os.File, fs.FileInfo) (key fileKey, ok bool)        { return fileKey{}, false }
func links(fs.FileInfo) uint64                                  { return 1 }
func lockDir(string) (io.Closer, error)                         { return nil, errors.ErrUnsupported }
func writeOnce(f *os.File, data []byte, pos int64) (int, error) { return f.WriteAt(data, pos) }
func isNoSpace(error) bool                                      { return false }

// Descriptors returns the limit of the process for open descriptors; 0: no limit.
func Descriptors() int { return 0 }
