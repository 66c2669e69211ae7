package internal_test

import (
	"slices"
	"testing"

	"trial/try/internal/stores"
)

// The scripts run beside real servers in TestTryReadsDatabases of tests/platforms/databases/try.

func TestAServerIsKnownByItsProgram(t *testing.T) {
	if _, found := stores.Server([]string{"/usr/bin/psql"}, []string{"psql", "-U", "postgres"}, 0); found {
		t.Error("a client is taken for a server")
	}
	for password, command := range map[string][]string{
		"a b": {"redis-server", "--requirepass", "a b"},
		"$P":  {"sh", "-c", `redis-server --requirepass "$P"`},
		"":    {"redis-server", "--requirepass"},
	} {
		if s, _ := stores.Server([]string{"/bin/sh", "/bin/redis-server"}, command, 7); s != (stores.Store{Kind: stores.Redis, Program: "/bin/redis-server", Port: 7, Detail: password}) {
			t.Errorf("%q: %+v", command, s)
		}
	}
}

func TestRowsBelongToTheTableBeforeThem(t *testing.T) {
	got := stores.Rows([]string{"ok", "# empty", "# a.b", `{"n":1}`, "a warning", "# c", "{}"})
	if !slices.Equal(got, []stores.Row{{Table: "a.b", JSON: `{"n":1}`}, {Table: "c", JSON: "{}"}}) {
		t.Error(got)
	}
}
