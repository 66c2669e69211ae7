package history

import (
	"fmt"
	"strings"

	"trial/clock"
)

// String returns the event in one line, without its group and partition.
func (e *ShareEvent) String() string {
	text := fmt.Sprintf("%v: ", e.At)
	if e.Done != e.At && e.Done != clock.Never {
		text = fmt.Sprintf("%v to %v: ", e.At, e.Done)
	}
	switch member := fmt.Sprintf("member %q at n%d", e.Member, e.Broker); e.Kind {
	case ShareAcquired:
		return text + fmt.Sprintf("%s acquires %s, delivery %d, for %v", member, shareRange(e.First, e.Last), e.Deliveries, e.Lock)
	case ShareAcked:
		text += fmt.Sprintf("%s sends %v for %s", member, e.Ack, shareRange(e.First, e.Last))
	case ShareFetchLost:
		return text + member + " fetches, and gets no records"
	case ShareSessionEnded:
		return text + "the session of " + member + " ends"
	case ShareAssigned:
		return text + member + " is assigned the partition"
	case ShareDescribed:
		return text + fmt.Sprintf("n%d describes start offset %d, lag %d", e.Broker, e.Start, e.Lag)
	case ShareDeletionAsked:
		text += fmt.Sprintf("an administrator asks n%d for a deletion", e.Broker)
	case ShareStateInitialized:
		text += fmt.Sprintf("n%d initializes the state at n%d: state epoch %d, start offset %d", e.Client, e.Broker, e.StateEpoch, e.Start)
	case ShareStateRead:
		text += fmt.Sprintf("n%d reads the state from n%d in leader epoch %d: %s", e.Client, e.Broker, e.LeaderEpoch, e.state())
	case ShareStateWritten:
		text += fmt.Sprintf("n%d writes to n%d in leader epoch %d: %s", e.Client, e.Broker, e.LeaderEpoch, e.state())
	case ShareStateDeleted:
		text += fmt.Sprintf("n%d deletes the state at n%d", e.Client, e.Broker)
	}
	switch {
	case e.Outcome == OK:
		return text + " (confirmed)"
	case e.Code != 0:
		return text + fmt.Sprintf(" (error %d)", e.Code)
	}
	return text + " (not confirmed)"
}

func (e *ShareEvent) state() string {
	const most = 8
	parts := []string{fmt.Sprintf("state epoch %d, start offset %d", e.StateEpoch, e.Start)}
	for _, s := range e.States[:min(len(e.States), most)] {
		parts = append(parts, s.String())
	}
	if len(e.States) > most {
		parts = append(parts, fmt.Sprintf("%d more ranges", len(e.States)-most))
	}
	return strings.Join(parts, "; ")
}

// String returns the range with its state, such as "offsets 3 to 5 available, count 1".
func (s ShareState) String() string {
	status := "invalid"
	if names := [...]string{"available", "acquired", "acknowledged", "archiving", "archived"}; s.Status >= 0 && int(s.Status) < len(names) {
		status = names[s.Status]
	}
	return fmt.Sprintf("%s %s, count %d", shareRange(s.First, s.Last), status, s.Deliveries)
}

func shareRange(first, last int64) string {
	if first == last {
		return fmt.Sprint("offset ", first)
	}
	return fmt.Sprintf("offsets %d to %d", first, last)
}
