//go:build linux && (amd64 || arm64)

package supervisor

import (
	"path"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestDebiansWrapperIsSkippedOnlyIfItHasNoChoice(t *testing.T) {
	l := newLab(t, Config{Shortcuts: true}, newDir(t))
	defer l.Close()
	const client = "/usr/lib/postgresql/15/bin/psql"
	files := &RootFile{Mode: unix.S_IFDIR | 0o755, Entries: map[string]*RootFile{}}
	for _, name := range []string{postgresWrapper, client, "/own/psql", "/usr/lib/postgresql/15/bin/pg_isready", "/usr/lib/postgresql/16/bin/pg_isready"} {
		files.add(name, &RootFile{Mode: unix.S_IFREG | 0o755, Content: l.dir + "/old/a", Size: 3})
	}
	for _, name := range []string{"/usr/bin/psql", "/usr/bin/pg_isready"} {
		files.add(name, &RootFile{Mode: unix.S_IFLNK | 0o777, Target: "../share/postgresql-common/pg_wrapper"})
	}
	m := l.NewMachine(MachineConfig{Root: &Root{Files: files}, Leeway: func() Leeway { return Leeway{} }})
	for _, x := range []struct{ env, command, want string }{
		{"PATH=/usr/bin", "psql -h db", client},
		{"PATH=/usr/bin PGHOST=db", "psql", client},
		{"PATH=/usr/bin", "psql", "psql"},
		{"PATH=/usr/bin", "psql -h db --cluster 15/main", "psql"},
		{"PATH=/own:/usr/bin", "psql -h db", "psql"},
		{"PATH=/usr/bin", "pg_isready -h db", "pg_isready"},
	} {
		got := m.unwrapped(Command{Args: strings.Fields(x.command), Env: strings.Fields(x.env), Dir: "/"})
		if got.Args[0] != x.want {
			t.Errorf("%+v: %q", x, got.Args)
		}
	}
}

func (dir *RootFile) add(name string, f *RootFile) {
	for part := range strings.FieldsFuncSeq(path.Dir(name), func(r rune) bool { return r == '/' }) {
		if dir.Entries[part] == nil {
			dir.Entries[part] = &RootFile{Mode: unix.S_IFDIR | 0o755, Entries: map[string]*RootFile{}}
		}
		dir = dir.Entries[part]
	}
	dir.Entries[path.Base(name)] = f
}
