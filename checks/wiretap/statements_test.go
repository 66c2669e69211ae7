package wiretap_test

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"trial/checks/wiretap"
)

// segment is what one side of a connection has written.
type segment struct {
	ofClient bool
	data     []byte
}

// recorded reads the conversation of a real client with a real server.
func recorded(t testing.TB, name string) (all []segment) {
	text, err := os.ReadFile("testdata/" + name + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		data, err := strconv.Unquote(strings.TrimSpace(line[2:]))
		if err == nil {
			all = append(all, segment{line[0] == '>', []byte(data)})
		}
	}
	return all
}

// replay passes the segments to a tap in parts of a size.
func replay(all []segment, size int) *wiretap.Stores {
	stores := &wiretap.Stores{}
	c := stores.Open("app", "db")
	for i, s := range all {
		for part := range slices.Chunk(s.data, size) {
			if s.ofClient {
				c.Sent(time.Duration(i+1), part)
			} else {
				c.Received(time.Duration(i+1), part)
			}
		}
	}
	return stores
}

// summary has a line for each statement that contains one of some words.
func summary(stores *wiretap.Stores, words ...string) (text string) {
	for _, s := range stores.Statements {
		if !slices.ContainsFunc(words, func(word string) bool { return strings.HasPrefix(s.Text, word) }) {
			continue
		}
		end := "open"
		if s.Txn != nil && s.Txn.Ended > 0 {
			end = map[bool]string{true: "committed", false: "rolled back"}[s.Txn.Committed]
		}
		text += fmt.Sprintf("%s %v -> %v %d failed=%t %s took=%t\n", strings.Fields(s.Text)[0], s.Args, s.Values, s.Changed, s.Err != "", end, s.Took())
	}
	return text
}

var sqlClients = []string{"psycopg", "asyncpg", "connector", "pymysql"}

func TestStatementsOfSQLAreReadWithTheirTransactions(t *testing.T) {
	for _, name := range sqlClients {
		want := `insert [rec-1 -5] -> [] 1 failed=false committed took=true
select [7] -> [rec-1 -5] -1 failed=false committed took=false
update [NULL rec-2] -> [] 0 failed=false rolled back took=false
insert [rec-1 1] -> [] -1 failed=true rolled back took=false
delete [rec-1] -> [] 1 failed=false open took=false
`
		if name == "pymysql" { // it puts the parameters into the text
			want = strings.NewReplacer("[rec-1 -5] ->", "[] ->", "[7]", "[]", "[NULL rec-2]", "[]", "[rec-1 1]", "[]", "[rec-1]", "[]").Replace(want)
		}
		for _, size := range []int{1, 7, 1 << 16} {
			stores := replay(recorded(t, name), size)
			if got := summary(stores, "insert", "select id", "update", "delete"); got != want || stores.Partial {
				t.Errorf("%s in parts of %d bytes, partial %t:\n%s", name, size, stores.Partial, got)
			}
		}
	}
}

func TestCommandsOfRedisAreRead(t *testing.T) {
	const want = `SET [done:rec-1 1 NX] -> [OK] -1 failed=false committed took=true
SET [done:rec-1 1 NX] -> [] -1 failed=false committed took=false
LPOP [q] -> [rec-2] -1 failed=false committed took=true
LPOP [done:rec-1] -> [] -1 failed=true rolled back took=false
INCRBY [n 5] -> [] -1 failed=false committed took=true
INCRBY [n 1] -> [6] -1 failed=false committed took=true
SET [n 9] -> [] -1 failed=false rolled back took=false
`
	for _, size := range []int{1, 1 << 16} {
		if got := summary(replay(recorded(t, "redis"), size), "SET", "LPOP", "INCR"); got != want {
			t.Errorf("in parts of %d bytes:\n%s", size, got)
		}
	}
}

