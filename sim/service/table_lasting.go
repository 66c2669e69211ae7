package service

import (
	"fmt"
	"slices"

	"trial/clock"
	"trial/faults"
)

// ForGood is the duration of a fault that stays. It outlasts every timeout of a client, so a brief round ends such a fault as soon as
// the services have shown that they work under it.
const ForGood = 90 * clock.Minute

// absences are the ways in which a broker stays away. A dead one refuses connections, a frozen one accepts them and never responds, and
// one that is cut off lets them time out.
var absences = []struct{ name, fault string }{{"dead", "kill %s"}, {"frozen", "pause %s"}, {"cut off", "cut %s | rest, clients"}}

// brokersStayAway has each role of a broker with each absence. The short list has each role as dead, and one broker as
// silent, because most clients have one path for a refused connection and another for a timeout.
func (l *lister) brokersStayAway() {
	if !l.losesBrokers() {
		return
	}
	var dead []string
	role := func(name, broker, silently string, steps ...faults.RequestKind) {
		if !slices.Contains(l.brokers(), broker) {
			return
		}
		for _, a := range absences {
			isLikely := a.name == silently || a.name == "dead" && !slices.Contains(dead, broker)
			l.require(rankIf(isLikely), Lasting, name+" stays "+a.name, "0s %s%s for %v", fmt.Sprintf(a.fault, broker), l.inWork(steps), ForGood)
		}
		dead = append(dead, broker)
	}
	role("the coordinator", l.of.Coordinator, "cut off", faults.SendRequest, faults.FetchRequest)
	role("the transaction coordinator", l.of.TxnCoordinator, "", faults.CommitRequest)
	for i, name := range l.plainBrokers() {
		silently := ""
		if i == 1 && l.of.Coordinator == "" {
			silently = "frozen"
		}
		if i > 0 { // one dead leader is enough
			dead = append(dead, name)
		}
		role("the leader "+name, name, silently, faults.SendRequest, faults.FetchRequest)
	}
	// All replicas restart, because one that keeps running would do the work of the others.
	for i, a := range absences {
		l.require(rankIf(i == 0), Lasting, "a start while the first bootstrap broker stays "+a.name,
			"0s stop {all} for 15s; 1s %s for %v", fmt.Sprintf(a.fault, l.brokers()[0]), ForGood)
	}
}

// losesBrokers reports whether the service has those rows.
func (l *lister) losesBrokers() bool { return l.Brokers >= 3 && len(l.of.Requests) > 0 }

// hasLasting reports whether the list can have a fault that stays. That takes the place of a shorter one in the short list.
func (l *lister) hasLasting(fault string) bool {
	return l.allows(l.of.roundOf(fmt.Sprintf("0s %s for %v", fault, ForGood), 0)[0])
}

// inWork returns the moment of the first of some steps that the service has, at which the replica {A} has a record in work.
func (l *lister) inWork(steps []faults.RequestKind) string {
	i := slices.IndexFunc(steps, l.of.has)
	switch {
	case i < 0:
		return ""
	case steps[i] == faults.FetchRequest:
		return " after fetch of {A}"
	}
	return fmt.Sprintf(" before %s of {A}", steps[i])
}

// losesReplica reports whether the short list has a replica that stays dead.
func (l *lister) losesReplica() bool {
	return l.TakesOver(l.of.Machines[0], faults.Kill) && l.hasLasting("kill {A}")
}

func (l *lister) replicaStaysAway() {
	moment := "after fetch"
	if l.of.Transactional { // its open transaction holds back the readers
		moment = "before commit"
	}
	if l.TakesOver(l.of.Machines[0], faults.Kill) {
		l.require(likely, Lasting, "a replica stays dead", "0s kill {A} %s for %v", moment, ForGood)
		l.require(rare, Lasting, "a replica stays stopped", "0s stop {A} for %v", ForGood)
	}
	if l.TakesOver(l.of.Machines[0], faults.Pause) {
		l.require(rare, Lasting, "a replica stays frozen", "0s pause {A} %s for %v", moment, ForGood)
	}
}

// TakesOver reports whether other replicas must do the work of a machine that a fault keeps away. A group must move its partitions, and
// nothing else may be tied to the machine: no volume, no caller, and no connection that keeps its locks in a database.
func (m *Map) TakesOver(machine string, action faults.Action) bool {
	for _, s := range m.Services {
		if !slices.Contains(s.Machines, machine) {
			continue
		}
		isCalled := slices.ContainsFunc(m.Services, func(caller Service) bool {
			return slices.ContainsFunc(caller.Peers, func(p Peer) bool { return slices.Contains(s.Machines, p.Name) })
		})
		freesLocks := action == faults.Kill || action == faults.Stop || !slices.ContainsFunc(s.Peers, func(p Peer) bool { return !p.Refuses })
		return len(s.Machines) > 1 && s.SharesGroups && len(s.Volumes) == 0 && !isCalled && freesLocks
	}
	return false
}

// Stays reports whether a fault lasts until the services have shown that they work under it.
func Stays(f faults.Fault) bool { return !IsEvent(f) && f.For >= ForGood }
