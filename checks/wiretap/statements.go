package wiretap

import (
	"bytes"
	"regexp"
	"slices"
	"time"
)

// Statement is a statement of SQL or a command of Redis, with its response.
type Statement struct {
	Machine, Server string
	Sent, Answered  time.Duration // Answered is 0 without a response
	Text            string        // the SQL, or the name of the command
	Args            []string      // its bound parameters, or the arguments of the command
	Writes          bool          // it is of a kind that changes data
	Values          []string      // of all rows of the response
	Changed         int64         // the number of rows; -1 if the response has none
	Err             string
	Txn             *StoreTxn // nil until the response, unless a transaction was open
	// Unread means that the tap could not follow the connection up to the response.
	Unread bool
	// UndoneBy is the rollback to a savepoint that has undone the statement, or nil.
	UndoneBy *Statement
	// Declined means that a command of Redis has changed nothing, because its condition was false.
	Declined bool

	firstWrite int // the number of its first command that writes, if its transaction has savepoints
	size       int
	product    string
	watches    bool        // its connection to Redis watches keys
	script     form        // of the first write in the Lua script that it runs
	refusal    *StoreError // nil if the server has got it
}

// Took reports whether the client has learned that a statement has changed data, and that the change is committed.
func (s *Statement) Took() bool {
	changed := s.Writes && s.Err == "" && s.Changed != 0 && !s.Declined
	return changed && s.UndoneBy == nil && s.Txn != nil && s.Txn.Committed
}

// StoreTxn is a transaction of a database. A statement outside of any has its own.
type StoreTxn struct {
	Explicit  bool          // it was still open after a response
	Ended     time.Duration // when the client learned its result; 0 if it never did
	Committed bool
	Last      *Statement // that the client has sent in it
}

// Stores has the statements that machines have sent to PostgreSQL, MySQL and Redis. The zero value is ready.
type Stores struct {
	// Statements are in the order of sending.
	Statements []*Statement
	// Partial means that statements are missing or cut: a connection was encrypted or not understood, or a limit was reached.
	Partial bool
	// OnStatement, if it is not nil, gets each statement when it is sent.
	OnStatement func(*Statement)
	// Refuse, if it is not nil, may return one of the Errors of a statement. The statement then fails with it.
	Refuse func(*Statement) *StoreError

	size    int
	scripts map[string]form // the Lua scripts that write, by their SHA-1
}

// The limits of the memory for one message, for the values of one response, and for all statements. Older statements are dropped.
const largestMessage, mostValueBytes, mostStatementBytes = 4 << 20, 64 << 10, 32 << 20

// The memory that a statement and a value need beside their texts.
const statementCost, valueCost = 256, 16

// protocol reads one connection. Both methods return the length of the first message of b: 0 if it is incomplete, and unreadable
// if the rest of the connection cannot be read.
type protocol interface {
	request(b []byte) int
	response(b []byte) int
}

const unreadable = -1

// StoreConn follows a connection from a machine to a server of any protocol. Its first bytes say whether that is a database.
type StoreConn struct {
	stores          *Stores
	machine, server string
	protocol        protocol
	over            bool
	product         string
	out, in         direction
	proven          bool // the server has responded as a database does; first bytes may also be those of another protocol
	edited          bool // a statement was refused
	replaced        bool // see replace
	substitute      []byte
	now             time.Duration
	pending         []*Statement // without a complete response
	txn             *StoreTxn
	savepoints      []savepoint
	commands        int // that followSavepoints has read
}

// direction has the incomplete message of one side.
type direction struct {
	rest   []byte
	passed int // so many of these bytes have been passed on
}

// Open begins to follow a connection.
func (s *Stores) Open(machine, server string) *StoreConn {
	return &StoreConn{stores: s, machine: machine, server: server}
}

// Sent reads bytes of the client, and returns those that the server gets.
func (c *StoreConn) Sent(at time.Duration, b []byte) []byte {
	if c.protocol == nil && !c.over && len(b) > 0 {
		switch b[0] {
		case 0: // of the length of a startup message
			c.protocol, c.product = newPostgres(c), postgresName
		case '*':
			c.protocol, c.product = &redis{c: c}, redisName
		default:
			c.over = true
		}
	}
	if c.protocol == nil {
		return b
	}
	return c.read(at, &c.out, b, c.protocol.request)
}

// Received reads bytes of the server, and returns those that the client gets.
func (c *StoreConn) Received(at time.Duration, b []byte) []byte {
	if c.protocol == nil { // only MySQL begins with a message of the server
		c.protocol, c.product = newMySQL(c), mysqlName
	}
	return c.read(at, &c.in, b, c.protocol.response)
}

