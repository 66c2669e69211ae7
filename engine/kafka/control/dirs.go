package control

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
)

// defaultDir is the log directory of a new replica: the only one of the broker, else
// "unassigned".
func defaultDir(im *image.Image, id int32) image.UUID {
	if b := im.Broker(id); b != nil && len(b.LogDirs) == 1 {
		return b.LogDirs[0]
	}
	return image.UnassignedDir
}

// dirsOffline processes the log directories that a broker reports as failed. Its replicas there
// are removed from their ISRs (ReplicationControlManager.handleDirectoriesOffline).
func (c *controller) dirsOffline(d *decision, req *kmsg.BrokerHeartbeatRequest) {
	b := d.image().Broker(req.BrokerID)
	var gone, left []image.UUID
	for _, dir := range b.LogDirs {
		if slices.Contains(req.OfflineLogDirs, dir) {
			gone = append(gone, dir)
		} else {
			left = append(left, dir)
		}
	}
	if len(gone) == 0 || len(left) == 0 { // a broker without any directory stops by itself
		return
	}
	d.add(&image.BrokerRegistrationChange{BrokerID: b.ID, BrokerEpoch: b.Epoch, LogDirs: left})
	c.eachPartition(d, func(t *image.Topic, id int32, p *image.Partition) {
		i := slices.Index(p.Replicas, b.ID)
		if i >= 0 && i < len(p.Directories) && slices.Contains(gone, p.Directories[i]) && slices.Contains(p.ISR, b.ID) {
			c.removeFromISR(d, t, id, p, removedReplica{remove: b.ID, unclean: image.NoLeader})
		}
	})
}

// dirsCordoned stores which directories of a broker get no new replicas
// (ReplicationControlManager.handleDirectoriesCordoned). Kafka also writes a record when a
// broker reports for the first time that none is cordoned.
func (c *controller) dirsCordoned(d *decision, req *kmsg.BrokerHeartbeatRequest) {
	if req.CordonedLogDirs == nil || d.image().Feature(metadataVersion) < image.CordonedDirsVersion {
		return
	}
	b := d.image().Broker(req.BrokerID)
	same := func(a, b []image.UUID) bool {
		return !slices.ContainsFunc(a, func(dir image.UUID) bool { return !slices.Contains(b, dir) })
	}
	if dirs := req.CordonedLogDirs; !same(dirs, b.Cordoned) || !same(b.Cordoned, dirs) {
		d.add(&image.BrokerRegistrationChange{BrokerID: b.ID, BrokerEpoch: b.Epoch, Cordoned: dirs})
	}
}

// onAssignDirs stores in which log directories a broker has its replicas (KIP-858).
func (c *controller) onAssignDirs(to quorum.Responder, req *kmsg.AssignReplicasToDirsRequest) {
	resp := req.ResponseKind().(*kmsg.AssignReplicasToDirsResponse)
	if resp.ErrorCode = c.checkEpoch(req.BrokerID, req.BrokerEpoch); resp.ErrorCode != 0 {
		c.respond(to, req, resp)
		return
	}
	d := c.decide()
	for _, dir := range req.Directories {
		od := kmsg.NewAssignReplicasToDirsResponseDirectory()
		od.ID = dir.ID
		for _, t := range dir.Topics {
			ot := kmsg.NewAssignReplicasToDirsResponseDirectoryTopic()
			ot.TopicID = t.TopicID
			for _, p := range t.Partitions {
				op := kmsg.NewAssignReplicasToDirsResponseDirectoryTopicPartition()
				op.Partition, op.ErrorCode = p.Partition, c.assignDir(d, req.BrokerID, dir.ID, t.TopicID, p.Partition)
				ot.Partitions = append(ot.Partitions, op)
			}
			od.Topics = append(od.Topics, ot)
		}
		resp.Directories = append(resp.Directories, od)
	}
	if !d.commit() {
		resp.Directories, resp.ErrorCode = nil, kerr.UnknownServerError.Code
	}
	c.respond(to, req, resp)
}

func (c *controller) assignDir(d *decision, broker int32, dir, topic image.UUID, id int32) int16 {
	t := d.image().TopicByID(topic)
	if t == nil {
		return kerr.UnknownTopicID.Code
	}
	p := t.Partition(id)
	if p == nil {
		return kerr.UnknownTopicOrPartition.Code
	}
	i := slices.Index(p.Replicas, broker)
	if i < 0 {
		return kerr.NotLeaderForPartition.Code // as Kafka: this broker is not a replica
	}
	dirs := make([]image.UUID, len(p.Replicas))
	copy(dirs, p.Directories)
	if dirs[i] == dir {
		return 0
	}
	dirs[i] = dir
	rec := image.NewPartitionChange(topic, id)
	rec.Directories = dirs
	d.add(rec)
	p = d.image().TopicByID(topic).Partition(id)
	if dir == image.LostDir && (slices.Contains(p.ISR, broker) || slices.Contains(p.ELR, broker)) {
		// The replica's data are lost, so it leaves the ELR, too. (Kafka keeps it in the ELR
		// until the broker registers after an unclean shutdown, which follows the failure of a
		// directory.)
		c.removeFromISR(d, t, id, p, removedReplica{remove: broker, unclean: broker})
		return 0
	}
	if p.Leader == image.NoLeader {
		// The partition may be waiting for this replica. (In Kafka it waits until any broker is
		// unfenced.)
		if rec := c.newChange(d, t, id, p, image.NoLeader).record(c); rec != nil {
			d.add(rec)
		}
		return 0
	}
	// The directory has failed in the meantime, so the replica is out of sync.
	if !d.image().Broker(broker).DirOnline(p) && slices.Contains(p.ISR, broker) {
		c.removeFromISR(d, t, id, p, removedReplica{remove: broker, unclean: image.NoLeader})
	}
	return 0
}
