package recording

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/clock"
	"trial/engine"
	"trial/sim"
)

// Request is a request with its response. A request for several partitions is listed once for each of them.
type Request struct {
	At       clock.Instant // when the broker read it
	Answered clock.Instant // when the sender read the response; 0 without one
	From, To int32         // node ids
	API      string        // Produce, JoinGroup
	Fields   string        // its most important fields: "from offset 12, leader epoch 3"
	Result   string        // "offset 12", "UNKNOWN_MEMBER_ID"; "" without a response
	Code     int16         // error code in the response

	Partition string // such as t-0; "" if it is about none
	Topic     string // only where a Metadata response has no partition of it
	Offset    int64  // an offset in the request, or that of the first produced record in the response; -1 without one
	Group     string
	Member    string             // member id
	Instance  string             // group.instance.id
	Txn       string             // transactional id
	Producer  int64              // producer id, -1 without one
	Epoch     int16              // producer epoch
	First     int32              // sequence number of the first produced record
	Records   []history.RecordID // the produced records
	LastEpoch int32              // in the fetch of a follower: the leader epoch of its last record
	Returned  checks.Range       // the offsets in the response to a fetch
	Diverged  bool               // the response to a fetch tells a follower to truncate its log
	Empty     bool               // the response has no records, or no committed offset
	NoAcks    bool               // it is a Produce with acks=0
	Query     int64              // the timestamp in ListOffsets: -1 latest, -2 earliest
}

// maxFrames limits the bytes of the frames that a recording keeps. Older ones are dropped.
const maxFrames = 256 << 20

// frames are the requests and responses of a run. They are decoded when somebody asks for them.
type frames struct {
	list []sim.Frame
	size int
	// described is the number of nodes of a described engine, or 0. Its stories need only the frames of clients, so those between
	// its nodes are dropped first. A follower that is stuck may fetch the same records without end.
	described engine.NodeID
}

func (f *frames) add(x sim.Frame) {
	x.Data = slices.Clone(x.Data)
	f.list = append(f.list, x)
	if f.size += len(x.Data); f.size < maxFrames {
		return
	}
	f.list = slices.DeleteFunc(f.list, func(old sim.Frame) bool {
		inner := max(old.From, old.To) <= f.described
		if inner {
			f.size -= len(old.Data)
		}
		return inner
	})
	if f.size < maxFrames/4*3 {
		return
	}
	n := len(f.list) / 4
	for i := range n {
		f.size -= len(f.list[i].Data)
	}
	f.list = slices.Clone(f.list[n:])
}

// connection identifies a connection by the node that has opened it.
type connection struct {
	from engine.NodeID
	id   engine.ConnID
}

// Requests returns the requests that brokers read in [from, until], in this order. Without APIs it returns
// those of all APIs in the table requestKinds.
func (r *Recording) Requests(from, until clock.Instant, apis ...kmsg.Key) []Request {
	var out [][]Request
	var pairs wiretap.Pairs[connection, int] // with the index in out
	wanted := func(key kmsg.Key) bool {
		return kindOf(key, r.Result.Described()) != nil && (len(apis) == 0 || slices.Contains(apis, key))
	}
	first, _ := slices.BinarySearchFunc(r.frames.list, from, func(f sim.Frame, at clock.Instant) int { return cmp.Compare(f.At, at) })
	for _, f := range r.frames.list[first:] {
		switch {
		case f.At > until && pairs.Open() == 0:
			return slices.Concat(out...)
		case f.Response:
			if x, _ := pairs.Response(connection{f.To, f.Conn}, f.Data); x != nil {
				base := out[x.Note][0]
				base.Answered = f.At
				out[x.Note] = r.describe(base, x.Request, x.Response)
			}
		case f.At <= until:
			if x, _ := pairs.Request(connection{f.From, f.Conn}, f.Data, wanted); x != nil {
				x.Note = len(out)
				out = append(out, r.describe(Request{At: f.At, From: int32(f.From), To: int32(f.To), API: kmsg.NameForKey(x.Header.Key)}, x.Request, nil))
			}
		}
	}
	return slices.Concat(out...)
}

// describe returns the request once for each of its partitions. The response is nil if there is none.
func (r *Recording) describe(base Request, req kmsg.Request, resp kmsg.Response) []Request {
	base = Request{At: base.At, Answered: base.Answered, From: base.From, To: base.To, API: base.API, Offset: -1, Producer: -1}
	d := described{r: r, base: base}
	kindOf(kmsg.Key(req.Key()), true)(&d, req, resp)
	if len(d.out) == 0 {
		d.out = []Request{base} // a fetch of a session has no partitions
	}
	return d.out
}
