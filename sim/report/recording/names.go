package recording

import (
	"cmp"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/sim/cluster/plan"
)

// Name returns the name of a node as plans write it, or "" for the nodes that belong to the run itself.
func (r *Recording) Name(node int32) string {
	if node >= 1 && node <= r.Plan.Brokers {
		return "n" + strconv.Itoa(int(node))
	}
	if c := r.client(node); c != nil {
		return c.Name
	}
	return cmp.Or(r.Nodes[node], plan.ServiceName(&r.Plan, node))
}

// GroupName returns the group.id of a group by its number in the history.
func (r *Recording) GroupName(number int32) string {
	if name := r.Groups[number]; name != "" {
		return name
	}
	return r.Plan.GroupName(int(number))
}

// client returns the client of the plan on a node, also one that an action has started, or nil.
func (r *Recording) client(node int32) *plan.Client {
	if i := int(node) - plan.FirstClient; i >= 0 && i < len(r.Plan.Clients) {
		return &r.Plan.Clients[i]
	}
	started := plan.ManualIndex(node)
	if started < 0 {
		return nil
	}
	if r.clients == nil {
		r.clients = r.Plan.Started()
	}
	if started < len(r.clients) {
		return &r.clients[started]
	}
	return nil
}

// names are found in facts and requests, when somebody asks for the first one.
type names struct {
	topics    map[[16]byte]string
	members   map[string]int32 // by member id, and by group.instance.id
	producers map[producerKey]int32
}

type producerKey struct {
	id    int64
	epoch int16
}

// Topic returns the name of a topic, or "" if no partition of it was ever registered.
func (r *Recording) Topic(id [16]byte) string {
	if r.names.topics == nil {
		r.names.topics = map[[16]byte]string{}
		for _, p := range r.Facts.All[view.PartitionRegistered]() {
			r.names.topics[p.ID] = p.Topic
		}
	}
	return r.names.topics[id]
}

// Member returns the node of the client that has used a member id, or 0.
func (r *Recording) Member(id string) int32 {
	r.identify()
	if node := r.names.members[id]; node != 0 || len(id) <= uuidLength {
		return node
	}
	return r.names.members[id[:len(id)-uuidLength]] // a static member, whose id begins with its group.instance.id
}

// uuidLength is the length of the random end of a member id, with its hyphen.
const uuidLength = 37

// Producer returns the node of the client that got a producer id with this epoch, or 0. A client may increase
// the epoch itself.
func (r *Recording) Producer(id int64, epoch int16) int32 {
	r.identify()
	for ; epoch >= 0; epoch-- {
		if node := r.names.producers[producerKey{id, epoch}]; node != 0 {
			return node
		}
	}
	return 0
}

func (r *Recording) identify() {
	if r.names.members != nil {
		return
	}
	r.names.members, r.names.producers = map[string]int32{}, map[producerKey]int32{}
	for _, q := range r.Requests(0, clock.Instant(1<<62), kmsg.JoinGroup, kmsg.ConsumerGroupHeartbeat, kmsg.ShareGroupHeartbeat, kmsg.InitProducerID) {
		if q.Member != "" {
			r.names.members[q.Member] = q.From
		}
		if q.Instance != "" {
			r.names.members[q.Instance] = q.From
		}
		if q.Producer >= 0 {
			r.names.producers[producerKey{q.Producer, q.Epoch}] = q.From
		}
	}
}
