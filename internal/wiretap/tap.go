package wiretap

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/wire"
)

// Tap records what the frames of all connections say. The zero value is not usable; see New.
type Tap struct {
	conns     map[int]*conn
	topics    topics
	sent      []*Batch
	acked     []*Batch
	events    [][]Event
	txns      map[txnKey]*Txn
	members   map[memberKey]*Member
	beats     map[memberKey]time.Duration // time of the last heartbeat
	sessions  map[sessionKey]*session
	readers   map[readerKey]int64 // the offset after the last one that was received
	offsets   map[offsetKey]int64 // committed offsets plus one
	owners    map[offsetKey]*Member
	held      map[readerKey]int64      // the offset of the last Held, plus one
	coords    map[string][]coordinator // group -> its coordinators, as clients learned them
	lastMove  time.Duration
	undecoded int64
	timeout   time.Duration
}

// New returns a tap that has seen no frame.
func New() *Tap {
	return &Tap{
		conns: map[int]*conn{}, topics: newTopics(), txns: map[txnKey]*Txn{}, members: map[memberKey]*Member{}, beats: map[memberKey]time.Duration{},
		sessions: map[sessionKey]*session{}, readers: map[readerKey]int64{}, offsets: map[offsetKey]int64{}, coords: map[string][]coordinator{},
		owners: map[offsetKey]*Member{}, held: map[readerKey]int64{},
	}
}

// conn is a connection with its requests that have no response yet.
type conn struct {
	machine, broker string
	parser          wire.Parser
	waiting         []waiting
}

// waiting is a request that waits for its response.
type waiting struct {
	correlation int32
	resp        kmsg.Response // has the version of the request; nil if the response does not matter
	answered    func(at time.Duration, resp kmsg.Response)
	silent      bool // the broker sends no response
}

// Opened starts a connection to a broker, which is given by its address.
func (t *Tap) Opened(_ time.Duration, machine string, id int, broker string) {
	t.conns[id] = &conn{machine: machine, broker: broker}
}

// Sent decodes a request.
func (t *Tap) Sent(at time.Duration, machine string, id int, frame []byte) {
	c := t.conns[id]
	if c == nil {
		c = &conn{machine: machine}
		t.conns[id] = c
	}
	h, body, err := c.parser.Request(frame)
	if err != nil {
		t.undecoded++
		if len(frame) < 8 {
			return
		}
	}
	var w waiting
	if decode := decoders[h.Key]; err == nil && decode != nil {
		req, err := wire.DecodeRequest(h, body)
		if err != nil {
			t.undecoded++
		} else if w = decode(t, c, at, req); w.answered != nil {
			w.resp = req.ResponseKind()
		}
	}
	if w.correlation = h.CorrelationID; !w.silent {
		c.waiting = append(c.waiting, w)
	}
}

// Received decodes a response. Brokers respond in the order of the requests, so earlier requests without
// a response get none.
func (t *Tap) Received(at time.Duration, _ string, id int, frame []byte) {
	c := t.conns[id]
	correlation, err := wire.ResponseCorrelation(frame)
	if c == nil || err != nil {
		t.undecoded++
		return
	}
	i := slices.IndexFunc(c.waiting, func(w waiting) bool { return w.correlation == correlation })
	if i < 0 {
		t.undecoded++
		return
	}
	w := c.waiting[i]
	c.waiting = append(c.waiting[:0], c.waiting[i+1:]...)
	if w.answered == nil {
		return
	}
	if _, err := wire.ParseResponse(frame, w.resp); err != nil {
		t.undecoded++
		return
	}
	w.answered(at, w.resp)
}

// Closed ends a connection. Its open requests get no response.
func (t *Tap) Closed(_ time.Duration, _ string, id int) { delete(t.conns, id) }

// Undecoded returns the number of frames that could not be decoded.
func (t *Tap) Undecoded() int64 { return t.undecoded }

// LastMove returns when the last frame showed progress: records that were sent, acknowledged or received, a
// member that joined, an assignment, or a new committed offset. Heartbeats and empty responses do not count.
func (t *Tap) LastMove() time.Duration { return t.lastMove }

// GroupTimeout returns the longest session or rebalance timeout of a group member. After this time
// without progress a group does not wait for a member anymore.
func (t *Tap) GroupTimeout() time.Duration { return t.timeout }

// ErrorName returns Kafka's name for an error code, such as UNKNOWN_MEMBER_ID.
func ErrorName(code int16) string {
	if e := kerr.TypedErrorForCode(code); e != nil {
		return e.Message
	}
	return fmt.Sprintf("error code %d", code)
}

// decoders handle the requests that matter, by API key.
var decoders = map[int16]func(t *Tap, c *conn, at time.Duration, req kmsg.Request) waiting{
	int16(kmsg.Produce):                (*Tap).produce,
	int16(kmsg.Fetch):                  (*Tap).fetch,
	int16(kmsg.FindCoordinator):        (*Tap).findCoordinator,
	int16(kmsg.ListOffsets):            (*Tap).listOffsets,
	int16(kmsg.Metadata):               (*Tap).metadata,
	int16(kmsg.OffsetCommit):           (*Tap).offsetCommit,
	int16(kmsg.OffsetFetch):            (*Tap).offsetFetch,
	int16(kmsg.JoinGroup):              (*Tap).joinGroup,
	int16(kmsg.SyncGroup):              (*Tap).syncGroup,
	int16(kmsg.Heartbeat):              (*Tap).heartbeat,
	int16(kmsg.LeaveGroup):             (*Tap).leaveGroup,
	int16(kmsg.EndTxn):                 (*Tap).endTxn,
	int16(kmsg.TxnOffsetCommit):        (*Tap).txnOffsetCommit,
	int16(kmsg.ConsumerGroupHeartbeat): (*Tap).groupHeartbeat,
}
