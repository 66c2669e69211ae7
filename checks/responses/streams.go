package responses

import (
	"fmt"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
)

// task is a task of a streams group.
type task struct {
	subtopology string
	index       int32
}

func (t task) String() string { return fmt.Sprintf("%s_%d", t.subtopology, t.index) }

// duty is a task in a role.
type duty struct {
	task
	role string
}

const active = "active"

func duties(actives, standbys, warmups []kmsg.TaskIDs) (list []duty) {
	for i, tasks := range [][]kmsg.TaskIDs{actives, standbys, warmups} {
		for _, ids := range tasks {
			for _, index := range ids.Partitions {
				list = append(list, duty{task{ids.SubtopologyID, index}, [...]string{active, "standby", "warm-up"}[i]})
			}
		}
	}
	return list
}

// application is what the frames show of a streams group (KIP-1071).
type application struct {
	threads []*thread
	readers map[string][]string // the subtopologies that read a topic, in any topology of a request
}

// thread is a member of a streams group. It holds a task from the response that lists it, until it sends a heartbeat
// without the task or may have been removed.
type thread struct {
	id          string
	process     string // "" if the member may have its tasks from another process
	static      bool
	joins       int
	rebalanceMs int64 // the shortest timeout of any request

	open    []openBeat
	last    tick // arrival of the latest heartbeat
	doubt   bool // a heartbeat has failed since the last list of tasks, and may have changed them
	epoch   int32
	told    []duty // the last list
	held    []duty
	granted confirmation  // by the last list, which the coordinator has written to its log
	alive   confirmation  // by the last heartbeat
	revokes clock.Instant // no revocation that is in progress has begun before; 0 if there is none
	passed  []handover
}

// openBeat is a heartbeat without a response.
type openBeat struct {
	began       tick
	node        int32
	incarnation engine.Incarnation
}

// handover says that an active task of a member, which had it until a member epoch, has a later owner.
type handover struct {
	task
	until int32
	to    string
	at    tick // 0 until then
}

func (a *application) thread(id string) *thread {
	if i := slices.IndexFunc(a.threads, func(m *thread) bool { return m.id == id }); i >= 0 {
		return a.threads[i]
	}
	m := &thread{id: id, rebalanceMs: math.MaxInt32}
	a.threads = append(a.threads[max(0, len(a.threads)-mostMembers):], m)
	return m
}

func (x *exchange) taskRequest(req *kmsg.StreamsGroupHeartbeatRequest) {
	a := &x.group(req.Group).application
	x.streams = true
	m := a.thread(req.MemberID)
	if req.MemberEpoch == 0 {
		if m.joins, m.passed = m.joins+1, nil; m.joins == 1 { // the epochs may begin again, in a new group
			m.process = text(req.ProcessID)
		}
		a.addTopology(req.Topology)
	}
	if m.static = m.static || req.InstanceID != nil; m.static || req.ProcessID != nil && *req.ProcessID != m.process {
		m.process = ""
	}
	if req.RebalanceTimeoutMillis != -1 {
		m.rebalanceMs = min(m.rebalanceMs, int64(req.RebalanceTimeoutMillis))
	}
	if req.MemberEpoch <= 0 {
		m.held = nil
	} else if req.ActiveTasks != nil {
		reported := duties(req.ActiveTasks, req.StandbyTasks, req.WarmupTasks)
		m.held = xslices.Filter(m.held, func(d duty) bool { return slices.Contains(reported, d) })
	}
	if m.revokes == 0 {
		m.revokes = x.arrived
	}
	m.doubt = m.doubt || len(m.open) > 0
	m.open = xslices.Filter(m.open, func(b openBeat) bool { return x.nodes[b.node].incarnation == b.incarnation })
	m.open = append(m.open[max(0, len(m.open)-mostOfConnection):], openBeat{x.began, x.node, x.nodes[x.node].incarnation})
	m.last = x.began
}

func (a *application) addTopology(t *kmsg.StreamsGroupHeartbeatRequestTopology) {
	if t == nil {
		return
	}
	if a.readers == nil {
		a.readers = map[string][]string{}
	}
	for _, s := range t.Subtopologies {
		for _, topic := range slices.Concat(s.SourceTopics, xslices.Map(s.RepartitionSourceTopics, func(t kmsg.TopicInfo) string { return t.Topic })) {
			a.readers[topic] = xslices.AppendNew(a.readers[topic], s.SubtopologyID)
		}
	}
}

