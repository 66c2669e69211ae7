package result

import (
	"fmt"
	"maps"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/checker"
	"trial/try/internal/effect"
	"trial/try/internal/ruling"
)

// CheckStatements checks the statements when the services have come to rest. One may hold only later, as a sum does.
func (c *Reader) CheckStatements() (v ruling.Ruling) {
	list := xslices.Filter(c.w.Spec.Promises, func(p *spec.Promise) bool { return spec.IsAboutResult(p.Kind) && p.Kind != spec.SameResult })
	if len(list) == 0 || c.w.Over() {
		return v
	}
	c.effects.Watch(effect.Silence + c.w.Witness.Pace.NextWrite())
	for len(list) > 0 && !v.Failed() && !c.w.Over() {
		own, rest := c.awaitStatements(list)
		if own.Failure != nil && c.w.Tolerates != nil {
			isAccepted := c.w.Tolerates(own.Failure)
			if isAccepted { // it must not hide the later promises
				own.Failure = nil
			}
		}
		v.Add(own)
		list = rest
	}
	return v
}

// awaitStatements returns the ruling up to the first statement that stays false, and the statements after that one.
func (c *Reader) awaitStatements(list []*spec.Promise) (v ruling.Ruling, rest []*spec.Promise) {
	var last *spec.Promise
	var found *checker.Objection
	c.awaitResult(func() bool {
		c.tables, c.unread = nil, nil // tablesNow reads them if a statement needs them
		for _, last = range list {
			var own ruling.Ruling
			own, found = c.checkStatement(last)
			v.Add(own)
			if found != nil || v.Failed() {
				return v.Failed()
			}
		}
		return true
	})
	switch unread := slices.Sorted(maps.Keys(c.unread)); {
	case found == nil || v.Failed() || c.w.Over():
	case len(unread) > 0:
		v.Err = fmt.Errorf("%v cannot be checked, because the database of %s was not read: %w", last, unread[0], c.unread[unread[0]])
	default:
		v.Failure = found.Failure(c.effects.Observe(), last, c.traffic.Inputs())
	}
	return v, list[slices.Index(list, last)+1:]
}

// checkStatement hands the result so far to the checker. A statement about tables is unreadable if a database is.
func (c *Reader) checkStatement(p *spec.Promise) (ruling.Ruling, *checker.Objection) {
	t, out, run, needsTables := c.traffic, c.effects.Outputs, c.effects.Observe(), p.Kind == spec.Judge
	seen := checker.Result{Inputs: t.Inputs(), Acked: t.Acked, Unacknowledged: t.Unacknowledged, HasExpired: c.effects.HasExpired, HasVaried: t.HasVaried(),
		HasOptional: t.HasOptional(), Topics: out.Topics, Records: out.Records, Calls: out.Calls, Judge: c.askJudge}
	seen.Tables = func() map[string]promise.Records {
		needsTables = true
		return c.tablesNow()
	}
	v, found := checker.Statement(run, p, seen)
	unread := Reading{unread: c.unread}.gaps(p)
	if p.Kind == spec.Judge {
		unread = append(unread, c.unknownStores(p)...)
	}
	if found == nil && needsTables && len(unread) > 0 {
		v.Add(ruling.Ruling{Gaps: unread, Account: []coverage.Round{run.Book(p, run.Round(), seen.Inputs, coverage.Unreadable, unread[0].Text)}})
	}
	return v, found
}

func (c *Reader) tablesNow() map[string]promise.Records {
	if c.tables == nil {
		c.readTables()
	}
	return c.tables
}
