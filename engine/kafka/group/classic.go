package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/kafka/javahash"
	"trial/internal/must"
)

// phase is the state of a classic group (ClassicGroupState). There is none for a deleted group,
// since the coordinator no longer contains it.
type phase int8

const (
	empty      phase = iota // no members; there may be committed offsets
	preparing               // members join
	completing              // the group leader computes the assignment
	stable
)

func (p phase) String() string {
	return [...]string{"Empty", "PreparingRebalance", "CompletingRebalance", "Stable"}[p]
}

// consumerType is the protocol type of consumers. The coordinator can parse their metadata.
const consumerType = "consumer"

// protocol is an assignment protocol that a member supports, with the member's metadata for the
// group leader.
type protocol struct {
	name     string
	metadata []byte
}

// classicMember is a member of a classic group (ClassicGroupMember).
type classicMember struct {
	id               string
	instance         *string // group.instance.id of a static member
	client           Client
	sessionTimeout   clock.Duration
	rebalanceTimeout clock.Duration
	protocols        []protocol // in the member's order of preference

	assignment []byte

	awaitingJoin func(kmsg.JoinGroupResponse) // waits for the other members
	awaitingSync func(kmsg.SyncGroupResponse) // waits for the group leader
	isNew        bool                         // the member has not received its id yet, so it cannot send heartbeats
	pendingSync  bool                         // the member has not sent a SyncGroup in this generation
	timer        engine.Timer                 // session timeout; then the member is removed
}

// classicGroup is a group with the classic protocol, in which a member computes the assignment
// (ClassicGroup).
type classicGroup struct {
	id           string
	phase        phase
	phaseStartMs int64 // -1: unknown
	protocolType string
	protocol     string // assignment protocol of the generation
	generation   int32
	leader       string // member id of the group leader

	members        []*classicMember                      // in the order of table; each change makes a new slice
	table          *javahash.Map[string, *classicMember] // by member id, in the iteration order of Kafka
	byID           map[string]*classicMember
	statics        map[string]*classicMember // by instance id
	pendingMembers map[string]*pendingMember // by member id

	topics      []string // subscriptions of all members, sorted
	topicsKnown bool

	joinTimer         engine.Timer // end of the preparing phase
	syncTimer         engine.Timer // timeout for members that do not send a SyncGroup
	writingAssignment bool         // the assignment was appended and is not committed yet

	// The initial rebalance delay of a new group: the current delay, the remaining time for
	// further delays, and whether a new member has joined during the current delay.
	inInitialDelay   bool
	delay, delayLeft clock.Duration
	newMemberAdded   bool
}

// pendingMember is a new member that has received its member id, but has not joined with it yet
// (KIP-394).
type pendingMember struct{ timer engine.Timer }

func (g *classicGroup) kind() *groupKind     { return classicKind }
func (g *classicGroup) state() string        { return g.phase.String() }
func (g *classicGroup) protocolKind() string { return g.protocolType }
func (g *classicGroup) empty() bool          { return g.phase == empty }

// transitionTo changes the phase. A change that ok does not allow is a bug in the coordinator.
func (c *Coordinator) transitionTo(g *classicGroup, to phase) {
	from := g.phase
	ok := to == preparing && from != preparing || from == preparing && (to == empty || to == completing) || from == completing && to == stable
	must.Hold(ok, "group %s: invalid state transition from %v to %v", g.id, from, to)
	g.phase, g.phaseStartMs = to, c.env.WallMs()
	c.emitPhase(g)
}

// add adds a member to the group.
func (g *classicGroup) add(m *classicMember) {
	if len(g.members) == 0 {
		g.leader = m.id
	}
	g.table.Put(m.id, m)
	g.updateMembers()
	g.byID[m.id] = m
	if m.instance != nil {
		g.statics[*m.instance] = m
	}
}