func TestACommandWhoseConditionIsFalseChangesNothing(t *testing.T) {
	exchange := func(command, reply string) []segment {
		words := strings.Fields(command)
		b := fmt.Appendf(nil, "*%d\r\n", len(words))
		for _, word := range words {
			b = fmt.Appendf(b, "$%d\r\n%s\r\n", len(word), word)
		}
		return []segment{{true, b}, {false, []byte(reply + "\r\n")}}
	}
	for _, c := range []struct {
		command, reply string
		took           bool
	}{
		{"set k v nx", "_", false}, {"SET k v NX", "+OK", true}, {"SET k v XX GET", "$-1", false}, {"SET k v NX GET", "$-1", true}, {"SET k v NX GET", "+old", false},
		{"SET k NX GET", "+old", true}, {"SETNX k v", ":0", false}, {"SADD k v", ":1", true}, {"HSET k f v", ":0", true}, {"INCR k", "-ERR", false},
	} {
		alone := replay(exchange(c.command, c.reply), 3).Statements[0]
		queued := replay(slices.Concat(exchange("MULTI", "+OK"), exchange(c.command, "+QUEUED"), exchange("EXEC", "*1\r\n"+c.reply)), 3).Statements[1]
		if alone.Took() != c.took || queued.Took() != c.took {
			t.Errorf("%+v: alone %v, in a transaction %v", c, alone.Took(), queued.Took())
		}
	}
}

func TestACommitWithoutAResponseHasNoResult(t *testing.T) {
	for _, name := range sqlClients {
		all := recorded(t, name)
		commit := slices.IndexFunc(all, func(s segment) bool {
			text := strings.ToLower(string(s.data))
			return s.ofClient && strings.Contains(text, "commit") && !strings.Contains(text, "autocommit")
		})
		list := replay(all[:commit+1], 1<<16).Statements
		insert := list[slices.IndexFunc(list, func(s *wiretap.Statement) bool { return s.Writes })]
		if x := insert.Txn; !x.Explicit || x.Ended != 0 || !strings.EqualFold(x.Last.Text, "commit") || x.Last.Answered != 0 || insert.Took() {
			t.Errorf("%s: %+v, %+v", name, x, x.Last)
		}
	}
}

func TestOtherProtocolsHaveNoStatements(t *testing.T) {
	for name, c := range map[string]struct {
		all     []segment
		partial bool
	}{
		"HTTP":                {[]segment{{true, []byte("GET / HTTP/1.1\r\n\r\n")}, {false, []byte("HTTP/1.1 200 OK\r\n\r\n")}, {true, []byte("*1\r\n$1\r\nx\r\n")}}, false},
		"SMTP":                {[]segment{{false, []byte("220 ready\r\n")}, {true, []byte("HELO app\r\n")}}, false},
		"PostgreSQL with TLS": {[]segment{{true, []byte("\x00\x00\x00\x08\x04\xd2\x16\x2f")}, {false, []byte("S")}, {true, []byte("Q\x00\x00\x00\x06x\x00")}}, true},
		"MySQL with TLS":      {[]segment{recorded(t, "pymysql")[0], {true, []byte("\x04\x00\x00\x01\x00\x0a\x00\x00")}, {true, []byte("\x02\x00\x00\x00\x03x")}}, true},
	} {
		if stores := replay(c.all, 3); len(stores.Statements) > 0 || stores.Partial != c.partial {
			t.Errorf("%s: %+v", name, stores)
		}
	}
}

func TestOldStatementsAreDroppedAtTheLimit(t *testing.T) {
	const size, mostStatementBytes = 1 << 20, 32 << 20
	var stores wiretap.Stores
	c := stores.Open("app", "db")
	for i := range time.Duration(mostStatementBytes/size + 1) {
		c.Sent(i, fmt.Appendf(nil, "*2\r\n$3\r\nGET\r\n$%d\r\n%s\r\n", size, make([]byte, size)))
	}
	if n := len(stores.Statements); !stores.Partial || n*size > mostStatementBytes || stores.Statements[n-1].Sent != mostStatementBytes/size {
		t.Errorf("%d statements, partial %t", n, stores.Partial)
	}
}

// The bytes are those of the user's programs, so none may end the run.
func TestDamagedConversationsDoNotPanic(t *testing.T) {
	for _, name := range append(sqlClients, "redis") {
		all := recorded(t, name)
		for k, s := range all {
			replay(slices.Delete(slices.Clone(all), k, k+1), 1<<16)
			for i, was := range s.data[:min(len(s.data), 24)] {
				for _, s.data[i] = range []byte{0, 1, 0xfe, 0xff} {
					replay(all, 1<<16)
				}
				s.data[i] = was
			}
		}
	}
}
