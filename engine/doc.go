// Package engine is the interface between a program, such as a broker or a client, and the host that runs it. Implement
// [Program], and use only its [Host] for time, randomness, network and disk. The same code then runs in the simulator
// (sim/trialrun) and in a real process (host). This program logs once a second:
//
//	func (p *ticker) Boot(h engine.Host) {
//		p.timer.Fire = func() { // p.timer is an engine.Timer
//			h.Logf(engine.Info, "tick")
//			h.SetTimer(&p.timer, h.Now().Add(clock.Second))
//		}
//		p.timer.Fire()
//	}
//
// A program is an event-driven state machine. The host calls it from one goroutine, one event at a time. The program
// starts operations by calling the host (Send, Disk, SetTimer and so on), and their results arrive as later events. An
// incarnation is one lifetime of a program, from Boot until it exits or is killed. docs/guide/own-system.md builds an
// example, and engine/README.md explains the design.
//
// # Invariants
//
//   - a host method never calls back into the program before it returns
//   - a dead incarnation receives no events
//   - Send and Disk take ownership of their arguments; Frame passes ownership to the program
//   - order is guaranteed only among the frames on one connection, the operations on one file, and the operations on
//     one volume's file names
//   - all random choices use named streams, and all time comes from Now and timers
//
// Not here: any protocol, any host implementation, wire formats.
package engine
