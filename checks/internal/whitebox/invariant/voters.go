package invariant

import (
	"slices"

	"trial/checks"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// voterSet is a batch of the metadata log that sets the voters (KIP-853).
type voterSet struct {
	batch     view.Batch
	voters    []view.Voter
	committed bool
}

// addVoterSet adds a batch that sets the voters. The list is sorted by offset and leader epoch.
func (q *quorum) addVoterSet(f *view.QuorumAppended) {
	if f.Voters == nil || slices.ContainsFunc(q.sets, func(s voterSet) bool { return s.batch == f.Batch }) {
		return
	}
	i := len(q.sets)
	for i > 0 && (q.sets[i-1].batch.Base > f.Base || q.sets[i-1].batch.Base == f.Base && q.sets[i-1].batch.LeaderEpoch > f.LeaderEpoch) {
		i--
	}
	q.sets = slices.Insert(q.sets, i, voterSet{batch: f.Batch, voters: f.Voters})
}

// commitVoterSets notes which voter sets are committed.
func (q *quorum) commitVoterSets(r *replica) {
	for i := range q.sets {
		s := &q.sets[i]
		if b, there := batchAt(r.log, s.batch.Base); there && b == s.batch && b.Last < q.trueHW {
			s.committed = true
		}
	}
}

// votersOf returns the voters by the latest voter set in a replica's log, committed or not: a set is
// valid as soon as it is in the log (Ongaro, Raft, 4.1). A set below the log start offset is in the
// snapshot, if it was committed. Without any set the voters are those in first.
func (q *quorum) votersOf(r *replica, first []int32) (voters []view.Voter) {
	if s := q.latestSet(r); s != nil {
		return s.voters
	}
	for _, id := range first {
		voters = append(voters, view.Voter{ID: id})
	}
	return voters
}

// latestSet returns the latest voter set of a replica; nil if it has none.
func (q *quorum) latestSet(r *replica) *voterSet {
	for i := len(q.sets) - 1; i >= 0; i-- {
		s := &q.sets[i]
		if s.batch.Base < r.start {
			if s.committed {
				return s
			}
			continue
		}
		if b, there := batchAt(r.log, s.batch.Base); there && b == s.batch {
			return s
		}
	}
	return nil
}

// checkVoterChange checks W14 before the leader's log gets another voter set. It adds or removes one voter. The set
// before it is committed, and so is a record of the leader's own epoch. Otherwise two majorities may have no
// voter in common (KIP-853).
func (c *Checker) checkVoterChange(n int, r *replica, f *view.QuorumAppended) {
	q := &c.meta
	was := q.latestSet(r)
	if was == nil {
		return
	}
	missing := func(from, in []view.Voter) int {
		return xslices.Count(from, func(v view.Voter) bool {
			return !slices.ContainsFunc(in, func(o view.Voter) bool { return o.ID == v.ID })
		})
	}
	c.r.w14.Evaluated++
	changes := missing(was.voters, f.Voters) + missing(f.Voters, was.voters)
	var why *checks.Sentence
	last, inLog := batchAt(r.log, q.trueHW-1)
	switch {
	case changes == 0:
	case changes > 1:
		why = checks.Say("this changes more than one voter")
	case was.batch.Last >= q.trueHW:
		why = checks.Say("the change before it is not committed")
	case inLog && last.LeaderEpoch < f.LeaderEpoch:
		why = checks.Say("it has committed no record of its own epoch")
	}
	if why != nil {
		c.r.w14.Fail(-1, c.now, q.where(f.Base), "n%d, leader of quorum epoch %d, changed the voters at offset %d, but %s", c.id(n), f.LeaderEpoch, f.Base, why)
	}
}

// byDirectoryID reports whether voters are identified by their directory ids. If so, a voter that lost
// its disk is no longer a voter, and the checks need no exception for its lost votes.
func (q *quorum) byDirectoryID() bool {
	return slices.ContainsFunc(q.sets, func(s voterSet) bool { return s.committed && s.voters[0].Dir != [16]byte{} })
}
