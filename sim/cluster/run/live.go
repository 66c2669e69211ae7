package run

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// Live is a Stage with guests: nodes for external clients. Its caller advances virtual time in step
// with another clock and calls the guests. A tap writes their history, which is checked against the rules
// that hold for any client. All other checkers work as in any run.
// If the plan has no clients, its topics are for the guests.
type Live struct {
	s       *Stage
	checked clock.Instant // time of the last check
}

// OpenLive starts a run with guests. The brokers' wall clocks begin at epochMs. It returns an error
// if the plan or a guest is not valid.
func OpenLive(p plan.Plan, o RunOptions, epochMs int64, guests ...world.Guest) (*Live, error) {
	if err := p.Validate(); err != nil {
		return nil, err
	}
	if len(guests) > plan.MaxGuests {
		return nil, fmt.Errorf("%d client nodes; at most %d are possible", len(guests), plan.MaxGuests)
	}
	names := slices.Concat(p.BrokerNames(), p.ClientNames(), []string{plan.SetupName, plan.DumpName})
	for _, g := range guests {
		if !plan.ValidNodeName(g.Name) || slices.Contains(names, g.Name) {
			return nil, badGuestName(g.Name)
		}
		names = append(names, g.Name)
	}
	o.guests, o.epochMs = guests, epochMs
	l := &Live{s: Open(p, o)}
	l.s.run.startTap()
	l.s.run.panel.AddExternalClient()
	for i := range guests {
		l.s.run.World.Start(world.GuestID(i))
	}
	return l, nil
}

func badGuestName(name string) error {
	return fmt.Errorf("client node %q: the name is in use or not valid; use a name such as app", name)
}

// AddGuest adds a guest during the run and starts it. It returns its number.
func (l *Live) AddGuest(g world.Guest) (int, error) {
	n := len(l.s.run.Guests)
	switch {
	case n == plan.MaxGuests:
		return 0, fmt.Errorf("client node %q: at most %d client nodes are possible", g.Name, plan.MaxGuests)
	case !plan.ValidNodeName(g.Name) || l.s.run.HasNode(g.Name):
		return 0, badGuestName(g.Name)
	}
	l.s.run.World.Start(l.s.run.AddGuest(g))
	return n, nil
}

// NetworkOf gives the simulator of a run to sim/linux/clientlink.
func NetworkOf(s *Stage) *sim.World { return s.run.World }

// StartGuest starts a guest that is not running.
func (l *Live) StartGuest(guest int) { l.s.targets().Start(l.s.run.Guests[guest].Name) }

// KillGuest kills the process of a guest.
func (l *Live) KillGuest(guest int) { l.s.targets().Kill(l.s.run.Guests[guest].Name) }

// At calls f at a given time, between two events.
func (l *Live) At(at clock.Instant, f func()) { l.s.targets().At(at, f) }

// Addrs returns the addresses that the brokers advertise.
func (l *Live) Addrs() []string { return slices.Clone(l.s.run.Workload.Bootstrap) }

// TLSAddrs returns the addresses of the listener for certificates; nil if the plan has no user with a certificate.
func (l *Live) TLSAddrs() []string {
	if !l.s.run.Plan.HasCertificates() {
		return nil
	}
	return world.TLSAddrs(l.s.run.Workload.Bootstrap)
}

// SetCertificate sets the name in the certificate of a guest's connection to an address, before its first frame. The name may be empty.
func (l *Live) SetCertificate(guest int, id engine.ConnID, addr, name string) {
	l.s.run.SetCertificate(world.GuestID(guest), id, addr, name)
}

// Stage returns the run, for the operations that Live does not offer. Its methods that advance time must
// not be used.
func (l *Live) Stage() *Stage { return l.s }

// Hash returns the hash of the trace so far.
func (l *Live) Hash() uint64 { return l.s.run.Hash() }

// Ready is Stage.Ready.
func (l *Live) Ready() bool { return l.s.Ready() }

// manyGuests is the number of guests above which a look at all their connections costs more than it saves.
const manyGuests = 32

// QuietUntil returns a time before which no data and no fault without a trigger reaches a guest, and no
// function of At is called, unless a guest is called. Until then, the caller does not need to advance
// the run.
func (l *Live) QuietUntil() clock.Instant {
	quiet := min(l.checked.Add(slice), l.s.run.NextFault())
	if len(l.s.run.Guests) > manyGuests {
		return min(quiet, l.NextAt())
	}
	for i := range l.s.run.Guests {
		quiet = min(quiet, l.s.run.QuietUntil(world.GuestID(i)))
	}
	return quiet
}

// NextAt returns the time of the next event of the simulation.
func (l *Live) NextAt() clock.Instant {
	if at, ok := l.s.run.NextAt(); ok {
		return min(at, l.checked.Add(slice))
	}
	return l.checked.Add(slice)
}

// Advance runs all events up to and including the given time. It returns an error if the run has
// ended, because a rule is violated or a limit is reached.
func (l *Live) Advance(at clock.Instant) error {
	if l.s.ended() {
		return l.s.err
	}
	if ok := l.s.run.RunUntil(at); !ok || at >= l.checked.Add(slice) {
		l.checked = at
		l.s.check()
	}
	return l.s.err
}

// Changes returns two numbers. The first grows with each operation of a simulated client, and the second whenever a fault begins
// or ends.
func (l *Live) Changes() (operations, faultEvents int64) {
	return l.s.run.History.Ops(), l.s.run.faultEvents
}

// Call runs f as an event of a guest. It returns false if the guest is not running.
func (l *Live) Call(guest int, f func(h engine.Host)) bool {
	return l.s.run.Call(world.GuestID(guest), f)
}

// Resolve returns the nodes that a target means now, such as "n2", "leader of t-0" or "controller".
func (l *Live) Resolve(who string) (string, error) {
	nodes, err := l.s.Resolve(who)
	return strings.Join(nodes, ", "), err
}

// Kill kills the processes of a target and returns their names. They stay down until Start or Calm.
func (l *Live) Kill(who string) (string, error) {
	nodes, err := l.Resolve(who)
	if err != nil {
		return "", err
	}
	return nodes, l.s.Kill(nodes)
}

// Start starts stopped nodes again, with their disks and addresses.
func (l *Live) Start(who string) error { return l.s.Start(who) }

// Fault is Stage.Fault: it injects one fault, written as in a schedule.
func (l *Live) Fault(line string) error { return l.s.Fault(line) }

// Calm ends all faults. Later faults of the plan are not injected.
func (l *Live) Calm() error { return l.s.Calm() }

// Finish ends the run as Stage.Finish does. The guests should have closed their connections, since
// they are not called any more.
func (l *Live) Finish() Result {
	res := l.s.Finish()
	if res.Verdict == Empty && len(res.Plan.Clients) == 0 {
		res.Verdict, res.Note = Pass, "" // the result does not count the records of guests
	}
	return res
}

// WithoutClients returns the plan without its clients and without faults that name clients.
func WithoutClients(p plan.Plan) plan.Plan {
	p = p.Clone()
	p.Clients, p.Minority = nil, plan.Minority{}
	p.Faults = slices.DeleteFunc(p.Faults, func(f faults.Fault) bool {
		return faults.Check(faults.Schedule{f}, p.BrokerNames(), nil) != nil
	})
	return p
}
