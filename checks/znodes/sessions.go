package znodes

import (
	"slices"

	"trial/checks"
)

// checkSessions requires that no session sees an older state after a newer one.
func checkSessions(rule *checks.Rule, h *History) {
	type view struct {
		session int
		path    string
	}
	deletes := map[string][]*Op{} // that may have taken effect
	for _, op := range h.Ops {
		if op.Kind == Delete && (op.Outcome == OK || op.Outcome == Unknown) {
			deletes[op.Path] = append(deletes[op.Path], op)
		}
	}
	answered, succeeded := map[int]*Op{}, map[view]*Op{}
	for _, op := range h.Ops {
		if op.Outcome == Unknown || op.Kind == Connect {
			continue
		}
		rule.Evaluated++
		fail := func(earlier *Op) {
			rule.FailWith(-1, op.Ended, &checks.Subject{Node: op.Server}, checks.Lines(earlier.String(), op.String()),
				"n%d shows session %d an older state than it has seen before", op.Server, op.Session)
		}
		v := view{op.Session, op.Path}
		switch last, known := answered[op.Session], succeeded[v]; {
		case last != nil && op.Zxid < last.Zxid:
			fail(last)
		case known != nil && op.Kind.Reads() && isOlder(op, known, deletes[op.Path]):
			fail(known)
		}
		answered[op.Session] = op
		if op.Outcome == OK {
			succeeded[v] = op
		}
	}
}

// isOlder reports whether a read returns a state from before a successful operation on its znode.
func isOlder(read, known *Op, deletes []*Op) bool {
	changed := known.Zxid
	if known.Kind.Reads() {
		changed = known.Node.Modified
	}
	if read.Outcome == OK {
		return read.Node.Modified < changed
	}
	return !slices.ContainsFunc(deletes, func(d *Op) bool { return d.call < read.back && (d.Outcome == Unknown || d.Zxid >= changed) })
}
