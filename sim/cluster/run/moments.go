package run

import (
	"slices"

	"trial/checks/wiretap"
	"trial/faults"
	"trial/internal/data/xslices"
)

// AwaitsMoment reports whether a fault waits for a moment of a guest.
func AwaitsMoment(s *Stage, machine string) bool {
	return s.inj.AwaitsRequest(machine) || s.run.inj != nil && s.run.inj.AwaitsRequest(machine)
}

// AwaitsAt reports whether a fault waits for one moment of a guest.
func AwaitsAt(s *Stage, machine string, moment faults.RequestFault) bool {
	return s.inj.AwaitsAt(machine, moment) || s.run.inj != nil && s.run.inj.AwaitsAt(machine, moment)
}

// Awaited returns the moments of a guest for which faults wait.
func Awaited(s *Stage, machine string) []faults.RequestFault {
	if s.run.inj == nil {
		return s.inj.Awaited(machine)
	}
	return append(s.inj.Awaited(machine), s.run.inj.Awaited(machine)...)
}

// BeforeRequest is called, between two events, before a frame of a guest leaves its machine. A fault may end the machine.
func BeforeRequest(s *Stage, machine string, frame []byte) {
	if AwaitsMoment(s, machine) {
		Reached(s, machine, faults.RequestFault{When: faults.Before, Kind: faults.RequestKind(wiretap.StepOf(frame))})
	}
}

// AfterResponse is called, between two events, before a guest gets a response that the tap has seen. A fault may end the machine.
func AfterResponse(s *Stage, machine, step string) {
	Reached(s, machine, faults.RequestFault{When: faults.After, Kind: faults.RequestKind(step)})
}

// Calls is the number of calls to one node.
type Calls struct {
	Peer  string
	Count int
}

// CallsOf returns the calls of a guest to others than brokers, in all its lives and in the order of the first ones.
func CallsOf(s *Stage, machine string) []Calls { return slices.Clone(s.calls[machine]) }

func (s *Stage) countCall(machine, peer string) {
	if s.calls == nil {
		s.calls = map[string][]Calls{}
	}
	list := s.calls[machine]
	xslices.FindOrAdd(&list, Calls{Peer: peer}, func(c *Calls) bool { return c.Peer == peer }).Count++
	s.calls[machine] = list
}

// AtCall is BeforeRequest and AfterResponse for a connection between guests.
func AtCall(s *Stage, machine string, when faults.Moment, peer string) {
	if when == faults.Before {
		s.countCall(machine, peer)
	}
	Reached(s, machine, faults.RequestFault{When: when, Kind: faults.CallRequest, Peer: peer})
}

// AtSync is BeforeRequest and AfterResponse for a sync on a volume of a guest.
func AtSync(s *Stage, machine string, when faults.Moment) {
	Reached(s, machine, faults.RequestFault{When: when, Kind: faults.SyncRequest})
}

// Reached is called between two events, at any moment of a guest. A fault may end the machine.
func Reached(s *Stage, machine string, moment faults.RequestFault) {
	if moment.Kind == "" || s.ended() {
		return
	}
	for _, in := range []*faults.Injector{s.run.inj, s.inj} {
		if in != nil {
			in.Reached(s.Now(), machine, moment)
		}
	}
}
