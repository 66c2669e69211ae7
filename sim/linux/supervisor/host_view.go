package supervisor

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// HostView has all that the programs of a run have seen of the host's files, by path. That includes the files that they have
// looked for in vain. The times of directories are left out, because /tmp and others change all the time.
type HostView map[string]HostEntry

// HostEntry is the state of a path.
type HostEntry struct {
	Read  bool   // the state includes the bytes of a file, or the names in a directory
	State string // "" if there is no such file
}

// Holds reports whether programs would see the same now. hidden is Config.Hidden.
func (v HostView) Holds(hidden []string) bool {
	for path, e := range v {
		if stateOf(path, e.Read, hidden) != e.State {
			return false
		}
	}
	return true
}

// Add adds the entries of another view of the same files.
func (v HostView) Add(other HostView) {
	for path, e := range other {
		if !v[path].Read {
			v[path] = e
		}
	}
}

// HostLooks is a set of the looks that runs have had at the host's files.
type HostLooks map[pathLook]bool

type pathLook struct {
	path  string
	read  bool
	first interface{ holds(path string) bool }
}

// View reads the files. It returns nil if one has changed since a look. hidden is Config.Hidden.
func (all HostLooks) View(hidden []string) HostView {
	view := HostView{}
	for look := range all {
		if !view[look.path].Read {
			view[look.path] = HostEntry{Read: look.read, State: stateOf(look.path, look.read, hidden)}
		}
		if !look.first.holds(look.path) && !slices.Contains(hidden, look.path) {
			return nil
		}
	}
	return view
}

func stateOf(path string, read bool, hidden []string) string {
	info, err := os.Lstat(path)
	if err != nil || slices.Contains(hidden, path) {
		return ""
	}
	h := sha256.New()
	fmt.Fprintln(h, info.Mode())
	if info.Mode().Type() == fs.ModeSymlink { // the kernel follows those to a program without the supervisor
		next, _ := os.Readlink(path)
		last, _ := filepath.EvalSymlinks(path)
		fmt.Fprintf(h, "%q %q\n", next, last)
	}
	if !info.IsDir() {
		fmt.Fprintln(h, info.Size(), info.ModTime().UnixNano())
	}
	target, err := os.Stat(path)
	switch {
	case !read || err != nil:
	case target.IsDir():
		entries, _ := os.ReadDir(path)
		for _, e := range entries {
			if !slices.Contains(hidden, filepath.Join(path, e.Name())) {
				fmt.Fprintf(h, "%q\n", e.Name())
			}
		}
	case target.Mode().IsRegular():
		err = copyFile(h, path)
		fmt.Fprintln(h, err)
	}
	return string(h.Sum(nil))
}

func copyFile(to io.Writer, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(to, f)
	return err
}
