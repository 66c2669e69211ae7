package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// The table of situations. Each function has rows for one service, or for all together. A row stays required although a library
// fails in it: package known excuses the symptom of that library.
var (
	serviceRows = []func(*lister){
		(*lister).cluster, (*lister).ends, (*lister).pairs, (*lister).peersRefuse, (*lister).brokersRefuse, (*lister).volumesRefuse,
		(*lister).requestsFail, (*lister).permissions, (*lister).memory,
		(*lister).peersFail, (*lister).linksFail, (*lister).weakAcks,
		(*lister).uncleanElections, (*lister).sequences, (*lister).backlog, (*lister).operations,
		(*lister).endingLoads, (*lister).stalledLoads, (*lister).restores, (*lister).logs,
		(*lister).longTimes, (*lister).wrongClocks,
		(*lister).mixedReleases, (*lister).liveness, (*lister).ownLines,
		(*lister).brokersStayAway, (*lister).replicaStaysAway, (*lister).heldRecoveries, (*lister).lonelyStops, (*lister).shapes,
		(*lister).singleRecords, (*lister).newTopics, (*lister).repeatedTimeouts, (*lister).uncommittedWork, (*lister).slowBacklog,
		(*lister).handovers, (*lister).firstCommits,
	}
	sharedRows = []func(*lister){(*lister).rollouts, (*lister).brokersFail, (*lister).loads, (*lister).longLives, (*lister).calendar, (*lister).inputs, (*lister).oddInput}
)

// ends ends or pauses a replica before each step, and before it gets the response.
func (l *lister) ends() {
	keeps := len(l.of.Volumes) > 0
	for _, m := range l.steps() {
		for _, m.When = range []faults.Moment{faults.After, faults.Before} {
			fetch, commit, after := m.Kind == faults.FetchRequest, m.Kind == faults.CommitRequest, m.When == faults.After
			kill := first
			if fetch || m.Skip > 0 { // the moment before a later call is nearly that after the previous one
				kill = rankIf(after)
			}
			if fetch && l.losesReplica() && !l.of.Transactional { // that replica dies at this moment
				kill = rare
			}
			kill = kill.atIf(m == afterCommit, killAfterCommit).atIf(m == beforeSend, killBeforeSend).atIf(m == beforeCommit, killBeforeCommit)
			l.requireAt(kill.atIf(after && m.Peer != "" && m.Skip == 0, killAfterCall), Ends, "kill", m, "kill {A} %v for 1s")
			l.requireAt(rankIf(after && fetch), Ends, "clean stop", m, "stop {A} %v for 1s")
			l.requireAt(rankIf(after && keeps && !fetch && m.Skip == 0 || m.Kind == faults.SyncRequest), Ends, "power failure", m, "power {A} %v for 2s")
			l.requireAt(rankIf(!after && !fetch && m.Skip == 0).atIf(commit, pauseBeforeCommit), Ends, "pause beyond the session", m, "pause {A} %v for "+l.of.beyondSession().String())
			if !after && m.Skip > 0 { // the other replicas overtake an open transaction
				l.requireAt(rankIf(m.Skip < 4).atIf(m.Kind == faults.CallRequest, shortPauseBeforeCall), Ends, "short pause", m, "pause {A} %v for 4s")
			}
			if !after && commit && l.of.TransactionMs > 0 {
				l.requireAt(likely, Ends, "pause beyond the transaction timeout", m, "pause {A} %v for "+beyond(clock.Ms(l.of.TransactionMs)+expiryCheck).String())
			}
		}
	}
	l.require(rankIf(len(l.of.Groups) == 0 || len(l.of.Machines) == 1), Ends, "clean stop", "1s stop {A} for 1s")
	l.require(rare, Ends, "kill", "1s kill {A} for 3s")
	l.require(rankIf(keeps), Ends, "power failure", "2s power {A} for 3s")
	l.require(likely, Ends, "one thread stalls", "0s stall {A} for 12s")
}

