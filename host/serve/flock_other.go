//go:build !linux

package serve

import (
	"cmp"
	"os"

	"github.com/gofrs/flock"
)

// tryLock locks a file until it is closed or the process ends. Only an exclusive lock creates the file.
func tryLock(path string, exclusive bool) (fileLock, error) {
	flag, try := os.O_RDONLY, (*flock.Flock).TryRLock
	if exclusive {
		flag, try = os.O_CREATE|os.O_RDWR, (*flock.Flock).TryLock
	}
	lock := flock.New(path, flock.SetFlag(flag), flock.SetPermissions(0o644))
	if locked, err := try(lock); !locked {
		return nil, cmp.Or(err, errInUse)
	}
	return lock, nil
}
