package wiretap

import (
	"math"
	"regexp"
	"slices"
	"strconv"
)

// mysql reads the protocol of MySQL and MariaDB, with text and prepared statements.
type mysql struct {
	c            *StoreConn
	greeted      bool
	capabilities uint64 // of the client; 0 before its first packet
	prepared     map[uint64]*myPrepared
	awaited      []myAwaited

	// The state of the current response.
	skip    int      // packets that do not matter
	columns int      // definitions that are still to come
	types   []uint64 // of the columns; nil outside of a result set
}

type myPrepared struct {
	text     string
	params   int
	types    []uint64 // of the parameters, from the last execution that had them
	withheld []byte   // see keepTypes
}

// mySection is a part of a packet. Both positions count back from its end.
type mySection struct{ from, to int }

// myAwaited is a command whose response has not ended.
type myAwaited struct {
	command     byte
	own         bool // Trial has sent it, for a refusal
	*myPrepared      // of myPrepare
}

// Commands. myLogin stands for the handshake.
const (
	myLogin, myQuit, myInitDB, myQuery, myPing  = 0x00, 0x01, 0x02, 0x03, 0x0e
	myPrepare, myExecute, myClose, myResetState = 0x16, 0x17, 0x19, 0x1a
	mySetOption, myResetConnection              = 0x1b, 0x1f
)

// Capabilities, flags of the status, the first bytes of responses, and an error code.
const (
	myCompress, mySSL, myNoEOF, myZstd, myAttributes = 1 << 5, 1 << 11, 1 << 24, 1 << 26, 1 << 27
	myInTransaction, myMoreResults                   = 1, 8
	myOK, myNull, myEOF, myError                     = 0x00, 0xfb, 0xfe, 0xff
	myDeadlock                                       = 1213
)

func newMySQL(c *StoreConn) *mysql {
	return &mysql{c: c, prepared: map[uint64]*myPrepared{}, awaited: []myAwaited{{command: myLogin}}}
}

// myPacket returns the body, the sequence number and the length of a packet.
func myPacket(b []byte) (body *fields, sequence uint64, n int) {
	f := &fields{b: b}
	size, sequence := int(f.little(3)), f.little(1)
	if size > largestMessage {
		return nil, 0, unreadable
	}
	body = &fields{b: f.next(size)}
	if f.short {
		return nil, 0, 0
	}
	return body, sequence, 4 + size
}

// length reads a length-encoded number.
func (f *fields) length() uint64 {
	first := f.little(1)
	if first <= myNull {
		return first
	}
	return f.little([]int{2, 3, 8, -1}[first-myNull-1])
}

// counted reads a string after its length.
func (f *fields) counted() string { return string(f.next(int(min(f.length(), largestMessage+1)))) }

func (m *mysql) request(b []byte) int {
	f, sequence, n := myPacket(b)
	if n <= 0 {
		return n
	}
	if m.capabilities == 0 {
		m.capabilities = f.little(4)
	}
	if m.capabilities&(mySSL|myCompress|myZstd) != 0 {
		return unreadable
	} else if sequence != 0 { // of the handshake
		return n
	}
	body := f.b
	x := myAwaited{command: byte(f.little(1))}
	switch x.command {
	case myQuery:
		if m.capabilities&myAttributes != 0 {
			count := f.length()
			f.length() // the number of sets, which is 1
			m.params(f, &myPrepared{}, count)
		}
		m.refuse(m.c.sql(string(f.b), nil))
	case myPrepare:
		x.myPrepared = &myPrepared{text: string(f.b)}
	case myExecute:
		known := m.execute(f, body)
		if !known {
			return unreadable
		}
	case myClose:
		delete(m.prepared, f.little(4))
		return n
	case myQuit:
		return n
	case myInitDB, myPing, myResetState, mySetOption, myResetConnection:
	default: // such as long data, and the bulk command of MariaDB
		return unreadable
	}
	m.awaited = append(m.awaited, x)
	return n
}

// execute adds the statement of the command. It returns false if that is not known, or opens a cursor.
func (m *mysql) execute(f *fields, body []byte) bool {
	const cursor, hasCount = 7, 8
	id, flags := f.little(4), f.little(1)
	f.next(4) // the number of iterations, which is 1
	p := m.prepared[id]
	if p == nil || flags&cursor != 0 {
		return false
	}
	count := uint64(p.params)
	if m.capabilities&myAttributes != 0 && (count > 0 || flags&hasCount != 0) {
		count = f.length()
	}
	args, types := m.params(f, p, count)
	s := m.c.sql(p.text, args)
	m.refuse(s)
	m.keepTypes(p, s, body, types)
	return true
}

func (m *mysql) params(f *fields, p *myPrepared, count uint64) (values []string, types mySection) {
	if count == 0 || count > math.MaxUint16 {
		return nil, types
	}
	nulls := f.next(int(count+7) / 8)
	types.from = len(f.b)
	if f.little(1) == 1 {
		p.types = nil
		for range count {
			p.types = append(p.types, f.little(2))
			if m.capabilities&myAttributes != 0 {
				f.counted()
			}
		}
	}
	types.to = len(f.b)
	return myValues(f, p.types, nulls, 0), types
}

// myUnsigned is set in a type whose numbers have no sign.
const myUnsigned = 0x8000

// The sizes of the types that have no length before their values.
var myIntegers, myFloats = map[byte]int{1: 1, 2: 2, 13: 2, 3: 4, 9: 4, 8: 8}, map[byte]int{4: 4, 5: 8}

