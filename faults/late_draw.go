package faults

import (
	"slices"

	"trial/clock"
	"trial/engine"
)

// MessageClass is a class of requests for generated late faults. Its responses are of the class NAME-answer.
type MessageClass struct {
	Name             string
	Clients, Brokers bool // which nodes send these requests
	Rare             bool // a run has few of them
}

// maxLate is the maximum number of late faults in a schedule.
const maxLate = 15

// DrawLate generates the late faults of a schedule, in one of two runs. It chooses the class first, and the fault then
// waits for a message of this class. So rare messages are delayed as often as frequent ones.
func DrawLate(s *engine.Stream, sc Scope, classes []MessageClass) Schedule {
	if !s.Chance(1, 2) || len(classes) == 0 || sc.Until <= sc.From {
		return nil
	}
	c := Climate{Roles: s.Between(0, 100)}
	out := make(Schedule, s.Between(1, maxLate))
	for i := range out {
		out[i] = c.late(s, sc, classes[s.Pick(len(classes))])
	}
	return out.Sorted()
}

// DrawRetries generates requests that arrive after their retries, in one of three runs. A frequent class gets several
// faults with different delays, so that its requests meet different operations of their senders.
func DrawRetries(s *engine.Stream, sc Scope, classes []MessageClass) Schedule {
	if !s.Chance(1, 3) || len(classes) == 0 || sc.Until <= sc.From {
		return nil
	}
	var out Schedule
	for range s.Between(1, maxLate) {
		class := classes[s.Pick(len(classes))]
		from, times := senders(s, class, false), s.Between(1, 5)
		if from[0].Node == Everyone && len(sc.Clients) == 0 {
			continue
		}
		if class.Rare {
			times = 1
		}
		for range times {
			out = append(out, Fault{
				At: lateStart(s, sc, class), Action: Late, Class: class.Name, Left: slices.Clone(from), After: Change{Kind: Retried},
				By: clock.Ms(s.Between(1, 100<<s.N(5))), For: clock.Ms(s.Between(3000, 6000)),
			})
		}
	}
	return out.Sorted()
}

// DrawAdminChanges generates messages that arrive after a change by an administrator, in one of four runs. They are late
// enough for clients to get the new metadata first.
func DrawAdminChanges(s *engine.Stream, sc Scope, classes []MessageClass) Schedule {
	if !s.Chance(1, 4) || len(classes) == 0 || sc.Until <= sc.From {
		return nil
	}
	kinds := [...]ChangeKind{PartitionsAdded, PartitionsAdded, TopicCreated, ConfigAltered}
	var out Schedule
	for range s.Between(1, maxLate) {
		class := classes[s.Pick(len(classes))]
		f := Fault{At: lateStart(s, sc, class), Action: Late, Class: class.Name, After: Change{Kind: kinds[s.Pick(len(kinds))]}}
		answer := s.Chance(1, 2) || len(sc.Clients) == 0
		if f.Left = senders(s, class, answer); answer {
			f.Class += "-answer"
		}
		f.By, f.For = clock.Ms(s.Between(300, 1500)), clock.Ms(s.Between(2000, 5000))
		out = append(out, f)
	}
	return out.Sorted()
}

// senders returns all clients or all brokers, whichever send the requests or the responses of a class.
func senders(s *engine.Stream, class MessageClass, answer bool) []Target {
	if !answer && (!class.Brokers || class.Clients && s.Chance(1, 2)) {
		return []Target{{Node: Everyone}}
	}
	return []Target{{Node: Rest}}
}

// lateStart returns when a fault begins to wait for a message of a class.
func lateStart(s *engine.Stream, sc Scope, class MessageClass) clock.Instant {
	wait := s.N(int64(sc.Until.Sub(sc.From)))
	if class.Rare { // start early, so that some messages follow
		wait = s.N(wait + 1)
	}
	return clock.Instant(clock.Ms(sc.From.Add(clock.Duration(wait)).Ms()))
}

func (c Climate) late(s *engine.Stream, sc Scope, class MessageClass) Fault {
	f := Fault{At: lateStart(s, sc, class), Action: Late, Class: class.Name}
	byClient := !class.Brokers || class.Clients && s.Chance(1, 2)
	answer := s.Chance(1, 2) || byClient && len(sc.Clients) == 0 // clients outside of the scope are not affected directly
	if answer {
		f.Class += "-answer"
	}
	one := !class.Rare && s.Chance(1, 2) // only messages of one node
	switch fromClient := byClient && !answer; {
	case fromClient && one:
		f.Left = []Target{{Node: sc.Clients[s.Pick(len(sc.Clients))]}}
	case fromClient:
		f.Left = []Target{{Node: Everyone}}
	case one:
		f.Left = []Target{c.target(s, sc)}
	default:
		f.Left = []Target{{Node: Rest}}
	}
	if !s.Chance(1, 10) { // else it is only delayed
		f.After = c.change(s, sc, byClient, answer)
		if s.Chance(1, 2) {
			f.By = clock.Ms(s.Between(1, s.Between(10, 3000)))
		}
	}
	f.For = clock.Ms(s.Between(2000, 8000))
	if k := f.After.Kind; k == Killed || k == PoweredOff || k == Restarted || k == Fenced || k == Resigned {
		f.For += sessionTimeout // the controller notices them, or accepts the new process, only then
	}
	return f
}

// sessionTimeout is the default of broker.session.timeout.ms.
const sessionTimeout = 9 * clock.Second

// change generates the change of roles after which a message arrives. byClient reports whether a client sends the
// request.
func (c Climate) change(s *engine.Stream, sc Scope, byClient, answer bool) Change {
	x := Change{Kind: changeKinds[s.Pick(len(changeKinds))]}
	server, other := Receiver, Sender
	if answer {
		server, other = Sender, Receiver
	}
	x.Of.Node = server
	if !byClient && s.Chance(1, 2) {
		x.Of.Node = other
	}
	switch x.Kind {
	case Resigned:
		x.Of.Node = Controller
	case PoweredOff:
		if !byClient && !sc.Hard { // the delay could remove the other replicas from the ISR
			x.Kind = Killed
		}
		fallthrough
	case Killed, Restarted:
		if byClient && len(sc.Clients) > 0 && s.Chance(1, 4) {
			x.Of.Node = other
		}
	}
	if x.Kind != Resigned && x.Kind != Broken && s.Chance(1, 5) { // a third node, such as the old leader of the receiver
		x.Of = c.target(s, sc)
	}
	return x
}
