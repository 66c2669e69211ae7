package responses

import (
	"encoding/binary"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/internal/model/traffic"
	"trial/clock"
	"trial/engine"
	"trial/internal/kafka/wire"
)

// Frame is a request when it arrives at a node, or a response when it leaves the node.
type Frame struct {
	At           clock.Instant
	Node, Client int32
	Incarnation  engine.Incarnation // of the node
	Conn         engine.ConnID      // at the node
	Data         []byte
	OfNode       bool // a node has sent the request, so it is only for R5, R6 and Config.Models
}

// tick orders the events that the checker sees. Several can have the same time.
type tick uint64

// frames pairs responses with requests. Every run pays for it, so unlike wiretap.Pairs it reuses its memory, and decodes
// a request only if a rule reads it.
type frames struct {
	ticks tick
	free  []*exchange

	produced  kmsg.ProduceResponse
	fetched   kmsg.FetchResponse
	described kmsg.MetadataResponse
	frequent  [kmsg.Fetch + 1]kmsg.Request // the latest Produce and Fetch request, which are decoded only at their responses
}

// Requests with acks=0, and those of closed connections, get no response. These limits drop them.
const mostOfConnection, mostOfNode = 8, 256

// waiting is a request without a response.
type waiting struct {
	conn        engine.ConnID
	correlation [4]byte
	x           *exchange
}

// exchange is a request, and later its response.
type exchange struct {
	*Checker
	frame        []byte
	key          kmsg.Key
	version      int16
	node, client int32
	ofNode       bool
	arrived, now clock.Instant
	began        tick
	from         int64  // the offset of the oldest metadata that may decide the response
	changes      *guard // nil unless the request can change a group or a transactional id

	decoded kmsg.Request
	resp    kmsg.Response
	shown   traffic.Exchange
}

func (f *frames) next() tick {
	f.ticks++
	return f.ticks
}

// OnRequest handles a request of a client or a node.
func (c *Checker) OnRequest(f *Frame) {
	n := &c.nodes[f.Node]
	if n.incarnation != f.Incarnation {
		n.incarnation, n.moved, n.waiting, n.fetchers = f.Incarnation, c.next(), nil, nil
	}
	if len(f.Data) < 8 {
		return
	}
	if key := kmsg.Key(binary.BigEndian.Uint16(f.Data)); f.OfNode && key != kmsg.Fetch && !ofShareState(key) && !c.modelled(key) {
		return
	}
	var x *exchange
	if last := len(c.free) - 1; last >= 0 {
		x, c.free = c.free[last], c.free[:last]
	} else {
		x = &exchange{Checker: c}
		x.shown.Forced = x.forced
	}
	x.frame, x.node, x.client, x.arrived, x.began = append(x.frame[:0], f.Data...), f.Node, f.Client, f.At, c.next()
	x.key, x.version = kmsg.Key(binary.BigEndian.Uint16(f.Data)), int16(binary.BigEndian.Uint16(f.Data[2:]))
	x.changes, x.decoded, x.from, x.ofNode, x.resp = nil, nil, unknownOffset, f.OfNode, nil
	if x.key != kmsg.Fetch { // no rule reads the earlier metadata for it
		x.from = x.oldestOffset()
	}
	oldest, same := 0, 0
	for i := len(n.waiting) - 1; i >= 0 && same < mostOfConnection; i-- {
		if n.waiting[i].conn == f.Conn {
			oldest, same = i, same+1
		}
	}
	if same == mostOfConnection {
		c.release(n, oldest)
	} else if len(n.waiting) == mostOfNode {
		c.release(n, 0)
	}
	n.waiting = append(n.waiting, waiting{f.Conn, [4]byte(f.Data[4:]), x})
	if x.key > kmsg.Metadata && x.key != kmsg.ApiVersions { // the frequent ones change nothing that the checker follows
		x.onArrival()
	}
}

func (c *Checker) modelled(key kmsg.Key) bool { return c.cfg.Models != nil && c.cfg.Models.Reads(key) }

// show passes the exchange to a method of the models.
func (x *exchange) show(to func(traffic.Observer, *traffic.Exchange)) {
	if !x.modelled(x.key) || x.key == kmsg.Fetch && len(x.fetched.Topics) == 0 || x.request() == nil {
		return
	}
	x.shown = traffic.Exchange{
		ID: uint64(x.began), Node: x.node, Arrived: x.arrived, Now: max(x.now, x.arrived), Request: x.decoded, Response: x.resp,
		Forced: x.shown.Forced,
	}
	to(x.cfg.Models, &x.shown)
}

