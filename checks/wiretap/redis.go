package wiretap

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
)

// redis reads RESP2 and RESP3.
type redis struct {
	c                 *StoreConn
	queued            []*Statement // since MULTI
	watches, version3 bool
}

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
		r.version3 = r.version3 || name == "HELLO" && len(args) > 0 && args[0] == "3"
		args = nil
	}
	s := r.c.add(name, args, !slices.Contains(redisReads, name))
	s.watches = r.watches
	r.watches = name == "WATCH" || r.watches && name != "EXEC" && name != "DISCARD" && name != "UNWATCH"
	r.refuse(s)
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
	if s.refusal != nil {
		b, values = r.reword(s), nil
		resp(b, 0, &values)
	}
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
		executed := b[0] == '*' && b[1] != '-'
		if executed {
			r.executed(b[:n])
		}
		r.queued = nil
		r.c.settle(false, executed)
	case "DISCARD":
		r.queued = nil
		r.c.settle(false, false)
	default:
		if queues && s.Err == "" {
			r.queued = append(r.queued, s)
		} else if s.Err == "" {
			s.Declined = declined(s, values)
		}
		r.c.settle(queues || s.Text == "MULTI", s.Err == "")
	}
	return n
}

// executed reads the reply to EXEC, which has one for each queued command.
func (r *redis) executed(b []byte) {
	_, b, _ = bytes.Cut(b, []byte("\r\n"))
	for _, s := range r.queued {
		var values []string
		n := resp(b, 0, &values)
		if n <= 0 {
			return
		}
		if b[0] == '-' || b[0] == '!' {
			s.Err = strings.Join(values, " ")
		} else {
			s.Declined = declined(s, values)
		}
		b = b[n:]
	}
}

// redisCounts are the commands that return 0 only if they have changed nothing.
var redisCounts = strings.Fields(`SETNX MSETNX HSETNX RENAMENX SADD SMOVE SREM HDEL ZREM LREM DEL UNLINK EXPIRE PEXPIRE LPUSHX RPUSHX`)

// declined reports whether the reply to a command says that it has changed nothing.
func declined(s *Statement, reply []string) bool {
	has := func(option string, from int) bool {
		return slices.ContainsFunc(s.Args[min(from, len(s.Args)):], func(arg string) bool { return strings.EqualFold(arg, option) })
	}
	const afterKey, afterValue = 1, 2
	switch {
	case s.Text != "SET":
		counts := slices.Contains(redisCounts, s.Text) || s.Text == "ZADD" && has("NX", afterKey) && !has("INCR", afterKey)
		return counts && slices.Equal(reply, []string{"0"})
	case !has("GET", afterValue) || has("XX", afterValue):
		return len(reply) == 0
	}
	return has("NX", afterValue) && len(reply) > 0 // it has returned the old value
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