// read reads the messages that b completes, and returns the bytes to pass on. An incomplete message waits if it may be replaced.
func (c *StoreConn) read(at time.Duration, d *direction, b []byte, message func([]byte) int) (out []byte) {
	if c.over && len(d.rest) == 0 {
		return b
	}
	c.now, d.rest = at, append(d.rest, b...)
	for len(d.rest) > 0 && !c.over {
		c.replaced = false
		n := message(d.rest)
		if n == unreadable || n == 0 && len(d.rest) > largestMessage {
			c.giveUp()
		}
		if n <= 0 {
			break
		}
		if c.replaced {
			out = append(out, c.substitute...)
		} else {
			out = append(out, d.rest[min(d.passed, n):n]...)
		}
		d.rest, d.passed = d.rest[n:], max(d.passed-n, 0)
	}
	mayReplace := c.edited || c.stores.Refuse != nil && c.proven
	if c.over || !mayReplace {
		out, d.passed = append(out, d.rest[d.passed:]...), len(d.rest)
	}
	if c.over {
		*d = direction{}
	}
	return out
}

func (c *StoreConn) giveUp() {
	c.over, c.stores.Partial = true, true
	for _, s := range c.pending {
		s.Unread = true
	}
	if c.txn != nil {
		c.txn.Last = &Statement{Unread: true}
	}
}

var writingSQL = regexp.MustCompile(`(?is)(^|;|\*/|\n)\s*(insert|update|delete|merge|replace|call|copy|with\b.*\b(insert|update|delete))\b`)

// sql adds a statement that the client has sent.
func (c *StoreConn) sql(text string, args []string) *Statement {
	return c.add(text, args, writingSQL.MatchString(text))
}

func (c *StoreConn) add(text string, args []string, writes bool) *Statement {
	s := &Statement{Machine: c.machine, Server: c.server, Sent: c.now, Text: text, Args: args, Writes: writes, Changed: -1, Txn: c.txn, product: c.product}
	if c.product == redisName {
		c.stores.followScripts(s)
	}
	if c.txn != nil {
		c.txn.Last = s
	}
	size := statementCost + len(text)
	for _, arg := range args {
		size += valueCost + len(arg)
	}
	c.pending, c.stores.Statements = append(c.pending, s), append(c.stores.Statements, s)
	c.stores.charge(s, size)
	if c.stores.OnStatement != nil {
		c.stores.OnStatement(s)
	}
	return s
}

func (all *Stores) charge(s *Statement, size int) {
	s.size, all.size = s.size+size, all.size+size
	if all.size <= mostStatementBytes {
		return
	}
	n := 0
	for ; n < len(all.Statements) && all.size > mostStatementBytes/2; n++ {
		all.size -= all.Statements[n].size
	}
	all.Statements, all.Partial = slices.Delete(all.Statements, 0, n), true
}

// returned adds a value to the response of a statement.
func (c *StoreConn) returned(s *Statement, value string) {
	if s.size+len(value) > mostValueBytes+len(s.Text) {
		c.stores.Partial = true
		return
	}
	s.Values = append(s.Values, value)
	c.stores.charge(s, valueCost+len(value))
}

// answer completes the oldest pending statement.
func (c *StoreConn) answer() {
	s := c.pending[0]
	c.pending = c.pending[1:]
	if c.txn == nil {
		c.txn = &StoreTxn{Last: s}
	}
	s.Answered, s.Txn = c.now, c.txn
	c.followSavepoints(s)
}

// settle notes what a response says about the transaction: it is open, or it has ended.
func (c *StoreConn) settle(open, committed bool) {
	c.proven = true
	switch {
	case c.txn == nil:
		return
	case open:
		c.txn.Explicit = true
	default:
		c.txn.Ended, c.txn.Committed, c.txn = c.now, committed, nil
		c.savepoints = nil
	}
	for _, s := range c.pending { // a client may send several statements at once
		s.Txn = c.txn
		if open {
			c.txn.Last = s
		}
	}
}

// fields reads the parts of a message. After its end, each part is empty and short is set.
type fields struct {
	b     []byte
	short bool
}

func (f *fields) next(n int) []byte {
	if n < 0 || n > len(f.b) {
		f.b, f.short = nil, true
		return nil
	}
	part := f.b[:n]
	f.b = f.b[n:]
	return part
}

// big reads an unsigned number of n bytes, the highest first.
func (f *fields) big(n int) (v uint64) {
	for _, b := range f.next(n) {
		v = v<<8 | uint64(b)
	}
	return v
}

// little reads an unsigned number of n bytes, the lowest first.
func (f *fields) little(n int) (v uint64) {
	for _, b := range slices.Backward(f.next(n)) {
		v = v<<8 | uint64(b)
	}
	return v
}

// text reads a string that ends with a zero byte.
func (f *fields) text() string {
	text := string(f.next(bytes.IndexByte(f.b, 0)))
	f.next(1)
	return text
}

// signed extends the sign of a number of n bytes.
func signed(v uint64, n int) int64 { return int64(v<<(64-8*n)) >> (64 - 8*n) }

// null stands for a value that is NULL.
const null = "NULL"
