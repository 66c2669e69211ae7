package wiretap

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
)

// redis reads RESP2 and RESP3.
type redis struct{ c *StoreConn }

// redisReads are the usual commands that change no data.
var redisReads = strings.Fields(`GET MGET EXISTS TTL PTTL TYPE KEYS SCAN STRLEN HGET HMGET HGETALL HEXISTS HKEYS HVALS HLEN HSCAN SISMEMBER SMISMEMBER
	SMEMBERS SCARD SSCAN ZSCORE ZRANK ZCARD ZCOUNT ZRANGE ZREVRANGE ZRANGEBYSCORE ZSCAN LRANGE LINDEX LLEN LPOS XRANGE XREVRANGE XREAD XLEN XPENDING
	WATCH UNWATCH MULTI EXEC DISCARD PING ECHO SELECT INFO CLIENT HELLO AUTH`)

// redisStreams are the commands after which replies do not match commands any more.
var redisStreams = []string{"SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE", "MONITOR", "SYNC", "PSYNC"}

func (r *redis) request(b []byte) int {
	var words []string
	n := resp(b, 0, &words)
	if n <= 0 {
		return n
	} else if len(words) == 0 {
		return unreadable
	}
	name, args := strings.ToUpper(words[0]), words[1:]
	if slices.Contains(redisStreams, name) {
		return unreadable
	} else if name == "AUTH" || name == "HELLO" { // they have passwords
		args = nil
	}
	r.c.add(name, args, !slices.Contains(redisReads, name))
	return n
}

func (r *redis) response(b []byte) int {
	var values []string
	n := resp(b, 0, &values)
	if n <= 0 || b[0] == '>' { // a push belongs to no command
		return n
	} else if len(r.c.pending) == 0 {
		return unreadable
	}
	s, queues := r.c.pending[0], r.c.txn != nil
	if b[0] == '-' || b[0] == '!' {
		s.Err = strings.Join(values, " ")
	} else if !queues || s.Text == "EXEC" {
		for _, value := range values {
			r.c.returned(s, value)
		}
	}
	r.c.answer()
	switch s.Text {
	case "EXEC": // it returns nil if a watched key has changed
		r.c.settle(false, b[0] == '*' && b[1] != '-')
	case "DISCARD":
		r.c.settle(false, false)
	default:
		r.c.settle(queues || s.Text == "MULTI", s.Err == "")
	}
	return n
}

// deepest limits the nesting of replies.
const deepest = 16

// resp reads one value, as protocol.request does. It adds the strings and numbers in it to a list, without those that are nil.
func resp(b []byte, depth int, values *[]string) int {
	line, _, complete := bytes.Cut(b, []byte("\r\n"))
	if !complete {
		return 0
	} else if len(line) == 0 || depth > deepest {
		return unreadable
	}
	n, kind, text := len(line)+2, line[0], string(line[1:])
	if kind == '_' || text == "-1" && (kind == '$' || kind == '*') {
		return n
	} else if strings.IndexByte("+-:,#(", kind) >= 0 {
		*values = append(*values, text)
		return n
	}
	count, err := strconv.Atoi(text)
	if err != nil || count < 0 || count > largestMessage {
		return unreadable
	}
	switch kind {
	case '$', '!', '=':
		if len(b) < n+count+2 {
			return 0
		}
		*values = append(*values, string(b[n:n+count]))
		return n + count + 2
	case '%':
		count *= 2
	case '*', '~', '>':
	default:
		return unreadable
	}
	for range count {
		part := resp(b[n:], depth+1, values)
		if part <= 0 {
			return part
		}
		n += part
	}
	return n
}
