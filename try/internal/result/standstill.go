package result

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service/compare"
	"trial/sim/service/ledger"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/effect"
)

// standstill has the signs that the services of a reference have stopped to work. A run that stops at the same record has the same
// result, so its comparison shows nothing.
type standstill struct {
	// uncommitted has the groups that have not committed some records, although they had committed all before the load.
	uncommitted lag
	// further is the result after more input. It is read only if no commits tell, and is nil otherwise.
	further *Reading
}

// lag has, for each group that commits, a topic with records that it has not committed, or "".
type lag map[string]string

// lag returns that of now. It leaves out transactions that are not committed, because a consumer need not commit past those.
func (c *Reader) lag() lag {
	written := c.traffic.Inputs()
	for _, b := range c.w.Witness.Tap.AckedBatches() {
		if c.w.Machine(b.Machine) != nil && !b.Txn.Uncommitted() {
			written = append(written, ledger.OfBatch(b)...)
		}
	}
	all := lag{}
	for _, x := range written {
		for group, next := range c.w.Witness.Tap.Committed(wiretap.Partition{Topic: x.Topic, Number: x.Partition}) {
			if _, known := all[group]; x.Offset >= next {
				all[group] = x.Topic
			} else if !known {
				all[group] = ""
			}
		}
	}
	return all
}

// findStandstill follows the last reading of a reference. before is the lag before its load, and rest the time that its result takes.
func (c *Reader) findStandstill(before lag, rest time.Duration) (s standstill) {
	prompt := xslices.Filter(slices.Sorted(maps.Keys(before)), func(group string) bool { return before[group] == "" })
	for end := c.w.Now() + c.longestRest(); len(prompt) > 0 && !c.w.Over(); c.effects.Watch(effect.Silence) {
		now := c.lag()
		maps.DeleteFunc(now, func(group, topic string) bool { return topic == "" || !slices.Contains(prompt, group) })
		if len(now) == 0 {
			break
		} else if c.w.Now() >= end {
			s.uncommitted = now
			break
		}
	}
	if len(prompt) == 0 && !slices.ContainsFunc(c.w.Spec.Loads, func(l *spec.Load) bool { return l.IsCommand() || l.Finite }) {
		c.traffic.SendFor(sampleTime(c.w.Spec) / 2)
		c.effects.Watch(rest)
		s.further = new(c.readResult())
	}
	return s
}

// standsStill returns the signs that the services of a reference have stopped to work.
func (x *Reference) standsStill(model *compare.Model) (list []verdict.Shortfall) {
	const consequence = " even without faults, so a service may stand still in both runs that are compared"
	for _, group := range slices.Sorted(maps.Keys(x.uncommitted)) {
		list = append(list, verdict.Shortfall{Code: "commits-missing", Subject: "commits of group " + group,
			Text: fmt.Sprintf("group %s does not commit all records of %s%s", group, x.uncommitted[group], consequence)})
	}
	if x.further != nil && len(model.Compare(x.further.Result, x.Last().Result)) == 0 {
		list = append(list, verdict.Shortfall{Code: "input-changes-nothing", Subject: "effect of further input", Text: "further input changes nothing that is compared" + consequence})
	}
	return list
}
