// Package clients (internal) runs workloads against any cluster, on real sockets and in real time. They share one history,
// so they are one program with one event loop.
//
// # Invariants
//
//   - the history is read and written in the event loop only, until Close has returned
//   - a client that has ended has no connection and no timer
//   - an error never contains a password or a key
//
// Not here: which workloads run, and what their results mean (cmd/simrun/check and bench).
package clients

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"time"

	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/host"
)

// Pool is the clients of one cluster. Any goroutine may call its methods, but not from a function that Do or Await runs.
type Pool struct {
	// Run is the common state of the workloads. Only functions that Do runs may use it.
	Run workload.Run

	props Properties
	node  *host.Node
	h     engine.Host
	last  engine.NodeID
}

// firstID is the id of the first client in the history.
const firstID = 101

// Start starts the event loop. It does not connect yet.
func Start(bootstrap []string, props Properties, h *history.History) (p *Pool, err error) {
	p = &Pool{props: props, last: firstID - 1, Run: workload.Run{History: h, Bootstrap: bootstrap}}
	p.Run.LogIn = func(_ engine.NodeID, cfg *client.Config) { cfg.Login = props.login }
	spec := host.Spec{ID: firstID - 1, Factory: func() engine.Program { return loop{p} }}
	if props.tls != nil {
		spec.Encrypt = props.tls.Connect
	}
	p.node, err = host.Start(spec)
	return p, err
}

type loop struct{ *Pool }

func (l loop) Boot(h engine.Host) { l.h = h }

func (l loop) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }

func (l loop) Stop() { l.h.Exit(nil) }

// Close ends all clients at once.
func (p *Pool) Close() { p.node.Kill() }

// Do runs a function in the event loop. It fails only after Close, or after a client has panicked.
func (p *Pool) Do(f func(now clock.Instant)) error {
	if p.node.Do(func() { f(p.h.Now()) }) != nil {
		return p.node.Wait()
	}
	return nil
}

// Open runs a function in the event loop that makes a client outside of the history. cfg has the addresses and the login.
func (p *Pool) Open(id string, open func(h engine.Host, cfg client.Config) error) error {
	var failed error
	err := p.Do(func(clock.Instant) {
		cfg := client.DefaultConfig(p.Run.Bootstrap...)
		cfg.ClientID, cfg.Stream, cfg.Login, cfg.MaxVersions, cfg.AllowAutoTopicCreation = id, id, p.props.login, p.Run.MaxVersions, false
		failed = open(p.h, cfg)
	})
	return cmp.Or(err, failed)
}

// Await waits until a condition holds, which runs in the event loop, or until ctx ends.
func (p *Pool) Await(ctx context.Context, cond func() bool) error {
	for done := false; ; {
		if err := p.Do(func(clock.Instant) { done = cond() }); done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// Client is a workload. Only functions that Do or Await run may call its methods, except for ID.
type Client struct {
	view    *view
	program workload.Program
}

// Add starts a workload. topics are those that it uses; nil: those of its Config.
func (p *Pool) Add(cfg workload.Config, topics []workload.Topic) (*Client, error) {
	c := &Client{}
	var failed error
	err := p.Do(func(clock.Instant) {
		p.last++
		p.Run.Topics = topics
		c.view = &view{Host: p.h, id: p.last, conns: map[engine.ConnID]bool{}, timers: map[*engine.Timer]bool{}, run: &p.Run}
		c.program = workload.New(&p.Run, cfg)
		c.program.Boot(c.view)
		failed = c.view.err
	})
	if failed != nil {
		return nil, failed
	}
	return c, err
}

// ID returns the id that the client has in the history.
func (c *Client) ID() int32 { return int32(c.view.id) }

// Stop begins a clean shutdown.
func (c *Client) Stop() {
	if !c.view.ended {
		c.program.Stop()
	}
}

// Kill ends the client at once. The outcome of its open operations stays unknown.
func (c *Client) Kill() { c.view.Exit(nil) }

// Ended reports whether the client has ended.
func (c *Client) Ended() bool { return c.view.ended }

// Finished reports whether the client has done its task.
func (c *Client) Finished() bool { return c.program.Finished() }

// Trouble returns the last line that the client has logged, or "". Clients log only errors.
func (c *Client) Trouble() string { return c.view.logged }

// view is the common host as one client sees it.
type view struct {
	engine.Host
	run    *workload.Run
	id     engine.NodeID
	conns  map[engine.ConnID]bool
	timers map[*engine.Timer]bool // those that are armed, and some that have fired
	armed  int                    // the length of timers after the last removal of those that had fired
	logged string
	ended  bool
	err    error
}

func (v *view) Node() engine.NodeID { return v.id }

func (v *view) Stream(name string) *engine.Stream { return v.Host.Stream(fmt.Sprint(v.id, name)) }

func (v *view) Logf(_ engine.Level, format string, args ...any) {
	v.logged = fmt.Sprintf(format, args...)
}

func (v *view) SetTimer(t *engine.Timer, at clock.Instant) {
	if v.ended {
		return
	}
	v.Host.SetTimer(t, at)
	if v.timers[t] = true; len(v.timers) > 2*v.armed+64 {
		maps.DeleteFunc(v.timers, func(t *engine.Timer, _ bool) bool { return !t.Armed() })
		v.armed = len(v.timers)
	}
}

func (v *view) Dial(addr string, h engine.ConnHandler) engine.ConnID {
	if v.ended {
		return 0
	}
	id := v.Host.Dial(addr, watched{h, v})
	v.conns[id] = true
	return id
}

func (v *view) Close(id engine.ConnID) {
	delete(v.conns, id)
	v.Host.Close(id)
}

// Exit does for one client what the end of its process would do.
func (v *view) Exit(err error) {
	if v.ended {
		return
	}
	v.ended, v.err = true, err
	v.run.Crashed(v.id, v.Now())
	for id := range v.conns {
		v.Close(id)
	}
	for t := range v.timers {
		v.StopTimer(t)
	}
}

// watched tells a view when one of its connections has ended.
type watched struct {
	engine.ConnHandler
	v *view
}

func (w watched) Closed(id engine.ConnID, err error) {
	delete(w.v.conns, id)
	w.ConnHandler.Closed(id, err)
}
