package stores

import (
	"slices"
	"testing"
)

// The scripts run beside real servers in TestTryReadsDatabases of tests/platforms/databases/try.

func TestAServerIsKnownByItsProgram(t *testing.T) {
	if _, found := Server([]string{"/usr/bin/psql"}, []string{"psql", "-U", "postgres"}, 0); found {
		t.Error("a client is taken for a server")
	}
	for password, command := range map[string][]string{
		"a b": {"redis-server", "--requirepass", "a b"},
		"$P":  {"sh", "-c", `redis-server --requirepass "$P"`},
		"":    {"redis-server", "--requirepass"},
	} {
		if s, _ := Server([]string{"/bin/sh", "/bin/redis-server"}, command, 7); s != (Store{Redis, "/bin/redis-server", 7, password}) {
			t.Errorf("%q: %+v", command, s)
		}
	}
}

func TestRowsBelongToTheTableBeforeThem(t *testing.T) {
	got := Rows([]string{"ok", "# empty", "# a.b", `{"n":1}`, "a warning", "# c", "{}"})
	if !slices.Equal(got, []Row{{"a.b", `{"n":1}`}, {"c", "{}"}}) {
		t.Error(got)
	}
}
