package result

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"trial/checks/history"
	"trial/cmd/simrun/internal/effect"
	"trial/cmd/simrun/internal/result/compare"
	"trial/cmd/simrun/internal/spec"
	"trial/internal/wiretap"
	"trial/internal/xslices"
	"trial/sim/promise"
)

// standstill has the signs that the services of a reference have stopped to work. A run that stops at the same record has the same
// result, so its comparison shows nothing.
type standstill struct {
	// uncommitted describes records that a group has not committed, although it had committed all before the load.
	uncommitted string
	// further is the result after more input. It is read only if no commits tell, and is nil otherwise.
	further *reading
}

// lag has, for each group that commits, the records that it has not committed.
type lag map[string]promise.Records

// lag returns that of now. It leaves out transactions, because a consumer need not commit past those that were aborted.
func (c *Checker) lag() lag {
	type place struct {
		topic     string
		partition int
	}
	committed := map[string]map[place]int64{}
	for _, e := range c.Witness.ClientEvents(func(k history.Kind, _ wiretap.Partition) bool { return k == history.CommitInvoked }) {
		if e.Err == 0 && !e.Txn.Uncommitted() {
			if committed[e.Group] == nil {
				committed[e.Group] = map[place]int64{}
			}
			p := c.Witness.Tap.Partition(&e.Event)
			committed[e.Group][place{p.Topic, p.Number}] = e.Offset
		}
	}
	written := c.traffic.Inputs()
	for _, b := range c.Witness.Tap.AckedBatches() {
		if c.Machine(b.Machine) != nil && !b.Txn.Uncommitted() {
			written = append(written, promise.OfBatch(b)...)
		}
	}
	all := lag{}
	for group, offsets := range committed {
		all[group] = xslices.Filter(written, func(x promise.Record) bool {
			next, reads := offsets[place{x.Topic, x.Partition}]
			return reads && x.Offset >= next
		})
	}
	return all
}

// findStandstill follows the last reading of a reference. before is the lag before its load, and rest the time that its result takes.
func (c *Checker) findStandstill(before lag, rest time.Duration) (s standstill) {
	prompt := xslices.Filter(slices.Sorted(maps.Keys(before)), func(group string) bool { return len(before[group]) == 0 })
	for end := c.Now() + longestRest; len(prompt) > 0 && !c.Over(); c.effects.Watch(effect.Silence) {
		now := c.lag()
		group := xslices.Find(prompt, func(group *string) bool { return len(now[*group]) > 0 })
		if group == nil {
			break
		} else if c.Now() >= end {
			s.uncommitted = fmt.Sprintf("group %s does not commit all records of %s", *group, now[*group][0].Topic)
			break
		}
	}
	if len(prompt) == 0 && !slices.ContainsFunc(c.Spec.Loads, func(l *spec.Load) bool { return l.IsCommand() || l.Finite }) {
		c.traffic.SendFor(sampleTime(c.Spec) / 2)
		c.effects.Watch(rest)
		s.further = new(c.readResult())
	}
	return s
}

// noteStandstill makes a pass incomplete if the services of a reference have stopped to work.
func (c *Comparison) noteStandstill(model *compare.Model, x *Reference) {
	const consequence = " even without faults, so a service may stand still in both runs that are compared"
	if x.uncommitted != "" {
		c.Gaps = xslices.AppendNew(c.Gaps, x.uncommitted+consequence)
	} else if x.further != nil && len(model.Compare(x.further.Result, x.last().Result)) == 0 {
		c.Gaps = xslices.AppendNew(c.Gaps, "further input changes nothing that is compared"+consequence)
	}
}
