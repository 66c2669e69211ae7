package run

import (
	"math"
	"slices"
	"strings"

	"trial/checks"
	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// blockedClients is the precondition of all rules that demand a client's progress after the faults: V5, V7, V15, V17, V18 and
// S9. They expect nothing of the clients and groups in it.
type blockedClients struct {
	clients []int32
	groups  []groupKey
}

// groupKey identifies a group of the plan. Share groups have their own numbers.
type groupKey struct {
	number int
	share  bool
}

func groupOf(c *plan.Client) groupKey {
	return groupKey{c.Group, c.Role == workload.Sharer || c.Role == workload.ShareAdmin}
}

func (b blockedClients) has(id int32) bool            { return slices.Contains(b.clients, id) }
func (b blockedClients) hasGroup(c *plan.Client) bool { return slices.Contains(b.groups, groupOf(c)) }

// findBlocked returns the clients that lack a topic, or that the plan or an allowed loss blocks. A blocked member keeps its
// partitions and misses rebalances, and pending offsets make all members wait, so both block the group. A client that can't
// join blocks only itself.
func (t *watch) findBlocked() (b blockedClients) {
	im := t.w.NewestImage()
	for i := range t.w.Clients {
		id, c := int32(world.FirstClientID)+int32(i), &t.w.Clients[i]
		worker, restricted := c.Role == workload.Worker, t.restricted(id)
		stopsGroup := restricted && (worker || c.Role == workload.Sharer) || t.mayHangInTransaction(id) ||
			worker && (t.waitsForInput(im, id) || t.outputOffline(im, c))
		if stopsGroup {
			b.groups = append(b.groups, groupOf(c))
		}
		if stopsGroup || restricted || worker && !t.mayJoin(c) {
			b.clients = append(b.clients, id)
		}
	}
	return b
}

// restricted reports whether a client was denied or throttled after the fault phase, or after its replacement. A2 and A5
// check that the reason is right.
func (t *watch) restricted(id int32) bool {
	return t.audit != nil && t.audit.RestrictedAfter(engine.NodeID(id), max(clock.Instant(t.w.Plan.For), t.replacedAt[id]))
}

// replaceRestricted restarts the denied and throttled clients of a generated plan as the super user, so that an ordinary
// client must make progress in their place. It reports whether there were any.
func (r *run) replaceRestricted() bool {
	if r.Plan.Scenario == "" || r.Plan.Engine != nil || r.stage != nil {
		return false
	}
	for i, c := range r.Plan.Clients {
		id := int32(world.FirstClientID) + int32(i)
		works := c.Role == workload.Producer || c.Role == workload.Consumer || c.Role == workload.Worker
		if works && c.User != "" && c.UntilMs+c.Records == 0 && r.Running(engine.NodeID(id)) && r.watch.restricted(id) {
			r.Note("%s is denied or throttled, so it restarts as the super user", c.Name)
			r.Target().Kill(c.Name)
			r.RunAs[c.Name], r.watch.replacedAt[id] = plan.SuperUser, r.Now()+1
			r.Target().Start(c.Name)
		}
	}
	return len(r.watch.replacedAt) > 0
}

// waitsForInput reports whether a worker doesn't join its group, because one of its input topics is deleted.
func (t *watch) waitsForInput(im *image.Image, id int32) bool {
	if !t.w.Running(engine.NodeID(id)) {
		return false
	}
	p, ok := t.w.Program(engine.NodeID(id)).(workload.Member)
	return ok && waitsForTopic(im, p.Membership())
}

func waitsForTopic(im *image.Image, is workload.Membership) bool {
	return is.Generation <= 0 && slices.ContainsFunc(is.Topics, func(name string) bool { return im.Topic(name) == nil })
}

// outputOffline reports whether a worker writes to a deleted topic, or to one with a partition that may stay without a leader,
// or is stuck. It waits for these outputs, so it stops reading.
func (t *watch) outputOffline(im *image.Image, c *plan.Client) bool {
	out := im.Topic(t.w.Plan.Topics[c.Output].Name)
	return out == nil || slices.ContainsFunc(out.Partitions, t.w.MayBeOffline) || t.stuckBelowMinISR(im, out)
}

// mayJoin reports whether the settings of the brokers admit a member: they have its assignor, and room for its whole group.
// A group with both protocols also needs conversions in both directions. Without a downgrade, classic members stay in a consumer
// group that computes no new assignment for them (GroupMetadataManager.classicGroupHeartbeatToConsumerGroup).
func (t *watch) mayJoin(c *plan.Client) bool {
	p := t.w.Plan
	inGroup := func(o plan.Client) bool { return o.Role == workload.Worker && o.Group == c.Group }
	limit := [...]string{client.ClassicProtocol: "group.max.size", client.ConsumerProtocol: "group.consumer.max.size"}[c.Protocol]
	if int64(xslices.Count(p.Clients, inGroup)) > p.SettingOr(limit, math.MaxInt32) {
		return false
	}
	if policy := p.Setting("group.consumer.migration.policy"); policy != "" && !strings.EqualFold(policy, "bidirectional") &&
		slices.ContainsFunc(p.ClientVersions(), func(o plan.Client) bool { return inGroup(o) && o.Protocol != c.Protocol }) {
		return false
	}
	offered := p.Setting("group.consumer.assignors") // names or Java classes
	asks := c.Protocol == client.ConsumerProtocol && client.Assignor(c.Assignor) != client.DefaultAssignor
	return !asks || offered == "" || strings.Contains(strings.ToLower(offered), serverAssignor(c))
}

// stuckBelowMinISR reports whether a partition of a topic still rejects writes when V7 is due, because its followers cannot
// fetch past a corrupt batch of the leader (loss case F), or past records that they have overwritten as unregistered leaders.
func (t *watch) stuckBelowMinISR(im *image.Image, topic *image.Topic) bool {
	now := t.w.Now()
	due, _ := t.checkers.Deadlines()
	if due.V7 == 0 || now < due.V7 {
		return false
	}
	minISR := t.minISR(im, topic)
	for i, p := range topic.Partitions {
		name := plan.PartitionName(topic.Name, int32(i))
		if len(p.ISR) < min(minISR, len(p.Replicas)) && t.checkers.Stuck(name, p.Leader, p.Replicas, t.w.Disks()) {
			return true
		}
		misaligned := t.checkers.Misaligned(checks.Part{Topic: history.TopicID(topic.ID), Partition: int32(i)})
		if staysBelowMinISR(p, minISR, misaligned) && t.checkers.Excuse(weakness.UnregisteredLeader, "V7") {
			return true
		}
	}
	return false
}

func (t *watch) minISR(im *image.Image, topic *image.Topic) int {
	look := configs.Lookup{Image: im, Node: -1, Static: t.w.Plan.SettingsAt(t.w.Now())}
	return int(look.Int(topic.Name, plan.MinISR))
}

// staysBelowMinISR reports whether a partition with a leader rejects writes for good, because some replicas never fetch again.
func staysBelowMinISR(p *image.Partition, minISR, misaligned int) bool {
	return p.Leader >= 0 && max(len(p.ISR), len(p.Replicas)-misaligned) < min(minISR, len(p.Replicas))
}
