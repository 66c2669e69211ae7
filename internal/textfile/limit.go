package textfile

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"time"
)

// MiB is the unit of limits.
const MiB = 1 << 20

// TooLarge returns the error for a text above its limit. what names the kind of text, as in "a plan".
func TooLarge(what string, limit int) error {
	return fmt.Errorf("it is too large: the limit for %s is %d MiB", what, limit/MiB)
}

// ReadAll reads a text of at most limit bytes. It stops after the limit, so a disk image or an endless
// pipe that was named by mistake costs neither time nor memory.
func ReadAll(r io.Reader, what string, limit int) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, int64(limit)+1))
	if len(data) > limit {
		return nil, TooLarge(what, limit)
	}
	return data, err
}

// Read is Open and ReadAll. Each error names the file.
func Read(name, what string, limit int) ([]byte, error) {
	f, err := Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := ReadAll(f, what, limit)
	if _, named := err.(*fs.PathError); err != nil && !named {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return data, err
}

// ReadText is Read and Text.
func ReadText(name, what string, limit int) (string, error) {
	data, err := Read(name, what, limit)
	return Text(string(data)), err
}

// ReadSmall is Read for a file with configs, keys or certificates.
func ReadSmall(name string) ([]byte, error) { return Read(name, "such a file", 16*MiB) }

// patience is the time in which a named pipe or a device must end. Tests shorten it.
var patience = 5 * time.Second

// Open opens a file that a user has named. A named pipe or a device may never end, so reads from it fail after a few seconds.
// A descriptor of the shell, as for <(command), may take as long as its command.
func Open(name string) (io.ReadCloser, error) {
	info, err := os.Stat(name)
	if err != nil || info.Mode()&(fs.ModeNamedPipe|fs.ModeDevice) == 0 || isDescriptor(name) {
		return os.Open(name)
	}
	r, w := io.Pipe()
	endless := fmt.Errorf("it is a pipe or a device, and has not ended within %v; save its content in a file, and name that", patience)
	limit := time.AfterFunc(patience, func() { w.CloseWithError(endless) })
	go func() { // even opening a pipe waits for its writer
		defer limit.Stop()
		f, err := os.Open(name)
		if err == nil {
			defer f.Close()
			_, err = io.Copy(w, f)
		}
		w.CloseWithError(err)
	}()
	return r, nil
}

func isDescriptor(name string) bool {
	return name == "/dev/stdin" || strings.HasPrefix(name, "/dev/fd/") || strings.HasPrefix(name, "/proc/self/fd/")
}
