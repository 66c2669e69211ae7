package group

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/coord"
	"trial/internal/data/xslices"
	"trial/internal/kafka/xkerr"
)

// streamsEdit is an edit of a streams group.
type streamsEdit struct{ *edit[*streamsGroup] }

// InvalidStreamsHeartbeat is the response to a heartbeat that every broker rejects; nil if it is valid.
func InvalidStreamsHeartbeat(req *kmsg.StreamsGroupHeartbeatRequest) *kmsg.StreamsGroupHeartbeatResponse {
	r := validateIDs(&req.MemberID, &req.Group, req.InstanceID, req.RackID)
	switch {
	case req.Topology != nil && slices.ContainsFunc(req.Topology.Subtopologies, func(s subtopology) bool { return len(s.SourceTopicRegex) > 0 }):
		r = invalidRequest("Regular expressions for source topics are not supported yet.")
	case r != nil:
	case req.MemberEpoch == epochJoin:
		r = validateStreamsJoin(req)
	case req.MemberEpoch == epochLeaveStatic && req.InstanceID == nil:
		r = invalidRequest("InstanceId can't be null.")
	case req.MemberEpoch < epochLeaveStatic:
		r = newRequestError(kerr.InvalidRequest, "MemberEpoch is %d, but must be greater than or equal to -2.", req.MemberEpoch)
	case (req.ActiveTasks == nil) != (req.StandbyTasks == nil) || (req.ActiveTasks == nil) != (req.WarmupTasks == nil):
		r = invalidRequest("If one task-type is non-null, all must be non-null.")
	case req.Topology != nil:
		r = invalidRequest("Topology can only be provided when (re-)joining.")
	}
	if r == nil {
		return nil
	}
	return StreamsRefusal(r.fields())
}

func validateStreamsJoin(req *kmsg.StreamsGroupHeartbeatRequest) *requestError {
	if req.RebalanceTimeoutMillis == -1 {
		return invalidRequest("RebalanceTimeoutMs must be provided in first request.")
	}
	for role, list := range [numRoles][]kmsg.TaskIDs{req.ActiveTasks, req.StandbyTasks, req.WarmupTasks} {
		if list == nil || len(list) > 0 {
			return invalidRequest([...]string{"Active", "Standby", "Warmup"}[role] + "Tasks must be empty when (re-)joining.")
		}
	}
	if req.Topology == nil {
		return invalidRequest("Topology must be non-null when (re-)joining.")
	}
	for _, s := range req.Topology.Subtopologies {
		for _, t := range s.StateChangelogTopics {
			if t.NumPartitions != 0 {
				return newRequestError(xkerr.StreamsInvalidTopology, "Changelog topic %s must have an undefined partition count, but it is set to %d.", t.Topic, t.NumPartitions)
			}
		}
	}
	return nil
}

// StreamsRefusal is the response to a heartbeat that fails.
func StreamsRefusal(code int16, message *string) *kmsg.StreamsGroupHeartbeatResponse {
	resp := kmsg.NewPtrStreamsGroupHeartbeatResponse()
	resp.ErrorCode, resp.ErrorMessage, resp.Status = code, message, []status{}
	return resp
}

// StreamsHeartbeat handles a valid heartbeat, with which a member joins a streams group, reports its tasks or leaves
// (GroupMetadataManager.streamsGroupHeartbeat). create begins to create internal topics. It returns what prevents that,
// or "".
func (c *Coordinator) StreamsHeartbeat(req *kmsg.StreamsGroupHeartbeatRequest, from Client, create func([]kmsg.TopicInfo) string, done func(*kmsg.StreamsGroupHeartbeatResponse)) {
	resp := kmsg.NewPtrStreamsGroupHeartbeatResponse()
	resp.MemberID, resp.MemberEpoch, resp.Status = req.MemberID, req.MemberEpoch, []status{}
	s := c.env.StreamsSettings(req.Group)
	e, r := editForHeartbeat(c, streamsKind, newStreamsGroup, req.Group, req.MemberEpoch)
	d := streamsEdit{e}
	switch {
	case r != nil:
	case req.MemberEpoch < 0:
		r = d.leave(req)
	default:
		r = d.heartbeat(req, from, s, resp)
	}
	if r != nil {
		done(StreamsRefusal(r.fields()))
		return
	}
	first, l := d.before.empty(), d.g.memory.layout
	d.write(func(code int16) {
		if code != 0 {
			resp = StreamsRefusal(code, nil)
		}
		if missing := xslices.Find(resp.Status, func(s *status) bool { return s.StatusCode == missingInternalTopics }); missing != nil {
			if why := create(l.missing); why != "" {
				missing.StatusDetail += "; " + why
			}
		}
		done(resp)
	})
	if req.MemberEpoch >= 0 {
		c.heardFrom(req.Group, req.MemberID)
	}
	if first && s.InitialDelay > 0 {
		c.startInitialDelay(req.Group, s.InitialDelay)
	}
}

