package osdisk

import (
	"errors"
	"fmt"
	"io/fs"
	"syscall"

	"trial/engine"
)

// failure converts an error of the operating system to one of package engine. Specific errors such
// as ErrNoSpace are returned without details. ErrIO includes the text of the system for the
// administrator.
func failure(err error) error {
	switch {
	case err == nil:
		return nil
	case isNoSpace(err):
		return engine.ErrNoSpace
	case errors.Is(err, fs.ErrNotExist):
		return engine.ErrNotExist
	case errors.Is(err, syscall.EEXIST):
		return engine.ErrExist
	case errors.Is(err, fs.ErrClosed), errors.Is(err, syscall.EBADF):
		return engine.ErrBadFile
	}
	return fmt.Errorf("%w (%w)", engine.ErrIO, err)
}

var errInvalid = fmt.Errorf("%w (argument out of range)", engine.ErrIO)

func badPath(path string) error {
	return fmt.Errorf("%w (path %q is not clean, relative and below the volume)", engine.ErrIO, path)
}
