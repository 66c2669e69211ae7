package ownengine

import (
	"fmt"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim"
	"trial/sim/linear"
	"trial/sim/trialrun"
)

// AckBeforeSync is the name of the mutant in plans.
const AckBeforeSync = "ack-before-sync"

// System describes the store to Trial. With blackBox, only the results of clients are
// checked.
func System(blackBox bool) *trialrun.System {
	return &trialrun.System{
		Name: "quorum", Servers: 3, Clients: 3, For: 15 * clock.Second, Liveness: 10 * clock.Second,
		Knobs: []trialrun.Knob{
			{Name: "sync.delay.ms", Default: 0, Min: 0, Max: 50},
			{Name: "keys", Default: 2, Min: 1, Max: 3},
			{Name: "write.percent", Default: 50, Min: 10, Max: 90},
			{Name: "think.ms", Default: 20, Min: 1, Max: 100},
		},
		Mutants: []string{AckBeforeSync},
		Groups:  []string{Key(0)}, Resolve: resolve,
		New: func(p *trialrun.Plan) *trialrun.Cast { return cast(p, blackBox) },
	}
}

// resolve returns the server for a role. The store has no leader. In its place resolve
// returns the server with the newest value of a key. A follower is one with an older
// value.
func resolve(w *sim.World, p *trialrun.Plan, role, of string) (engine.NodeID, bool) {
	var newest, oldest engine.NodeID
	var high, low Tag
	for i := range p.Servers {
		id := trialrun.ServerID(i)
		s, ok := w.Program(id).(*Server)
		if !ok {
			continue // it is not running
		}
		tag := s.Newest(of)
		if newest == 0 || high.Less(tag) {
			newest, high = id, tag
		}
		if oldest == 0 || !low.Less(tag) {
			oldest, low = id, tag
		}
	}
	if role == faults.Leader {
		return newest, newest != 0
	}
	return oldest, oldest != newest
}

func addr(id engine.NodeID) string { return fmt.Sprintf("%s:7000", trialrun.Name(id)) }

// cast creates the programs and checkers of one run.
func cast(p *trialrun.Plan, blackBox bool) *trialrun.Cast {
	h := linear.NewKV()
	c := &trialrun.Cast{History: h}
	var servers []string
	for i := range p.Servers {
		servers = append(servers, addr(trialrun.ServerID(i)))
	}
	for i := range p.Servers {
		cfg := ServerConfig{
			Servers: servers, Self: i, SyncDelay: clock.Ms(p.Knob("sync.delay.ms")), AckBeforeSync: p.Mutant == AckBeforeSync,
		}
		c.Servers = append(c.Servers, trialrun.Node{
			New: func() engine.Program { return NewServer(cfg) }, Listeners: []string{servers[i]}, Volumes: 1,
		})
	}
	for range p.Clients {
		cfg := ClientConfig{
			Servers: servers, Keys: int(p.Knob("keys")), WritePercent: p.Knob("write.percent"),
			Think: clock.Ms(p.Knob("think.ms")), History: h,
		}
		c.Clients = append(c.Clients, trialrun.Node{New: func() engine.Program { return NewClient(cfg) }})
	}
	if !blackBox {
		c.Judges = append(c.Judges, &Promises{})
	}
	return c
}
