package wiretap_test

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"
)

// transaction returns a conversation in which a server executes some queries in a transaction, and commits it.
func transaction(t *testing.T, server string, queries []string) (all []segment) {
	pg := func(kind byte, body string) []byte {
		return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(body)+4)), body...)
	}
	my := func(sequence byte, body string) []byte {
		return append([]byte{byte(len(body)), 0, 0, sequence}, body...)
	}
	all = []segment{{true, []byte("\x00\x00\x00\x08\x00\x03\x00\x00")}, {false, pg('Z', "I")}}
	if server == "MySQL" {
		all = recorded(t, "pymysql")
		isQuery := func(s segment) bool { return s.ofClient && s.data[3] == 0 }
		all = all[:slices.IndexFunc(all, isQuery)]
	}
	for _, q := range slices.Concat([]string{"BEGIN"}, queries, []string{"COMMIT"}) {
		tag, state, status := strings.ToUpper(strings.Fields(q)[0]), "T", "\x01"
		if q == "COMMIT" {
			state, status = "I", "\x00"
		}
		if server == "MySQL" {
			all = append(all, segment{true, my(0, "\x03"+q)}, segment{false, my(1, "\x00\x01\x00"+status+"\x00\x00\x00")})
		} else {
			all = append(all, segment{true, pg('Q', q+"\x00")}, segment{false, append(pg('C', tag+"\x00"), pg('Z', state)...)})
		}
	}
	return all
}

func TestARollbackToASavepointUndoesTheWritesAfterIt(t *testing.T) {
	for _, script := range []string{
		`insert kept | SAVEPOINT "_pg3_1" | insert undone | ROLLBACK TO "_pg3_1"; RELEASE "_pg3_1" | insert kept`,
		"savepoint `A` | insert undone | /* x */ rollback work to savepoint a; | insert undone | rollback to a",
		"savepoint a | insert kept | release savepoint a",
		"savepoint a | insert undone | savepoint b | insert undone | release b | rollback to a",
		"savepoint a | insert kept | savepoint a | insert undone | rollback to a",
		"savepoint a | insert kept ('; rollback to a;')",
		"insert kept; savepoint a | savepoint b; insert undone | rollback to a",
		"savepoint a | insert kept | COMMIT | BEGIN | insert kept | rollback to a",
	} {
		for _, server := range []string{"PostgreSQL", "MySQL"} {
			queries := strings.Split(script, " | ")
			all := replay(transaction(t, server, queries), 5).Statements
			if len(all) != len(queries)+2 {
				t.Fatalf("%s: %s has %d statements", server, script, len(all))
			}
			for _, s := range all {
				if s.Took() != strings.Contains(s.Text, "kept") || (s.UndoneBy != nil) != strings.Contains(s.Text, "undone") {
					t.Errorf("%s: %s: %+v", server, script, s)
				}
			}
		}
	}
}
