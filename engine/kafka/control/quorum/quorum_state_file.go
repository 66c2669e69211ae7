package quorum

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"

	"trial/engine"
	"trial/engine/kafka/plog/format"
)

// election is the state that a voter must never lose: the content of the file quorum-state.
type election struct {
	Epoch  int32
	Leader int32 // -1 none
	Vote   ReplicaKey
}

// stateFile is Kafka's QuorumStateData version 0, which FileQuorumStateStore writes for static
// voters.
type stateFile struct {
	ClusterID     string       `json:"clusterId"`
	LeaderID      int32        `json:"leaderId"`
	LeaderEpoch   int32        `json:"leaderEpoch"`
	VotedID       int32        `json:"votedId"`
	AppliedOffset int64        `json:"appliedOffset"`
	CurrentVoters []stateVoter `json:"currentVoters"`
	DataVersion   int16        `json:"data_version"`
}

type stateVoter struct {
	VoterID int32 `json:"voterId"`
}

// stateFile1 is version 1, for voters in the log (KIP-853). The fields appliedOffset and
// lastVoters are not part of Kafka's version 1; Kafka ignores them.
type stateFile1 struct {
	LeaderID         int32   `json:"leaderId"`
	LeaderEpoch      int32   `json:"leaderEpoch"`
	VotedID          int32   `json:"votedId"`
	VotedDirectoryID string  `json:"votedDirectoryId"`
	AppliedOffset    int64   `json:"appliedOffset"`
	LastVoters       []int32 `json:"lastVoters"`
	DataVersion      int16   `json:"data_version"`
}

// ErrState is the error of loading a damaged quorum-state file.
var ErrState = errors.New("quorum: quorum-state file is damaged")

// store writes the election state to the file quorum-state: it writes a temporary file, syncs
// it, renames it and syncs the directory. One write is in progress at a time. States that are
// saved meanwhile are written next, only the newest of them.
type store struct {
	h            engine.Host
	vol          engine.VolumeID
	dir          string
	self         ReplicaKey
	quorum       func() (voterSet, int16) // current voters and level of kraft.version
	votersInFile []int32                  // voters in a file of version 1
	fatal        func(error)
	onDurable    func() // called when a newer state is durable
	// applied is the offset below which the log is committed and durable. The file stores it
	// periodically: a voter that has lost some of these records must not vote or lead until it
	// has them again, since others rely on them. (Kafka has the field, and writes 0.)
	applied func() int64

	saved               election
	durable             election
	appliedInFile       int64 // the value of applied that is in the file
	waitingForApplied   []func()
	votersOutdated      bool // the voters in the file are out of date
	writing             bool
	stateBeingWritten   election
	appliedBeingWritten int64
	step                int
	data                []byte
	op                  engine.DiskOp
}

func (s *store) path() string { return s.dir + "/" + format.QuorumState }

// load reads the file. found is false if there is no file.
func (s *store) load(done func(e election, found bool, err error)) {
	none := election{Leader: -1, Vote: noReplica}
	s.op = engine.DiskOp{Kind: engine.OpOpen, Volume: s.vol, Path: s.path()}
	s.op.Done = func(op *engine.DiskOp) {
		if errors.Is(op.Err, engine.ErrNotExist) {
			done(none, false, nil)
			return
		}
		if op.Err != nil || op.Size > 1<<16 {
			done(none, false, errors.Join(ErrState, op.Err))
			return
		}
		s.data = make([]byte, op.Size)
		s.readAll(op.File, 0, done)
	}
	s.h.Disk(&s.op)
}

// readAll reads the rest of the file from pos, in several reads if necessary.
func (s *store) readAll(f engine.FileID, pos int, done func(election, bool, error)) {
	if pos == len(s.data) {
		s.parsed(f, done)
		return
	}
	s.op = engine.DiskOp{Kind: engine.OpReadAt, File: f, Volume: s.vol, Pos: int64(pos), Data: s.data[pos:]}
	s.op.Done = func(op *engine.DiskOp) {
		if op.Err != nil || op.N == 0 {
			done(election{Leader: -1, Vote: noReplica}, false, errors.Join(ErrState, op.Err))
			return
		}
		s.readAll(f, pos+op.N, done)
	}
	s.h.Disk(&s.op)
}

func (s *store) parsed(f engine.FileID, done func(election, bool, error)) {
	const missing = math.MinInt32
	st := stateFile1{LeaderID: missing, LeaderEpoch: missing, VotedID: missing}
	err := json.NewDecoder(bytes.NewReader(s.data)).Decode(&st)
	vote := ReplicaKey{ID: st.VotedID}
	if err == nil && st.VotedDirectoryID != "" {
		vote.Dir, err = decodeDir(st.VotedDirectoryID)
	}
	if err == nil && (st.LeaderEpoch < 0 || st.LeaderID == missing || st.VotedID == missing) {
		// Without this check, a damaged field name would count as a vote that was never given.
		err = errors.New("leaderId, leaderEpoch or votedId is missing")
	}
	s.op = engine.DiskOp{Kind: engine.OpClose, File: f, Volume: s.vol}
	s.op.Done = func(*engine.DiskOp) {
		if err != nil {
			done(election{Leader: -1, Vote: noReplica}, false, fmt.Errorf("%w: %w", ErrState, err))
			return
		}
		e := election{Epoch: st.LeaderEpoch, Leader: st.LeaderID, Vote: vote}
		if e.Leader == s.self.ID {
			e.Vote = s.self
		}
		s.saved, s.durable, s.appliedInFile, s.votersInFile = e, e, st.AppliedOffset, st.LastVoters
		done(e, true, nil)
	}
	s.h.Disk(&s.op)
}