// myValues reads values in the binary format. nulls has a bit for each one, after some unused bits.
func myValues(f *fields, types []uint64, nulls []byte, unused int) (values []string) {
	for i, t := range types {
		bit, size := i+unused, myIntegers[byte(t)]
		switch {
		case bit/8 >= len(nulls) || nulls[bit/8]>>(bit%8)&1 == 1:
			values = append(values, null)
		case size > 0 && t&myUnsigned != 0:
			values = append(values, strconv.FormatUint(f.little(size), 10))
		case size > 0:
			values = append(values, strconv.FormatInt(signed(f.little(size), size), 10))
		case myFloats[byte(t)] == 4:
			values = append(values, strconv.FormatFloat(float64(math.Float32frombits(uint32(f.little(4)))), 'g', -1, 32))
		case myFloats[byte(t)] == 8:
			values = append(values, strconv.FormatFloat(math.Float64frombits(f.little(8)), 'g', -1, 64))
		default:
			values = append(values, f.counted())
		}
	}
	return values
}

func (m *mysql) response(b []byte) int {
	const version = 10
	if !m.greeted && len(b) > 4 && (b[2] != 0 || b[3] != 0 || b[4] != version) { // another protocol
		m.c.over = true
		return len(b)
	}
	f, _, n := myPacket(b)
	switch {
	case n <= 0:
	case !m.greeted:
		m.greeted = true
	case m.skip > 0:
		m.skip--
	case len(f.b) == 0:
		return unreadable
	case len(m.awaited) == 0: // an error before the server closes the connection
	case m.awaited[0].own: // its response is one packet
		m.awaited = m.awaited[1:]
		m.c.hide()
	case f.b[0] == myError:
		m.fail(f)
	case m.columns > 0:
		m.column(f)
	case m.types != nil:
		m.row(f)
	default:
		understood := m.begin(f)
		if !understood {
			return unreadable
		}
	}
	return n
}

// eofs returns the number of EOF packets after a list of definitions.
func (m *mysql) eofs(definitions int) int {
	if definitions == 0 || m.capabilities&myNoEOF != 0 {
		return 0
	}
	return 1
}

// begin reads the first packet of a response.
func (m *mysql) begin(f *fields) (understood bool) {
	switch x := m.awaited[0]; {
	case x.command == myPrepare:
		f.next(1)
		m.prepared[f.little(4)] = x.myPrepared
		columns := int(f.little(2))
		x.params = int(f.little(2))
		m.skip, m.awaited = columns+m.eofs(columns)+x.params+m.eofs(x.params), m.awaited[1:]
	case x.command != myQuery && x.command != myExecute:
		if x.command == myResetConnection {
			m.c.settle(false, false)
		}
		if x.command != myLogin || f.b[0] == myOK {
			m.awaited = m.awaited[1:]
		}
	case f.b[0] == myOK:
		m.end(f)
	case f.b[0] == myNull: // LOAD DATA LOCAL
		return false
	default:
		m.columns, m.types = int(min(f.length(), math.MaxUint16)), []uint64{}
		return !slices.Equal(f.b, []byte{0}) // MariaDB leaves out definitions that the client has cached
	}
	return true
}

func (m *mysql) column(f *fields) {
	const isUnsigned = 32
	for range 6 { // the names of its catalog, schema, table and column
		f.counted()
	}
	if len(f.b) > 0 && f.b[0] != 0x0c { // the extended metadata of MariaDB
		f.counted()
	}
	f.next(7) // the length of the rest, the character set and the size
	t := f.little(1)
	if f.little(2)&isUnsigned != 0 {
		t |= myUnsigned
	}
	m.types, m.columns = append(m.types, t), m.columns-1
	if m.columns == 0 {
		m.skip = m.eofs(1)
	}
}

func (m *mysql) row(f *fields) {
	var values []string
	switch {
	case f.b[0] == myEOF:
		m.end(f)
	case m.awaited[0].command == myExecute:
		f.next(1)
		values = myValues(f, m.types, f.next((len(m.types)+9)/8), 2)
	default:
		for len(f.b) > 0 {
			if f.b[0] == myNull {
				values, f.b = append(values, null), f.b[1:]
			} else {
				values = append(values, f.counted())
			}
		}
	}
	for _, value := range values {
		m.c.returned(m.c.pending[0], value)
	}
}

var rollback = regexp.MustCompile(`(?i)\brollback(\s+work)?[\s;]*$`)

// end reads the OK or EOF packet at the end of a result.
func (m *mysql) end(f *fields) {
	s := m.c.pending[0]
	if first := f.little(1); first == myEOF && m.capabilities&myNoEOF == 0 {
		f.next(2) // the number of warnings
	} else {
		rows := f.length()
		f.length() // the last inserted id
		if first == myOK && s.Writes {
			s.Changed = max(s.Changed, 0) + int64(rows)
		}
	}
	m.types = nil
	if status := f.little(2); status&myMoreResults == 0 {
		m.awaited = m.awaited[1:]
		m.c.answer()
		m.c.settle(status&myInTransaction != 0, !rollback.MatchString(s.Text))
	}
}

// fail reads an error. It has no status, and only a deadlock ends an open transaction.
func (m *mysql) fail(f *fields) {
	command := m.awaited[0].command
	m.awaited, m.columns, m.types = m.awaited[1:], 0, nil
	if command != myQuery && command != myExecute {
		return
	}
	f.next(1)
	code := f.little(2)
	f.next(6) // the SQL state
	m.c.pending[0].Err = string(f.b)
	m.c.answer()
	m.c.settle(m.c.txn.Explicit && code != myDeadlock, false)
}