// forced reports whether a fault may have chosen an error. One for all senders has only errors after which they try again.
func (x *exchange) forced(code int16) bool {
	if x.cfg.Refused != nil && x.cfg.Refused(x.client, int16(x.key), code) {
		return true
	}
	return (retriable(code) || code == kerr.OffsetOutOfRange.Code) && x.cfg.State != nil && x.cfg.State.Refuses(x.node)
}

func (x *exchange) onArrival() {
	x.show(traffic.Observer.OnRequest)
	if x.ofNode {
		return
	}
	if slices.Contains(coordinatorWrites, x.key) {
		x.largest = max(x.largest, len(x.frame))
	}
	req := x.request()
	x.groupRequest(req)
	x.noteDeadlines(req, x.arrived)
	x.txnRequest(req)
	x.codecs.onRequest(req)
	if x.changes != nil {
		x.changes.open++
	}
}

func (f *frames) release(n *node, i int) {
	f.free = append(f.free, n.waiting[i].x)
	n.waiting = append(n.waiting[:i], n.waiting[i+1:]...)
}

// OnResponse checks a response.
func (c *Checker) OnResponse(f *Frame) {
	n, found := &c.nodes[f.Node], -1
	if len(f.Data) < 6 || n.incarnation != f.Incarnation {
		return
	}
	for i := range n.waiting {
		if w := &n.waiting[i]; w.conn == f.Conn && w.correlation == [4]byte(f.Data) {
			if found >= 0 { // the client repeats correlation ids
				return
			}
			found = i
		}
	}
	if found < 0 {
		return
	}
	x := n.waiting[found].x
	if x.now = f.At; x.decode(f.Data) {
		x.show(traffic.Observer.OnResponse)
		if x.cfg.State != nil {
			x.checkRole()
		}
		if !x.ofNode && judged(x.key) {
			x.check()
		}
		if x.key == kmsg.Fetch {
			x.checkFetchWaited(f, &x.fetched)
		}
	}
	c.release(n, found)
}

// decode reports whether there is a response to check.
func (x *exchange) decode(frame []byte) bool {
	if newest, _ := wire.MaxVersion(int16(x.key)); x.version < 0 || x.version > newest {
		return false
	}
	switch {
	case x.key == kmsg.Produce:
		x.resp = &x.produced
	case x.key == kmsg.Fetch:
		x.resp = &x.fetched
	case x.key == kmsg.Metadata:
		x.resp = &x.described
	case x.key == kmsg.ApiVersions: // after the error code it may be in another version (KIP-511)
		code := int16(binary.BigEndian.Uint16(frame[4:]))
		if code != 0 {
			x.resp = &kmsg.ApiVersionsResponse{ErrorCode: code}
		}
		return code != 0
	case !judged(x.key) && !ofShareState(x.key) && !x.modelled(x.key):
		return false
	default:
		x.resp = x.key.Response()
	}
	x.resp.SetVersion(x.version)
	_, err := wire.ParseResponse(frame, x.resp)
	return err == nil
}

// request returns the request, or nil if it cannot be decoded. Its byte fields are valid until the response.
func (x *exchange) request() kmsg.Request {
	if x.decoded != nil {
		return x.decoded
	}
	switch h, _, body, err := wire.SplitRequest(x.frame); {
	case err != nil:
	case x.key <= kmsg.Fetch:
		x.decoded, _ = wire.DecodeNext(x.frequent[x.key], h, body)
		x.frequent[x.key] = x.decoded
	default:
		x.decoded, _ = wire.DecodeRequest(h, body)
	}
	return x.decoded
}

func (x *exchange) check() {
	switch resp := x.resp.(type) {
	case *kmsg.ProduceResponse:
		x.checkProduce(resp)
	case *kmsg.FetchResponse:
		x.checkFetch(resp)
	case *kmsg.MetadataResponse:
		x.checkMetadata(resp)
	case *kmsg.ListOffsetsResponse:
		x.checkRefusals()
	default:
		if x.request() == nil {
			return
		}
		if x.streams {
			x.checkStreamsGroups()
		}
		if x.changes != nil {
			x.changes.open--
		}
		x.checkRefusals()
		x.noteSlowResponse()
		x.checkComplete()
		x.checkCoordinator()
		if x.cfg.State != nil {
			x.checkDescription()
			x.checkChange()
		}
		ended := x.next()
		x.groupResponse()
		x.txnResponse()
		x.codecs.onResponse(x.decoded, resp)
		if x.changes != nil {
			x.changes.ended = ended
		}
	}
}