// checkTasks checks the response to a heartbeat (G12), and notes the tasks of the member.
func (x *exchange) checkTasks(req *kmsg.StreamsGroupHeartbeatRequest, resp *kmsg.StreamsGroupHeartbeatResponse) {
	g := x.group(req.Group)
	m := g.thread(req.MemberID)
	m.open = slices.DeleteFunc(m.open, func(b openBeat) bool { return b.began == x.began })
	if resp.ErrorCode != 0 || req.MemberEpoch < 0 {
		if m.doubt = true; slices.Contains([]int16{kerr.UnknownMemberID.Code, kerr.FencedMemberEpoch.Code, kerr.GroupIDNotFound.Code}, resp.ErrorCode) {
			m.held = nil // it abandons its tasks
		}
		return
	}
	listed := duties(resp.ActiveTasks, resp.StandbyTasks, resp.WarmupTasks)
	if x.keepsGroups() {
		x.checkOwners(req.Group, m, resp.MemberEpoch, listed)
	}
	if len(m.open) > 0 || m.last != x.began { // the order of the heartbeats is not known
		m.doubt = true
		return
	}
	x.confirmTasks(m, req, resp, listed)
	for _, d := range listed {
		for _, other := range g.threads {
			if h := xslices.Find(other.passed, func(h *handover) bool { return h.task == d.task }); h != nil && h.at == 0 && d.role == active && other != m && h.until < m.epoch {
				h.to, h.at = m.id, x.ticks
			}
		}
	}
}

// keepsGroups reports whether coordinators have all that they have confirmed.
func (c *Checker) keepsGroups() bool { return c.cfg.LostGroups == nil || !c.cfg.LostGroups() }

// checkOwners compares the tasks that a member gets with those that others hold.
func (x *exchange) checkOwners(group string, m *thread, epoch int32, listed []duty) {
	g := x.group(group)
	for i, d := range listed {
		x.require(x.g12, !slices.ContainsFunc(listed[:i], func(o duty) bool { return o.task == d.task }), "the task %s twice for %v of %q", d.task, checks.Member(m.id), group)
		for _, other := range g.threads {
			// A response with an earlier epoch was late, or is from a former coordinator.
			if other == m || other.epoch > epoch || !x.stays(g, other) {
				continue
			}
			oneDirectory := m.process != "" && m.process == other.process && !other.doubt && len(other.open) == 0
			h := xslices.Find(other.held, func(h *duty) bool { return h.task == d.task && (oneDirectory || h.role == active && d.role == active) })
			if x.g12.Evaluated++; h != nil {
				where := ""
				if oneDirectory {
					where = " of the same process"
				}
				x.fail(x.g12, "the %s task %s for %v of %q in epoch %d. Member %q%s has it as its %s task in epoch %d, has not revoked it, and has not timed out",
					checks.Words(d.role), d.task, checks.Member(m.id), group, epoch, other.id, checks.Words(where), checks.Words(h.role), other.epoch)
			}
		}
	}
}

// stays reports whether no coordinator can have removed a member before this response.
func (x *exchange) stays(g *group, m *thread) bool {
	if m.granted.got == 0 || m.granted.got > x.began || !g.guards[x.node].quiet(m.granted.got) ||
		m.revokes != 0 && x.now.Sub(m.revokes).Ms()+2 >= m.rebalanceMs {
		return false
	}
	// A former coordinator still confirms heartbeats that change nothing. Any later one has loaded the log after the last change.
	session := min(x.least("group.streams.min.session.timeout.ms"), x.least("group.streams.session.timeout.ms"))
	return x.now.Sub(m.granted.since).Ms()+2 < session || x.lasts(m.alive, session)
}

