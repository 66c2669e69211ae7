package quorum

import (
	"fmt"
	"path"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/view"
)

// onFetchSnapshot sends a part of a snapshot to a replica
// (KafkaRaftClient.handleFetchSnapshotRequest).
func (m *Member) onFetchSnapshot(c Responder, req *kmsg.FetchSnapshotRequest) {
	resp := req.ResponseKind().(*kmsg.FetchSnapshotResponse)
	if !m.sameCluster(req.ClusterID) {
		resp.ErrorCode = kerr.InconsistentClusterID.Code
		c.Respond(resp)
		return
	}
	if len(req.Topics) != 1 || len(req.Topics[0].Partitions) != 1 {
		resp.ErrorCode = kerr.InvalidRequest.Code
		c.Respond(resp)
		return
	}
	asked := &req.Topics[0].Partitions[0]
	id := SnapshotID{asked.SnapshotID.EndOffset, asked.SnapshotID.Epoch}
	s, there := m.findSnapshot(id)
	answer := func(code int16, data []byte) {
		p := kmsg.NewFetchSnapshotResponseTopicPartition()
		p.Partition, p.ErrorCode, p.Position, p.Bytes = asked.Partition, code, asked.Position, data
		p.SnapshotID.EndOffset, p.SnapshotID.Epoch = id.End, id.Epoch
		p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch = m.Leader(), m.toldEpoch()
		if code == 0 {
			p.Size = s.Bytes
		}
		t := kmsg.NewFetchSnapshotResponseTopic()
		t.Topic, t.Partitions = req.Topics[0].Topic, append(t.Partitions, p)
		resp.Topics = append(resp.Topics, t)
		if host, port, known := m.endpoint(); known && code != 0 {
			resp.NodeEndpoints = append(resp.NodeEndpoints, kmsg.FetchSnapshotResponseNodeEndpoint{NodeID: m.Leader(), Host: host, Port: port})
		}
		c.Respond(resp)
	}
	code := m.notLeading(asked.CurrentLeaderEpoch)
	switch {
	case req.Topics[0].Topic != TopicName || asked.Partition != 0:
		code = kerr.UnknownTopicOrPartition.Code
	case code != 0:
	case !there:
		code = kerr.SnapshotNotFound.Code
	case asked.Position < 0 || asked.Position >= s.Bytes:
		code = kerr.PositionOutOfRange.Code
	}
	if code != 0 {
		answer(code, []byte{})
		return
	}
	who := m.replicaStateOf(ReplicaKey{req.ReplicaID, asked.ReplicaDirectoryID}) // a FetchSnapshot counts as a fetch for check quorum, too
	who.fetched, who.hasFetched = m.h.Now(), true
	n := min(int64(max(req.MaxBytes, 0)), maxFetchBytes, s.Bytes-asked.Position)
	m.readSnapshot(id, asked.Position, int(n), func(data []byte, err error) {
		switch {
		case !m.running || err != nil: // the snapshot may just have been deleted
			answer(kerr.SnapshotNotFound.Code, []byte{})
		default:
			answer(0, data)
		}
	})
}

// readSnapshot reads up to n bytes of a snapshot, from offset pos of the file.
func (m *Member) readSnapshot(id SnapshotID, pos int64, n int, done func(data []byte, err error)) {
	op := &engine.DiskOp{Kind: engine.OpOpen, Volume: m.cfg.Volume, Path: path.Join(m.cfg.Dir, id.FileName())}
	op.Done = func(op *engine.DiskOp) {
		if op.Err != nil {
			done(nil, op.Err)
			return
		}
		file, data := op.File, make([]byte, n)
		*op = engine.DiskOp{Kind: engine.OpReadAt, Volume: m.cfg.Volume, File: file, Pos: pos, Data: data}
		op.Done = func(op *engine.DiskOp) {
			got, err := op.N, op.Err
			*op = engine.DiskOp{Kind: engine.OpClose, Volume: m.cfg.Volume, File: file, Done: func(*engine.DiskOp) { done(data[:got], err) }}
			m.h.Disk(op)
		}
		m.h.Disk(op)
	}
	m.h.Disk(op)
}

// download is a snapshot that this node is fetching from the leader, in several requests. Until
// it is complete, these requests replace the fetches of the log.
type download struct {
	id   SnapshotID
	file *SnapshotFile
	busy bool // an operation on the file is in progress
}

// needSnapshot starts the download of a snapshot whose records the leader's log no longer
// contains.
func (m *Member) needSnapshot(id SnapshotID) {
	if _, there := m.findSnapshot(id); there {
		m.applySnapshot(id)
		return
	}
	m.h.Probe("quorum.snapshot.fetched")
	m.h.Logf(engine.Info, "metadata log: the log ends at offset %d, below the leader's log start offset. Fetching the snapshot up to offset %d", m.log.End(), id.End)
	d := &download{id: id}
	m.following.download = d
	m.runOnFile(d, func(done func(error)) {
		m.CreateSnapshot(id, m.h.WallMs(), func(f *SnapshotFile, err error) {
			d.file = f
			done(err)
		})
	}, m.onLogIdle)
}

