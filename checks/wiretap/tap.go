package wiretap

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/clock"
	"trial/internal/data/intern"
	"trial/internal/kafka/wire"
)

// Tap records what the frames of all connections say. The zero value is not usable; see New.
type Tap struct {
	// History has what the clients observed, with one event for each record or partition:
	//
	//   - SendInvoked and SendDone, with Record, Acks and Label (history.ContentLabel). The client may retry after any
	//     result, so a later SendDone replaces an earlier one
	//   - Delivered, with Label, LeaderEpoch and Committed, but without Record
	//   - Positioned, if a machine requests records from an offset that does not follow the last ones
	//   - FetchDone, if an open transaction at Offset keeps later records from a read_committed consumer
	//   - ListDone for the earliest and latest offset, and GroupOffset for a response with a committed offset. It is
	//     Committed if the request has asked to wait for open transactions (require_stable)
	//   - CommitInvoked and CommitDone; in a transaction they have its Txn, and the result is that of the transaction
	//   - Assigned, Revoked and Lost. These and the commits have the member id in Why
	History history.History
	// Shares has what the clients observed of share groups. PartitionOf and MachineOf translate its ids.
	Shares Shares
	// Markers has the transaction markers that clients have fetched, in the order of time.
	Markers []Marker
	// Stores has the statements that clients have sent to databases.
	Stores Stores
	// KeepBatches keeps the batches for SentBatches and AckedBatches, and the statements of Stores.
	KeepBatches bool
	// NoShortcuts decodes repeated fetches anew. A test compares both ways.
	NoShortcuts bool
	// LongestSession is the longest session, in milliseconds, that the brokers may give a member of a consumer or streams
	// group, if that is above the default. They do not send it.
	LongestSession int64
	// ValueOf returns the part of a value on the wire that the application has written. By default that is all of it.
	ValueOf func([]byte) []byte
	// Values has the keys and values of the kept batches. It may be shared with the rest of a run.
	Values interface{ Bytes([]byte) []byte }
	// OnResponse, if not nil, is called after each frame that a client receives.
	OnResponse func(at clock.Instant)
	// OnEvent, if not nil, gets each new event of History. OnDelivery follows it for Delivered, with bytes that it must not keep.
	OnEvent    func(history.Event, Partition)
	OnDelivery func(key, value []byte)

	names
	conns     map[int]*conn
	pairs     Pairs[int, answer]
	sent      []*Batch
	acked     []*Batch
	sequences map[sequenceKey]*send
	counters  map[int32]uint64 // records by client
	open      map[txnKey]*Txn
	txns      []*Txn // by number, from 1
	members   map[memberKey]*member
	assigned  map[offsetKey]bool // at any time
	lastJoin  time.Duration
	owners    map[offsetKey]*member
	offsets   map[offsetKey]int64 // committed offsets plus one
	sessions  map[sessionKey]session
	readers   map[readerKey]int64      // the offset after the last one that was received
	held      map[readerKey]int64      // the offset of the last FetchDone, plus one
	coords    map[string][]coordinator // group -> its coordinators, as clients learned them
	read      map[Partition]bool
	uses      map[string]*Use // by machine
	churn
	topologies   map[int32]topology // of streams groups
	lastMove     time.Duration
	undecoded    int64
	failed       failures
	refusedBeats failures // they are apart, because they also announce each ordinary rebalance
	timeout      time.Duration
}

// unpackedEvents is the number of the latest events of the history that are not packed.
const unpackedEvents = 1 << 14

// New returns a tap that has seen no frame.
func New() *Tap {
	t := &Tap{
		names: newNames(), conns: map[int]*conn{}, sequences: map[sequenceKey]*send{}, counters: map[int32]uint64{}, open: map[txnKey]*Txn{},
		members: map[memberKey]*member{}, assigned: map[offsetKey]bool{}, owners: map[offsetKey]*member{}, offsets: map[offsetKey]int64{}, sessions: map[sessionKey]session{},
		readers: map[readerKey]int64{}, held: map[readerKey]int64{}, coords: map[string][]coordinator{},
		topologies: map[int32]topology{}, uses: map[string]*Use{},
		read: map[Partition]bool{}, churn: churn{holders: map[string]int32{}, generations: map[string]int32{}, present: map[string]map[string]bool{}},
	}
	t.ValueOf, t.Values = func(value []byte) []byte { return value }, &intern.Table{}
	history.Pack(&t.History, unpackedEvents)
	t.Shares.served = func(topic history.TopicID, p int32) { t.read[t.partition("", topic, p)] = true }
	return t
}

// conn is a connection of a client node to the broker with an address.
type conn struct {
	client   int32
	session  int32 // see MarkGroupless
	broker   string
	inFlight []*Batch // and some that have got their responses since
	use      *Use     // of its machine; see useBy

	// An idle consumer repeats a fetch that changes nothing in its session. If the latest request was one, these are its exchange and frame.
	idle      *Exchange[answer]
	idleFrame []byte

	fetching session       // the partitions of its latest fetch
	fetched  time.Duration // when that was sent
}

// answer handles the response to a request. It is nil if the response does not matter.
type answer func(at time.Duration, resp kmsg.Response)

// Opened starts a connection from a client node, which is the machine with this name, to the address of a broker.
func (t *Tap) Opened(id int, client int32, machine, broker string) {
	t.conns[id], t.machines[client] = &conn{client: client, broker: broker}, machine
}

