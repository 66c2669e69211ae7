package kafka

import (
	"encoding/binary"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/timers"
)

// pipeline has the produce requests of a connection whose responses are not sent yet
// (trial.produce.pipelining). Kafka reads a request after the response to the one before. Here a produce
// request starts when the logs have all batches of the one before. So several requests share one write and
// one fetch of each follower. Appends and responses keep the order of the requests.
//
// Any other frame waits until the pipeline is empty. The request window has room for at most one frame
// beside the pipeline, and only if the newest request has submitted its batches.
type pipeline struct {
	c       *conn
	entries []pipelined // oldest first
	window  int         // as the host has it
	next    *engine.Buf // a frame that waits until entries is empty
	timer   engine.Timer

	// Earlier requests, whose memory is used again when they have ended.
	requests []*request
	produces []*delayedProduce
}

// pipelined is a request or its response.
type pipelined struct {
	r        *request
	response *engine.Buf
}

// maxPipelined limits the requests in a pipeline. An idempotent producer sends at most five.
const maxPipelined = 8

// busy reports whether responses are outstanding. A nil pipeline has none.
func (p *pipeline) busy() bool { return p != nil && len(p.entries) > 0 }

// pipelines reports whether produce requests may overlap now. Quotas and faults on demand decide after each
// response when the next request starts.
func (b *Broker) pipelines() bool { return b.pipelining && !b.quotas.on && b.disturbances == nil }

// admits reports whether a frame may be decoded before the outstanding responses are sent.
func (p *pipeline) admits(frame []byte) bool {
	return p.c.b.pipelines() && len(frame) >= 2 && kmsg.Key(binary.BigEndian.Uint16(frame)) == kmsg.Produce
}

// enterPipeline adds a decoded request to the pipeline, if it is a produce request with a response.
func (c *conn) enterPipeline(r *request) bool {
	if req, ok := r.body.(*kmsg.ProduceRequest); !ok || req.Acks == 0 || !c.b.pipelines() {
		return false
	}
	if c.pipeline == nil {
		c.pipeline = &pipeline{c: c, window: 1}
		c.pipeline.timer.Class, c.pipeline.timer.Fire = timers.Deferred, c.pipeline.resume
	}
	r.pipelined = true
	c.pipeline.entries = append(c.pipeline.entries, pipelined{r: r})
	return true
}

// submitted lets the next request of the connection start: the logs have all batches of r.
func (r *request) submitted() {
	if c := r.conn; r.pipelined && c.current == r {
		c.current = nil
		c.pipeline.setWindow()
	}
}

// respond sends the response to r, after those to all earlier requests.
func (p *pipeline) respond(r *request, response *engine.Buf) {
	p.entries[slices.IndexFunc(p.entries, func(e pipelined) bool { return e.r == r })] = pipelined{response: response}
	h := p.c.b.h
	for len(p.entries) > 0 && p.entries[0].response != nil {
		first := p.entries[0].response
		p.entries = slices.Delete(p.entries, 0, 1)
		p.setWindow()
		h.Send(p.c.id, first)
	}
	p.setWindow()
	if p.next != nil && len(p.entries) == 0 {
		h.SetTimer(&p.timer, h.Now()) // the caller may be a partition, which must not get a request now
	}
}

func (p *pipeline) setWindow() {
	n := len(p.entries)
	if p.c.current == nil && n < maxPipelined {
		n++
	}
	if n != p.window {
		p.window = n
		p.c.b.h.SetWindow(p.c.id, n)
	}
}

func (p *pipeline) resume() {
	buf := p.next
	p.next = nil
	p.c.Frame(p.c.id, buf)
}

// end drops the requests and responses of a connection that has ended.
func (p *pipeline) end() {
	h := p.c.b.h
	for _, e := range p.entries {
		if e.r != nil {
			e.r.abandon()
		} else {
			h.Release(e.response)
		}
	}
	p.entries = nil
	if p.next != nil {
		h.StopTimer(&p.timer)
		h.Release(p.next)
		p.next = nil
	}
}

// exchange puts a value that is still in use into a list, and takes out one that has ended; nil if there is none.
func exchange[T any](list *[]*T, used *T, ended func(*T) bool) *T {
	if i := slices.IndexFunc(*list, ended); i >= 0 {
		free := (*list)[i]
		(*list)[i] = used
		return free
	}
	if len(*list) < maxPipelined {
		*list = append(*list, used)
	}
	return nil
}
