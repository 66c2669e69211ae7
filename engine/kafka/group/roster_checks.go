package group

import "github.com/twmb/franz-go/pkg/kerr"

// findSender finds the member that sent a heartbeat. For a member that joins, the result is nil if it is new, and
// replaces says that the result is a former incarnation of the static member.
func (g *roster[M, T]) findSender(id string, instance *string, joins bool) (m M, replaces bool, r *requestError) {
	if instance != nil {
		switch known := g.member(g.statics[*instance]); {
		case known == nil && !joins:
			return m, false, newRequestError(kerr.UnknownMemberID, "Instance id %s is unknown.", *instance)
		case known == nil:
		case !joins && known.id != id:
			return m, false, newRequestError(kerr.FencedInstanceID, "Static member %s with instance id %s was fenced by member %s.", id, *instance, known.id)
		case joins && known.classic == nil && known.epoch != epochLeaveStatic: // a restart may change the protocol
			return m, false, newRequestError(kerr.UnreleasedInstanceID, "Static member %s with instance id %s cannot join the group because the instance id is owned by %s member.", id, *instance, known.id)
		case joins:
			return g.members[known.id], true, nil
		}
	}
	m, found := g.members[id]
	if !found && !joins {
		r = newRequestError(kerr.UnknownMemberID, "Member %s is not a member of group %s.", id, g.id)
	}
	return m, false, r
}

// validateSize checks that the group has a member, or room for it.
func (g *roster[M, T]) validateSize(c *Coordinator, id string) *requestError {
	if g.member(id) != nil {
		return nil
	}
	if limit := c.limits(g.header()).MaxSize; len(g.members) >= limit {
		return newRequestError(kerr.GroupMaxSizeReached, "The %s group has reached its maximum capacity of %d members.", g.of.name, limit)
	}
	return nil
}

// validateEpoch checks the epoch of a heartbeat. An older one is valid if the member has only lost the last response.
// detail extends the message for an older epoch.
func (g *groupHeader) validateEpoch(m *memberState, epoch int32, lost bool, detail string) *requestError {
	than := "smaller"
	switch {
	case epoch > m.epoch:
		than, detail = "greater", ""
	case epoch == m.epoch || lost:
		return nil
	}
	return newRequestError(kerr.FencedMemberEpoch, "The %s group member has a %s member epoch (%d) than the one known by the group coordinator (%d)%s. The member must abandon all its partitions and rejoin.", g.of.name, than, epoch, m.epoch, detail)
}

// validateCommit checks an offset commit (ConsumerGroup.validateOffsetCommit). It must
// have the current epoch of the member, or an older one in which the partition was already
// assigned to the member.
func (g *roster[M, T]) validateCommit(by committer, held func(M, Topic, int32) (since int32, ok bool)) (func(Topic, int32) int16, int16) {
	if by.generation < 0 && g.empty() {
		return nil, 0
	}
	if by.transactional && by.generation == -1 && by.member == "" && by.instance == nil {
		return nil, 0
	}
	m := g.member(by.member)
	if m == nil {
		return nil, unknownMember
	}
	stale := m.staleEpochCode()
	if by.transactional && by.version < 6 {
		stale = illegalGeneration
	}
	switch {
	case !by.transactional && m.classic == nil && by.version < 9:
		return nil, kerr.UnsupportedVersion.Code
	case by.generation == m.epoch:
		return nil, 0
	case by.generation > m.epoch:
		return nil, stale
	}
	return func(t Topic, partition int32) int16 {
		if since, ok := held(g.members[m.id], t, partition); !ok || by.generation < since {
			return stale
		}
		return 0
	}, 0
}

// validateOffsetFetch checks the sender of an OffsetFetch. A request without a member is from an
// administrator or from a consumer without a group.
func (g *roster[M, T]) validateOffsetFetch(member *string, epoch int32) int16 {
	if member == nil && epoch < 0 {
		return 0
	}
	m := (*memberState)(nil)
	if member != nil {
		m = g.member(*member)
	}
	switch {
	case m == nil:
		return unknownMember
	case m.epoch != epoch:
		return m.staleEpochCode()
	}
	return 0
}

// staleEpochCode is the error code for a wrong epoch, which depends on the protocol of the
// member.
func (m *memberState) staleEpochCode() int16 {
	if m.classic != nil {
		return illegalGeneration
	}
	return kerr.StaleMemberEpoch.Code
}