// updateMembers lists the members in the order of table.
func (g *classicGroup) updateMembers() {
	g.members = make([]*classicMember, 0, g.table.Len())
	for _, m := range g.table.All() {
		g.members = append(g.members, m)
	}
}

// remove removes a member or a pending member from the group.
func (c *Coordinator) remove(g *classicGroup, id string) {
	if pm := g.pendingMembers[id]; pm != nil {
		c.env.StopTimer(&pm.timer)
		delete(g.pendingMembers, id)
		c.emitPendingMemberRemoved(g)
	}
	m := g.byID[id]
	if m == nil {
		return
	}
	c.env.StopTimer(&m.timer)
	delete(g.byID, id)
	g.table.Remove(id)
	g.updateMembers()
	if m.instance != nil && g.statics[*m.instance] == m {
		delete(g.statics, *m.instance)
	}
	if g.leader == id {
		g.leader = ""
		if len(g.members) > 0 {
			g.leader = g.members[0].id
		}
	}
}

// hasAllMembersJoined reports whether every member has joined, and there is no pending member.
func (g *classicGroup) hasAllMembersJoined() bool {
	return len(g.pendingMembers) == 0 && !slices.ContainsFunc(g.members, func(m *classicMember) bool { return m.awaitingJoin == nil })
}

func (g *classicGroup) numAwaitingJoin() int {
	return xslices.Count(g.members, func(m *classicMember) bool { return m.awaitingJoin != nil })
}

// rebalanceTimeout is the time that the group waits for its members: the longest rebalance
// timeout of a member.
func (g *classicGroup) rebalanceTimeout() clock.Duration {
	longest := clock.Duration(0)
	for _, m := range g.members {
		longest = max(longest, m.rebalanceTimeout)
	}
	return longest
}

// respondJoin sends the response to the member's waiting JoinGroup, respondSync to its
// SyncGroup. They return false if no request was waiting.
func (m *classicMember) respondJoin(r kmsg.JoinGroupResponse) bool {
	respond := m.awaitingJoin
	if m.awaitingJoin = nil; respond != nil {
		respond(r)
	}
	return respond != nil
}

func (m *classicMember) respondSync(r kmsg.SyncGroupResponse) bool {
	respond := m.awaitingSync
	if m.awaitingSync = nil; respond != nil {
		respond(r)
	}
	return respond != nil
}

// metadata is a member's metadata for a protocol.
func (m *classicMember) metadata(protocol string) []byte {
	for _, p := range m.protocols {
		if p.name == protocol {
			return p.metadata
		}
	}
	return nil
}

// supports reports whether a member with these protocols can join the group. An empty group
// accepts any protocols. Other groups require one that all members support.
func (g *classicGroup) supports(protocolType string, protocols []protocol) bool {
	if g.phase == empty {
		return protocolType != "" && len(protocols) > 0
	}
	return protocolType == g.protocolType && slices.ContainsFunc(protocols, func(p protocol) bool { return g.allSupport(p.name) })
}

// allSupport reports whether all members support a protocol.
func (g *classicGroup) allSupport(name string) bool {
	return !slices.ContainsFunc(g.members, func(m *classicMember) bool {
		return !slices.ContainsFunc(m.protocols, func(p protocol) bool { return p.name == name })
	})
}

// selectProtocol chooses the protocol of the next generation. Each member votes for the first
// protocol in its list that all members support. If several have the same number of votes, the
// first one in Java's hash table wins.
func (g *classicGroup) selectProtocol() string {
	votes := javahash.NewMap[string, int](javahash.String)
	for _, m := range g.members {
		i := slices.IndexFunc(m.protocols, func(p protocol) bool { return g.allSupport(p.name) })
		must.Hold(i >= 0, "group %s has no protocol that all members support", g.id)
		name := m.protocols[i].name
		votes.Put(name, votes.Get(name)+1)
	}
	best, most := "", 0
	for name, n := range votes.All() {
		if n > most {
			best, most = name, n
		}
	}
	return best
}