// heartbeat computes the changes of a heartbeat, in this order: the member, the topology, the group epoch, the target
// assignment, and the tasks of the member.
func (d streamsEdit) heartbeat(req *kmsg.StreamsGroupHeartbeatRequest, from Client, s StreamsSettings, resp *kmsg.StreamsGroupHeartbeatResponse) *requestError {
	owned := ownedTasks(req)
	old, r := d.findOrCreateMember(req, owned)
	if r != nil {
		return r
	}
	changed := d.updateMember(old, req, from)
	if r := d.updateTopology(req.Topology); r != nil {
		return r
	}
	l := newLayout(d.c.env, d.g.subtopologies())
	if r := l.validateTasks(slices.Concat(req.ActiveTasks, req.StandbyTasks, req.WarmupTasks)); r != nil {
		return r
	}
	d.g.memory.layout = l
	d.g.memory.remember(req)
	d.maybeBumpEpoch(changed, s)
	delay := "initial rebalance delay"
	if !d.g.memory.initialDelay.Armed() && !(d.before.empty() && s.InitialDelay > 0) {
		delay = "assignment interval"
		d.updateTargetAssignment()
	}
	m := d.reconcile(old.id, owned)
	resp.MemberEpoch, resp.HeartbeatIntervalMillis = m.epoch, int32(d.c.limits(d.g.header()).Heartbeat.Ms())
	resp.TaskOffsetIntervalMillis, resp.AcceptableRecoveryLag = int32(s.TaskOffsetInterval.Ms()), s.AcceptableLag
	if req.Version == 0 { // such clients do not know the status
		s.RackTags = nil
	}
	resp.Status = d.g.conditions(m, delay, s.RackTags)
	d.reportTasks(old, m, req, resp)
	return nil
}

// findOrCreateMember finds the member that sent a heartbeat, or creates it.
func (d streamsEdit) findOrCreateMember(req *kmsg.StreamsGroupHeartbeatRequest, owned map[task]bool) (*streamsMember, *requestError) {
	id, joins := req.MemberID, req.MemberEpoch == epochJoin
	m, replaces, r := d.g.findSender(id, req.InstanceID, joins)
	switch {
	case r != nil:
		return nil, r
	case replaces:
		next, target, shutdownBy := *m, d.g.target[m.id], d.g.memory.shutdownBy
		next.id, next.epoch, next.previousEpoch = id, 0, 0
		d.removeRecords(m.id)
		for _, record := range []coord.Record{d.g.memberRecord(&next), d.g.targetRecord(id, target), d.g.currentRecord(&next)} {
			d.add(record, id)
		}
		d.g.memory.shutdownBy = shutdownBy // the only member learns of it before its records make the group empty for a moment
		return &next, nil
	case joins:
		return d.g.memberCopy(id), d.g.validateSize(d.c, id)
	}
	lost := req.MemberEpoch == m.previousEpoch && owned != nil && allAssigned(owned, m.assigned)
	return m, d.g.validateEpoch(m.base(), req.MemberEpoch, lost, "")
}

// updateMember stores the fields of a heartbeat. It reports whether they are a reason for a new assignment. The restart of
// a static member on another host is none.
func (d streamsEdit) updateMember(old *streamsMember, req *kmsg.StreamsGroupHeartbeatRequest, from Client) bool {
	m := *old
	m.update(from, req.InstanceID, req.RackID, req.RebalanceTimeoutMillis)
	if req.Topology != nil {
		m.topologyEpoch, m.endpoint = req.Topology.Epoch, nil
	}
	if req.ProcessID != nil {
		m.process = *req.ProcessID
	}
	if e := req.UserEndpoint; e != nil {
		m.endpoint = &endpoint{e.Host, e.Port}
	}
	if req.ClientTags != nil {
		m.tags = sortedPairs(xslices.Map(req.ClientTags, func(t kmsg.StreamsGroupHeartbeatRequestClientTag) pair { return pair{t.Key, t.Value} }))
	}
	record, isNew := d.g.memberRecord(&m), d.g.members[m.id] == nil
	if !isNew && bytes.Equal(record.Value, d.g.memberRecord(old).Value) {
		return false
	}
	d.add(record, m.id)
	return isNew || req.InstanceID == nil || m.topologyEpoch != old.topologyEpoch || m.process != old.process || !sameOptional(m.rack, old.rack) || !slices.Equal(m.tags, old.tags)
}

// updateTopology stores the topology of the first member. Others must have the same one, or an older epoch.
func (d streamsEdit) updateTopology(t *topology) *requestError {
	switch has := d.g.topology; {
	case has == nil && t == nil: // its record was not readable
		return errorFor(kerr.UnknownServerError.Code)
	case has == nil:
		d.add(d.g.topologyRecord(t), "")
	case t != nil && t.Epoch >= has.Epoch && !bytes.Equal(d.g.topologyRecord(t).Value, d.g.topologyRecord(has).Value):
		return invalidRequest("Topology updates are not supported yet.")
	}
	return nil
}

