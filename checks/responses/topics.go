package responses

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
)

type newTopic = kmsg.CreateTopicsRequestTopic

func badTopicName(r *refusal) bool {
	name := cmp.Or(r.topicName(), r.name)
	switch {
	case wire.InvalidTopicName(name) != "":
		return true
	case r.key == kmsg.Produce || r.key == kmsg.DeleteRecords:
		return internalTopic(r)
	}
	flat := func(s string) string { return strings.ReplaceAll(s, ".", "_") }
	collides := func(other string) bool { return other != name && flat(other) == flat(name) }
	return strings.ContainsAny(name, "._") && (slices.ContainsFunc(valueOf[[]newTopic](r.exchange, "Topics"), func(t newTopic) bool { return collides(t.Topic) }) ||
		r.inImage(func(im *image.Image) bool {
			return slices.ContainsFunc(im.Topics(), func(t *image.Topic) bool { return collides(t.Name) })
		}))
}

func internalTopic(r *refusal) bool { return strings.HasPrefix(r.topicName(), "__") }

func topicExists(r *refusal) bool {
	return r.inImage(func(im *image.Image) bool { return im.Topic(r.topic) != nil })
}

func deletionDisabled(r *refusal) bool {
	return r.inSetting("delete.topic.enable", func(v string) bool { return v == "false" })
}

// placement is the part of a request that creates or moves the replicas of one topic or partition.
type placement struct {
	partitions int32     // afterwards; -1 for the default
	factor     int       // of a new topic; -1 for the default
	replicas   [][]int32 // nil: the controller chooses them, or cancels a reassignment
}

func (x *exchange) placements(s subject) (list []placement) {
	switch req := x.decoded.(type) {
	case *kmsg.CreateTopicsRequest:
		for _, t := range xslices.Filter(req.Topics, func(t newTopic) bool { return t.Topic == s.topic }) {
			p := placement{partitions: t.NumPartitions, factor: int(t.ReplicationFactor)}
			if n := int32(len(t.ReplicaAssignment)); n > 0 {
				p.partitions, p.replicas = n, make([][]int32, n)
			}
			for _, a := range t.ReplicaAssignment {
				if a.Partition >= 0 && a.Partition < p.partitions {
					p.replicas[a.Partition] = a.Replicas
				}
			}
			list = append(list, p)
		}
	case *kmsg.CreatePartitionsRequest:
		for _, t := range xslices.Filter(req.Topics, func(t kmsg.CreatePartitionsRequestTopic) bool { return t.Topic == s.topic }) {
			p := placement{partitions: t.Count, factor: -1}
			if t.Assignment != nil {
				p.replicas = [][]int32{}
			}
			for _, a := range t.Assignment {
				p.replicas = append(p.replicas, a.Replicas)
			}
			list = append(list, p)
		}
	case *kmsg.AlterPartitionAssignmentsRequest:
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				switch {
				case t.Topic != s.topic || p.Partition != s.partition:
				case p.Replicas == nil:
					list = append(list, placement{})
				default:
					list = append(list, placement{replicas: [][]int32{p.Replicas}})
				}
			}
		}
	}
	return list
}

// inPlacement is inConfigs for the refused placement. t is its topic, or nil.
func (r *refusal) inPlacement(has func(p placement, t *image.Topic, l configs.Lookup) bool) bool {
	list := r.placements(r.subject)
	return len(list) != 1 || r.inConfigs(func(l configs.Lookup) bool { return has(list[0], l.Image.Topic(r.topic), l) })
}

func badPartitionCount(r *refusal) bool {
	return r.inPlacement(func(p placement, t *image.Topic, _ configs.Lookup) bool {
		if r.key == kmsg.CreateTopics {
			return p.partitions == 0 || p.partitions < -1
		}
		return t != nil && int(p.partitions) <= len(t.Partitions)
	})
}

func badFactor(r *refusal) bool {
	return r.inPlacement(func(p placement, t *image.Topic, l configs.Lookup) bool {
		switch {
		case r.key == kmsg.AlterPartitionAssignments:
			old := t.Partition(r.partition)
			return !valueOf[bool](r.exchange, "AllowReplicationFactorChange") && old != nil && p.replicas != nil && (old.Reassigning() || len(p.replicas[0]) != len(old.Replicas))
		case r.key == kmsg.CreatePartitions && t.Partition(0) != nil:
			p.factor = len(t.Partition(0).Replicas)
		case p.factor == -1:
			p.factor = int(configs.Whole(l.Broker(configs.Broker("default.replication.factor")).Value))
		}
		usable := xslices.Count(l.Image.Brokers(), func(b *image.Broker) bool { return b.Active() && b.Places() })
		return p.factor <= 0 || p.factor > usable || usable < len(l.Image.Brokers())
	})
}