// updateSubscribedTopics determines the topics that the group subscribes to. The coordinator can
// parse only the metadata of consumers.
func (g *classicGroup) updateSubscribedTopics() {
	g.topics, g.topicsKnown = nil, false
	if g.protocolType != consumerType {
		return
	}
	for _, m := range g.members {
		subscription, ok := readSubscription(m.metadata(g.protocol))
		if !ok {
			g.topics = nil
			return
		}
		g.topics = append(g.topics, subscription.Topics...)
	}
	slices.Sort(g.topics)
	g.topics, g.topicsKnown = slices.Compact(g.topics), true
}

// subscribes returns true for every topic while the subscriptions of consumers are unknown.
func (g *classicGroup) subscribes(topic string) bool {
	if !g.topicsKnown {
		return g.protocolType == consumerType
	}
	_, ok := slices.BinarySearch(g.topics, topic)
	return ok
}

// retentionStart returns the time from which the retention of an offset counts (KIP-211). For an
// empty group, it is the time when the group became empty. For a stable group, and for one that
// never had members, it is the time of the commit.
func (g *classicGroup) retentionStart(o *offset) (int64, bool) {
	switch {
	case g.protocolType == "":
		return o.commitMs, true
	case g.phase == empty && g.phaseStartMs >= 0:
		return g.phaseStartMs, true
	case g.phase == empty:
		return o.commitMs, true
	case g.phase == stable && g.topicsKnown:
		return o.commitMs, true
	}
	return 0, false
}

func (g *classicGroup) tombstones() []coord.Record { return []coord.Record{classicTombstone(g.id)} }

// validateMember finds the member that sent a request, by id and, for a static member, by
// instance id. The member id of a static member that was replaced is fenced (KIP-345).
func (c *Coordinator) validateMember(g *classicGroup, id string, instance *string) (*classicMember, int16) {
	if instance != nil {
		switch m := g.statics[*instance]; {
		case m == nil:
			return nil, unknownMember
		case m.id != id:
			c.env.Probe("group.static.fenced")
			return nil, fencedInstance
		}
	}
	if m := g.byID[id]; m != nil {
		return m, 0
	}
	c.env.Probe("group.member.unknown")
	return nil, unknownMember
}

// validateOffsetCommit checks an offset commit (ClassicGroup.validateOffsetCommit). A
// transactional commit is allowed in any phase, and old clients send no member id in it.
func (g *classicGroup) validateOffsetCommit(c *Coordinator, by committer) (func(Topic, int32) int16, int16) {
	if by.generation < 0 && g.phase == empty {
		return nil, 0 // no member: a consumer without a group, or an administrator
	}
	if by.generation >= 0 || by.member != "" || by.instance != nil {
		if _, code := c.validateMember(g, by.member, by.instance); code != 0 {
			return nil, code
		}
		if by.generation != g.generation {
			c.env.Probe("group.commit.old-generation")
			return nil, illegalGeneration
		}
	} else if !by.transactional {
		return nil, unknownMember
	}
	if !by.transactional && g.phase == completing {
		return nil, rebalanceInProgress
	}
	return nil, 0
}

func (g *classicGroup) validateOffsetFetch(*string, int32) int16 { return 0 }

// stop ends the group in memory.
func (g *classicGroup) stop(c *Coordinator, code int16) {
	if c.env.Observed() {
		c.env.Emit(view.GroupPhaseChanged{Group: g.id, Phase: "Dead"})
	}
	g.writingAssignment = false
	c.env.StopTimer(&g.joinTimer)
	c.env.StopTimer(&g.syncTimer)
	// unordered: it only stops timers
	for _, pm := range g.pendingMembers {
		c.env.StopTimer(&pm.timer)
	}
	for _, m := range g.members {
		c.env.StopTimer(&m.timer)
		m.respondJoin(joinError(m.id, code))
		m.respondSync(syncError(code))
	}
	g.members = nil
	clear(g.byID) // code that still has a pointer to a member can detect that it was removed
}