// Sent decodes a request. It does not keep the frame.
func (t *Tap) Sent(at time.Duration, id int, frame []byte) {
	c := t.conns[id]
	t.countRequest(c, at, frame)
	if c != nil && c.idle != nil && wire.SameRequest(c.idleFrame, frame) {
		c.fetched = at
		t.pairs.await(id, int32(binary.BigEndian.Uint32(frame[4:])), c.idle)
		return
	}
	x, err := t.pairs.Request(id, frame, func(key kmsg.Key) bool {
		return decoders[key] != nil || slices.Contains(stepKeys, key) || slices.Contains(useKeys, key)
	})
	if err != nil || c == nil {
		t.undecoded++
	} else if c.idle = nil; x != nil {
		t.noteUse(c, x.Request)
		t.useBy(c).noteClient(x.Header.ClientID)
		if decode := decoders[kmsg.Key(x.Header.Key)]; decode != nil {
			x.Note = decode(t, c, at, x.Request)
		}
		if isIdleFetch(x.Request) && !t.NoShortcuts {
			c.idle, c.idleFrame = x, append(c.idleFrame[:0], frame...)
		}
	}
	t.Shares.Request(clock.Instant(at), c.shareConn(id), frame)
}

// shareConn may be called on nil, for an unknown connection.
func (c *conn) shareConn(id int) ShareConn {
	if c == nil {
		return ShareConn{ID: uint64(id)}
	}
	return ShareConn{ID: uint64(id), Client: c.client}
}

// Received decodes a response, and returns the step of its request.
func (t *Tap) Received(at time.Duration, id int, frame []byte) (step Step) {
	c := t.conns[id]
	if c != nil {
		t.useBy(c).endSilences(c.broker, at)
	}
	x, err := t.pairs.Response(id, frame)
	if err != nil {
		t.undecoded++
	} else if x != nil {
		step = stepAfter(x.Request, x.Response)
		t.noteMembership(c, at, x.Response)
	}
	if x != nil && x.Note != nil {
		x.Note(at, x.Response)
		t.failed.add(at, t.machines[c.shareConn(id).Client], x.Response)
	}
	t.Shares.Response(clock.Instant(at), c.shareConn(id), frame)
	t.lastMove = max(t.lastMove, time.Duration(t.Shares.moved))
	t.timeout = max(t.timeout, time.Duration(t.Shares.lock))
	if t.OnResponse != nil {
		t.OnResponse(clock.Instant(at))
	}
	return step
}

// Closed ends a connection. Its open requests get no response.
func (t *Tap) Closed(at time.Duration, id int) {
	t.Shares.Closed(clock.Instant(at), t.conns[id].shareConn(id))
	if c := t.conns[id]; c != nil {
		for _, b := range c.inFlight {
			if b.Answered == 0 {
				b.Dropped = at
			}
		}
	}
	delete(t.conns, id)
	t.pairs.Close(id)
}

// add adds an event of a client to the history.
func (t *Tap) add(at time.Duration, client int32, p Partition, e history.Event) {
	e.At, e.Client, e.Topic, e.Partition = clock.Instant(at), client, t.ids[p.Topic], int32(p.Number)
	t.History.AddCopy(&e)
	if t.OnEvent != nil {
		t.OnEvent(e, p)
	}
}

// newOp returns the id of a new operation.
func (t *Tap) newOp() int64 { return firstOp + t.History.NewOp() }

// Undecoded returns the number of frames that could not be decoded.
func (t *Tap) Undecoded() int64 { return t.undecoded }

// LastMove returns when the last frame showed progress: records that were sent, acknowledged or received, a
// member that joined, an assignment, or a new committed offset. Heartbeats and empty responses do not count.
func (t *Tap) LastMove() time.Duration { return t.lastMove }

// Connected reports whether a client has ever connected to a broker.
func (t *Tap) Connected() bool { return len(t.machines) > 0 }

// Reads reports whether a client has requested records of a partition.
func (t *Tap) Reads(p Partition) bool { return t.read[p] }

// Timeout returns the longest time for which the clients have announced that they or their brokers wait: for a member of a
// group, for a lock of a share group, for the end of a transaction, or for the response to a Produce request.
func (t *Tap) Timeout() time.Duration { return t.timeout }

// decoders handle the requests that matter, by API key.
var decoders = map[kmsg.Key]func(t *Tap, c *conn, at time.Duration, req kmsg.Request) answer{
	kmsg.Produce:                (*Tap).produce,
	kmsg.Fetch:                  (*Tap).fetch,
	kmsg.FindCoordinator:        (*Tap).findCoordinator,
	kmsg.ListOffsets:            (*Tap).listOffsets,
	kmsg.OffsetCommit:           (*Tap).offsetCommit,
	kmsg.OffsetFetch:            (*Tap).offsetFetch,
	kmsg.JoinGroup:              (*Tap).joinGroup,
	kmsg.SyncGroup:              (*Tap).syncGroup,
	kmsg.Heartbeat:              (*Tap).heartbeat,
	kmsg.LeaveGroup:             (*Tap).leaveGroup,
	kmsg.InitProducerID:         (*Tap).initProducerID,
	kmsg.StreamsGroupHeartbeat:  (*Tap).streamsHeartbeat,
	kmsg.AddOffsetsToTxn:        (*Tap).onlyErrors,
	kmsg.EndTxn:                 (*Tap).endTxn,
	kmsg.TxnOffsetCommit:        (*Tap).txnOffsetCommit,
	kmsg.ConsumerGroupHeartbeat: (*Tap).groupHeartbeat,
}

// Time returns an instant of the simulation as a time of the tap.
func Time(at clock.Instant) time.Duration { return time.Duration(at) }
