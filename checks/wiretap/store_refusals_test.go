package wiretap_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/checks/wiretap"
)

func pgFrame(kind byte, body string) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(4+len(body))), body...)
}

const pgStartup = "\x00\x00\x00\x08\x00\x03\x00\x00"

// sendPostgres sends a statement on a new connection, and returns what the tap has read.
func sendPostgres(stores *wiretap.Stores, words ...string) *wiretap.Statement {
	stores.Open("app", "db").Sent(1, append([]byte(pgStartup), pgFrame('Q', strings.Join(words, " ")+"\x00")...))
	return stores.Statements[len(stores.Statements)-1]
}

func sendMySQL(stores *wiretap.Stores, words ...string) *wiretap.Statement {
	const greeting, login = "\x01\x00\x00\x00\x0a", "\x04\x00\x00\x01\x00\x02\x00\x00"
	c, query := stores.Open("app", "db"), "\x03"+strings.Join(words, " ")
	c.Received(1, []byte(greeting))
	c.Sent(1, append(binary.LittleEndian.AppendUint32([]byte(login), uint32(len(query))), query...))
	return stores.Statements[len(stores.Statements)-1]
}

func sendRedis(stores *wiretap.Stores, words ...string) *wiretap.Statement {
	command := fmt.Appendf(nil, "*%d\r\n", len(words))
	for _, word := range words {
		command = fmt.Appendf(command, "$%d\r\n%s\r\n", len(word), word)
	}
	stores.Open("app", "db").Sent(1, command)
	return stores.Statements[len(stores.Statements)-1]
}

func TestAStatementGetsOnlyErrorsThatFitIt(t *testing.T) {
	for _, c := range []struct {
		send              func(*wiretap.Stores, ...string) *wiretap.Statement
		text, kind, usual string
	}{
		{sendPostgres, "/* job 7 */ BEGIN; UPDATE stock\n SET n = 7", "UPDATE stock SET n", "deadlock"},
		{sendPostgres, "select n from stock", "select n from stock", "timeout"},
		{sendMySQL, "select * from t where id = 'a' for update", "select * from t where", "deadlock"},
		{sendPostgres, "COMMIT PREPARED 'a'", "COMMIT PREPARED", ""},
		{sendPostgres, "ROLLBACK", "ROLLBACK", ""},
		{sendPostgres, "select 1", "select", ""},
		{sendPostgres, "select pg_advisory_unlock(1)", "select pg_advisory_unlock", ""},
		{sendRedis, "DEL", "DEL", "read-only"},
		{sendRedis, "GET", "GET", "busy"},
		{sendRedis, "MULTI", "MULTI", ""},
	} {
		s := c.send(&wiretap.Stores{}, c.text)
		if usual := append(s.Errors(), wiretap.StoreError{})[0].Name; s.Kind() != c.kind || usual != c.usual {
			t.Errorf("%q is of the kind %q, and gets %q", c.text, s.Kind(), usual)
		}
	}
}

func TestBytesPassUnchangedWithoutARefusal(t *testing.T) {
	for _, name := range append(sqlClients, "redis") {
		stores := &wiretap.Stores{}
		c := stores.Open("app", "db")
		for _, s := range recorded(t, name) {
			read := c.Received
			if s.ofClient {
				read = c.Sent
			}
			var got []byte
			for part := range slices.Chunk(s.data, 7) {
				got, stores.Refuse = append(got, read(1, part)...), nil
				if len(got)%2 == 0 { // faults begin and end within messages
					stores.Refuse = func(*wiretap.Statement) *wiretap.StoreError { return nil }
				}
			}
			if !bytes.Equal(got, s.data) {
				t.Fatalf("%s: %q became %q", name, s.data, got)
			}
		}
	}
}

// The test of examples/programs has real servers.
func TestTheClientOfARefusedCommitGetsOnlyTheError(t *testing.T) {
	frames := func(all ...string) (b []byte) {
		for _, text := range all {
			b = append(b, pgFrame(text[0], text[1:])...)
		}
		return b
	}
	stores := &wiretap.Stores{}
	c := stores.Open("app", "db")
	c.Sent(1, append([]byte(pgStartup), frames("Qbegin; delete from t\x00")...))
	c.Received(2, frames("ZI", "CDELETE 1\x00", "ZT"))
	stores.Refuse = func(s *wiretap.Statement) *wiretap.StoreError { return &s.Errors()[0] }
	sent := string(c.Sent(3, frames("P\x00commit\x00\x00\x00", "B\x00\x00\x00\x00\x00\x00\x00\x00", "E\x00\x00\x00\x00\x00", "S")))
	got := c.Received(4, frames("1", "2", "3", "3", "1", "2", "CROLLBACK\x00", "3", "3", "1", "2", "EMdeadlock\x00\x00", "ZI"))
	if !strings.Contains(sent, "40P01") || !bytes.Equal(got, frames("1", "2", "EMdeadlock\x00\x00", "ZI")) || stores.Statements[0].Took() {
		t.Errorf("the server got %q, and the client %q", sent, got)
	}
}

func TestPhrasesHaveNoValues(t *testing.T) {
	s := wiretap.Statement{Text: "update t1 set a = 'x y', b = -1.5 where id in (1, $2, NULL) /* job a */"}
	if got := s.Phrases(); !slices.Equal(got, []string{"update t1 set a =", "b =", "where id in"}) {
		t.Errorf("%q", got)
	}
}