func badAssignment(r *refusal) bool {
	return r.inPlacement(func(p placement, t *image.Topic, l configs.Lookup) bool {
		if p.replicas == nil { // a cancellation may leave no replica in the ISR
			return r.key == kmsg.AlterPartitionAssignments && t.Partition(r.partition) != nil && t.Partition(r.partition).Reassigning()
		}
		if len(p.replicas) == 0 || r.key == kmsg.CreatePartitions && t.Partition(0) != nil &&
			(len(t.Partitions)+len(p.replicas) != int(p.partitions) || len(p.replicas[0]) != len(t.Partition(0).Replicas)) {
			return true
		}
		return slices.ContainsFunc(p.replicas, func(ids []int32) bool {
			brokers := xslices.Map(ids, l.Image.Broker)
			return len(ids) == 0 || len(ids) != len(p.replicas[0]) || repeats(ids, itself) ||
				slices.ContainsFunc(brokers, func(b *image.Broker) bool { return b == nil || !b.Places() }) || !slices.ContainsFunc(brokers, (*image.Broker).Active)
		})
	})
}

func nothingToCancel(r *refusal) bool {
	return r.inPlacement(func(p placement, t *image.Topic, _ configs.Lookup) bool {
		return p.replicas == nil && t.Partition(r.partition) != nil && !t.Partition(r.partition).Reassigning()
	})
}

func addsFormerReplica(r *refusal) bool {
	return r.inPlacement(func(p placement, t *image.Topic, _ configs.Lookup) bool {
		old := t.Partition(r.partition)
		return old != nil && p.replicas != nil && slices.ContainsFunc(p.replicas[0], func(id int32) bool {
			return slices.Contains(old.ELR, id) && !slices.Contains(old.Replicas, id)
		})
	})
}

// tooManyRecords compares an upper bound with a tenth of the controller's limit (QuorumController.MAX_RECORDS_PER_USER_OP).
func tooManyRecords(r *refusal) bool {
	return r.inConfigs(func(l configs.Lookup) bool {
		n := int64(len(r.frame) + len(l.Image.ACLs()))
		for _, t := range l.Image.Topics() {
			n += int64(len(t.Partitions))
		}
		for _, t := range valueOf[[]newTopic](r.exchange, "Topics") {
			n += max(int64(t.NumPartitions), configs.Whole(l.Broker(configs.Broker("num.partitions")).Value))
		}
		for _, t := range valueOf[[]kmsg.CreatePartitionsRequestTopic](r.exchange, "Topics") {
			n += int64(max(t.Count, 0))
		}
		return n > 1000
	})
}

func longDirName(r *refusal) bool {
	return len(fmt.Sprintf("%s-%d.%032d-future", r.topic, r.partition, 0)) > 255
}

func cordoned(r *refusal) bool {
	return r.inSetting("cordoned.log.dirs", func(v string) bool { return v != "" })
}

func unknownDir(r *refusal) bool {
	return slices.ContainsFunc(r.decoded.(*kmsg.AlterReplicaLogDirsRequest).Dirs, func(d kmsg.AlterReplicaLogDirsRequestDir) bool {
		return !slices.Contains(r.nodes[r.node].dirs, d.Dir)
	})
}

func changesFeature(r *refusal) bool {
	return slices.ContainsFunc(r.decoded.(*kmsg.UpdateFeaturesRequest).FeatureUpdates, func(u kmsg.UpdateFeaturesRequestFeatureUpdate) bool {
		return u.MaxVersionLevel <= 0 || u.UpgradeType != 1 || r.inImage(func(im *image.Image) bool {
			return im.Feature(u.Feature) != u.MaxVersionLevel || r.faulted || len(im.Controllers()) < int(r.cfg.Nodes) // all nodes must have reported their levels
		})
	})
}

// checkChange requires that a change which the controller confirms is in the metadata. A3 does so for changes of access.
func (x *exchange) checkChange() {
	if !x.forwarded() || valueOf[bool](x, "ValidateOnly") {
		return
	}
	x.eachCode(func(code int16, s subject) {
		if code != 0 {
			return
		}
		x.checkAltered(s.topic + s.name)
		switch list := x.placements(s); {
		case len(list) == 1 && s.topic != "":
			x.committed(checks.Say("the replicas of %q", s.topic), func(im *image.Image) bool { return x.placed(list[0], im.Topic(s.topic), s) })
		case x.key == kmsg.DeleteTopics:
			x.committed(checks.Say("the deletion of %q", s.topic), func(im *image.Image) bool { return im.Topic(s.topic) == nil })
		case x.key == kmsg.ElectLeaders && s.topic != "":
			x.committed(checks.Say("the election in %s-%d", s.topic, s.partition), func(im *image.Image) bool {
				p := im.Partition(s.topic, s.partition)
				return p != nil && p.Leader >= 0
			})
		}
	})
}

func (x *exchange) placed(want placement, t *image.Topic, s subject) bool {
	if x.key == kmsg.AlterPartitionAssignments {
		p := t.Partition(s.partition)
		if p == nil || want.replicas == nil {
			return p != nil && !p.Reassigning()
		}
		return slices.Equal(want.replicas[0], xslices.Filter(p.Replicas, func(id int32) bool { return !slices.Contains(p.Removing, id) }))
	}
	if t.Partition(0) == nil || want.partitions > 0 && len(t.Partitions) != int(want.partitions) || len(t.Partitions) < len(want.replicas) {
		return false
	}
	added := t.Partitions[len(t.Partitions)-len(want.replicas):]
	return (want.factor < 0 || len(t.Partition(0).Replicas) == want.factor) && (x.version < 7 || t.ID == s.topicID) &&
		slices.EqualFunc(added, want.replicas, func(p *image.Partition, ids []int32) bool { return slices.Equal(p.Replicas, ids) })
}
