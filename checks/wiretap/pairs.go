package wiretap

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
)

// Pairs finds the request of each response. C identifies a connection, and T is what the reader keeps with a request.
// The zero value is ready to use.
type Pairs[C comparable, T any] struct {
	conns  map[C][]pending[T]
	parser wire.Parser
	open   int
}

// Exchange is a request, and later its response.
type Exchange[T any] struct {
	Header   wire.Header
	Request  kmsg.Request
	Response kmsg.Response // nil until it has arrived; it refers to the bytes of its frame
	Silent   bool          // the broker sends no response (acks=0)
	Note     T
}

// pending is a request without a response.
type pending[T any] struct {
	correlation int32
	x           *Exchange[T] // nil if the reader does not want it
}

// Request decodes a request, if its API is wanted. Otherwise it returns nil.
func (p *Pairs[C, T]) Request(conn C, frame []byte, wanted func(kmsg.Key) bool) (x *Exchange[T], err error) {
	h, body, err := p.parser.Request(frame)
	if err == nil && wanted(kmsg.Key(h.Key)) {
		var req kmsg.Request
		if req, err = wire.DecodeRequest(h, slices.Clone(body)); err == nil { // the request refers to these bytes
			produce, _ := req.(*kmsg.ProduceRequest)
			if x = (&Exchange[T]{Header: h, Request: req, Silent: produce != nil && produce.Acks == 0}); x.Silent {
				return x, nil
			}
		}
	}
	p.await(conn, h.CorrelationID, x)
	return x, err
}

// await notes a request. x may be an earlier exchange that it repeats.
func (p *Pairs[C, T]) await(conn C, correlation int32, x *Exchange[T]) {
	if p.conns == nil {
		p.conns = map[C][]pending[T]{}
	}
	p.conns[conn] = append(p.conns[conn], pending[T]{correlation, x})
	if x != nil {
		p.open++
	}
}

// Response decodes a response. It returns nil if its request is not known or not wanted. Brokers respond in the order of
// the requests, so the earlier requests of the connection get no response.
func (p *Pairs[C, T]) Response(conn C, frame []byte) (*Exchange[T], error) {
	correlation, err := wire.ResponseCorrelation(frame)
	list := p.conns[conn]
	i := slices.IndexFunc(list, func(w pending[T]) bool { return w.correlation == correlation })
	if err != nil || i < 0 {
		return nil, err
	}
	x := list[i].x
	if p.conns[conn] = p.drop(list, i+1); x == nil {
		return nil, nil
	}
	if x.Response == nil {
		x.Response = x.Request.ResponseKind()
	}
	if _, err := wire.ParseResponse(frame, x.Response); err != nil {
		return nil, err
	}
	return x, nil
}

// Close forgets the requests of a connection that has ended.
func (p *Pairs[C, T]) Close(conn C) {
	p.drop(p.conns[conn], len(p.conns[conn]))
	delete(p.conns, conn)
}

// Open returns the number of wanted requests that wait for a response.
func (p *Pairs[C, T]) Open() int { return p.open }

// drop removes the first n requests of a list.
func (p *Pairs[C, T]) drop(list []pending[T], n int) []pending[T] {
	for _, w := range list[:n] {
		if w.x != nil {
			p.open--
		}
	}
	clear(list[:n])
	if n == len(list) {
		return list[:0]
	}
	return list[n:] // moving the rest would take quadratic time for a client that pipelines many requests
}
