package wiretap

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// postgres reads version 3 of PostgreSQL's protocol, with simple and extended queries.
type postgres struct {
	c          *StoreConn
	started    bool // messages of the client have a type
	negotiates bool // the next byte of the server says whether the connection is encrypted
	prepared   map[string]*pgPrepared
	portals    map[string]pgPortal
	awaited    []pgAwaited
	failed     bool // the transaction cannot commit
	aborted    bool // the server takes only a rollback
}

type pgPrepared struct {
	text            string
	params, columns []uint64 // their types, as far as they are known
}

// pgPortal is a statement with its parameters.
type pgPortal struct {
	*pgPrepared
	args    []string
	formats []uint64 // of the columns
}

// pgAwaited is a message of the client whose response has not ended: Parse, Bind, Close, Describe, Execute, Query or Sync.
type pgAwaited struct {
	kind byte
	own  bool // Trial has sent it, for a refusal
	pgPortal
}

func newPostgres(c *StoreConn) *postgres {
	return &postgres{c: c, prepared: map[string]*pgPrepared{}, portals: map[string]pgPortal{}}
}

// The codes of messages without a type.
const pgVersion3, pgSSLRequest, pgGSSRequest = 3, 80877103, 80877104

// pgMessage returns the body and the length of the message whose size is at b[at].
func pgMessage(b []byte, at int) (*fields, int) {
	f := &fields{b: b[at:]}
	size := f.big(4)
	if !f.short && (size < 4 || size > largestMessage) {
		return nil, unreadable
	}
	body := f.next(int(size) - 4)
	if f.short {
		return nil, 0
	}
	return &fields{b: body}, at + int(size)
}

func (p *postgres) startup(b []byte) int {
	f, n := pgMessage(b, 0)
	if n <= 0 {
		return n
	}
	switch code := f.big(4); {
	case code == pgSSLRequest || code == pgGSSRequest:
		p.negotiates = true
	case code>>16 == pgVersion3:
		p.started, p.awaited = true, []pgAwaited{{kind: 'S'}}
	default:
		return unreadable
	}
	return n
}

func (p *postgres) request(b []byte) int {
	if !p.started {
		return p.startup(b)
	}
	f, n := pgMessage(b, 1)
	if n <= 0 {
		return n
	}
	portal := pgPortal{pgPrepared: &pgPrepared{}}
	switch b[0] {
	case 'P':
		name := f.text()
		p.prepared[name] = &pgPrepared{text: f.text(), params: pgList(f, 4)}
	case 'B':
		p.bind(f)
	case 'C':
	case 'D':
		kind, name := f.big(1), f.text()
		if kind == 'S' && p.prepared[name] != nil {
			portal.pgPrepared = p.prepared[name]
		} else if kind == 'P' && p.portals[name].pgPrepared != nil {
			portal = p.portals[name]
		}
	case 'E':
		portal = p.portals[f.text()]
		if portal.pgPrepared == nil { // a cursor or a statement that SQL has made
			portal.pgPrepared = &pgPrepared{text: "EXECUTE"}
		}
		p.refuse('E', p.c.sql(portal.text, portal.args))
	case 'Q':
		p.refuse('Q', p.c.sql(f.text(), nil))
	case 'd': // the data of COPY
		p.c.stores.Partial = true
		return n
	case 'S', 'F':
		p.awaited = append(p.awaited, pgAwaited{kind: 'S'})
		return n
	default:
		return n
	}
	p.awaited = append(p.awaited, pgAwaited{kind: b[0], pgPortal: portal})
	return n
}

// pgList reads numbers of a size, after their count.
func pgList(f *fields, size int) (list []uint64) {
	for n := f.big(2); n > 0 && !f.short; n-- {
		list = append(list, f.big(size))
	}
	return list
}

func (p *postgres) bind(f *fields) {
	name := f.text()
	portal := pgPortal{pgPrepared: p.prepared[f.text()]}
	if portal.pgPrepared != nil {
		portal.args = pgValues(f, pgList(f, 2), portal.params)
		portal.formats = pgList(f, 2)
	}
	p.portals[name] = portal
}

// The types whose binary form is not their text.
const pgInt8, pgInt2, pgInt4, pgUUID, pgJSONB = 20, 21, 23, 2950, 3802

