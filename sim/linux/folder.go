package linux

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// folder has the files of a machine in real time. Its working directory has links to the entries of the real one, so that
// new files belong to the machine. Existing files are those of the host.
type folder struct {
	root    string
	top     string   // the directory of the host that mirror stands for
	work    string   // below mirror
	volumes []string // relative to top, like paths
	paths   []string // the volumes and the working directory
}

// parents is the number of directories above the working directory that programs reach with "..".
const parents = 3

func newFolder(root string, s *Service, files map[string][]byte) (f folder, err error) {
	f = folder{root: root, top: s.Dir}
	for i := 0; i < parents && filepath.Dir(f.top) != filepath.Clean(os.TempDir()); i++ {
		f.top = filepath.Dir(f.top)
	}
	work, _ := filepath.Rel(f.top, s.Dir)
	for _, v := range s.Volumes {
		if !filepath.IsLocal(v) {
			return f, fmt.Errorf("service %s: in real time a volume must be below the working directory, and %s is not; write a path such as data", s.Name, v)
		}
		f.volumes = append(f.volumes, filepath.Join(work, v))
	}
	f.paths, f.work = append(slices.Clone(f.volumes), work), filepath.Join(f.mirror(), work)
	if _, err = f.reset(); errors.Is(err, errNoLinks) && len(s.Volumes) == 0 {
		f.paths, f.work, err = nil, s.Dir, nil
	}
	for name, content := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(root, name), content, 0o666))
	}
	return f, err
}

var errNoLinks = errors.New("volumes need symbolic links; on Windows, turn on the developer mode")

func (f folder) mirror() string { return filepath.Join(f.root, "files") }
func (f folder) temp() string   { return filepath.Join(f.root, "tmp") }

func (f folder) variables() []string {
	if runtime.GOOS == "windows" {
		return []string{"TEMP=" + f.temp(), "TMP=" + f.temp()}
	}
	return []string{"TMPDIR=" + f.temp()}
}

// reset removes what the machine has written outside its volumes, and returns the paths for the host.
func (f folder) reset() (lost []string, err error) {
	if err = errors.Join(os.RemoveAll(f.temp()), os.MkdirAll(f.temp(), 0o777)); err != nil || f.paths == nil {
		return nil, err
	}
	return f.fill(".")
}

// fill makes one directory of the mirror.
func (f folder) fill(rel string) (lost []string, err error) {
	dir, host, sep := filepath.Join(f.mirror(), rel), filepath.Join(f.top, rel), string(filepath.Separator)
	if _, err := os.Stat(dir); err == nil && slices.Contains(f.volumes, rel) {
		return nil, nil
	} else if slices.Contains(f.volumes, rel) {
		if err := os.CopyFS(dir, os.DirFS(host)); !errors.Is(err, os.ErrNotExist) {
			return nil, err
		}
		return nil, os.MkdirAll(dir, 0o700)
	}
	var inner []string // the entries that lead to paths
	for _, p := range f.paths {
		if rest, below := strings.CutPrefix(filepath.Join(".", "x", p)+sep, filepath.Join(".", "x", rel)+sep); below && rest != "" {
			inner = append(inner, rest[:strings.Index(rest, sep)])
		}
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, err
	}
	own, _ := os.ReadDir(dir)
	for _, e := range own {
		if !slices.Contains(inner, e.Name()) && e.Type()&os.ModeSymlink == 0 {
			lost, err = append(lost, filepath.Join(host, e.Name())), errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
		}
	}
	entries, _ := os.ReadDir(host) // a parent need not be readable
	for _, e := range entries {
		if !slices.Contains(inner, e.Name()) {
			if failed := os.Symlink(filepath.Join(host, e.Name()), filepath.Join(dir, e.Name())); failed != nil && !errors.Is(failed, os.ErrExist) {
				return nil, fmt.Errorf("%w: %w", errNoLinks, failed)
			}
		}
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(inner))) {
		more, failed := f.fill(filepath.Join(rel, name))
		lost, err = append(lost, more...), errors.Join(err, failed)
	}
	return lost, err
}
