//go:build linux && (amd64 || arm64)

package brokers

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/gofrs/flock"

	"trial/internal/file/atomicfile"
	"trial/sim/kafkadist"
)

// cached returns the path of a file that depends only on a key. If it is missing, one of the runs that need it makes it.
func cached(kind, key string, content func() ([]byte, error)) (string, error) {
	dir, err := kafkadist.CacheDir()
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256([]byte(key))
	path := filepath.Join(dir, kind, fmt.Sprintf("%x", sum[:12]))
	exists := func() bool { _, err := os.Stat(path); return err == nil }
	if exists() {
		return path, nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return "", err
	}
	lock := flock.New(path+".lock", flock.SetFlag(os.O_CREATE|os.O_RDWR), flock.SetPermissions(0o666))
	defer lock.Close()
	if err := lock.Lock(); err != nil || exists() {
		return path, err
	}
	data, err := content()
	if err != nil {
		return "", err
	}
	return path, atomicfile.Write(path, data, 0o644)
}

// identity changes when the JVM or a jar does. A JVM refuses an archive after that.
func (j *java) identity() string {
	var b strings.Builder
	for _, path := range append([]string{j.jdk.Java}, j.release.Jars...) {
		if info, err := os.Stat(path); err == nil {
			fmt.Fprintln(&b, path, info.Size(), info.ModTime().Unix())
		}
	}
	return b.String()
}
