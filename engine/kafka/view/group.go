package view

// GroupFormed: a generation of a classic group, or a group epoch of a consumer group, began
// with these members. Loaded means that the coordinator read the group from the log when it
// took over, or converted it from a consumer group: all member sessions start again. A
// generation whose assignment was never stored can begin twice, with different members: after a
// failover the new coordinator does not have it.
type GroupFormed struct {
	Group       string
	LeaderEpoch int32 // of the coordinator's partition of __consumer_offsets
	Generation  int32
	Loaded      bool
	Assigns     bool // a consumer group (KIP-848): each member has its own epoch
	Complete    bool // all expected members had joined, so the rebalance timeout did not have to expire
	Members     []GroupMember
}

// GroupPendingMemberRemoved: a pending member, which has a member id but has not joined, was
// removed from a classic group.
type GroupPendingMemberRemoved struct {
	Group    string
	Complete bool // all other members have joined: the next generation begins in the same event
}

// GroupMember is a member with its assigned partitions, if the assignment is known and can be
// decoded. Instance is the group.instance.id of a static member.
type GroupMember struct {
	ID, Instance string
	Assigned     []TP
}

// GroupAssigned: the assignment of a generation is committed in the log. From now on members
// receive it.
type GroupAssigned struct {
	Group       string
	LeaderEpoch int32
	Generation  int32
	Assigns     bool // a consumer group (KIP-848): GroupMemberChanged has the partitions that members already own
	Members     []GroupMember
}

// GroupJoinReceived: a client sent JoinGroup to a classic group. ID is the member id in the
// request. Old is set for request versions before KIP-394, which may join without a member id.
type GroupJoinReceived struct {
	Group       string
	LeaderEpoch int32
	ID          string
	Old         bool
}

// GroupFull: a classic group has refused and removed one of its members, because of group.max.size. All others may have
// joined, but the rebalance goes on until the next JoinGroup that is accepted, or its timeout. Kafka does the same
// (GroupMetadataManager.classicGroupJoinToClassicGroup).
type GroupFull struct{ Group string }

// GroupRebalanceStarted: a stable classic group begins a rebalance, and its members must join
// again.
type GroupRebalanceStarted struct {
	Group       string
	LeaderEpoch int32
	Generation  int32
	Why         string
}

// GroupPhaseChanged: a classic group is in another state, or begins to wait again in the same one. Phase is Empty,
// PreparingRebalance, CompletingRebalance, Stable, or Dead if the coordinator no longer has it as a classic group.
type GroupPhaseChanged struct{ Group, Phase string }

// GroupMemberSeen: a coordinator begins to handle a request of a member.
type GroupMemberSeen struct{ Group, ID string }

// GroupMemberRemoved: a member was removed from its group, and its later requests are rejected.
// Why is left, expired (its session timed out), late (it did not rejoin, or did not request its
// assignment, in time) or replaced: member By, another process with the same instance id, has
// taken its place in the generation.
type GroupMemberRemoved struct {
	Group        string
	LeaderEpoch  int32
	Generation   int32 // the last generation in which it may have been
	ID, Instance string
	Why          string
	By           string
}

// GroupOffsetsCommitted: a coordinator accepted an offset commit and appended it to the log.
// Generation and Member come from the request; they are -1 and "" if the request names no
// member. Offsets of a transaction are valid after it is committed.
type GroupOffsetsCommitted struct {
	Group         string
	LeaderEpoch   int32
	Generation    int32
	Member        string
	Transactional bool
	Offsets       []GroupOffset
}

// GroupOffset is the committed offset of a partition.
type GroupOffset struct {
	TP
	Offset int64
}

// GroupOffsetsRemoved: a coordinator removed committed offsets. Why is request, deletion (of
// their topic) or expiry. Before the removal, the coordinator had applied its partition's log below End.
type GroupOffsetsRemoved struct {
	Group       string
	Partition   int32
	LeaderEpoch int32
	End         int64
	NowMs       int64 // time of the coordinator's clock
	Why         string
	Partitions  []TP
}

// GroupRemovalRefused: a coordinator could not write the tombstones of a removal without a request. It
// keeps the offsets.
type GroupRemovalRefused struct{ Partition int32 }

// GroupMemberChanged: a new state of a member of a consumer group (KIP-848) is committed in the
// log: its member epoch, its assigned partitions, and the partitions that it must revoke.
type GroupMemberChanged struct {
	Group        string
	LeaderEpoch  int32
	MemberEpoch  int32
	ID, Instance string
	Assigned     []TP
	Revoking     []TP
}

// GroupCoordinatorState: the state of a group coordinator after reading its partition's log
// below End, emitted once it is loaded. Later it is emitted periodically with offsets only.
// Groups are left out then, because their state in memory may be newer than their records.
type GroupCoordinatorState struct {
	Partition int32
	Epoch     int32 // leader epoch of the partition
	End       int64
	Loaded    bool
	Groups    []GroupState      // by name
	Offsets   []CommittedOffset // by group, topic and partition
}

