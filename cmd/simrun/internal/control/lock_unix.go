//go:build unix

package control

import (
	"os"

	"github.com/gofrs/flock"
)

// holdReadyFile locks a file until release is called or the process ends.
func holdReadyFile(path string) (release func()) {
	lock := flock.New(path, flock.SetFlag(os.O_RDONLY))
	_, _ = lock.TryLock() // some file systems have no locks
	return func() { _ = lock.Close() }
}

// readyFileInUse reports whether the process that wrote a file still runs. It tests the lock, because
// process ids repeat in containers.
func readyFileInUse(path string, _ int) bool {
	lock := flock.New(path, flock.SetFlag(os.O_RDONLY))
	defer lock.Close()
	free, err := lock.TryRLock()
	return err == nil && !free
}
