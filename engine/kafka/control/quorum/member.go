package quorum

import (
	"errors"
	"fmt"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/peer"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/engine/timers"
)

// TopicID is the well-known id of the metadata topic (Uuid.METADATA_TOPIC_ID).
var TopicID = [16]byte{15: 1}

// TopicName is the name of the metadata topic.
const TopicName = "__cluster_metadata"

// Role is the current role of a member.
type Role uint8

// The roles (KRaft's states). An observer is always unattached or a follower.
const (
	Unattached Role = iota
	Follower
	Prospective
	Candidate
	Leader
	Resigned
)

func (r Role) String() string {
	return [...]string{"unattached", "follower", "prospective", "candidate", "leader", "resigned"}[r]
}

// Member is the part of one node that takes part in the metadata quorum.
type Member struct {
	// OnChange is called when the role, the epoch or the known leader has changed.
	OnChange func()
	// OnCommit is called when the high watermark has moved, or when more of the committed log
	// has become readable.
	OnCommit func()
	// Restore loads the newest valid snapshot that ends at start or later. It returns the end
	// of the snapshot and the epoch of its last record; everything in it is committed. An end
	// of 0 means that there is no snapshot and the log begins at 0.
	Restore func(start int64, done func(end int64, epoch int32, err error))
	// OnFatal is called once, when the disk of the quorum has failed. The node must stop.
	OnFatal func(err error)

	h            engine.Host
	cfg          Config
	log          *plog.Log
	store        store
	rng          *engine.Stream
	conns        []*peer.Conn // connections to other nodes, opened when first needed
	me           voter
	staticVoters voterSet // controller.quorum.voters; used while the log names no voters
	history      voterHistory

	running    bool
	role       Role
	epoch      int32
	leader     int32  // -1: unknown
	leaderAddr string // address of the leader, if that is another node
	vote       ReplicaKey
	term       uint64 // counts changes of role and epoch; a completion with an old term is ignored
	hw         int64
	knowsHW    bool // hw has reached that of a leader

	storedState election // the quorum-state file as Start read it
	stateFound  bool

	snaps    []Snapshot   // complete snapshots in the directory of the log, ascending
	cleaning engine.Timer // periodic check of the size and age of the log and its snapshots

	timer        engine.Timer  // the role's main timeout
	durable      []waiter      // functions to run once the election state is durable
	pendingVotes []pendingVote // granted votes that are not yet durable

	appending int  // number of appends in progress
	syncing   bool // a sync or a truncation is in progress
	failed    bool // the volume failed
	ended     bool // the member was stopped by Stop

	ballot    ballot
	fetches   fetchMemory
	following following
	leading   leadership
	resigning resigning
	meters    meters
}

// waiter is a function that runs once the election state of its term is durable.
type waiter struct {
	term uint64
	run  func()
}

// New returns a member that uses this log. It does nothing before Start.
func New(h engine.Host, cfg Config, log *plog.Log) *Member {
	cfg = cfg.normal()
	m := &Member{h: h, cfg: cfg, log: log, rng: h.Stream("quorum"), leader: -1, vote: noReplica}
	m.me = voter{ReplicaKey{cfg.NodeID, cfg.DirectoryID}, listenerAt(cfg.Addr), ownLevels}
	if !cfg.dynamic() {
		m.staticVoters = cfg.configured()
	}
	m.OnChange, m.OnCommit, m.OnFatal = func() {}, func() {}, func(error) {}
	m.timer.Class, m.timer.Fire = timers.Election, m.onTimeout
	m.following.retry.Class, m.following.retry.Fire = timers.QuorumRetry, m.continueFetching
	m.ballot.retry.Class, m.ballot.retry.Fire = timers.QuorumRetry, m.askVotes
	m.resigning.retry.Class, m.resigning.retry.Fire = timers.QuorumRetry, m.sendEndRequests
	m.leading.beginTimer.Class, m.leading.beginTimer.Fire = timers.BeginQuorumEpoch, m.onBeginTimer
	m.leading.checkQuorumTimer.Class, m.leading.checkQuorumTimer.Fire = timers.CheckQuorum, m.onCheckQuorum
	m.timer.Parks, m.leading.beginTimer.Parks, m.leading.checkQuorumTimer.Parks = true, true, true
	m.leading.resignTimer.Class, m.leading.resignTimer.Fire = timers.Deferred, m.resignIfRemoved
	m.following.updateTimer.Class, m.following.updateTimer.Fire = timers.VoterChange, m.onVoterUpdateTimer
	m.cleaning.Class, m.cleaning.Fire = timers.MetadataCleaning, m.clean
	m.store = store{h: h, vol: cfg.Volume, dir: cfg.Dir, self: m.me.ReplicaKey, fatal: m.fatal, onDurable: m.onDurable, applied: func() int64 { return min(m.hw, m.log.Synced()) },
		quorum: func() (voterSet, int16) { return m.voters(), m.level() }}
	return m
}

