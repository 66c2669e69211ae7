package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
)

// assignments sends the controller the log directories of the replicas, where its
// image differs (AssignmentsManager, KIP-858). The controller needs them to find the
// replicas of a failed volume. One request is in flight at a time.
type assignments struct {
	b      *Broker
	todo   []*hosted
	busy   bool
	failed bool // the last request failed: the next one waits for the timer
	timer  engine.Timer
	sent   int // number of requests
}

const assignmentRetry = 500 * clock.Millisecond

// check queues a partition if its registered directory is not its real one.
func (a *assignments) check(p *hosted) {
	if a.registered(p) || slices.Contains(a.todo, p) {
		return
	}
	a.todo = append(a.todo, p)
	a.send()
}

// registered reports whether the controller has the correct directory of a
// partition. Heartbeats report failed volumes. But if the controller does not know
// that the partition was on a failed volume, AssignReplicasToDirs must report the
// replica as lost.
func (a *assignments) registered(p *hosted) bool {
	if p.phase != online && p.phase != failed {
		return true
	}
	due := a.dirOf(p)
	right := func(dir image.UUID) bool {
		return dir == due || due == image.LostDir && dir != image.UnassignedDir && a.b.volumeOf(dir) == nil
	}
	// The image may not contain the last assignment yet.
	return right(a.b.assignedDir(p.reg)) && (p.reportedDir == image.UnassignedDir || right(p.reportedDir))
}

// misplaced reports whether the controller may still have a failed directory as the
// one of a replica that is in another directory. This happens if a directory fails
// during a move to it. The controller must get the correct directory first.
// Otherwise it would treat a healthy replica as lost.
func (a *assignments) misplaced(dir image.UUID) bool {
	return a.busy || slices.ContainsFunc(a.b.parts.list, func(p *hosted) bool {
		return p.phase == online && a.b.volumes[p.vol].dir != dir && (p.reportedDir == dir || a.b.assignedDir(p.reg) == dir)
	})
}

// dirOf returns the directory to report for a replica. For a future log this is the
// new directory as soon as the log has caught up, before it replaces the current
// log.
func (a *assignments) dirOf(p *hosted) image.UUID {
	if p.vol == nowhere || a.b.volumes[p.vol].offline || a.b.countsAsLost(p) {
		return image.LostDir
	}
	if f := p.future; f != nil && f.stage < moveStranded {
		next := a.b.volumes[f.vol].dir
		if f.stage >= moveReporting || a.b.assignedDir(p.reg) == next { // a move that continues after a restart
			return next
		}
	}
	return a.b.volumes[p.vol].dir
}

// send reports all directories that differ.
func (a *assignments) send() {
	if a.busy || a.failed && a.timer.Armed() || len(a.todo) == 0 || a.b.lifecycle.epoch < 0 {
		return
	}
	req := kmsg.NewPtrAssignReplicasToDirsRequest()
	req.BrokerID, req.BrokerEpoch = a.b.cfg.NodeID, a.b.lifecycle.epoch
	var sent []*hosted
	for _, p := range a.todo {
		if a.registered(p) {
			continue
		}
		dir := a.dirOf(p)
		p.reportedDir, sent = dir, append(sent, p)
		i := slices.IndexFunc(req.Directories, func(d kmsg.AssignReplicasToDirsRequestDirectory) bool { return d.ID == dir })
		if i < 0 {
			i = len(req.Directories)
			req.Directories = append(req.Directories, kmsg.NewAssignReplicasToDirsRequestDirectory())
			req.Directories[i].ID = dir
		}
		req.Directories[i].Topics = append(req.Directories[i].Topics, assignedTopic(p))
	}
	a.todo = a.todo[:0]
	if len(req.Directories) == 0 {
		return
	}
	a.busy = true
	a.sent++
	a.b.isrChanges.channel.Send(req, a.b.settings.ms("request.timeout.ms"), func(resp kmsg.Response, err error) {
		r, ok := resp.(*kmsg.AssignReplicasToDirsResponse)
		a.busy, a.failed = false, err != nil || !ok || r.ErrorCode != 0
		if a.failed {
			a.b.h.Probe("broker.dir.assignment-failed")
			a.b.h.Logf(engine.Info, "assignment of replicas to directories failed: %v", err)
			for _, p := range sent {
				p.reportedDir = image.LostDir // unknown: it must be sent again
			}
		}
		// The image will contain the accepted assignments. The others are sent
		// again.
		a.b.h.SetTimer(&a.timer, a.b.h.Now().Add(assignmentRetry))
		a.send()
	})
}

func assignedTopic(p *hosted) kmsg.AssignReplicasToDirsRequestDirectoryTopic {
	t := kmsg.NewAssignReplicasToDirsRequestDirectoryTopic()
	t.TopicID = p.tp.ID
	part := kmsg.NewAssignReplicasToDirsRequestDirectoryTopicPartition()
	part.Partition = p.tp.Partition
	t.Partitions = append(t.Partitions, part)
	return t
}

// again sends all assignments that are still wrong in the image.
func (a *assignments) again() {
	for _, p := range a.b.parts.list {
		if !a.registered(p) && !slices.Contains(a.todo, p) {
			a.todo = append(a.todo, p)
		}
	}
	a.send()
}

// emit reports the real directories of all replicas to the checkers.
func (a *assignments) emit() {
	b := a.b
	if len(b.volumes) < 2 || !b.h.Observed() {
		return
	}
	f := view.ReplicaDirs{Requests: a.sent, Waiting: a.busy, Replicas: make([]view.ReplicaDir, 0, len(b.parts.list))}
	for _, p := range b.parts.list {
		if p.phase != online && p.phase != failed {
			continue
		}
		r := view.ReplicaDir{TP: p.tp, Offline: true, Corrupt: p.corruption.found}
		if p.vol != nowhere {
			r.Dir, r.Offline = b.volumes[p.vol].dir, b.volumes[p.vol].offline
		}
		if p.future != nil && !b.volumes[p.future.vol].offline {
			r.Next = b.volumes[p.future.vol].dir
		}
		f.Replicas = append(f.Replicas, r)
	}
	b.h.Emit(f)
}
