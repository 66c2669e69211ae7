package wiretap

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Tap records what the frames of all connections say. The zero value is not usable; see New.
type Tap struct {
	conns     map[int]*conn
	pairs     Pairs[int, answer]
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

// conn is a connection of a machine to the broker with an address.
type conn struct{ machine, broker string }

// answer handles the response to a request. It is nil if the response does not matter.
type answer func(at time.Duration, resp kmsg.Response)

// Opened starts a connection to a broker, which is given by its address.
func (t *Tap) Opened(_ time.Duration, machine string, id int, broker string) {
	t.conns[id] = &conn{machine: machine, broker: broker}
}

// Sent decodes a request.
func (t *Tap) Sent(at time.Duration, _ string, id int, frame []byte) {
	x, err := t.pairs.Request(id, frame, func(key kmsg.Key) bool { return decoders[key] != nil })
	if c := t.conns[id]; err != nil || c == nil {
		t.undecoded++
	} else if x != nil {
		x.Note = decoders[kmsg.Key(x.Header.Key)](t, c, at, x.Request)
	}
}

// Received decodes a response.
func (t *Tap) Received(at time.Duration, _ string, id int, frame []byte) {
	if x, err := t.pairs.Response(id, frame); err != nil {
		t.undecoded++
	} else if x != nil && x.Note != nil {
		x.Note(at, x.Response)
	}
}

// Closed ends a connection. Its open requests get no response.
func (t *Tap) Closed(_ time.Duration, _ string, id int) {
	delete(t.conns, id)
	t.pairs.Close(id)
}

// Undecoded returns the number of frames that could not be decoded.
func (t *Tap) Undecoded() int64 { return t.undecoded }

// LastMove returns when the last frame showed progress: records that were sent, acknowledged or received, a
// member that joined, an assignment, or a new committed offset. Heartbeats and empty responses do not count.
func (t *Tap) LastMove() time.Duration { return t.lastMove }

// GroupTimeout returns the longest session or rebalance timeout of a group member. After this time
// without progress a group does not wait for a member anymore.
func (t *Tap) GroupTimeout() time.Duration { return t.timeout }

// decoders handle the requests that matter, by API key.
var decoders = map[kmsg.Key]func(t *Tap, c *conn, at time.Duration, req kmsg.Request) answer{
	kmsg.Produce:                (*Tap).produce,
	kmsg.Fetch:                  (*Tap).fetch,
	kmsg.FindCoordinator:        (*Tap).findCoordinator,
	kmsg.ListOffsets:            (*Tap).listOffsets,
	kmsg.Metadata:               (*Tap).metadata,
	kmsg.OffsetCommit:           (*Tap).offsetCommit,
	kmsg.OffsetFetch:            (*Tap).offsetFetch,
	kmsg.JoinGroup:              (*Tap).joinGroup,
	kmsg.SyncGroup:              (*Tap).syncGroup,
	kmsg.Heartbeat:              (*Tap).heartbeat,
	kmsg.LeaveGroup:             (*Tap).leaveGroup,
	kmsg.EndTxn:                 (*Tap).endTxn,
	kmsg.TxnOffsetCommit:        (*Tap).txnOffsetCommit,
	kmsg.ConsumerGroupHeartbeat: (*Tap).groupHeartbeat,
}
