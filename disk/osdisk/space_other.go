//go:build !linux && !darwin && !freebsd && !windows

package osdisk

import "errors"

func spaceOf(string) (free, total int64, err error) { return 0, 0, errors.ErrUnsupported }
