package scripted

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
	"trial/internal/data/xslices"
)

// The calls of this file change what the caller sees at once, and the client in the next event of its process. They are
// functions, because the methods of a GroupConsumer are part of the supported API.

// ErrNegativeOffset is the error of a Seek to an offset below 0.
var ErrNegativeOffset = errors.New("the offset of a seek must not be negative (IllegalArgumentException)")

// call runs f in the next event of the process, unless the consumer has ended by then.
func (l *groupProgram) call(f func()) {
	l.node.Call(func() {
		if l.k != nil {
			f()
		}
	})
}

// Assigned returns the partitions of a consumer, in order. As in Java, it has lost ones until its next poll.
func Assigned(g *GroupConsumer) []client.TopicPartition {
	return g.assigned(func(groupPart) bool { return true })
}

// Paused returns those that the caller has paused.
func Paused(g *GroupConsumer) []client.TopicPartition {
	return g.assigned(func(p groupPart) bool { return p.paused })
}

func (g *GroupConsumer) assigned(is func(groupPart) bool) []client.TopicPartition {
	l := g.program()
	if l == nil {
		return nil
	}
	return slices.SortedStableFunc(slices.Values(namesOf(xslices.Filter(slices.Concat(l.parts, l.lost), is))), client.ByTopic)
}

// part returns one of Assigned.
func (g *GroupConsumer) part(name client.TopicPartition) (*groupProgram, *groupPart, error) {
	l := g.program()
	if l == nil {
		return nil, nil, ErrDown
	}
	for _, parts := range [][]groupPart{l.parts, l.lost} {
		if p := xslices.Find(parts, func(p *groupPart) bool { return p.TopicPartition == name }); p != nil {
			return l, p, nil
		}
	}
	return nil, nil, fmt.Errorf("%v: %w", name, client.ErrNotAssigned)
}

// later calls f in the next event, if the consumer has had the partition ever since.
func (l *groupProgram) later(was groupPart, f func(*groupPart)) {
	l.call(func() {
		if p := l.find(was.Topic, was.Partition); p != nil && p.Session == was.Session {
			f(p)
		}
	})
}

// SetPaused pauses or resumes a partition. A revocation ends a pause.
func SetPaused(g *GroupConsumer, name client.TopicPartition, paused bool) error {
	l, p, err := g.part(name)
	if err == nil && p.paused != paused {
		p.paused = paused
		l.later(*p, l.applyPause)
	}
	return err
}

// Seek moves the position of a partition to an offset, FromStart or FromEnd. The next commit has that position.
func Seek(g *GroupConsumer, name client.TopicPartition, offset int64) error {
	l, p, err := g.part(name)
	if err != nil {
		return err
	}
	g.sought, g.resumed = true, g.resumed || !p.read || offset == FromEnd || offset > p.next
	g.skipped = slices.DeleteFunc(g.skipped, func(skipped string) bool { return skipped == name.String() })
	p.next, p.epoch = max(offset, -1), -1
	p.seeks++
	l.updatePolled(p)
	l.later(*p, func(p *groupPart) {
		if p.seeks--; errors.Is(l.failure.err, kerr.OffsetOutOfRange) {
			l.failure.err, l.failure.overdue = nil, false // another partition with that error reports it again
		}
		l.k.Seek(p.Topic, p.Partition, offset)
	})
	return nil
}

// updatePolled notes a position that the caller has changed or looked up between polls.
func (l *groupProgram) updatePolled(p *groupPart) {
	if l.poll != nil || !l.g.cfg.ManualPoll {
		return
	}
	polled, now := &l.g.polled, l.positionIn(p)
	polled.as = cmp.Or(polled.as, l.as)
	switch i, found := slices.BinarySearchFunc(polled.positions, now, byPartition); {
	case found && p.next < 0:
		polled.positions = slices.Delete(polled.positions, i, i+1)
	case found:
		polled.positions[i] = now
	case p.next >= 0:
		polled.positions = slices.Insert(polled.positions, i, now)
	}
}

// anySought reports whether the caller may have chosen a position of this consumer, or an offset that its group has committed.
func (g *GroupConsumer) anySought() bool {
	return g.sought || !g.alone && slices.ContainsFunc(g.s.groups, func(o *GroupConsumer) bool { return o.sought && o.number == g.number })
}

// MayResumeElsewhere reports whether a consumer may start its partitions at offsets that the application keeps. Its
// OnAssigned need not have sought yet, because a first owner finds no such offset.
func MayResumeElsewhere(g *GroupConsumer) bool { return g.resumed || g.cfg.OnAssigned != nil }

// positionCall is a call of Position that waits for a leader's response.
type positionCall struct {
	client.TopicPartition
	asked *Asked
}

// Position gets the offset of the next record of a partition, as Asked.Offset (KafkaConsumer.position).
func Position(g *GroupConsumer, name client.TopicPartition) *Asked {
	return g.ask(fmt.Sprint("position of ", g.Name(), " in ", name), func(l *groupProgram, a *Asked) {
		l.locating = &positionCall{name, a}
		if l.answerPosition(); l.locating != nil {
			l.k.Locate(true)
			l.positionTimer.Fire = func() { l.endPosition(client.ErrTimeout) }
			l.h.SetTimer(&l.positionTimer, l.h.Now().Add(g.cfg.APITimeout))
		}
	})
}

// answerPosition ends the call of Position in progress if its result is known.
func (l *groupProgram) answerPosition() {
	call := l.locating
	if call == nil {
		return
	}
	offset, known := l.k.Position(call.Topic, call.Partition)
	err := l.k.PositionErr(call.Topic, call.Partition)
	if _, _, missing := l.g.part(call.TopicPartition); missing != nil {
		known, err = false, missing
	} else if last := xslices.Find(l.g.polled.positions, func(p *position) bool { return p.TopicPartition == call.TopicPartition }); last != nil && errors.Is(err, client.ErrNotAssigned) {
		offset, known, err = last.Offset, true, nil // the partition is lost
	}
	if known {
		call.asked.Offset = offset
	}
	if known || err != nil {
		l.endPosition(err)
	}
}

func (l *groupProgram) endPosition(err error) {
	if call := l.locating; call != nil && l.k != nil {
		l.locating = nil
		l.h.StopTimer(&l.positionTimer)
		l.k.Locate(!l.g.joinsInPoll)
		l.end(call.asked, err, false)
	}
}

// ListOffsets gets the first or last offsets of partitions, for FromStart or FromEnd. It sets *found when it succeeds.
func ListOffsets(g *GroupConsumer, parts []client.TopicPartition, which int64, found *map[client.TopicPartition]int64) *Asked {
	return g.ask("offset query of "+g.Name(), func(l *groupProgram, a *Asked) {
		l.k.ListOffsets(parts, which, g.cfg.APITimeout, func(offsets map[client.TopicPartition]int64, err error) {
			*found = offsets
			l.end(a, err, false)
		})
	})
}
