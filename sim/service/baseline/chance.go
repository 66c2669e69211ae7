package baseline

import (
	"slices"

	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/ledger"
)

// If a kill alone loses the record of an early commit, so does each kill that happens to come at that moment. Any edit of the code
// changes which ones do, and a few other timings do not find them all. Kills at other steps still show new work that is put off.

// endsLike has the faults that end a replica at least as harshly as a given one.
var endsLike = map[faults.Action][]faults.Action{
	faults.Stop: {faults.Stop, faults.Kill, faults.Power}, faults.Kill: {faults.Kill, faults.Power}, faults.Power: {faults.Power},
}

// ListIfChance adds a situation to an early commit if only chance has spared it: a member of the group has needed only the end of one
// replica, and the situation ends a replica in that way at a plain time. failed has the faults of that member.
func (g *Group) ListIfChance(member Entry, failed service.Schedule, situation string, round service.Round) {
	all := slices.Concat(failed...)
	// Without a proof for each record, a further situation could hide another mistake.
	if !g.isLimited() || g.Unproven || !member.Located || len(all) != 1 || len(all[0].Left) != 1 {
		return
	}
	serviceOf := func(f faults.Fault) string { return ledger.ServiceOf(f.Left[0].Node) }
	mayHit := func(f faults.Fault) bool {
		return slices.Contains(endsLike[all[0].Action], f.Action) && f.Request.When == "" && serviceOf(f) == serviceOf(all[0])
	}
	if slices.ContainsFunc(round, mayHit) {
		member.Situations = []string{situation}
		g.Join(member)
	}
}