// Start reads the quorum state, opens the log and enters the role that follows from them.
func (m *Member) Start() {
	m.log.OnOffline(func(err error) {
		if errors.Is(err, plog.ErrDamaged) && m.voters().only(m.me.ReplicaKey) {
			err = fmt.Errorf("%w; no other controller has these metadata: restore the directory from a copy", err)
		}
		m.fatal(err)
	})
	steps := []func(done func(err error)){
		func(done func(error)) {
			m.store.load(func(e election, found bool, err error) {
				m.storedState, m.stateFound = e, found
				done(err)
			})
		},
		m.listSnapshots,
		m.openLog,
		m.log.Sync, // after a crash the page cache may hold records that were never synced: sync before they count as replicated
		m.format,
		m.restore,
		m.readHistory,
	}
	var next func(err error)
	next = func(err error) {
		switch {
		case m.ended:
		case err != nil:
			m.fatal(err)
		case len(steps) > 0:
			step := steps[0]
			steps = steps[1:]
			step(next)
		default:
			m.onLoaded(m.storedState, m.stateFound)
		}
	}
	next(nil)
}

// openLog opens the log. A voter must be sure that a power failure does not lose what it has
// read, even if an earlier sync failed and that could not be recorded. So the log rewrites its
// data (Rewrite). A voter that has lost committed records fetches them from the other voters,
// see lacksCommittedRecords. A single voter cannot do that: it must not start with less than
// what was committed.
func (m *Member) openLog(done func(err error)) {
	k := plog.Known{Rewrite: true}
	alone := m.staticVoters.only(m.me.ReplicaKey) || len(m.store.votersInFile) == 1 && m.store.votersInFile[0] == m.cfg.NodeID
	if n := len(m.snaps); alone && (n == 0 || m.snaps[n-1].End < m.store.appliedInFile) {
		k.Durable = m.store.appliedInFile
	}
	m.log.Open(k, done)
}

// lacksCommittedRecords reports whether the log lacks committed records that it once had. The
// node must not be elected until it has fetched them again.
func (m *Member) lacksCommittedRecords() bool { return m.log.End() < m.store.appliedInFile }

// restore loads a snapshot if the log does not begin at 0. A log that ends below the end of the
// snapshot is emptied and restarts there (KafkaRaftLog.truncateToLatestSnapshot).
func (m *Member) restore(begin func(err error)) {
	if len(m.snaps) == 0 && m.log.Start() == 0 {
		begin(nil)
		return
	}
	m.Restore(m.log.Start(), func(end int64, epoch int32, err error) {
		if err != nil {
			begin(err)
			return
		}
		m.loadHistory(SnapshotID{end, epoch}, func(err error) {
			if err != nil {
				begin(err)
				return
			}
			m.beginAt(end, epoch, begin)
		})
	})
}

func (m *Member) beginAt(end int64, epoch int32, begin func(err error)) {
	m.hw = end
	last, ok := m.log.LastEpoch()
	if end > 0 && (m.log.End() < end || ok && last < epoch) {
		m.restartLog(end, epoch, begin)
		return
	}
	if !ok && end > 0 {
		m.log.AssignEpoch(epoch, end) // the log is empty: its last epoch is that of the snapshot
	}
	begin(nil)
}

