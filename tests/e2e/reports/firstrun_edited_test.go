package reports

import (
	"encoding/binary"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka"
	"trial/internal/kafka/wire"
	"trial/sim/brokers/inprocess"
	"trial/sim/cluster/plan"
)

// edited is Trial's broker with other behaviour towards clients. edit changes their requests, and the responses without records.
type edited struct {
	engine.Program
	edit func(message any)
	open map[exchangeID]kmsg.Request
}

type exchangeID struct {
	conn        engine.ConnID
	correlation int32
}

func engineWith(brokers int32, promise plan.Durability, edit func(message any)) *plan.Engine {
	return &plan.Engine{Name: "edited", Described: true, Release: [2]int{4, 0}, Metadata: plan.FromRequests, MaxBrokers: brokers, Durability: promise,
		Driver: inprocess.Driver(func(own kafka.Config, _ []kafka.Config) engine.Program {
			edit(&own)
			return &edited{kafka.New(own), edit, map[exchangeID]kmsg.Request{}}
		})}
}

func (b *edited) Boot(h engine.Host) { b.Program.Boot(editedHost{h, b}) }

func (b *edited) Accept(c engine.ConnID, l engine.ListenerID, peer string) engine.ConnHandler {
	h := b.Program.Accept(c, l, peer)
	if h == nil || l != 0 {
		return h
	}
	return editedConn{h, b}
}

type editedConn struct {
	engine.ConnHandler
	b *edited
}

func (c editedConn) Frame(conn engine.ConnID, buf *engine.Buf) {
	h, body, _ := wire.ParseRequest(slices.Clone(buf.B))
	req := kmsg.RequestForKey(h.Key)
	req.SetVersion(h.Version)
	if req.ReadFrom(body) == nil {
		id := exchangeID{conn, int32(binary.BigEndian.Uint32(buf.B[4:]))}
		c.b.edit(req)
		c.b.open[id], buf.B = req, wire.AppendRequest(buf.B[:0], req, id.correlation, new("edited"))
	}
	c.ConnHandler.Frame(conn, buf)
}

type editedHost struct {
	engine.Host
	b *edited
}

func (h editedHost) Send(conn engine.ConnID, buf *engine.Buf) {
	id := exchangeID{conn, int32(binary.BigEndian.Uint32(buf.B))}
	if req := h.b.open[id]; req != nil && req.Key() != int16(kmsg.Fetch) {
		resp := req.ResponseKind()
		_, err := wire.ParseResponse(slices.Clone(buf.B), resp)
		if err == nil {
			h.b.edit(resp)
			buf.B = wire.AppendResponse(buf.B[:0], id.correlation, resp)
		}
	}
	h.Host.Send(conn, buf)
}