// pairs takes an output away for longer than the interval of automatic commits, and then ends the same replica.
func (l *lister) pairs() {
	const heldRecords = "0s hold produce from {A} for 7s"
	for i, o := range l.outages() {
		kill := first
		isBroker := i == 0 && len(l.of.Leaders) > 0
		if !o.main || isBroker && l.allows(l.of.roundOf(heldRecords, 0)[0]) { // held records show more than a cut to a broker
			kill = rare
		}
		l.require(kill.at(o.withKill), Pairs, o.name+", and then the replica is killed", "%s for 9s; 6.5s kill {A} for 1s", o.fault)
		l.require(rankIf(o.main), Pairs, o.name+", and then the replica is stopped", "%s for 45s; 6.5s stop {A} for 1s", o.fault)
		l.require(rankIf(kill != rare), Pairs, o.name+", and then the partitions move", "%s for 14s; 6.5s stop {B} for 1s", o.fault)
		if l.of.CommitsSeldom {
			commit := max(clock.Minute, l.of.Pace.turn(true))
			l.require(rankIf(o.main).atIf(o.withKill == killWhilePeerRefuses, o.withKill), Pairs, o.name+" for a minute, and then the replica is killed",
				"%s for %v; %v kill {A} for 1s", o.fault, commit+5*clock.Second, commit+2*clock.Second)
		}
	}
	if l.of.has(faults.SendRequest) {
		// A cut may also take the input away, if that has the same leader. The reset drops the records that are held.
		l.require(first.at(killWhileRecordsAreHeld), Pairs, "its records do not arrive, and then the replica is killed", heldRecords+"; 6.5s reset {A} | rest; 6.5s kill {A} for 1s")
		// A listener may commit all that was received when its partitions are revoked.
		l.require(rankIf(len(l.of.Groups) > 0), Pairs, "its records do not arrive during a rebalance, and then the replica is killed",
			"0s hold produce from {A} for 9s; 1s stop {B} for 1s; 8.5s reset {A} | rest; 8.5s kill {A} for 1s")
		l.require(rare, Pairs, "brokers refuse records, and then the replica is killed", "0s refuse produce at rest with any for 8s; 6.5s kill {A} for 1s")
	}
	for _, p := range l.of.Peers {
		if p.Refuses { // any replica may have that call
			l.require(first, Pairs, p.Name+" refuses one call, and then the replicas are killed", "0s refuse one-call at %s with 503 for 8s; 6.5s kill {all} for 1s", p.Name)
		}
	}
}

func (l *lister) peersRefuse() {
	for _, p := range l.of.Peers {
		if !p.Refuses {
			continue
		}
		for _, status := range []int{503, 429, 500} {
			name := fmt.Sprint(p.Name, " responds with ", status)
			l.require(first.atIf(status == 429, tooManyRequests), Refusals, name, "0s refuse call at %s with %d for 3s", p.Name, status)
			l.require(rankIf(status == 500), Refusals, name+" after the effect", "0s refuse call-answer at %s with %d for 3s", p.Name, status)
			l.outlast(rankIf(status == 503), Refusals, name+" for minutes", fmt.Sprintf("refuse call at %s with %d", p.Name, status), l.of.beyondRetries())
		}
		l.require(likely, Refusals, p.Name+" refuses one call and its retries", "0s refuse one-call at %s with 503 for 5s", p.Name)
		l.advise(rare, PeerFails, p.Name+" never responds to a call", "0s refuse one-call at %s with %s for 2s", p.Name, NoResponse)
	}
}

// volumesRefuse has no power failure after a failed sync: Linux has dropped the pages then, and even databases do not survive that.
func (l *lister) volumesRefuse() {
	if l.of.WritesFiles {
		l.require(likely.at(volumeFull), Refusals, "its volume is full", "0s fulldisk {A} for 8s")
		l.require(likely, Refusals, "a write to its volume fails", "0s failappend {A} for 8s")
		l.require(rare, Pairs, "its volume is full, and then the replica is killed", "0s fulldisk {A} for 7s; 6.5s kill {A} for 1s")
	}
	if l.of.has(faults.SyncRequest) {
		l.require(likely, Refusals, "a sync of its volume fails", "0s failsync {A} for 8s")
		l.require(rare, PeerFails, "its volume is slow", "0s slowsync {A} by 2s for 8s")
	}
}

