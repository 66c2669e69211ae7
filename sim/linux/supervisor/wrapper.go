//go:build linux && (amd64 || arm64)

package supervisor

import (
	"io/fs"
	"path"
	"slices"
	"strings"
)

// On Debian, and so in the official image, the clients of PostgreSQL are links to a script in Perl. It chooses a local server and a
// version, and costs three times as much as the client. A trial runs these clients hundreds of times, for rows and for readiness.
const postgresWrapper, postgresVersions = "/usr/share/postgresql-common/pg_wrapper", "usr/lib/postgresql/*/bin/"

// unwrapped returns the command that this script would execute, if it has no choice. It returns other commands as they are.
func (m *Machine) unwrapped(c Command) Command {
	if !m.slowsLoops() || !namesPostgresHost(c) {
		return c
	}
	_ = m.s.guard(func() { // the start reports a failure
		f := m.programOf(c)
		if f.inode == nil || path.Join(f.dir.path(), f.name) != postgresWrapper {
			return
		}
		clients, _ := fs.Glob(view{m}, postgresVersions+path.Base(c.Args[0]))
		if len(clients) != 1 {
			return
		}
		c.Args = slices.Concat([]string{"/" + clients[0]}, c.Args[1:])
		if !anyBegins(c.Env, "PGSYSCONFDIR=") {
			c.Env = slices.Concat(c.Env, []string{"PGSYSCONFDIR=/etc/postgresql-common"})
		}
	})
	return c
}

// namesPostgresHost reports whether a command is a client of PostgreSQL with a host, and without Debian's name of a server.
func namesPostgresHost(c Command) bool {
	name := path.Base(c.Args[0])
	hasHost := anyBegins(c.Args, "-h") || anyBegins(c.Args, "--host") || anyBegins(c.Env, "PGHOST=")
	return (name == "psql" || name == "pg_isready") && hasHost && !anyBegins(c.Args, "--cluster") && !anyBegins(c.Env, "PGCLUSTER=")
}

func anyBegins(list []string, prefix string) bool {
	return slices.ContainsFunc(list, func(x string) bool { return strings.HasPrefix(x, prefix) })
}