// confirmTasks takes the response to the only open heartbeat of a member.
func (x *exchange) confirmTasks(m *thread, req *kmsg.StreamsGroupHeartbeatRequest, resp *kmsg.StreamsGroupHeartbeatResponse, listed []duty) {
	lists, advances := resp.ActiveTasks != nil, resp.MemberEpoch != m.epoch
	switch loses := lists && slices.ContainsFunc(m.told, func(d duty) bool { return !slices.Contains(listed, d) }); {
	case m.doubt:
	case loses && advances:
		m.revokes = x.arrived
	case !loses && (advances || m.revokes == x.arrived):
		m.revokes = 0
	}
	m.epoch, m.alive = resp.MemberEpoch, x.confirmation()
	if lists && (req.MemberEpoch > 0 && !slices.Equal(listed, m.told) || req.MemberEpoch == 0 && m.joins == 1) {
		m.granted = m.alive
		for _, d := range listed { // a task that becomes active needs no revocation
			m.held = xslices.AppendNew(slices.DeleteFunc(m.held, func(h duty) bool { return h.task == d.task && h.role != active }), d)
		}
		if m.doubt {
			m.held = xslices.Filter(m.held, func(d duty) bool { return d.role == active || slices.Contains(listed, d) })
		}
	}
	if lists {
		m.told, m.doubt = listed, false
	}
	for _, d := range m.held {
		if d.role == active && slices.Contains(listed, d) && !m.static { // a static member's tasks count as assigned in epoch 0 after its restart
			*xslices.FindOrAdd(&m.passed, handover{task: d.task}, func(h *handover) bool { return h.task == d.task }) = handover{task: d.task, until: m.epoch}
		}
	}
}

// checkTaskCommit checks that a former owner cannot commit in an epoch in which it had the task (G12).
func (x *exchange) checkTaskCommit(topic string, id [16]byte, partition int32, code int16) {
	group, member, epoch := valueOf[string](x, "Group"), valueOf[string](x, "MemberID"), valueOf[int32](x, "Generation")
	g := x.groups[group]
	if topic == "" {
		topic = x.codecs.names[id]
	}
	if g == nil || g.types != otherType || len(g.readers[topic]) != 1 || code != 0 || epoch <= 0 || !x.keepsGroups() {
		return
	}
	t := task{g.readers[topic][0], partition}
	h := xslices.Find(g.thread(member).passed, func(h *handover) bool { return h.task == t && h.at != 0 && h.at < x.began && epoch <= h.until })
	if x.g12.Evaluated++; h != nil {
		x.fail(x.g12, "success for %s-%d from %v of %q in epoch %d, although %v has got its task %s since", topic, partition, checks.Member(member), group, epoch, checks.Member(h.to), t)
	}
}

// checkStreamsGroups checks heartbeats, commits and descriptions (G12).
func (x *exchange) checkStreamsGroups() {
	switch resp := x.resp.(type) {
	case *kmsg.StreamsGroupHeartbeatResponse:
		x.checkTasks(x.decoded.(*kmsg.StreamsGroupHeartbeatRequest), resp)
	case *kmsg.OffsetCommitResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				x.checkTaskCommit(t.Topic, t.TopicID, p.Partition, p.ErrorCode)
			}
		}
	case *kmsg.TxnOffsetCommitResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				x.checkTaskCommit(t.Topic, t.TopicID, p.Partition, p.ErrorCode)
			}
		}
	case *kmsg.StreamsGroupDescribeResponse:
		for i := range resp.Groups {
			x.checkDescribedTasks(&resp.Groups[i])
		}
	}
}

// checkDescribedTasks requires one owner for each active task of a stable group. The response lacks the sizes of source
// topics, so it cannot show that the last tasks of a subtopology are missing.
func (x *exchange) checkDescribedTasks(d *kmsg.StreamsGroupDescribeResponseGroup) {
	if d.ErrorCode != 0 || d.Topology == nil {
		return
	}
	owners, tasks := map[task]string{}, map[string]int32{}
	for _, m := range d.Members {
		for _, t := range duties(m.Assignment.ActiveTasks, nil, nil) {
			other, taken := owners[t.task]
			x.require(x.g12, !taken, "the active task %s of %q at the members %q and %q", t.task, d.Group, other, m.MemberID)
			owners[t.task], tasks[t.subtopology] = m.MemberID, tasks[t.subtopology]+1
		}
	}
	for _, s := range d.Topology.Subtopologies {
		for i := int32(0); d.State == "Stable" && i < max(tasks[s.SubtopologyID], 1); i++ {
			_, owned := owners[task{s.SubtopologyID, i}]
			x.require(x.g12, owned, "the state Stable for %q, whose task %s has no owner", d.Group, task{s.SubtopologyID, i})
		}
	}
}