// pgValues reads parameters or the columns of a row. A single format is for all of them.
func pgValues(f *fields, formats, types []uint64) (values []string) {
	for i := range int(f.big(2)) {
		size := int(signed(f.big(4), 4))
		if size < 0 || f.short {
			values = append(values, null)
			continue
		}
		b := f.next(size)
		value, binary := string(b), len(formats) > 0 && formats[min(i, len(formats)-1)] == 1
		switch {
		case !binary || i >= len(types):
		case slices.Contains([]uint64{pgInt2, pgInt4, pgInt8}, types[i]) && 0 < len(b) && len(b) <= 8:
			value = strconv.FormatInt(signed((&fields{b: b}).big(len(b)), len(b)), 10)
		case types[i] == pgUUID && len(b) == 16:
			value = fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
		case types[i] == pgJSONB:
			value = strings.TrimPrefix(value, "\x01")
		}
		values = append(values, value)
	}
	return values
}

func (p *postgres) response(b []byte) int {
	if p.negotiates {
		p.negotiates = false
		if b[0] != 'N' {
			return unreadable
		}
		return 1
	}
	f, n := pgMessage(b, 1)
	if n <= 0 || len(p.awaited) == 0 { // notices may come at any time
		return n
	}
	first := p.awaited[0]
	executes := first.kind == 'E' || first.kind == 'Q'
	switch kind := b[0]; {
	case kind == '1' && first.kind == 'P', kind == '2' && first.kind == 'B', kind == '3' && first.kind == 'C':
		if first.own {
			p.c.hide()
		}
		p.next()
	case kind == 'C' && p.isOwnRollback(f.b):
		p.c.hide()
	case kind == 't' && first.kind == 'D':
		first.params = pgList(f, 4)
	case (kind == 'T' || kind == 'n') && first.kind == 'D':
		first.columns = pgColumns(f)
		p.next()
	case kind == 'D' && executes:
		for _, value := range pgValues(f, first.formats, first.columns) {
			p.c.returned(p.c.pending[0], value)
		}
	case (kind == 'C' || kind == 'I' || kind == 's') && executes:
		p.complete(f.text())
		if first.kind == 'E' {
			p.next()
		}
	case kind == 'E':
		p.fail(f)
	case kind == 'Z':
		p.skip("an earlier statement has failed") // the client may have sent more before it has read the error
		if len(p.awaited) == 0 {
			return unreadable
		}
		p.next()
		status := f.big(1)
		p.aborted = status == 'E'
		p.c.settle(status != 'I', !p.failed)
	}
	return n
}

func pgColumns(f *fields) (types []uint64) {
	for n := f.big(2); n > 0 && !f.short; n-- {
		f.text()
		f.next(6) // the table and the column
		types = append(types, f.big(4))
		f.next(8) // the size, the modifier and the format
	}
	return types
}

// next ends the response to the oldest message.
func (p *postgres) next() {
	if kind := p.awaited[0].kind; kind == 'E' || kind == 'Q' {
		p.c.answer()
	}
	p.awaited = p.awaited[1:]
}

// complete reads a tag such as "INSERT 0 1". The commit of a failed transaction has the tag ROLLBACK.
func (p *postgres) complete(tag string) {
	p.failed = tag == "ROLLBACK"
	words := strings.Fields(tag)
	if len(words) < 2 || words[0] == "SELECT" || words[0] == "FETCH" {
		return
	}
	rows, err := strconv.ParseInt(words[len(words)-1], 10, 64)
	if s := p.c.pending[0]; err == nil {
		s.Changed = max(s.Changed, 0) + rows
	}
}

// fail reads an error. The server skips all messages up to the next Sync.
func (p *postgres) fail(f *fields) {
	p.failed = true
	message := "an error"
	for kind := f.big(1); kind != 0; kind = f.big(1) {
		if text := f.text(); kind == 'M' {
			message = text
		}
	}
	p.skip(message)
	if len(p.awaited) > 0 && p.awaited[0].kind == 'Q' {
		p.c.pending[0].Err = message
	}
}

// skip fails the messages before the next one that ends with ReadyForQuery.
func (p *postgres) skip(message string) {
	for len(p.awaited) > 0 && p.awaited[0].kind != 'S' && p.awaited[0].kind != 'Q' {
		if p.awaited[0].kind == 'E' {
			p.c.pending[0].Err = message
		}
		p.next()
	}
}