func (l *lister) peersFail() {
	if l.of.Transactions > 0 {
		l.require(first, PeerFails, "transactions have an unknown outcome", "0s reset {all} | rest; 1s reset {all} | rest")
	}
	for _, p := range l.peers() {
		l.require(likely.at(peerResponsesLost), PeerFails, "responses of "+p.Name+" are lost", "0s clog %[1]s > {A} for 2s; 1.9s reset {A} | %[1]s", p.Name)
		l.require(likely, PeerFails, p.Name+" is slower than a timeout", "0s clog %s > {A} for 35s", p.Name)
		l.require(rare, PeerFails, p.Name+" is slow", "0s slow {A} | %s by 0.4s for 6s", p.Name)
		l.require(likely, PeerFails, p.Name+" is away briefly", "0s cut {A} | %s for 12s", p.Name)
		l.outlast(likely, PeerFails, p.Name+" is away for minutes", "cut {A} | "+p.Name, l.of.beyondRetries())
		for _, m := range p.steps()[1:] {
			m.When = faults.Before
			l.requireAt(likely, PeerFails, "the connection breaks", m, "reset {A} | "+p.Name+" %v")
		}
		if slices.Contains(l.Dependencies, p.Name) {
			l.require(first.at(peerKilled), PeerFails, p.Name+" is killed", "0s kill %s for 5s", p.Name)
			l.require(likely, PeerFails, p.Name+" loses power", "2s power %s for 2s", p.Name)
			l.require(likely, PeerFails, p.Name+" restarts", "0s stop %s for 3s", p.Name)
			l.require(likely, PeerFails, p.Name+" is down for a minute", "0s kill %s for 70s", p.Name)
		}
	}
}

func (l *lister) linksFail() {
	if len(l.of.Requests) == 0 {
		return
	}
	session := l.of.beyondSession()
	for _, class := range l.classes(decisive, frequent) {
		l.responsesAreLost(class)
		l.require(rare, PeerFails, class+" is held briefly", "0s hold %s from {A} for 6s", class)
		l.require(rare, PeerFails, class+" is held beyond the session", "0s hold %s from {A} for %v", class, session)
	}
	l.vary(likely, PeerFails, "all brokers are away beyond the session", "0s cut {A} | rest for "+session.String())
	l.require(rare, PeerFails, "all brokers are away briefly", "0s cut {A} | rest for 12s")
	l.require(rare, PeerFails, "all brokers are slow", "0s slow {A} | rest by 0.4s for 6s")
	if c := l.of.Coordinator; c != "" {
		l.require(rankIf(!l.losesBrokers() || !l.hasLasting("kill "+c)), PeerFails, "the coordinator is killed", "0s kill %s for 12s", c)
		l.require(rare, PeerFails, "the coordinator is away beyond the session", "0s cut {A} | %s for %v", c, session)
	}
	// Some partitions fall behind the others. A service that also writes to that broker stops as a whole.
	if others := l.plainBrokers(); len(others) > 0 && len(l.of.Reads) > 0 {
		l.require(rankIf(len(l.of.Leaders) == 0).at(brokerAway), PeerFails, "one broker is away for minutes", "0s cut {all} | %s for %v", others[0], beyond(3*clock.Minute))
	}
	delivery := beyond(clock.Ms(l.of.DeliveryMs))
	if len(l.of.Leaders) > 0 {
		l.outlast(likely, PeerFails, "its records do not arrive within the delivery timeout", "hold produce from {A}", delivery)
	}
	for i, name := range l.of.leaders() {
		l.outlast(rare, PeerFails, name+" is away beyond the delivery timeout", "cut {A} | "+name, delivery)
		if l.Brokers >= 3 { // it takes records that no other replica gets, until it is replaced
			l.require(rankIf(i == 0 && len(l.of.WeakAcks) > 0), PeerFails, name+" is cut off from the other brokers", "0s cut %s | rest for 15s", name)
		}
	}
}

