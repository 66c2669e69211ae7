package blame

import (
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service/causes"
	"trial/sim/service/identity"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// withMarker explains a lost record by a marker in an embedded database, if it has one and has met no error. The other findings are
// then set aside.
func (r *Run) withMarker(failure *promise.Failure, all []Finding) []Finding {
	found, written := r.Marker(failure.Trail())
	if found == nil || slices.ContainsFunc(all, func(f Finding) bool { return f.Dropped || f.Failed }) {
		return all
	}
	isMarked := false
	failure.Refine(func(x *causes.Explanation) { isMarked = x.MarkedOnVolume(found.Machine, written, failure.Trail().From) })
	if !isMarked {
		return all
	}
	for i := range all {
		all[i].Weak = true
	}
	return slices.Insert(all, 0, *found)
}

// Marker finds the statement with which a service noted a lost record in an embedded database, such as SQLite. No traffic shows that.
// The statement must have written to a volume in an earlier delivery, and those of the last delivery must have written nothing. The
// result also has the time of that write.
func (r *Run) Marker(t identity.Trail) (found *Finding, written time.Duration) {
	if t.Release == nil || t.Release.Early || t.Marked || t.Tried >= t.From {
		return nil, 0
	}
	all := xslices.Filter(r.between(t.Machine, 0, t.Release.At), func(e *linux.CodeEvent) bool { return calls(e, methods[ledger.ByStatement]) })
	writes, isLookedUp := r.Machines[t.Machine].VolumeWrites, false
	for i, e := range all {
		if evidenceOf(e, t.Record, t.ID) < named {
			continue
		}
		until := min(e.At+promptly, t.Release.At)
		if i+1 < len(all) {
			until = min(until, all[i+1].At)
		}
		k := slices.IndexFunc(writes, func(at time.Duration) bool { return e.At <= at && at < until })
		switch {
		case e.At >= t.From && k >= 0:
			return nil, 0
		case e.At >= t.From:
			isLookedUp = true
		case k >= 0:
			text := who(e) + " stored the record here, before its output or side effect"
			found, written = &Finding{Machine: t.Machine, Code: "marker", Text: text, Places: places(Statement, e.Frames), OnlyShown: true}, writes[k]
		}
	}
	if !isLookedUp {
		return nil, 0
	}
	return found, written
}
