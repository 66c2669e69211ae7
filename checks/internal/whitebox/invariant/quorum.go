package invariant

import (
	"slices"

	"trial/checks/bytes"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// quorum is the state of the metadata quorum: the reference log of the metadata, its leaders, votes
// and voters.
type quorum struct {
	logModel
	leaders map[int32]leadership // by leader epoch of the quorum
	latest  int32                // highest key of leaders
	votes   map[ballot]vote
	voters  []voter    // by node index
	sets    []voterSet // batches that set the voters, see addVoterSet
	// lostVotesUpTo is the highest epoch in which a voter that lost its disk may have voted.
	lostVotesUpTo int32
	// split is true once two quorums with different voters may elect partition leaders independently.
	split bool
}

// leadership is the incarnation of a node that leads a quorum epoch.
type leadership struct {
	node        int
	incarnation engine.Incarnation
}

// ballot identifies a vote: a node has one in each quorum epoch.
type ballot struct {
	node  int
	epoch int32
}

// vote is a vote. A candidate stores its vote for itself before it sends vote requests. If its
// process ends before they are sent, the vote may be lost, and the next incarnation may vote again.
type vote struct {
	candidate   int32
	incarnation engine.Incarnation
}

// voter is a node of the quorum, by its own facts.
type voter struct {
	emptied bool // it has lost its disk at some time
	role    string
	since   clock.Instant // when it took its role
	stored  bytes.Election
	epoch   int32
	hw      int64
	dir     [16]byte // id of the log directory with its metadata log
	// voteEpoch and vote are its latest vote for another node. knewLeader: it has known the leader of
	// that epoch since.
	voteEpoch  int32
	vote       int32
	knewLeader bool

	hadDurably []durableEnd
}

func newQuorum() quorum {
	q := quorum{leaders: map[int32]leadership{}, votes: map[ballot]vote{}, lostVotesUpTo: -1}
	q.name = metadataLog
	return q
}

func (q *quorum) voter(n int) *voter {
	for len(q.voters) <= n {
		q.voters = append(q.voters, voter{epoch: -1, voteEpoch: -1, vote: -1})
	}
	return &q.voters[n]
}

func (q *quorum) down(n int) {
	if n < len(q.voters) {
		q.voters[n].role = ""
	}
}

func (c *Checker) onVote(n int, f *view.VoteAnswered) {
	if f.Granted && !f.PreVote {
		c.checkVote(n, f.Epoch, f.Candidate)
	}
}

// checkVote checks W14: a voter has one vote in an epoch, over all its incarnations.
func (c *Checker) checkVote(n int, epoch, candidate int32) {
	c.r.w14.Evaluated++
	key, inc := ballot{n, epoch}, c.nodes[n].incarnation
	was, found := c.meta.votes[key]
	if found && was.candidate != candidate && (was.candidate != c.id(n) || was.incarnation == inc) {
		c.r.w14.Fail(-1, c.now, nil, "n%d voted for n%d and for n%d in quorum epoch %d", c.id(n), was.candidate, candidate, epoch)
	}
	c.meta.votes[key] = vote{candidate, inc}
	if v := c.meta.voter(n); epoch > v.voteEpoch && candidate != c.id(n) {
		v.voteEpoch, v.vote, v.knewLeader = epoch, candidate, false
	}
}

// onRole checks W14: the quorum epoch of a node does not go back.
func (c *Checker) onRole(n int, f *view.QuorumRole) {
	v := c.meta.voter(n)
	c.r.w14.Evaluated++
	if f.Epoch < v.epoch {
		c.r.w14.Fail(-1, c.now, nil, "the quorum epoch of n%d decreased from %d to %d", c.id(n), v.epoch, f.Epoch)
	}
	if v.role != f.Role || v.epoch != f.Epoch {
		v.role, v.epoch, v.since = f.Role, f.Epoch, c.now
	}
	c.meta.rep(n).epoch = f.Epoch // appends may be in progress from now on
	if f.Role == "candidate" {
		c.checkVote(n, f.Epoch, c.id(n))
	}
	if f.Leader >= 0 && f.Epoch >= v.voteEpoch {
		v.knewLeader = true
	}
	if f.Role == "leader" {
		c.checkLeader(n, f.Epoch)
	}
}

// checkLeader checks W14 for a node that leads the quorum: it is the only leader of its epoch, in one
// incarnation, and has everything that earlier epochs committed. Raft does not guarantee this if
// voters lost their disks and elected the leader. In this case the metadata log is untrusted.
func (c *Checker) checkLeader(n int, epoch int32) {
	c.meta.latest = max(c.meta.latest, epoch)
	inc := c.nodes[n].incarnation
	was, found := c.meta.leaders[epoch]
	if !found {
		c.meta.leaders[epoch] = leadership{n, inc}
	}
	r, need := c.meta.rep(n), c.meta.committedBefore(epoch)
	lacksByLoss := r.match < need && (c.meta.lostMetadata() || c.staticMajorityEmptied())
	switch {
	case !found:
	case was != (leadership{n, inc}) && (epoch <= c.meta.lostVotesUpTo || c.staticMajorityEmptied()):
		c.distrustMetadata("n%d leads quorum epoch %d, but n%d has led it before: voters that lost their disks voted twice", c.id(n), epoch, c.id(was.node))
		return
	case was.node != n && lacksByLoss: // the lost records may have changed the voters, so two majorities need not overlap
		c.meta.split = true
	case was.node != n:
		c.r.w14.Fail(-1, c.now, nil, "n%d and n%d both lead quorum epoch %d", c.id(was.node), c.id(n), epoch)
	case was.incarnation != inc:
		c.r.w14.Fail(-1, c.now, nil, "n%d leads quorum epoch %d, but it had led this epoch before its restart", c.id(n), epoch)
	}
	if lacksByLoss {
		c.distrustMetadata("n%d leads quorum epoch %d, but has the committed metadata only below offset %d, not up to %d: voters with lost or corrupt disks elected it", c.id(n), epoch, r.match, need)
	} else if r.match < need {
		c.r.w14.Fail(-1, c.now, nil, "n%d leads quorum epoch %d, but its log equals the committed log only below offset %d, not up to %d",
			c.id(n), epoch, r.match, need)
		c.meta.endEra(r.match, epoch)
	} else if r.match < c.meta.trueHW && c.meta.electedByLostVotes(c.id(n), epoch) {
		c.distrustMetadata("n%d leads quorum epoch %d, but has the committed metadata only below offset %d, not up to %d, which later epochs committed: voters that lost their disks elected it", c.id(n), epoch, r.match, c.meta.trueHW)
	}
}

// onQuorumAppended checks W14: an epoch and an offset identify one batch, and only the leader of an
// epoch appends as leader.
func (c *Checker) onQuorumAppended(n int, f *view.QuorumAppended) {
	q := &c.meta
	r := q.rep(n)
	c.r.w14.Evaluated++
	if _, other := q.register(n, f.Batch); other != nil {
		c.r.w14.Fail(-1, c.now, q.where(f.Base), "n%d appended to the metadata log the batch %s, but another batch has the same epoch and offset: %s",
			c.id(n), show(f.Batch), show(other.Batch))
	}
	if f.AsLeader {
		if was, found := q.leaders[f.LeaderEpoch]; found && was.node != n {
			c.r.w14.Fail(-1, c.now, q.where(f.Base), "n%d appended metadata as leader in quorum epoch %d, but n%d leads this epoch", c.id(n), f.LeaderEpoch, c.id(was.node))
		}
	}
	if !r.fits(f.Batch) {
		c.r.w14.Fail(-1, c.now, q.where(f.Base), "n%d appended to the metadata log the batch %s, but its log end offset is already %d", c.id(n), show(f.Batch), r.end)
		q.truncateLog(r, f.Base)
	}
	if f.AsLeader && f.Voters != nil {
		c.checkVoterChange(n, r, f)
	}
	r.seen, r.open = true, true
	q.push(r, f.Batch)
	q.addVoterSet(f)
}

// onSynced checks W5: the durable end of a metadata log decreases only by truncation.
func (c *Checker) onSynced(n int, f *view.QuorumSynced) {
	r := c.meta.rep(n)
	c.r.w5.Evaluated++
	if f.End < r.synced {
		c.r.w5.Fail(-1, c.now, c.meta.where(f.End), "the durable end of n%d's metadata log decreased from %d to %d", c.id(n), r.synced, f.End)
	}
	r.synced = f.End
}

// onQuorumTruncated checks W13 and W14: a leader does not truncate, and a follower removes no
// committed record, except where its log is damaged.
func (c *Checker) onQuorumTruncated(n int, f *view.QuorumTruncated) {
	q := &c.meta
	r, v := q.rep(n), q.voter(n)
	c.r.w13.Evaluated++
	hw := max(f.HW, v.hw)
	if f.To < hw && !r.repairs(f.To) {
		c.r.w13.Fail(-1, c.now, q.where(f.To), "n%d truncated the metadata log to offset %d, but its high watermark is %d", c.id(n), f.To, hw)
	}
	c.r.w14.Evaluated++
	switch {
	case v.role == "leader":
		c.r.w14.Fail(-1, c.now, q.where(f.To), "n%d truncated the metadata log to offset %d, but it is the leader of quorum epoch %d", c.id(n), f.To, v.epoch)
	case r.repairs(f.To):
		r.removeDamaged(f.To)
	case v.epoch < q.latest && f.To >= hw: // its deposed leader lacks records that a later one has committed without this node
	case r.match > f.To:
		c.r.w14.Fail(-1, c.now, q.where(f.To), "n%d truncated the metadata log to offset %d, but its log had committed records up to offset %d", c.id(n), f.To, r.match)
	}
	q.truncateLog(r, f.To)
	r.synced = min(r.synced, f.To)
	r.truncateDamage(f.To)
}

// onQuorumOpened checks what a voter has after a restart: W18 for its log, W14 for its vote.
func (c *Checker) onQuorumOpened(n int, f *view.QuorumOpened) {
	q := &c.meta
	r, v := q.rep(n), q.voter(n)
	if node := &c.nodes[n]; (node.diskFailed || node.metadataDamaged) && len(r.log) == 0 && len(f.Batches) > 0 && f.End < r.start {
		// It could not read the snapshot that was replacing its log, and continues with the old log. The snapshot has
		// only records that were committed without this node.
		r.synced = 0 // see mayHaveOldFiles
	}
	synced := min(r.synced, r.damage.from) // damaged records may be missing, synced or not
	c.recovered(n, &q.logModel, r, min(f.Start, r.start), f.End, f.Batches, false, c.r.w14)
	if b, there := batchAt(r.log, f.VotersAt); there && f.Voters != nil { // the process may have ended before it reported the append
		q.addVoterSet(&view.QuorumAppended{Batch: b, Voters: f.Voters})
	}
	c.r.w18.Evaluated++
	if f.End < synced {
		c.r.w18.Fail(-1, c.now, q.where(f.End), "n%d recovered the metadata log up to offset %d, but the log was durable up to offset %d", c.id(n), f.End, synced)
	}
	c.r.w14.Evaluated++
	switch {
	case f.Epoch < v.voteEpoch:
		c.r.w14.Fail(-1, c.now, nil, "n%d voted for n%d in quorum epoch %d, but after its restart its stored epoch is only %d",
			c.id(n), v.vote, v.voteEpoch, f.Epoch)
	case f.Epoch == v.voteEpoch && f.Vote != v.vote && !(f.Vote < 0 && v.knewLeader):
		c.r.w14.Fail(-1, c.now, nil, "n%d voted for n%d in quorum epoch %d, but after its restart its stored vote is for %d (-1: none)",
			c.id(n), v.vote, v.voteEpoch, f.Vote)
	}
	v.epoch, v.role, v.hw, v.dir = f.Epoch, "", 0, f.Dir
	v.stored = bytes.Election{Epoch: f.Epoch, Vote: f.Vote}
}

// onQuorumHW checks W14 for the high watermark of the metadata log. A leader commits only up to a
// record of its own epoch, which a majority has durably. A follower's high watermark covers only
// committed records that it has.
func (c *Checker) onQuorumHW(n int, f *view.QuorumHW) {
	q := &c.meta
	r, v := q.rep(n), q.voter(n)
	c.r.w14.Evaluated++
	if f.To < f.From {
		c.r.w5.Fail(-1, c.now, q.where(f.To), "n%d decreased the metadata high watermark from %d to %d", c.id(n), f.From, f.To)
	}
	v.hw = f.To
	if !f.Leader {
		if f.To > q.trueHW || r.match < f.To {
			c.r.w14.Fail(-1, c.now, q.where(f.To), "n%d moved the metadata high watermark to %d, but its log equals the committed log only below offset %d, not up to %d",
				c.id(n), f.To, r.match, q.trueHW)
		}
		return
	}
	last, there := batchAt(r.log, f.To-1)
	switch {
	case f.To <= f.EpochStart || !there || last.LeaderEpoch != f.Epoch:
		c.r.w14.Fail(-1, c.now, q.where(f.To), "n%d, leader of quorum epoch %d from offset %d on, moved the high watermark to %d, but the last record below it is not of its own epoch",
			c.id(n), f.Epoch, f.EpochStart, f.To)
	default:
		c.majority(n, f, last)
	}
	if r.match < min(f.To, q.trueHW) && f.Epoch < q.lostVotesUpTo && q.lostMetadata() {
		c.distrustMetadata("n%d, leader of quorum epoch %d, commits other metadata at offset %d than a later epoch: a voter that lost its disk follows it again", c.id(n), f.Epoch, r.match)
		return
	}
	if f.To <= q.trueHW {
		return
	}
	if r.match < q.trueHW {
		c.r.w14.Fail(-1, c.now, q.where(r.match), "n%d, leader of quorum epoch %d, moved the high watermark to %d, but its log differs from the committed log at offset %d",
			c.id(n), f.Epoch, f.To, r.match)
		q.endEra(r.match, f.Epoch)
	}
	q.commit(r, f.Epoch, f.To)
	q.commitVoterSets(r)
}

// majority checks W14: a majority of the voters has the record durably. The voters are those in the
// leader's own log.
func (c *Checker) majority(n int, f *view.QuorumHW, last view.Batch) {
	voters := c.meta.votersOf(c.meta.rep(n), c.cfg.Voters)
	ids, durable := []int32{}, []int32{}
	for _, v := range voters {
		ids = append(ids, v.ID)
		i := c.node(v.ID)
		r := c.meta.rep(i)
		registered := v.Dir == [16]byte{} || v.Dir == c.meta.voter(i).dir // else it has lost the disk with which it is registered
		b, there := batchAt(r.log, f.To-1)
		if registered && there && b == last && r.synced >= f.To || c.meta.voter(i).hadSynced(v.Dir, f.Epoch, f.To) {
			durable = append(durable, v.ID)
		}
	}
	slices.Sort(durable)
	if 2*len(durable) <= len(voters) {
		c.r.w14.Fail(-1, c.now, c.meta.where(f.To), "n%d, leader of quorum epoch %d, moved the high watermark to %d, but only %v of the voters %v have the record durably",
			c.id(n), f.Epoch, f.To, durable, ids)
	}
}
