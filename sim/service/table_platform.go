package service

import (
	"slices"
	"strings"

	"trial/clock"
	"trial/internal/data/xslices"
)

// rollouts requires that a new release works with the state, the records and the calls of the previous one. The previous release must
// understand the new one only as another replica of its service, so all other cases are advisory. Of two rows with one name, the first
// that is possible counts.
func (l *lister) rollouts() {
	if !slices.ContainsFunc(l.Deployed, func(d Deployment) bool { return d.Rolls }) {
		return
	}
	l.require(first.at(rollout), Releases, "a rollout", "0s burst for 0.2s; 0.15s roll-forward")
	l.require(first.at(rollout), Releases, "a rollout", "0s roll-forward")
	if !slices.ContainsFunc(l.Deployed, func(d Deployment) bool { return d.Previous }) {
		return
	}
	order := xslices.Filter(l.ReceiversFirst(), func(name string) bool { return l.deployment(name).Previous })
	if len(order) == 1 {
		l.advise(likely, Releases, "a rollback", "0s burst for 0.2s; 0.15s roll-back")
	}
	l.advise(likely, Releases, "a rollback", "0s roll-back")
	l.advise(rare, Releases, "a rollback, and the next rollout", "0s roll-back; 60s roll-forward")
	if len(order) > 1 {
		l.advise(rare, Releases, "a rollback that begins with the receivers", "0s roll-back %s", strings.Join(order, ", "))
		slices.Reverse(order)
		l.advise(rare, Releases, "a rollout that begins with the senders", "0s roll-forward %s", strings.Join(order, ", "))
	}
}

// mixedReleases keeps both releases in one service until its group has settled.
func (l *lister) mixedReleases() {
	d := l.deployment(l.of.Name)
	if !d.Previous {
		return
	}
	l.require(rare, Releases, "a kill during a rollout", "0s roll-forward; 3s kill {A} for 1s")
	if !d.Recreate && len(l.of.Machines) > 1 {
		l.require(likely, Releases, "a rollout pauses halfway", "0s roll-halfway %s; %v roll-forward", l.of.Name, l.of.beyondSession())
		l.advise(rare, Releases, "a rollout is undone halfway", "0s roll-halfway %s; %v roll-back", l.of.Name, l.of.beyondSession())
	}
}

// liveness has troubles that no restart cures. An outage lasts only as long as the probe needs, so a watchdog with more patience passes.
func (l *lister) liveness() {
	notices := l.deployment(l.of.Name).Liveness
	if notices == 0 {
		return
	}
	const name, watch = "its liveness probe ", "; 0s watch-liveness %[1]s for %[2]v"
	outage := min(notices, longestTimeout) + 2*clock.Second
	if len(l.of.Groups) > 0 {
		l.advise(likely, Probes, name+"during a long rebalance", "0s kill {A} for 1s"+watch, l.of.Name, l.of.beyondSession())
		l.advise(rare, Probes, name+"during a burst", "0s burst for 1s"+watch, l.of.Name, outage)
	}
	for _, p := range l.peers() {
		l.advise(likely, Probes, name+"while "+p.Name+" is away", "0s cut {all} | %[3]s for %[2]v"+watch, l.of.Name, outage, p.Name)
	}
	l.advise(rare, Probes, name+"while all brokers are away", "0s cut {all} | %[3]s for %[2]v"+watch, l.of.Name, outage, strings.Join(l.brokers(), ", "))
}