func (m *Member) onLoaded(e election, found bool) {
	m.running = true
	m.deleteOldSnapshots() // a power failure may have come before their deletion
	if last, ok := m.log.LastEpoch(); ok && last > e.Epoch {
		e = election{Epoch: last, Leader: -1, Vote: noReplica}
	}
	if m.h.Observed() {
		opened := view.QuorumOpened{Dir: m.me.Dir, Start: m.log.FirstSegment(), End: m.log.End(), Epoch: e.Epoch, Vote: e.Vote.ID, Batches: m.log.Batches()}
		if n := len(m.history.sets); n > 0 {
			opened.VotersAt = m.history.sets[n-1].at
			for _, v := range m.history.sets[n-1].value {
				opened.Voters = append(opened.Voters, view.Voter(v.ReplicaKey))
			}
		}
		m.h.Emit(opened)
		m.h.Emit(view.QuorumSynced{End: m.log.Synced()})
	}
	m.h.SetTimer(&m.cleaning, m.h.Now().Add(cleanInterval))
	fresh := !found && m.log.Next() == 0
	self, set := m.me.ReplicaKey, m.voters()
	m.epoch, m.vote = e.Epoch, e.Vote
	at := m.addrOf(e.Leader)
	switch {
	case set.only(self):
		m.becomeCandidate()
	case e.Leader == self.ID:
		m.becomeResigned(nil, func() {})
	case e.Vote.matches(self) && e.Leader < 0 && m.canBecomeCandidate() && !m.lacksCommittedRecords(): // voters would repeat the votes that they gave its longer log
		m.transition(Candidate, e.Epoch, -1, self)
		m.startElection()
	case e.Leader >= 0 && at != "":
		m.becomeFollower(e.Epoch, e.Leader, at)
	case fresh && len(set) > 0 && set[0].matches(self):
		m.becomeProspective()
	default:
		m.becomeUnattached(e.Epoch, e.Leader, e.Vote)
	}
}

// Role is the current role.
func (m *Member) Role() Role { return m.role }

// Epoch is the current epoch of the quorum.
func (m *Member) Epoch() int32 { return m.epoch }

// Leader is the leader of the current epoch; -1 if it is unknown or has resigned.
func (m *Member) Leader() int32 {
	if m.role == Leader || m.role == Follower && !m.following.leaderResigned {
		return m.leader
	}
	return -1
}

// HW is the high watermark: every record below it is committed.
func (m *Member) HW() int64 { return m.hw }

// KnowsHW reports whether the high watermark has reached that of a leader since the start.
func (m *Member) KnowsHW() bool { return m.knowsHW }

// fatal stops the member: a node must not continue with a volume that has failed.
func (m *Member) fatal(err error) {
	if m.failed {
		return
	}
	m.failed, m.running = true, false
	m.h.Logf(engine.Error, "metadata quorum: %v", err)
	m.OnFatal(err)
}

// transition sets role, epoch, leader and vote. It stops the timers and the snapshot download of
// the old role, and saves the election state.
func (m *Member) transition(r Role, epoch, leader int32, vote ReplicaKey) {
	wasLeader := m.role == Leader
	m.role, m.epoch, m.leader, m.vote = r, epoch, leader, vote
	m.term++
	m.durable = m.durable[:0]
	m.h.StopTimer(&m.timer)
	m.timer.Class = timers.Election
	m.h.StopTimer(&m.following.retry)
	m.h.StopTimer(&m.ballot.retry)
	m.h.StopTimer(&m.resigning.retry)
	m.h.StopTimer(&m.following.updateTimer)
	m.following.leaderResigned, m.following.fetched, m.following.inFlight, m.following.failures = false, false, false, 0
	m.stopDownload()
	if wasLeader && r != Leader {
		m.endLeadership()
	}
	m.store.save(election{Epoch: epoch, Leader: leader, Vote: vote})
	m.sendVoteResponses()
	if m.h.Observed() {
		m.h.Emit(view.QuorumRole{Role: r.String(), Epoch: epoch, Leader: leader, Vote: vote.ID})
	}
	m.h.Logf(engine.Info, "metadata quorum: %s in epoch %d, leader %d", r, epoch, leader)
	m.OnChange()
}