// runOnFile runs an operation on the file of a download, and pauses the fetch loop meanwhile. then
// is not called if the download was stopped in the meantime.
func (m *Member) runOnFile(d *download, run func(done func(err error)), then func()) {
	m.syncing, d.busy = true, true
	run(func(err error) {
		m.syncing, d.busy = false, false
		switch {
		case m.failed || m.ended:
		case err != nil:
			m.fatal(err)
		case m.following.download != d:
			d.file.Drop()
			m.onLogIdle()
		default:
			then()
		}
	})
}

// stopDownload stops the download in progress, if there is one.
func (m *Member) stopDownload() {
	d := m.following.download
	m.following.download = nil
	if d != nil && !d.busy && d.file != nil {
		d.file.Drop()
	}
}

func (m *Member) fetchSnapshotRequest(d *download) *kmsg.FetchSnapshotRequest {
	req := kmsg.NewPtrFetchSnapshotRequest()
	req.Version = 1
	req.ClusterID, req.ReplicaID, req.MaxBytes = &m.cfg.ClusterID, m.cfg.NodeID, maxFetchBytes
	p := kmsg.NewFetchSnapshotRequestTopicPartition()
	p.CurrentLeaderEpoch, p.Position, p.ReplicaDirectoryID = m.epoch, d.file.Size(), m.me.Dir
	p.SnapshotID.EndOffset, p.SnapshotID.Epoch = d.id.End, d.id.Epoch
	t := kmsg.NewFetchSnapshotRequestTopic()
	t.Topic, t.Partitions = TopicName, append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	return req
}

// onFetchedSnapshot processes a part of a snapshot. It returns false if the next request must
// wait for the retry backoff.
func (m *Member) onFetchedSnapshot(d *download, r *kmsg.FetchSnapshotResponse) bool {
	if r.ErrorCode != 0 || len(r.Topics) != 1 || len(r.Topics[0].Partitions) != 1 {
		m.h.Logf(engine.Debug, "metadata snapshot: error %d", r.ErrorCode)
		return false
	}
	p := &r.Topics[0].Partitions[0]
	if p.ErrorCode != 0 {
		if m.maybeTransition(p.CurrentLeader.LeaderEpoch, p.CurrentLeader.LeaderID, fetchSnapshotEndpoint(r)) {
			return true
		}
		m.stopDownload() // the leader has deleted the snapshot: the response to the next fetch names a newer one
		return false
	}
	if p.Position != d.file.Size() || len(p.Bytes) == 0 || p.Position+int64(len(p.Bytes)) > p.Size {
		m.h.Probe("quorum.snapshot.disordered")
		m.h.Logf(engine.Warn, "metadata snapshot: the leader sent %d bytes at position %d of %d, but the next position is %d", len(p.Bytes), p.Position, p.Size, d.file.Size())
		m.stopDownload()
		return false
	}
	m.following.fetched, m.following.failures = true, 0
	m.armFetchTimeout()
	data, size := slices.Clone(p.Bytes), p.Size // the buffer of the response is reused after this call
	m.runOnFile(d, func(done func(error)) { d.file.Append(data, done) }, func() {
		if d.file.Size() < size {
			m.onLogIdle()
			return
		}
		m.runOnFile(d, d.file.Freeze, func() {
			m.following.download = nil
			m.applySnapshot(d.id)
		})
	})
	return true
}

// applySnapshot loads a snapshot into the image, and then restarts the log at the end of the
// snapshot (KafkaRaftLog.truncateToLatestSnapshot).
func (m *Member) applySnapshot(id SnapshotID) {
	m.syncing = true
	m.Restore(id.End, func(end int64, epoch int32, err error) {
		switch {
		case m.failed || m.ended:
			return
		case err != nil: // it was corrupted in transit: the next fetch requests a snapshot again
			m.syncing = false
			m.onLogIdle()
			return
		case m.role == Leader:
			m.fatal(fmt.Errorf("this node became the leader although its log ended at offset %d, below the end %d of a snapshot", m.log.End(), end))
			return
		}
		m.loadHistory(SnapshotID{end, epoch}, func(err error) {
			if err != nil {
				m.fatal(err)
				return
			}
			m.restartLog(end, epoch, m.onSnapshotApplied)
		})
	})
}

func (m *Member) onSnapshotApplied(err error) {
	m.syncing = false
	if err != nil {
		m.fatal(err)
		return
	}
	m.onVotersChanged()
	m.OnCommit()
	m.clean()
	m.onLogIdle()
}

// restartLog empties the log and continues it at the end of a snapshot. It assigns the epoch at
// once: a voter whose log seems to have no epoch would vote for any candidate.
func (m *Member) restartLog(end int64, epoch int32, done func(err error)) {
	m.log.TruncateFully(end, done)
	m.log.AssignEpoch(epoch, end)
	m.hw = max(m.hw, end)
	m.deleteOldSnapshots()
	if m.h.Observed() {
		m.h.Emit(view.QuorumRestored{End: end, Epoch: epoch})
	}
}