// responsesAreLost leaves the outcome of requests unknown. A producer may take an error for its retry as proof that nothing was
// written, so the short list adds such an error where that is possible.
func (l *lister) responsesAreLost(class string) {
	refusal := "5.8s refuse one-produce from {A} with NOT_LEADER_OR_FOLLOWER for " + l.of.requestWait().String()
	name, lost := "responses to "+class+" are lost", "0s hold "+class+"-answer from rest for 6s; 5.9s reset {all} | rest"
	refuses := class == "produce" && l.allows(l.of.roundOf(refusal, 0)[0])
	l.require(rankIf(slices.Contains(decisive, class) && !refuses).atIf(class == "offset-commit", commitResponsesLost), PeerFails, name, "%s", lost)
	if refuses {
		l.require(likely, PeerFails, name+", and a retry is refused", "%s; %s", lost, refusal)
	}
}

func (l *lister) brokersFail() {
	for _, t := range l.Topics {
		leader := "leader of " + plan.PartitionName(t.Name, int32(l.Pick(t.Partitions)))
		l.require(rare, PeerFails, "a leader of "+t.Name+" is killed", "0s kill %s for 12s", leader)
		l.require(rare, PeerFails, "a leader of "+t.Name+" restarts", "0s stop %s for 3s", leader)
		l.require(rare, PeerFails, "a leader of "+t.Name+" is paused", "0s pause %s for 14s", leader)
	}
	var restarts []string
	for k, name := range l.brokers() {
		l.require(rare, PeerFails, name+" is killed briefly", "0s kill %s for 2s", name)
		restarts = append(restarts, fmt.Sprintf("%ds stop %s for 1s", 20*k, name)) // each waits for its old session, and then catches up
	}
	l.require(likely, PeerFails, "all brokers are killed", "0s kill %s for 2s", strings.Join(l.brokers(), ", "))
	l.advise(rare, PeerFails, "all brokers are down for a minute", "0s kill %s for 70s", strings.Join(l.brokers(), ", "))
	l.require(rare, Sequences, "a rolling restart of brokers", "%s", strings.Join(restarts[:min(len(restarts), 3)], "; "))
}

// uncleanElections shortens a log below the position of its consumers, and fills it again while they are paused. The silence lets
// them read all records that Kafka then loses.
func (l *lister) uncleanElections() {
	if !slices.ContainsFunc(l.Topics, func(t Topic) bool { return t.Unclean && slices.Contains(l.of.Reads, t.Name) }) {
		return
	}
	at := func(seconds int64) clock.Duration { return beyond(l.ReplicaLag*3/2) + clock.Ms(1000*seconds) } // after the ISR has shrunk
	for _, name := range l.plainBrokers() {
		l.require(likely, Sequences, "an unclean election replaces "+name+" while the replicas are paused",
			"0s hold replication-answer from %[1]s for %[2]v; %[3]v silence for 5s; %[4]v pause {all} for 30s; %[4]v kill %[1]s for 35s; %[5]v burst for 1s",
			name, at(25), at(0), at(4), at(24))
	}
}

func (l *lister) sequences() {
	session := l.of.beyondSession()
	l.require(rare, Sequences, "a rolling restart", "0s stop {A} for 1s; 3s stop {B} for 1s")
	l.require(rare, Sequences, "each replica is killed", "0s kill {A} for 1s; 3s kill {B} for 1s")
	l.require(rare, Sequences, "a kill during the start after a stop", "0s stop {A} for 0.5s; 4s kill {A} for 1s")
	l.require(rare, Sequences, "all replicas lose power", "2s power {all} for 2s")
	l.require(rare, Sequences, "each replica is paused beyond the session", "0s pause {A} for %[1]v; %[2]v pause {B} for %[1]v", session, beyond(beyond(session)))
	if steps := l.steps(); len(steps) > 0 {
		m := steps[0]
		m.When, m.Within = faults.After, session+longWait
		l.require(likely, Sequences, "a kill during the recovery from a kill", "1s kill {A} for 1s; 2.1s kill {A} %v for 1s", m)
	}
	if len(l.of.Requests) > 0 {
		l.require(likely, Sequences, "a start while all brokers are away", "0s kill {A} for 1s; 0.5s cut {A} | rest for 70s")
	}
	for _, p := range l.peers() {
		l.require(rankIf(!p.Refuses), Sequences, "a start while "+p.Name+" is away", "0s stop {A} for 1s; 0.5s cut {A} | %s for 40s", p.Name)
	}
	if l.of.has(faults.JoinRequest) {
		l.require(first.at(partitionsReturn), Sequences, "partitions move away and come back", "0s stop {B} for 4s")
		l.require(likely, Sequences, "a kill during a rebalance", "0s stop {B} for 4s; 0s kill {A} after join for 1s")
	}
}

