package kafka

import (
	"cmp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/acl"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/group"
	"trial/engine/kafka/group/assign"
	"trial/internal/data/xslices"
)

// groupEnv gives group coordinators access to their broker.
type groupEnv struct {
	engine.Host
	b         *Broker
	partition int32 // of the coordinator
}

var _ group.Env = groupEnv{}

func (b *Broker) newGroups(w coord.Writer) coord.StateMachine {
	return group.New(groupEnv{b.h, b, w.Partition()}, w)
}

// MemberUUID implements group.Env.
func (e groupEnv) MemberUUID() [16]byte {
	id := e.Stream("group.ids").UUID()
	if e.b.cfg.ChooseID != nil {
		return e.b.cfg.ChooseID("", id)
	}
	return id
}

// Settings implements group.Env.
func (e groupEnv) Settings() group.Settings {
	s := &e.b.settings
	migrates := strings.ToLower(s.str("group.consumer.migration.policy"))
	return group.Settings{
		MinSession: s.ms("group.min.session.timeout.ms"), MaxSession: s.ms("group.max.session.timeout.ms"),
		InitialRebalanceDelay: s.ms("group.initial.rebalance.delay.ms"), MaxSize: int(s.long("group.max.size")),
		OffsetMetadataMaxBytes: int(s.long("offset.metadata.max.bytes")),
		OffsetsRetention:       cmp.Or(s.ms(configs.InternalOffsetsRetention), clock.Ms(s.long("offsets.retention.minutes")*clock.Minute.Ms())),
		RetentionCheckInterval: s.ms("offsets.retention.check.interval.ms"),

		ConsumerAssignors:    assignors(s.str("group.consumer.assignors")),
		ConsumerRegexRefresh: s.ms("group.consumer.regex.refresh.interval.ms"),
		ConsumerUpgrade:      migrates == "bidirectional" || migrates == "upgrade",
		ConsumerDowngrade:    migrates == "bidirectional" || migrates == "downgrade",

		ShareInitializeRetry:  max(s.ms("group.share.initialize.retry.interval.ms"), s.ms("offsets.commit.timeout.ms")),
		LeavesEmptyUnassigned: e.b.cfg.Release == Release43,
		IgnoresNewAssignor:    e.b.cfg.Release == Release43,
	}
}

