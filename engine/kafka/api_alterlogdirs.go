package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/plog/format"
)

// handleAlterReplicaLogDirs answers AlterReplicaLogDirs 1-2. It responds when the
// moves have started; DescribeLogDirs shows their progress. If a request names a
// partition twice, the last directory counts.
func handleAlterReplicaLogDirs(r *request) {
	req := r.body.(*kmsg.AlterReplicaLogDirsRequest)
	resp := kmsg.NewPtrAlterReplicaLogDirsResponse()
	resp.Version, resp.Topics = req.Version, []kmsg.AlterReplicaLogDirsResponseTopic{}
	target := map[topicPartition]string{}
	for i := range req.Dirs {
		for j := range req.Dirs[i].Topics {
			t := &req.Dirs[i].Topics[j]
			for _, partition := range t.Partitions {
				key := topicPartition{t.Topic, partition}
				if _, twice := target[key]; !twice {
					addMove(resp, key)
				}
				target[key] = req.Dirs[i].Dir
			}
		}
	}
	all := r.replying(resp)
	for i := range resp.Topics {
		t := &resp.Topics[i]
		for j := range t.Partitions {
			out := &t.Partitions[j]
			key := topicPartition{t.Topic, out.Partition}
			all.add()
			r.b.alterLogDir(key, target[key], func(code int16) {
				out.ErrorCode = code
				all.done()
			})
		}
	}
	all.done()
}

// addMove adds the result of one partition to the response.
func addMove(resp *kmsg.AlterReplicaLogDirsResponse, key topicPartition) {
	i := slices.IndexFunc(resp.Topics, func(t kmsg.AlterReplicaLogDirsResponseTopic) bool { return t.Topic == key.topic })
	if i < 0 {
		i = len(resp.Topics)
		t := kmsg.NewAlterReplicaLogDirsResponseTopic()
		t.Topic = key.topic
		resp.Topics = append(resp.Topics, t)
	}
	p := kmsg.NewAlterReplicaLogDirsResponseTopicPartition()
	p.Partition = key.partition
	resp.Topics[i].Partitions = append(resp.Topics[i].Partitions, p)
}

// alterLogDir starts to move a replica to another log directory
// (ReplicaManager.alterReplicaLogDirs). No move starts while a directory is offline,
// because that directory may contain the replica, too. If the replica does not exist
// yet, it will be created in the requested directory. If its log is still being
// opened, it moves there afterwards.
func (b *Broker) alterLogDir(key topicPartition, name string, done func(code int16)) {
	v := b.volumeNamed(name)
	t := b.image.Topic(key.topic)
	var p *hosted
	if t != nil {
		p = b.parts.get(t.ID, key.partition)
	}
	switch dir := partitionDir(key.topic, key.partition); {
	case len(dir)+1+2*16+len(format.FutureDir) > format.MaxName:
		done(kerr.InvalidTopicException.Code)
	case v == nil:
		done(kerr.LogDirNotFound.Code)
	case v.offline, p != nil && p.phase == failed, b.lifecycle.state == ShuttingDown: // closeMoves has ended all moves
		done(kerr.KafkaStorageError.Code)
	case b.cordoned(v):
		done(kerr.InvalidReplicaAssignment.Code)
	case p == nil, p.phase == opening:
		b.preferred.set(key, v)
		if t.Partition(key.partition) == nil {
			done(kerr.UnknownTopicOrPartition.Code)
			return
		}
		done(kerr.ReplicaNotAvailable.Code)
	case p.future != nil && p.future.stage == moveRenaming:
		p.future.callbacks = append(p.future.callbacks, func() { b.alterLogDir(key, name, done) })
	case p.future != nil && p.future.vol == v.id:
		done(0)
	case p.vol != v.id && b.anyOffline():
		done(kerr.KafkaStorageError.Code)
	default:
		if p.future != nil {
			b.h.Probe("broker.future.cancelled")
			b.h.Logf(engine.Info, "cancelled the move of %s to %s", p.dir, b.volumes[p.future.vol].name)
			p.future.cancel()
			b.assignments.check(p)
		}
		if p.vol != v.id {
			b.moveReplica(p, v.id)
		}
		done(0)
	}
}

// preferredLogDirs are the requested volumes of replicas that do not exist yet
// (LogManager.preferredLogDirs).
type preferredLogDirs map[topicPartition]*volume

// maxPreferredLogDirs limits their number: clients can name topics that are never
// created.
const maxPreferredLogDirs = 10_000

func (s preferredLogDirs) set(key topicPartition, v *volume) {
	if _, known := s[key]; known || len(s) < maxPreferredLogDirs {
		s[key] = v
	}
}

// take removes and returns the requested volume of a replica; nil if there is none.
func (s preferredLogDirs) take(p *hosted) *volume {
	key := topicPartition{p.tp.Topic, p.tp.Partition}
	v := s[key]
	delete(s, key)
	return v
}