// save makes e durable. written is called when e or a newer state is durable.
func (s *store) save(e election) {
	s.saved = e
	if !s.writing && s.saved != s.durable {
		s.write()
	}
}

// saveApplied updates the value of applied in the file and then calls done, possibly during this
// call.
func (s *store) saveApplied(done func()) {
	if s.applied() <= s.appliedInFile {
		done()
		return
	}
	s.waitingForApplied = append(s.waitingForApplied, done)
	if !s.writing {
		s.write()
	}
}

// rewrite writes the file again with the current voters.
func (s *store) rewrite() {
	if s.votersOutdated = true; !s.writing {
		s.write()
	}
}

// isDurable reports whether the newest saved state is durable. A node can return to the state in the file while
// another state is being written. That write replaces the file, so the state must be written again.
func (s *store) isDurable() bool {
	return s.saved == s.durable && (!s.writing || s.stateBeingWritten == s.saved)
}

func (s *store) write() {
	s.writing, s.votersOutdated, s.stateBeingWritten, s.appliedBeingWritten, s.step = true, false, s.saved, max(s.appliedInFile, s.applied()), 0
	b, err := s.encode()
	if err != nil {
		s.fatal(err)
		return
	}
	s.data = b
	s.op = engine.DiskOp{Done: s.onStepDone}
	s.next()
}

func (s *store) encode() ([]byte, error) {
	vote := s.stateBeingWritten.Vote
	if s.stateBeingWritten.Leader == s.self.ID {
		vote = noReplica // as in LeaderState.election: a leader has voted for itself
	}
	set, level := s.quorum()
	if level > 0 {
		return json.Marshal(stateFile1{LeaderID: s.stateBeingWritten.Leader, LeaderEpoch: s.stateBeingWritten.Epoch, VotedID: vote.ID, VotedDirectoryID: encodeDir(vote.Dir),
			AppliedOffset: s.appliedBeingWritten, LastVoters: set.ids(), DataVersion: 1})
	}
	st := stateFile{LeaderID: s.stateBeingWritten.Leader, LeaderEpoch: s.stateBeingWritten.Epoch, VotedID: vote.ID, AppliedOffset: s.appliedBeingWritten, CurrentVoters: []stateVoter{}}
	for i := range set {
		st.CurrentVoters = append(st.CurrentVoters, stateVoter{set[i].ID})
	}
	return json.Marshal(st)
}

// The steps of a write, in this order.
const (
	stepRemove = iota
	stepCreate
	stepAppend
	stepSync
	stepClose
	stepRename
	stepSyncDir
	stepEnd
)

func (s *store) next() {
	tmp := s.path() + ".tmp"
	op := &s.op
	*op = engine.DiskOp{Volume: s.vol, File: op.File, Done: op.Done}
	switch s.step {
	case stepRemove:
		op.Kind, op.Path = engine.OpRemove, tmp
	case stepCreate:
		op.Kind, op.Path = engine.OpCreate, tmp
	case stepAppend:
		op.Kind, op.Data = engine.OpAppend, s.data
	case stepSync:
		op.Kind = engine.OpSyncFile
	case stepClose:
		op.Kind = engine.OpClose
	case stepRename:
		op.Kind, op.Path, op.NewPath = engine.OpRename, tmp, s.path()
	case stepSyncDir:
		op.Kind, op.Path = engine.OpSyncDir, s.dir
	case stepEnd:
		s.onFileReplaced()
		return
	}
	s.h.Disk(op)
}

func (s *store) onStepDone(op *engine.DiskOp) {
	switch {
	case s.step == stepRemove && errors.Is(op.Err, engine.ErrNotExist):
	case op.Err != nil:
		s.fatal(op.Err)
		return
	case s.step == stepAppend && op.N < len(s.data):
		s.data = s.data[op.N:] // a short write: write the rest
		s.next()
		return
	}
	s.step++
	s.next()
}

func (s *store) onFileReplaced() {
	s.writing, s.durable, s.appliedInFile = false, s.stateBeingWritten, s.appliedBeingWritten
	s.onDurable()
	if s.writing {
		return
	}
	if s.saved != s.durable || s.votersOutdated || len(s.waitingForApplied) > 0 && s.applied() > s.appliedInFile {
		s.write()
		return
	}
	noted := s.waitingForApplied
	s.waitingForApplied = nil
	for _, done := range noted {
		done()
	}
}