// remember takes the fields of a heartbeat that are not written.
func (s *streamsMemory) remember(req *kmsg.StreamsGroupHeartbeatRequest) {
	update := func(list *[]kmsg.TaskOffset, reported []kmsg.TaskOffset) {
		if reported != nil { // without unknown tags, which refer to the memory of the request
			*list = xslices.Map(reported, func(o kmsg.TaskOffset) kmsg.TaskOffset { o.UnknownTags = kmsg.Tags{}; return o })
		}
	}
	p := s.progress[req.MemberID]
	update(&p.offsets, req.TaskOffsets)
	update(&p.ends, req.TaskEndOffsets)
	s.progress[req.MemberID] = p
	s.noteShutdown(req)
}

func (s *streamsMemory) noteShutdown(req *kmsg.StreamsGroupHeartbeatRequest) {
	if req.ShutdownApplication {
		s.shutdownBy = cmp.Or(s.shutdownBy, req.MemberID)
	}
}

// maybeBumpEpoch raises the group epoch if a member, a topic or a config of the assignment has changed.
func (d streamsEdit) maybeBumpEpoch(needed bool, s StreamsSettings) {
	g, validated := d.g, int32(-1)
	if g.memory.layout.problem == nil {
		validated = g.topology.Epoch
	}
	configs := []pair{{"num.standby.replicas", strconv.Itoa(s.Standbys)}}
	if len(s.RackTags) > 0 {
		configs = append(configs, pair{"rack.aware.assignment.tags", strings.Join(s.RackTags, ",")})
	}
	hash := d.c.hashNames(sortedSet(TopologyTopics(g.topology)))
	if needed || hash != g.topicsHash || validated != g.validatedEpoch || !slices.Equal(configs, g.configs) {
		d.add(g.nextEpochRecord(hash, validated, configs), "")
	}
}

// conditions returns what a member must know about its group. delay names the reason if the assignment is outdated.
func (g *streamsGroup) conditions(m *streamsMember, delay string, rackTags []string) []status {
	list := []status{}
	if m.topologyEpoch < g.topology.Epoch {
		list = append(list, newStatus(staleTopology, "The member's topology epoch %d is behind the group's topology epoch %d.", m.topologyEpoch, g.topology.Epoch))
	}
	if g.targetEpoch < g.epoch {
		list = append(list, newStatus(assignmentDelayed, "Assignment delayed due to the configured %s.", delay))
	}
	if problem := g.memory.layout.problem; problem != nil {
		list = append(list, *problem)
	}
	if by := g.memory.shutdownBy; by != "" {
		list = append(list, newStatus(shutdownApplication, "Streams group member %s encountered a fatal error and requested a shutdown for the entire application.", by))
	}
	missing := xslices.Filter(rackTags, func(key string) bool { return !slices.ContainsFunc(m.tags, func(t pair) bool { return t.key == key }) })
	if len(missing) > 0 {
		list = append(list, newStatus(missingClientTags, "Missing required client tags for rack-aware standby assignment: [%s]. Configure them via 'client.tag.<tagKey>' in your Streams config.", strings.Join(missing, ", ")))
	}
	return list
}

// reportTasks adds the tasks of a member and the partitions of all endpoints to a response, if they have changed.
func (d streamsEdit) reportTasks(old, m *streamsMember, req *kmsg.StreamsGroupHeartbeatRequest, resp *kmsg.StreamsGroupHeartbeatResponse) {
	moved, memory := !sameKeys(old.assigned, m.assigned), d.g.memory
	if moved || req.MemberEpoch == epochJoin {
		resp.ActiveTasks, resp.StandbyTasks, resp.WarmupTasks = m.assigned.ids(activeRole), m.assigned.ids(standbyRole), m.assigned.ids(warmupRole)
	}
	if moved && m.endpoint != nil || !sameOptional(old.endpoint, m.endpoint) {
		memory.endpointEpoch++
	}
	if memory.endpointEpoch != req.EndpointInformationEpoch {
		resp.PartitionsByUserEndpoint = d.g.endpoints(d.c)
	}
	// The memory of a new group is about to start again. Kafka overlooks that if the group replaces a classic one.
	if d.c.groups[d.g.id] != nil {
		resp.EndpointInformationEpoch = memory.endpointEpoch
	}
}

// leave removes a member. A static member that leaves temporarily keeps its tasks until its session expires.
func (d streamsEdit) leave(req *kmsg.StreamsGroupHeartbeatRequest) *requestError {
	d.g.memory.noteShutdown(req) // also of a sender that is no member; an empty group tells its next member
	m, _, r := d.g.findSender(req.MemberID, req.InstanceID, false)
	switch {
	case r != nil:
	case req.MemberEpoch == epochLeave:
		d.removeMember(m.id)
	default:
		away := *m
		away.epoch, away.assigned, away.revoking = epochLeaveStatic, withEpochZero(m.assigned), nil
		d.add(d.g.currentRecord(&away), m.id)
	}
	return r
}

func (d streamsEdit) removeMember(id string) {
	d.removeRecords(id)
	d.add(d.g.nextEpochRecord(d.g.topicsHash, d.g.validatedEpoch, d.g.configs), "")
	d.completeIfEmpty()
}

func (g *streamsGroup) expel(c *Coordinator, id, _ string, done func(code int16)) int16 {
	d := streamsEdit{newEdit(c, g)}
	d.removeMember(id)
	return c.write(d.batch(), done)
}