// GroupState is a group as it was read from the log.
type GroupState struct {
	ID         string
	Generation int32 // generation, or the group epoch of a consumer group
	Leader     string
	Members    []string      // member ids, in the order of the record
	Epochs     []int32       // member epochs, by member id, in a consumer group; otherwise nil
	Details    *GroupDetails // nil: the engine does not report them
}

// GroupDetails are the other values that a coordinator has loaded for a group.
type GroupDetails struct {
	ProtocolType string          // of a classic group
	StateMs      int64           // when a classic group entered its state; -1 unknown
	Members      []MemberDetails // in the order of GroupState.Members
}

// MemberDetails are the values that a coordinator has loaded for a member. Assigned, Revoking and Topics are
// numbers of partitions and of subscribed topics. A member of a classic group has only the first four fields.
type MemberDetails struct {
	Instance               string
	SessionMs, RebalanceMs int32 // SessionMs is 0 for a member that does not use the classic protocol
	Assigned               int
	Revoking, Topics       int
	PreviousEpoch          int32
}

// CommittedOffset is a committed offset of a group.
type CommittedOffset struct {
	Group, Topic string
	Partition    int32
	Offset       int64
	LeaderEpoch  int32 // -1 unknown
	Metadata     string
	CommitMs     int64 // when it was committed
	ExpireMs     int64 // -1: the retention of the configuration applies
}

// GroupOffsetsFetched: a coordinator responds to an OffsetFetch request. It has read its
// partition's log below End. Stable means that the client requires stable offsets. An offset is
// Unstable if an open transaction can still change it.
type GroupOffsetsFetched struct {
	Group     string
	Partition int32
	Epoch     int32 // leader epoch of the partition
	End       int64
	Stable    bool
	Offsets   []FetchedOffset
}

// FetchedOffset is a committed offset in an OffsetFetch response; -1 without one.
type FetchedOffset struct {
	Topic       string
	ID          TopicID // from the request; zeros if it had the name. Offsets of a deleted topic with the same name do not count
	Partition   int32
	Offset      int64
	LeaderEpoch int32 // -1 unknown
	Metadata    string
	Unstable    bool
}

// GroupMemberConfirmed: a coordinator responds to a member with its place in the group: the
// generation or, in a consumer group (KIP-848), its member epoch, and its assigned partitions.
// The coordinator has applied its partition's log below End.
type GroupMemberConfirmed struct {
	Group      string
	Partition  int32
	Epoch      int32 // leader epoch of the partition
	End        int64
	Generation int32
	Assigns    bool // a consumer group (KIP-848)
	Member     GroupMember
	// Only for a ConsumerGroupHeartbeat: when the coordinator handled it, and whether the response lists the partitions.
	Handled int64 // a clock.Instant
	Listed  bool
}

// GroupWriteConfirmed: a coordinator confirms to clients that offsets or an assignment are
// stored. They are in its partition's log below End, and must not be lost from now on.
type GroupWriteConfirmed struct {
	Group     string
	What      string
	Partition int32
	Epoch     int32 // leader epoch of the partition
	End       int64
}

func (GroupOffsetsFetched) FactName() string       { return "group-offsets-told" }
func (GroupMemberConfirmed) FactName() string      { return "group-member-confirmed" }
func (GroupFull) FactName() string                 { return "group-full" }
func (GroupJoinReceived) FactName() string         { return "group-join" }
func (GroupPendingMemberRemoved) FactName() string { return "group-invite-over" }
func (GroupRebalanceStarted) FactName() string     { return "group-unsettled" }
func (GroupWriteConfirmed) FactName() string       { return "group-promised" }
func (GroupCoordinatorState) FactName() string     { return "groups" }
func (GroupFormed) FactName() string               { return "group" }
func (GroupAssigned) FactName() string             { return "group-assigned" }
func (GroupMemberRemoved) FactName() string        { return "group-gone" }
func (GroupMemberChanged) FactName() string        { return "group-member" }
func (GroupOffsetsCommitted) FactName() string     { return "group-offsets" }
func (GroupOffsetsRemoved) FactName() string       { return "group-offsets-removed" }
func (GroupRemovalRefused) FactName() string       { return "group-removal-refused" }
func (GroupPhaseChanged) FactName() string         { return "group-phase" }
func (GroupMemberSeen) FactName() string           { return "group-member-seen" }

// GroupTargetAssigned: the coordinator has computed the target assignment of a consumer group or a share group.
type GroupTargetAssigned struct {
	Group, Assignor string
	Epoch           int32
	Members         []AssignedMember
}

// AssignedMember is a member with its subscription, and its old and new target assignment.
type AssignedMember struct {
	ID            string
	Topics        []string // sorted; some may not exist
	ByPattern     bool
	Offered       []TP // the partitions of Topics that can be assigned
	Before, After []TP
}

// FactName implements engine.Fact.
func (GroupTargetAssigned) FactName() string { return "group-target-assigned" }