// backlog lets one replica find many records at once.
func (l *lister) backlog() {
	if len(l.of.Reads) == 0 {
		return
	}
	down := "0s stop {A} for 8s; 0s stop {B} for 20s"
	if len(l.of.Machines) == 1 {
		down = "0s stop {A} for 8s"
	}
	l.require(first.at(backlogAfterDowntime), Load, "a backlog after downtime", "%s; 4s burst for 1.05s", down) // more than two polls of the Java client
	l.require(rare, Load, "a long backlog", "%s; 2s burst for 5s", down)
	l.require(rare, Load, "a backlog of large records", "%s; 0s large-records for 8s", down)
	l.require(rare, Load, "a kill during a burst", "0s burst for 0.2s; 0.15s kill {A} for 1s")
	l.require(rare, Load, "a clean stop during a burst", "0s burst for 0.3s; 0.25s stop {A} for 1s")
	if t := xslices.Find(l.Topics, func(t *Topic) bool { return slices.Contains(l.of.Reads, t.Name) }); t != nil {
		l.require(rare, Load, "a leader moves during a burst", "0s burst for 0.2s; 0.15s stop leader of %s for 3s", plan.PartitionName(t.Name, 0))
	}
	l.require(rare, Load, "a kill during large records", "0s large-records for 4s; 2s kill {A} for 1s")
	for _, o := range l.outages() {
		l.require(rare, Load, o.name+" during a burst", "%s for 12s; 1s burst for 2s", o.fault)
	}
	for _, p := range l.peers() {
		l.require(rare, Load, p.Name+" is slow during a burst", "0s slow {A} | %s by 0.4s for %v; 0s burst for 1s", p.Name, l.of.beyondRetries())
	}
}

func (l *lister) loads() {
	hasLarge := slices.ContainsFunc(l.list, func(x Situation) bool { return x.Likely() && !x.Advisory && x.Round[0].Action == LargeRecords })
	l.require(rankIf(!hasLarge), Load, "large records", "0s large-records for 3s")
	l.require(likely, Load, "a long silence", "0s silence for %v", beyond(idleConnection))
}

func (l *lister) operations() {
	l.require(rankIf(!l.losesReplica()), Operations, "a replica is removed, and added again later", "0s stop {B} for %v", l.of.beyondSession())
	if len(l.of.Groups) > 0 && len(l.of.Machines) > 1 { // other services may rely on the number of their replicas
		l.vary(likely, Operations, "a replica is added", "0s add-replica "+l.of.Name)
	}
	// Clients notice new partitions after minutes, or at a restart. The records of new ones have no committed offset. A framework
	// with a state store refuses to start, because its changelog topic keeps the old partition count.
	switch {
	case len(l.of.Reads) != 1 || slices.ContainsFunc(l.of.Writes, IsChangelog):
	case len(l.of.Groups) == 0: // it may be meant for fixed partitions
		l.advise(rare, Operations, "partitions are added", "0s add-partitions")
	case l.of.has(faults.JoinRequest):
		l.require(likely.at(partitionsAdded), Operations, "partitions are added", "0s add-partitions; 5s stop {all} for 1s")
	}
}

var oddRecords = []faults.Action{RepeatedRecord, MalformedRecord, Tombstone, OversizedRecord}

func (l *lister) oddInput() {
	for _, odd := range oddRecords {
		l.advise(likely, OddInput, string(odd), "0s %s", odd)
	}
}