// assignors returns the names of the assignors in a list of names and classes. CheckTogether has
// rejected all others.
func assignors(list string) (names []string) {
	if list == "uniform,range" {
		return defaultAssignors
	}
	for _, name := range configs.List(list) {
		switch name {
		case "org.apache.kafka.coordinator.group.assignor.UniformAssignor":
			name = assign.NameUniform
		case "org.apache.kafka.coordinator.group.assignor.RangeAssignor":
			name = assign.NameRange
		}
		if _, known := assign.ByName(name); known {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return defaultAssignors
	}
	return names
}

var defaultAssignors = group.DefaultSettings().ConsumerAssignors

// Limits implements group.Env.
func (e groupEnv) Limits(kind, id string) group.Limits {
	l := e.b.lookup()
	ms := func(name string) clock.Duration { return clock.Ms(l.GroupNumber(id, kind+name)) }
	return group.Limits{
		Session: ms(".session.timeout.ms"), Heartbeat: ms(".heartbeat.interval.ms"), AssignmentInterval: ms(".assignment.interval.ms"),
		MaxSize: int(e.b.settings.long("group." + kind + ".max.size")),
	}
}

// hasProtocol reports whether the broker's configs allow consumer groups or streams groups.
func (b *Broker) hasProtocol(kind string) bool {
	return slices.Contains(configs.List(b.settings.str("group.coordinator.rebalance.protocols")), kind)
}

// Topic implements group.Env.
func (e groupEnv) Topic(name string) (group.Topic, bool) { return groupTopicOf(e.b.image.Topic(name)) }

// TopicByID implements group.Env.
func (e groupEnv) TopicByID(id [16]byte) (group.Topic, bool) {
	return groupTopicOf(e.b.image.TopicByID(id))
}

func groupTopicOf(t *image.Topic) (group.Topic, bool) {
	if t == nil {
		return group.Topic{}, false
	}
	return group.Topic{Name: t.Name, ID: t.ID, Partitions: int32(len(t.Partitions))}, true
}

// TopicNames implements group.Env.
func (e groupEnv) TopicNames() []string {
	return xslices.Map(e.b.image.Topics(), func(t *image.Topic) string { return t.Name })
}

// MetadataOffset implements group.Env.
func (e groupEnv) MetadataOffset() int64 { return e.b.metadataOffset() }

// groupOf returns the coordinator of a group, or the error code for the client.
func (b *Broker) groupOf(id string) (*group.Coordinator, int16) {
	m, code := b.coordinatorOf(groupTopic, id)
	if code != 0 {
		return nil, code
	}
	return m.(*group.Coordinator), 0
}

// groupOrRefuse returns the coordinator of the request's group. Without one it sends the error and returns nil.
func (r *request) groupOrRefuse(id string) *group.Coordinator {
	g, code := r.b.groupOf(id)
	if code = requireGroupName(id, code); code != 0 {
		r.Respond(errorResponse(r.body, code))
		return nil
	}
	return g
}

// offsetTopic finds a topic of an offset commit. unknown is the error code if there is none.
func (b *Broker) offsetTopic(name string, id [16]byte, byID bool) (t *image.Topic, unknown int16) {
	if byID {
		return b.image.TopicByID(id), kerr.UnknownTopicID.Code
	}
	return b.image.Topic(name), kerr.UnknownTopicOrPartition.Code
}

// missingPartitionCode returns the error code for a partition that does not exist, else 0. This error has priority
// over errors of the group coordinator.
func missingPartitionCode(t *image.Topic, partition int32, unknown int16) int16 {
	switch {
	case t == nil:
		return unknown
	case partition < 0 || int(partition) >= len(t.Partitions):
		return kerr.UnknownTopicOrPartition.Code
	}
	return 0
}

// requireGroupName converts an error code of groupOf, for requests that need the name of a group. If the name is
// missing, that is the error.
func requireGroupName(group string, code int16) int16 {
	if group == "" {
		return kerr.InvalidGroupID.Code
	}
	return code
}

// heartbeatCode converts an error code of groupOf for a heartbeat. While groups are being loaded, the
// heartbeat succeeds, so that the member continues.
func heartbeatCode(group string, code int16) int16 {
	if code = requireGroupName(group, code); code == kerr.CoordinatorLoadInProgress.Code {
		return 0
	}
	return code
}

// loadedGroups returns all group coordinators of this broker that are loaded. If one is not loaded,
// code is its error.
func (b *Broker) loadedGroups() (list []*group.Coordinator, code int16) {
	for _, p := range b.parts.list {
		if p.shard == nil || p.tp.Topic != groupTopic {
			continue
		}
		m, c := p.shard.StateMachine()
		if c != 0 {
			code = c
			continue
		}
		list = append(list, m.(*group.Coordinator))
	}
	return list, code
}

// topicsDeleted removes the committed offsets of deleted topics from the groups.
func (b *Broker) topicsDeleted(topics []*image.Topic) {
	if len(topics) == 0 {
		return
	}
	var gone []group.DeletedTopic
	for _, t := range topics {
		gone = append(gone, group.DeletedTopic{Name: t.Name, ID: t.ID})
	}
	here, _ := b.loadedGroups()
	for _, g := range here {
		g.OnTopicsDeleted(gone)
	}
}

// responder returns a function that sends the response of a coordinator, unless the connection has
// ended.
func responder[T kmsg.Response](r *request) func(T) {
	return func(resp T) { r.Respond(resp) }
}

func hostOf(peer string) string {
	if i := strings.LastIndexByte(peer, ':'); i >= 0 {
		return acl.Host(strings.Trim(peer[:i], "[]"))
	}
	return peer
}

// client describes the client of a request, as groups show it.
func (r *request) client() group.Client {
	c := group.Client{Host: "/" + hostOf(r.conn.peer)}
	if r.hdr.ClientID != nil {
		c.ID = *r.hdr.ClientID
	}
	return c
}

func handleJoinGroup(r *request) {
	req := r.body.(*kmsg.JoinGroupRequest)
	g, code := r.b.groupOf(req.Group)
	if code != 0 {
		resp := kmsg.NewPtrJoinGroupResponse()
		resp.ErrorCode, resp.Generation = code, -1
		if bad := group.InvalidJoin(req, groupEnv{r.b.h, r.b, 0}.Settings()); bad != 0 {
			resp.ErrorCode, resp.MemberID = bad, req.MemberID
		}
		r.Respond(resp)
		return
	}
	g.Join(req, r.client(), responder[*kmsg.JoinGroupResponse](r))
}

func handleSyncGroup(r *request) {
	req := r.body.(*kmsg.SyncGroupRequest)
	g, code := r.b.groupOf(req.Group)
	if code != 0 {
		resp := kmsg.NewPtrSyncGroupResponse()
		resp.ErrorCode, resp.MemberAssignment = cmp.Or(group.InvalidSync(req), code), []byte{}
		r.Respond(resp)
		return
	}
	g.Sync(req, responder[*kmsg.SyncGroupResponse](r))
}

func handleHeartbeat(r *request) {
	req := r.body.(*kmsg.HeartbeatRequest)
	g, code := r.b.groupOf(req.Group)
	if code != 0 {
		resp := kmsg.NewPtrHeartbeatResponse()
		resp.ErrorCode = heartbeatCode(req.Group, code)
		r.Respond(resp)
		return
	}
	g.Heartbeat(req, responder[*kmsg.HeartbeatResponse](r))
}

func handleLeaveGroup(r *request) {
	req := r.body.(*kmsg.LeaveGroupRequest)
	g, code := r.b.groupOf(req.Group)
	if code != 0 {
		resp := kmsg.NewPtrLeaveGroupResponse()
		resp.ErrorCode = requireGroupName(req.Group, code)
		r.Respond(resp)
		return
	}
	g.Leave(req, responder[*kmsg.LeaveGroupResponse](r))
}

func handleOffsetCommit(r *request) {
	req := r.body.(*kmsg.OffsetCommitRequest)
	g, code := r.b.groupOf(req.Group)
	if code != 0 {
		resp := kmsg.NewPtrOffsetCommitResponse()
		for i := range req.Topics {
			t := kmsg.NewOffsetCommitResponseTopic()
			t.Topic, t.TopicID = req.Topics[i].Topic, req.Topics[i].TopicID
			topic, unknown := r.b.offsetTopic(t.Topic, t.TopicID, req.Version >= 10)
			for _, p := range req.Topics[i].Partitions {
				t.Partitions = append(t.Partitions, kmsg.OffsetCommitResponseTopicPartition{Partition: p.Partition, ErrorCode: cmp.Or(missingPartitionCode(topic, p.Partition, unknown), code)})
			}
			resp.Topics = append(resp.Topics, t)
		}
		resp.Version = req.Version
		r.respondToCommit(resp)
		return
	}
	if isMoved(req) {
		g.Adopt(req, r.respondToCommit)
		return
	}
	g.OffsetCommit(req, r.respondToCommit)
}

// handleOffsetFetch answers OffsetFetch: up to version 7 for one group, from 8 on for
// several, which may have different coordinators (KIP-709).
func handleOffsetFetch(r *request) {
	req := r.body.(*kmsg.OffsetFetchRequest)
	resp := kmsg.NewPtrOffsetFetchResponse()
	if req.Version >= 8 {
		resp.Groups = make([]kmsg.OffsetFetchResponseGroup, len(req.Groups))
		left := len(req.Groups) + 1
		done := func() {
			if left--; left == 0 {
				r.Respond(resp)
			}
		}
		for i := range req.Groups {
			r.b.fetchOffsets(&req.Groups[i], req, func(g kmsg.OffsetFetchResponseGroup) { resp.Groups[i] = g; done() })
		}
		done()
		return
	}
	one := kmsg.NewOffsetFetchRequestGroup()
	one.Group = req.Group
	for i := range req.Topics {
		t := kmsg.NewOffsetFetchRequestGroupTopic()
		t.Topic, t.Partitions = req.Topics[i].Topic, req.Topics[i].Partitions
		one.Topics = append(one.Topics, t)
	}
	if req.Topics != nil && one.Topics == nil || req.Version < 2 && req.Topics == nil {
		one.Topics = []kmsg.OffsetFetchRequestGroupTopic{} // no topics, instead of all
	}
	r.b.fetchOffsets(&one, req, func(g kmsg.OffsetFetchResponseGroup) {
		resp.ErrorCode, resp.Topics = g.ErrorCode, []kmsg.OffsetFetchResponseTopic{}
		for i := range g.Topics {
			t := kmsg.NewOffsetFetchResponseTopic()
			t.Topic = g.Topics[i].Topic
			for _, p := range g.Topics[i].Partitions {
				t.Partitions = append(t.Partitions, kmsg.OffsetFetchResponseTopicPartition{
					Partition: p.Partition, Offset: p.Offset, LeaderEpoch: p.LeaderEpoch, Metadata: p.Metadata, ErrorCode: p.ErrorCode,
				})
			}
			resp.Topics = append(resp.Topics, t)
		}
		if g.ErrorCode != 0 && req.Version < 2 { // these versions have error codes only in the partitions
			for i := range req.Topics {
				t := kmsg.NewOffsetFetchResponseTopic()
				t.Topic = req.Topics[i].Topic
				for _, p := range req.Topics[i].Partitions {
					t.Partitions = append(t.Partitions, kmsg.OffsetFetchResponseTopicPartition{Partition: p, Offset: -1, LeaderEpoch: -1, Metadata: new(string), ErrorCode: g.ErrorCode})
				}
				resp.Topics = append(resp.Topics, t)
			}
		}
		r.Respond(resp)
	})
}

func (b *Broker) fetchOffsets(one *kmsg.OffsetFetchRequestGroup, req *kmsg.OffsetFetchRequest, done func(kmsg.OffsetFetchResponseGroup)) {
	refuse := func(code int16) {
		resp := kmsg.NewOffsetFetchResponseGroup()
		resp.Group, resp.ErrorCode, resp.Topics = one.Group, code, []kmsg.OffsetFetchResponseGroupTopic{}
		done(resp)
	}
	if _, code := b.groupOf(one.Group); code != 0 {
		refuse(code)
		return
	}
	b.whenMoved(groupTopic, one.Group, func(code int16) {
		if g, gone := b.groupOf(one.Group); code == 0 && gone == 0 {
			g.OffsetFetch(one, req.Version, req.RequireStable, done)
			return
		}
		refuse(cmp.Or(code, kerr.NotCoordinator.Code))
	})
}

func handleOffsetDelete(r *request) {
	req := r.body.(*kmsg.OffsetDeleteRequest)
	g, code := r.b.groupOf(req.Group)
	if code != 0 {
		resp := kmsg.NewPtrOffsetDeleteResponse()
		resp.ErrorCode = requireGroupName(req.Group, code)
		r.Respond(resp)
		return
	}
	g.OffsetDelete(req, responder[*kmsg.OffsetDeleteResponse](r))
}

func handleDescribeGroups(r *request) {
	req := r.body.(*kmsg.DescribeGroupsRequest)
	resp := kmsg.NewPtrDescribeGroupsResponse()
	resp.Groups = make([]kmsg.DescribeGroupsResponseGroup, len(req.Groups))
	for i, id := range req.Groups {
		out := &resp.Groups[i]
		if g, code := r.b.groupOf(id); code == 0 {
			*out = g.Describe(id, req.Version)
		} else {
			*out = kmsg.NewDescribeGroupsResponseGroup()
			out.Group, out.ErrorCode, out.Members = id, code, []kmsg.DescribeGroupsResponseGroupMember{}
		}
		if req.IncludeAuthorizedOperations && out.ErrorCode == 0 {
			out.AuthorizedOperations = allGroupOperations
		}
	}
	r.Respond(resp)
}

// allGroupOperations are READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS and ALTER_CONFIGS, as bits
// (AclOperation; AclEntry.supportedOperations).
const allGroupOperations = 1<<3 | 1<<6 | 1<<8 | 1<<10 | 1<<11

func handleListGroups(r *request) {
	req := r.body.(*kmsg.ListGroupsRequest)
	resp := kmsg.NewPtrListGroupsResponse()
	resp.Groups = []kmsg.ListGroupsResponseGroup{}
	here, code := r.b.loadedGroups()
	if resp.ErrorCode = code; code == 0 {
		for _, g := range here {
			resp.Groups = append(resp.Groups, g.List(req)...)
		}
	}
	r.Respond(resp)
}

func handleDeleteGroups(r *request) {
	req := r.body.(*kmsg.DeleteGroupsRequest)
	resp := kmsg.NewPtrDeleteGroupsResponse()
	var ids []string // a group that is named twice is deleted and answered once
	for _, id := range req.Groups {
		ids = xslices.AppendNew(ids, id)
	}
	resp.Groups = make([]kmsg.DeleteGroupsResponseGroup, len(ids))
	left := len(ids) + 1
	done := func() {
		if left--; left == 0 {
			r.Respond(resp)
		}
	}
	for i, id := range ids {
		resp.Groups[i] = kmsg.NewDeleteGroupsResponseGroup()
		resp.Groups[i].Group = id
		set := func(code int16) { resp.Groups[i].ErrorCode = code; done() }
		if g, code := r.b.groupOf(id); code != 0 {
			set(code)
		} else {
			g.Delete(id, set)
		}
	}
	done()
}

// handleTxnOffsetCommit stores offsets that become valid when their transaction is committed. The
// partition of __consumer_offsets that stores them must be part of the transaction (KIP-890).
func handleTxnOffsetCommit(r *request) {
	req := r.body.(*kmsg.TxnOffsetCommitRequest)
	refuse := func(code int16) {
		resp := kmsg.NewPtrTxnOffsetCommitResponse()
		for i := range req.Topics {
			t := kmsg.NewTxnOffsetCommitResponseTopic()
			t.Topic, t.TopicID = req.Topics[i].Topic, req.Topics[i].TopicID
			topic, unknown := r.b.offsetTopic(t.Topic, t.TopicID, req.Version >= 6)
			for _, p := range req.Topics[i].Partitions {
				bad := missingPartitionCode(topic, p.Partition, unknown)
				t.Partitions = append(t.Partitions, kmsg.TxnOffsetCommitResponseTopicPartition{Partition: p.Partition, ErrorCode: cmp.Or(bad, code)})
			}
			resp.Topics = append(resp.Topics, t)
		}
		r.respondToTxnCommit(resp)
	}
	if !slices.ContainsFunc(req.Topics, r.hasAnyPartition) { // KafkaApis answers without the coordinator
		refuse(0)
		return
	}
	_, code := r.b.groupOf(req.Group)
	if code = requireGroupName(req.Group, code); code != 0 {
		refuse(code)
		return
	}
	t := r.b.image.Topic(groupTopic)
	partition := coordinatorPartition(t, req.Group)
	client := txnSupportOf(req.Version, 4, 5)
	guard, code := r.b.parts.get(t.ID, partition).part.StartVerification(req.ProducerID, req.ProducerEpoch, -1, client == txnAddPartition)
	commit := func(code int16) {
		if r.dropped() {
			return
		}
		g, moved := r.b.groupOf(req.Group)
		switch {
		case code == codeNetworkException: // GroupCoordinatorService.commitTransactionalOffsets
			refuse(kerr.CoordinatorLoadInProgress.Code)
		case code != 0:
			refuse(coord.ClientCode(code))
		case moved != 0:
			refuse(moved)
		default:
			r.b.parts.get(t.ID, partition).shard.WithGuard(guard, func() { g.TxnOffsetCommit(req, r.respondToTxnCommit) })
		}
	}
	if code != 0 || guard == 0 {
		commit(code)
		return
	}
	r.b.addPartitionsToTxn(txnPartitions{
		id: req.TransactionalID, producer: req.ProducerID, epoch: req.ProducerEpoch, client: client,
		partitions: []topicPartition{{groupTopic, partition}},
	}, func(codes []int16) { commit(codes[0]) })
}

// hasAnyPartition reports whether at least one partition of the request's topic exists.
func (r *request) hasAnyPartition(t kmsg.TxnOffsetCommitRequestTopic) bool {
	topic, _ := r.b.offsetTopic(t.Topic, t.TopicID, r.hdr.Version >= 6)
	return slices.ContainsFunc(t.Partitions, func(p kmsg.TxnOffsetCommitRequestTopicPartition) bool {
		return missingPartitionCode(topic, p.Partition, 1) == 0
	})
}
