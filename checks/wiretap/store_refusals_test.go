package wiretap

import (
	"bytes"
	"slices"
	"strings"
	"testing"
)

func TestAStatementGetsOnlyErrorsThatFitIt(t *testing.T) {
	for _, c := range []struct{ product, text, kind, usual string }{
		{postgresName, "/* job 7 */ BEGIN; UPDATE stock\n SET n = 7", "UPDATE stock SET n", "deadlock"},
		{postgresName, "select n from stock", "select n from stock", "timeout"},
		{mysqlName, "select * from t where id = 'a' for update", "select * from t where", "deadlock"},
		{postgresName, "COMMIT PREPARED 'a'", "COMMIT PREPARED", ""},
		{postgresName, "ROLLBACK", "ROLLBACK", ""},
		{postgresName, "select 1", "select", ""},
		{postgresName, "select pg_advisory_unlock(1)", "select pg_advisory_unlock", ""},
		{redisName, "DEL", "DEL", "read-only"},
		{redisName, "GET", "GET", "busy"},
		{redisName, "MULTI", "MULTI", ""},
	} {
		s := Statement{product: c.product, Text: c.text, Writes: writingSQL.MatchString(c.text)}
		if usual := append(s.Errors(), StoreError{})[0].Name; s.Kind() != c.kind || usual != c.usual {
			t.Errorf("%q is of the kind %q, and gets %q", c.text, s.Kind(), usual)
		}
	}
}

func TestBytesPassUnchangedWithoutARefusal(t *testing.T) {
	for _, name := range append(sqlClients, "redis") {
		stores := &Stores{}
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
					stores.Refuse = func(*Statement) *StoreError { return nil }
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
	stores := &Stores{}
	c := stores.Open("app", "db")
	c.Sent(1, append([]byte("\x00\x00\x00\x08\x00\x03\x00\x00"), frames("Qbegin; delete from t\x00")...))
	c.Received(2, frames("ZI", "CDELETE 1\x00", "ZT"))
	stores.Refuse = func(s *Statement) *StoreError { return &s.Errors()[0] }
	sent := string(c.Sent(3, frames("P\x00commit\x00\x00\x00", "B\x00\x00\x00\x00\x00\x00\x00\x00", "E\x00\x00\x00\x00\x00", "S")))
	got := c.Received(4, frames("1", "2", "3", "3", "1", "2", "CROLLBACK\x00", "3", "3", "1", "2", "EMdeadlock\x00\x00", "ZI"))
	if !strings.Contains(sent, "40P01") || !bytes.Equal(got, frames("1", "2", "EMdeadlock\x00\x00", "ZI")) || stores.Statements[0].Took() {
		t.Errorf("the server got %q, and the client %q", sent, got)
	}
}

func TestPhrasesHaveNoValues(t *testing.T) {
	s := Statement{Text: "update t1 set a = 'x y', b = -1.5 where id in (1, $2, NULL) /* job a */"}
	if got := s.Phrases(); !slices.Equal(got, []string{"update t1 set a =", "b =", "where id in"}) {
		t.Errorf("%q", got)
	}
}
