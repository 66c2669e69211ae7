package responses

import (
	"cmp"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
)

// State shows the nodes of Trial's own engine as they are now. The W rules check that this state agrees with the logs.
type State interface {
	// Image returns the metadata that a node has applied; nil if it does not run, or if the quorum has lost metadata.
	Image(node int32) *image.Image
	Replicas(node int32) []view.Replica
	Replica(node int32, topic string, partition int32) (view.Replica, bool)
	Producers(node int32, tp view.TP) []view.Producer
	// LowestVerified returns the lowest sequence number of a producer for which a replica has begun a verification (KIP-890).
	LowestVerified(node int32, tp view.TP, producer int64) (sequence int32, ok bool)
	// Refuses reports whether the process of a node has had rules for errors on demand.
	Refuses(node int32) bool
}

// metadata is the recent history of the committed metadata.
type metadata struct {
	images  []*image.Image // that any node has had, by offset
	decided []int64        // offsets of the images by which a controller has decided
}

// kept is the least number of images that the checker keeps.
const kept = 2048

func recent[T any](list []T) []T {
	if len(list) < 2*kept {
		return list
	}
	return slices.Delete(list, 0, kept)
}

func (m *metadata) find(offset int64) (int, bool) {
	if last := len(m.images) - 1; last >= 0 && m.images[last].Offset() == offset {
		return last, true
	}
	return slices.BinarySearchFunc(m.images, offset, func(im *image.Image, o int64) int { return cmp.Compare(im.Offset(), o) })
}

// replacesLarger reports whether another topic of the same name had more partitions.
func (m *metadata) replacesLarger(t *image.Topic) bool {
	return slices.ContainsFunc(m.images, func(im *image.Image) bool {
		old := im.Topic(t.Name)
		return old != nil && old.ID != t.ID && len(old.Partitions) > len(t.Partitions)
	})
}

const unknownOffset = math.MaxInt64

// imageOffset adds the image of a node to the history, and returns its offset.
func (c *Checker) imageOffset(node int32) int64 {
	if c.cfg.State == nil {
		return unknownOffset
	}
	im := c.cfg.State.Image(node)
	if im == nil {
		return unknownOffset
	}
	if i, has := c.find(im.Offset()); !has {
		c.images = recent(slices.Insert(c.images, i, im))
	}
	return im.Offset()
}

// ofController are the APIs that the active controller answers.
var ofController = apis{
	kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs, kmsg.ElectLeaders,
	kmsg.AlterPartitionAssignments, kmsg.ListPartitionReassignments, kmsg.CreateACLs, kmsg.DeleteACLs, kmsg.AlterClientQuotas,
	kmsg.AlterUserSCRAMCredentials, kmsg.CreateDelegationToken, kmsg.RenewDelegationToken, kmsg.ExpireDelegationToken,
	kmsg.DescribeQuorum, kmsg.UpdateFeatures, kmsg.UnregisterBroker, kmsg.AddRaftVoter, kmsg.RemoveRaftVoter,
}

func (x *exchange) forwarded() bool {
	return x.key >= kmsg.CreateTopics && slices.Contains(ofController, x.key)
}

// oldestOffset returns the offset of the oldest metadata by which a node may decide the request now. Any node may still
// consider itself the active controller.
func (x *exchange) oldestOffset() int64 {
	offset := x.imageOffset(x.node)
	if x.forwarded() {
		for id := range x.cfg.Nodes {
			offset = min(offset, x.imageOffset(id+1))
		}
	}
	return offset
}

// window returns all images that may have decided the response, or nil if one of them is not known.
func (x *exchange) window() []*image.Image {
	if x.forwarded() {
		x.oldestOffset() // adds the current images
	}
	last, ends := x.find(x.imageOffset(x.node))
	first, begins := x.find(x.from)
	if !begins || !ends || last < first || last-first > kept/2 {
		return nil
	}
	if !x.forwarded() {
		return x.images[first : last+1]
	}
	for _, offset := range x.decided { // nodes apply several batches at once, and only after the controller
		if offset > x.from {
			if _, has := x.find(offset); !has {
				return nil
			}
		}
	}
	return x.images[first:]
}

// lookup returns the configs of the node that has responded.
func (x *exchange) lookup(im *image.Image) configs.Lookup {
	return configs.Lookup{Image: im, Node: x.node, Static: x.nodes[x.node].static}
}

func topicConfig(l configs.Lookup, topic, name string) string {
	return l.Topic(topic, configs.Topic(name)).Value
}

// knowsReplicas reports whether the replicas of the node are still as they were at its decision. That is known only of an
// immediate response.
func (x *exchange) knowsReplicas() bool {
	return x.cfg.State != nil && x.now == x.arrived && x.cfg.State.Image(x.node) != nil
}

// replicas returns the replicas of the node at its decision, or nil.
func (x *exchange) replicas() []view.Replica {
	if !x.knowsReplicas() {
		return nil
	}
	return x.cfg.State.Replicas(x.node)
}

// replica returns an online replica of the node at its decision, by the name or the id of its topic; or nil.
func (x *exchange) replica(topic string, id [16]byte, partition int32) *view.Replica {
	if !x.knowsReplicas() {
		return nil
	}
	if t := x.cfg.State.Image(x.node).TopicByID(id); t != nil {
		topic = t.Name
	}
	if r, _ := x.cfg.State.Replica(x.node, topic, partition); r.Phase == "online" {
		return &r
	}
	return nil
}
