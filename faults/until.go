package faults

import (
	"fmt"

	"trial/clock"
	"trial/faults/catalog"
)

// untilWord begins the moment that ends a fault; see Fault.Until.
const untilWord = "until"

func takesUntil(d *catalog.Fault) bool { return d.Syntax.Has(catalog.Until) }

// EndsAtMoments reports whether a fault with this action may have Fault.Until.
func (a Action) EndsAtMoments() bool { return takesUntil(catalog.Of(a)) }

// Longest returns how long the fault lasts at most.
func (f Fault) Longest() clock.Duration {
	if f.Until.When == "" {
		return f.For
	}
	return max(f.For, f.Until.Limit())
}

// Releaser is an optional interface of a World that can end a hold at any time.
type Releaser interface {
	// HoldUntilEnd delays frames of a class from the node by a duration, until end is called. end is nil for an unknown class.
	HoldUntilEnd(node, class string, by clock.Duration) (end func())
}

// untilMoment parses what follows "until".
func (p *parser) untilMoment(f *Fault) (err error) {
	if !f.Action.EndsAtMoments() || f.Until.When != "" {
		return fmt.Errorf("one %q can end only these faults: %s", untilWord, joinWords(actionsThat(takesUntil)))
	}
	var when Moment
	if w := Moment(p.peek()); w == Before || w == After {
		when = Moment(p.next())
	}
	f.Until, err = p.clientMoment(when)
	return err
}

// atEnd calls end when a fault has lasted its duration and has had its moment. end gets the fault with its true duration.
func (in *Injector) atEnd(f Fault, end func(Fault)) {
	least := f.At.Add(f.For)
	waits := f.Until.When != "" && in.awaitMoment(&requestWait{f: f, moment: f.Until, ends: true, then: func(now clock.Instant, missed bool) {
		f.For, f.Until.Missed = max(f.For, now.Sub(f.At)), missed
		if now < least {
			in.world.At(least, func() { end(f) })
		} else {
			end(f)
		}
	}})
	if !waits {
		in.world.At(least, func() { end(f) })
	}
}

// holdUntilMoment injects a Hold that has Fault.Until. Its end resets the connections of the machine, so that no held frame arrives.
func (in *Injector) holdUntilMoment(f Fault, n string) bool {
	var release func()
	if w, ok := in.world.(Releaser); ok {
		release = w.HoldUntilEnd(n, f.Class, f.Longest())
	}
	if release == nil {
		return in.lastUntilEnd(f, n, nil, "this simulation cannot hold requests of class "+f.Class+" until a moment")
	}
	return in.lastUntilEnd(f, n, func() {
		release()
		for _, broker := range in.world.Brokers() {
			in.world.ResetConns(n, broker)
		}
	}, "")
}
