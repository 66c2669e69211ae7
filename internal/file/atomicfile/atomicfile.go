// Package atomicfile replaces files in one step.
//
// # Invariants
//
//   - a reader sees the old content of a file or the new one, also if the writer is killed or the disk is full
//   - several processes may write one file at the same time, and the last one wins
//
// Not here: locks, and the creation of folders (the callers).
package atomicfile

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// DraftPrefix begins the name of a file that is still being written. A killed process can leave such a file behind.
const DraftPrefix = ".new-"

// Write replaces a file that belongs to Trial, such as a key or an entry of a cache. The file gets exactly this mode.
func Write(name string, content []byte, mode fs.FileMode) error {
	return replace(name, content, mode, true)
}

// Save replaces a file that belongs to the user. Like os.WriteFile, it follows links, keeps the mode of an existing file, and
// respects the umask for a new one.
//
// Some files cannot be replaced, so Save writes them in place: a pipe, a device, a file that is mounted into a container,
// and a file in a read-only folder.
func Save(name string, content []byte) error {
	_, err := os.Lstat(name)
	if errors.Is(err, fs.ErrNotExist) {
		return replace(name, content, 0o666, false)
	}
	target, mode, ok := regularTarget(name)
	if !ok {
		return os.WriteFile(name, content, 0o666)
	}
	err = replace(target, content, mode, true)
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) || errors.Is(err, syscall.EBUSY) {
		return os.WriteFile(name, content, 0o666)
	}
	return err
}

// SaveFrom is Save for content that a function writes. If the function fails, the file stays as it was.
func SaveFrom(name string, write func(io.Writer) error) error {
	var content bytes.Buffer
	if err := write(&content); err != nil {
		return err
	}
	return Save(name, content.Bytes())
}

// regularTarget follows the links of a name, and returns false unless they lead to a regular file.
func regularTarget(name string) (target string, mode fs.FileMode, ok bool) {
	// /dev/stdout can lead to a regular file, too. But the shell has opened that file, and would not see a new one.
	if dir := filepath.Dir(name); dir == "/dev" || dir == "/dev/fd" || strings.HasPrefix(dir, "/proc/") {
		return "", 0, false
	}
	target, err := filepath.EvalSymlinks(name)
	if err != nil {
		return "", 0, false
	}
	info, err := os.Stat(target)
	if err != nil {
		return "", 0, false
	}
	return target, info.Mode().Perm(), info.Mode().IsRegular()
}

// replace writes a draft beside a file, and renames it. Its errors name the file, because the user does not know the draft.
func replace(name string, content []byte, mode fs.FileMode, ignoreUmask bool) error {
	dir, _ := filepath.Split(name)
	draft := dir + DraftPrefix + rand.Text()
	f, err := os.OpenFile(draft, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return &fs.PathError{Op: "open", Path: name, Err: errors.Unwrap(err)}
	}
	if ignoreUmask {
		_ = f.Chmod(mode) // Some file systems have no modes.
	}
	_, err = f.Write(content)
	err = cmp.Or(err, f.Sync(), f.Close())
	if err == nil {
		err = os.Rename(draft, name)
	}
	if err != nil {
		_ = os.Remove(draft)
		return &fs.PathError{Op: "write", Path: name, Err: errors.Unwrap(err)}
	}
	return nil
}