// whenDurable runs f once the current election state is durable, unless role or epoch have
// changed by then.
func (m *Member) whenDurable(f func()) {
	if m.store.isDurable() {
		f()
		return
	}
	m.durable = append(m.durable, waiter{m.term, f})
}

func (m *Member) onDurable() {
	if !m.store.isDurable() || m.failed {
		return
	}
	m.sendVoteResponses()
	ready := m.durable
	m.durable = nil
	for _, w := range ready {
		if w.term == m.term {
			w.run()
		}
	}
}

// becomeUnattached enters the unattached role: the epoch has no known leader.
func (m *Member) becomeUnattached(epoch, leader int32, vote ReplicaKey) {
	m.transition(Unattached, epoch, leader, vote)
	if m.canBecomeCandidate() {
		m.armElection()
	}
	if m.mustFindLeader() {
		m.whenDurable(m.continueFetching)
	}
}

// armFetchTimeout sets the time after which a follower of the leader starts an election.
func (m *Member) armFetchTimeout() {
	m.timer.Class = timers.QuorumFetchTimeout
	m.h.SetTimer(&m.timer, m.h.Now().Add(m.cfg.FetchTimeout))
}

// armElection sets the role's timeout to a random election timeout.
func (m *Member) armElection() {
	t := int64(m.cfg.ElectionTimeout)
	m.h.SetTimer(&m.timer, m.h.Now().Add(clock.Duration(t+m.rng.N(t))))
}

// onTimeout runs when the main timeout of the role has expired.
func (m *Member) onTimeout() {
	switch {
	case m.role == Resigned:
		m.becomeUnattached(m.epoch+1, -1, noReplica)
	case m.canBecomeCandidate():
		m.becomeProspective()
	default:
		m.becomeUnattached(m.epoch, -1, m.vote)
	}
}

// maybeTransition processes the epoch and the leader that another node has sent, with the leader's
// address if the message has one. It reports whether this node changed its role or epoch.
func (m *Member) maybeTransition(epoch, leader int32, addr string) bool {
	if addr == "" {
		addr = m.addrOf(leader)
	}
	if leader == m.cfg.NodeID || addr == "" {
		leader = -1
	}
	switch {
	case epoch < m.epoch:
		return false
	case epoch > m.epoch && leader >= 0:
		m.becomeFollower(epoch, leader, addr)
		return true
	case epoch > m.epoch:
		m.becomeUnattached(epoch, -1, noReplica)
		return true
	case leader >= 0 && (m.role == Unattached || m.role == Prospective || m.role == Candidate):
		if m.leader >= 0 && m.leader != leader {
			m.h.Logf(engine.Error, "metadata quorum: two leaders %d and %d in epoch %d", m.leader, leader, epoch)
			return false
		}
		m.becomeFollower(epoch, leader, addr)
		return true
	}
	return false
}

// sync makes the log durable. It repeats until all records are synced.
func (m *Member) sync() {
	if m.syncing || m.failed || m.log.Synced() >= m.log.End() {
		return
	}
	m.syncing = true
	m.log.Sync(func(err error) {
		m.syncing = false
		if m.failed {
			return
		}
		if err != nil {
			m.fatal(err)
			return
		}
		if m.h.Observed() {
			m.h.Emit(view.QuorumSynced{End: m.log.Synced()})
		}
		m.onLogIdle()
	})
}

// onLogIdle continues after a sync or a truncation.
func (m *Member) onLogIdle() {
	if m.role == Leader {
		m.updateHW()
		m.sync()
		return
	}
	m.continueFetching()
}

// raiseHW raises the high watermark; it never lowers it.
func (m *Member) raiseHW(to int64, start int64) {
	if !m.knowsHW && to > m.hw && to <= m.log.End() { // a new leader has an old high watermark until it commits in its epoch
		epoch, _ := m.log.EpochAt(to - 1)
		m.knowsHW = epoch == m.epoch
	}
	if to = min(to, m.log.End()); to <= m.hw {
		return
	}
	from := m.hw
	m.hw = to
	if m.h.Observed() {
		m.h.Emit(view.QuorumHW{Epoch: m.epoch, From: from, To: to, Leader: m.role == Leader, EpochStart: start})
	}
	m.OnCommit()
}
