package wiretap

import (
	"encoding/binary"
	"fmt"
	"slices"
)

// A refused statement never reaches the server. The server gets one in its place that fails there. So the server itself aborts the
// transaction, releases the locks and skips the rest of a pipeline, and its state agrees with the error.

// refusal returns the error for a statement that the client has just sent, or nil.
func (c *StoreConn) refusal(s *Statement) *StoreError {
	if c.stores.Refuse == nil || c.out.passed > 0 {
		return nil
	}
	if outside := c.txn == nil && len(c.pending) == 1; outside && s.form()&committing != 0 {
		return nil
	}
	s.refusal = c.stores.Refuse(s)
	c.edited = c.edited || s.refusal != nil
	return s.refusal
}

// replace passes on other bytes in place of the message that is being read.
func (c *StoreConn) replace(b []byte) { c.substitute, c.replaced = b, true }

// hide drops the message that is being read.
func (c *StoreConn) hide() { c.replace(nil) }

func pgFrame(kind byte, body string) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(4+len(body))), body...)
}

// pgOwn names the prepared statement and the portal of a refusal. The client may still need its unnamed ones.
const pgOwn = "trial_refusal\x00"

// refuse replaces a message of the kind Query or Execute, if its statement must fail. A COMMIT that fails ends its transaction.
func (p *postgres) refuse(kind byte, s *Statement) {
	before, _ := s.split()
	if p.aborted && before == "" && len(p.c.pending) == 1 { // the server refuses it anyway
		return
	}
	e := p.c.refusal(s)
	if e == nil {
		return
	}
	raise := fmt.Sprintf("RAISE USING ERRCODE = '%s', MESSAGE = '%s';", e.state, e.message)
	if e.waits {
		raise = "PERFORM pg_catalog.pg_sleep(" + waitSeconds + "); " + raise
	}
	raise = "DO $$BEGIN " + raise + " END$$"
	var out []byte
	switch commits := s.form() == committing; {
	case kind == 'Q' && commits:
		out = pgFrame('Q', before+"ROLLBACK; "+raise+"\x00")
	case kind == 'Q':
		out = pgFrame('Q', before+raise+"\x00")
	case commits:
		out = p.executeOwn("ROLLBACK")
		fallthrough
	default:
		out = append(out, p.executeOwn(raise)...)
	}
	p.c.replace(out)
}

// executeOwn returns the messages of an extended query. The client does not get the responses to its Close, Parse and Bind.
func (p *postgres) executeOwn(sql string) []byte {
	const none16, none32 = "\x00\x00", "\x00\x00\x00\x00"
	for _, kind := range []byte("CCPB") {
		p.awaited = append(p.awaited, pgAwaited{kind: kind, own: true})
	}
	return slices.Concat(pgFrame('C', "P"+pgOwn), pgFrame('C', "S"+pgOwn), pgFrame('P', pgOwn+sql+"\x00"+none16),
		pgFrame('B', pgOwn+pgOwn+none16+none16+none16), pgFrame('E', pgOwn+none32))
}

// isOwnRollback reports whether the body of a CommandComplete is that of the ROLLBACK in a refused COMMIT.
func (p *postgres) isOwnRollback(body []byte) bool {
	if string(body) != "ROLLBACK\x00" || len(p.c.pending) == 0 {
		return false
	}
	return p.c.pending[0].refusal != nil && p.c.pending[0].form() == committing
}

func myFrame(body []byte) []byte {
	return append(binary.LittleEndian.AppendUint32(nil, uint32(len(body))), body...) // the last byte is the sequence number 0
}

func (m *mysql) query(sql string) []byte {
	head := []byte{myQuery}
	if m.capabilities&myAttributes != 0 {
		head = append(head, 0, 1) // no attributes, in one set
	}
	return myFrame(append(head, sql...))
}

// refuse replaces a query or an execution, if its statement must fail. An error is the same packet for both.
func (m *mysql) refuse(s *Statement) {
	e := m.c.refusal(s)
	if e == nil {
		return
	}
	var out []byte
	prepend := func(sql string) {
		out, m.awaited = append(out, m.query(sql)...), append(m.awaited, myAwaited{command: myQuery, own: true})
	}
	if e.waits {
		prepend("DO SLEEP(" + waitSeconds + ")")
	}
	before, _ := s.split()
	if e.rollsBack {
		prepend("ROLLBACK AND NO CHAIN NO RELEASE")
		before = ""
	}
	signal := fmt.Sprintf("SIGNAL SQLSTATE '%s' SET MYSQL_ERRNO = %d, MESSAGE_TEXT = '%s'", e.state, e.number, e.message)
	m.c.replace(append(out, m.query(before+signal)...))
}

// keepTypes gives the server the types of parameters that only a refused execution had. Clients send them once. body is that of
// an execution, and section its part with the flag for new types and these types.
func (m *mysql) keepTypes(p *myPrepared, s *Statement, body []byte, section mySection) {
	from, to := len(body)-section.from, len(body)-section.to
	switch hasTypes := to-from > 1; {
	case s.refusal != nil && hasTypes:
		p.withheld = slices.Clone(body[from:to])
	case s.refusal == nil && p.withheld != nil:
		if !hasTypes {
			m.c.replace(myFrame(slices.Concat(body[:from], p.withheld, body[to:])))
		}
		p.withheld = nil
	}
}

// refuse replaces a command that must fail. Redis rejects an unknown command at the same point as a write without memory or on a
// replica: before it runs or queues it, and so that EXEC fails, too. No command chooses the text of that error, so reword sets it.
func (r *redis) refuse(s *Statement) {
	switch e := r.c.refusal(s); {
	case e == nil:
	case s.Text == "EXEC":
		r.c.replace([]byte("*1\r\n$7\r\nDISCARD\r\n"))
	default:
		r.c.replace([]byte("*1\r\n$13\r\nTRIAL.REFUSAL\r\n"))
	}
}

// reword replaces the reply to a refused command, and returns the new one.
func (r *redis) reword(s *Statement) []byte {
	reply := "-" + s.refusal.message
	switch {
	case s.refusal.of == comparing && r.version3:
		reply = "_"
	case s.refusal.of == comparing:
		reply = "*-1"
	case s.Text == "EXEC":
		reply = "-EXECABORT Transaction discarded because of: " + s.refusal.message
	}
	r.c.replace([]byte(reply + "\r\n"))
	return r.c.substitute
}
