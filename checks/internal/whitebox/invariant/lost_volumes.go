package invariant

import (
	"maps"
	"slices"

	"trial/checks"
)

// onWipe handles volumes of a node that were emptied: its replicas have lost everything, synced or
// not, and a voter has lost its votes, too.
func (c *Checker) onWipe(n int, e *checks.FaultEvent) {
	c.nodes[n].crashed, c.nodes[n].stopped, c.nodes[n].unopened = true, false, false
	if r, v := c.meta.rep(n), c.meta.voter(n); hitsMetadata(e) {
		if last, there := batchAt(r.log, r.synced-1); there {
			v.hadDurably = append(v.hadDurably, durableEnd{v.dir, last.LeaderEpoch, r.synced})
		}
	}
	c.removeLost(n, e)
	for _, p := range c.parts {
		if n < len(p.reps) {
			r := &p.reps[n]
			r.wiped = r.wiped || r.lossy
			if r.seen && c.disk != nil && len(c.segments(n, p)) == 0 {
				r.pending = 0 // the log start offset may be lost even if the log had no segment
				r.onNewDisk = true
			}
		}
	}
	if hitsMetadata(e) {
		c.meta.loseDisk(n)
	}
	c.down(n)
}

// loseDisk resets the state of a voter that lost its disk. If the other voters do not identify it by
// its directory id, it still votes. Raft then guarantees nothing for the epochs in which it may
// have voted, nor for the records that it helped to commit, until it has all of them again.
func (q *quorum) loseDisk(n int) {
	r, v := q.rep(n), q.voter(n)
	if r.wiped = !q.byDirectoryID(); r.wiped {
		q.lostVotesUpTo = max(q.lostVotesUpTo, v.epoch, v.voteEpoch)
	}
	*v = voter{epoch: -1, voteEpoch: -1, vote: -1, hadDurably: v.hadDurably, emptied: true}
	r.synced, r.pending, r.damage = 0, 0, noDamage
	maps.DeleteFunc(q.votes, func(k ballot, _ vote) bool { return k.node == n })
}

// durableEnd is the synced end of a metadata log on a disk that is lost.
type durableEnd struct {
	dir   [16]byte
	epoch int32 // of the last record
	end   int64
}

// hadSynced reports whether the voter had synced the log of an epoch up to an end offset before it lost its disk. The
// leader still counts the fetch request with this offset. dir is the directory with which the voter is registered.
func (v *voter) hadSynced(dir [16]byte, epoch int32, end int64) bool {
	return slices.ContainsFunc(v.hadDurably, func(d durableEnd) bool {
		return (dir == [16]byte{} || dir == d.dir) && d.epoch == epoch && d.end >= end
	})
}

// staticMajorityEmptied reports whether a majority of controller.quorum.voters have lost their disks, and lack records since.
// Without a log they use this config again, also after an upgrade to kraft.version 1, and can elect one of them.
func (c *Checker) staticMajorityEmptied() bool {
	emptied := 0
	for _, id := range c.cfg.Voters {
		if n := c.node(id); c.meta.voter(n).emptied && c.meta.rep(n).lossy {
			emptied++
		}
	}
	return c.cfg.StaticVoters && 2*emptied > len(c.cfg.Voters)
}

// lostMetadata reports whether a voter with an emptied or damaged disk may have elected a leader that
// lacks committed records. This is possible until the voter has fetched all lost records again.
func (q *quorum) lostMetadata() bool {
	for i := range q.reps {
		if q.reps[i].wiped && q.reps[i].lossy {
			return true
		}
	}
	return false
}

// electedByLostVotes reports whether a leader was elected by a voter that had lost its earlier votes
// with its disk, in an epoch in which it may have voted before. Such a leader can use a quorum epoch
// that is lower than the epochs of committed records.
func (q *quorum) electedByLostVotes(leader, epoch int32) bool {
	for i := range q.reps {
		if v, voted := q.votes[ballot{i, epoch}]; voted && v.candidate == leader && epoch <= q.lostVotesUpTo && q.reps[i].wiped && q.reps[i].lossy {
			return true
		}
	}
	return false
}
