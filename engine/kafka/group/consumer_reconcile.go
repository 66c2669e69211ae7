package group

import (
	"errors"
	"maps"
	"regexp"
	"regexp/syntax"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/clock"
	"trial/engine/kafka/group/assign"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/kafka/xkerr"
)

// regexRefreshInterval is the minimum time between two evaluations of a regular expression
// (GroupMetadataManager.REGEX_BATCH_REFRESH_MIN_INTERVAL_MS).
const regexRefreshInterval = 10 * clock.Second

// resolveRegex updates the topics that match a member's regular expression (RE2, KIP-848). Kafka
// does that in the background, and members get the result with a later heartbeat. Here it is
// part of the current heartbeat.
func (d *draft) resolveRegex(regex, previous string) *requestError {
	g, now := d.g, d.c.env.WallMs()
	if previous != regex && previous != "" && !g.usesRegex(previous) {
		d.add(tombstoneOf(kindConsumerGroupRegex, g.id, previous), previous)
		delete(d.before.regexChecks, previous)
	}
	version := d.c.env.MetadataOffset()
	last, checked := d.before.regexChecks[regex]
	switch r, resolved := g.regexes[regex]; {
	case !resolved: // the result is deleted with the last member that has the expression
		checked = false
	case !checked:
		last, checked = regexCheck{version: r.version, atMs: r.atMs}, true
	}
	if regex == "" || checked && (last.version == version && d.sees == nil || now-last.atMs < regexRefreshInterval.Ms()) {
		return nil
	}
	if _, err := regexp.Compile(regex); err != nil {
		why := err.Error()
		if e, ok := errors.AsType[*syntax.Error](err); ok {
			why = string(e.Code) // the same text as that of RE2/J
		}
		return newRequestError(xkerr.InvalidRegularExpression, "SubscribedTopicRegex `%s` is not a valid regular expression: %s.", regex, why)
	}
	re := regexp.MustCompile("^(?:" + regex + ")$")
	topics := xslices.Filter(d.c.env.TopicNames(), re.MatchString)
	slices.Sort(topics)
	check := regexCheck{version: version, atMs: now}
	if d.sees != nil {
		// The permissions of one member decide for all (TopicRegexResolver). Members may have different
		// ones, so they are applied again only for other topics, or after a long time.
		check.matches, check.permittedMs = topics, now
		if checked && slices.Equal(topics, last.matches) && now-last.permittedMs <= d.c.env.Settings().ConsumerRegexRefresh.Ms() {
			check.permittedMs, topics = last.permittedMs, g.regexes[regex].topics
		} else {
			topics = slices.DeleteFunc(slices.Clone(topics), func(name string) bool { return !d.sees(name) })
		}
	}
	d.before.regexChecks[regex] = check
	if r, ok := g.regexes[regex]; !ok || !slices.Equal(r.topics, topics) {
		d.add(regexRecord(g.id, regex, resolvedRegex{topics, version, now}), regex)
		d.before.checkedMetadata = -1 // so that maybeBumpEpoch checks the topics again
	}
	return nil
}

// usesRegex reports whether a member has this regular expression.
func (g *consumerGroup) usesRegex(regex string) bool {
	// unordered: it only checks whether there is one
	for _, m := range g.members {
		if m.regex == regex {
			return true
		}
	}
	return false
}

// maybeBumpEpoch raises the group epoch if subscriptions have changed, or if subscribed topics
// were created, deleted or got more partitions.
func (d *draft) maybeBumpEpoch(needed bool) {
	g, at := d.g, d.c.env.MetadataOffset()
	needed = needed || d.upgrades && g.epoch == 0 // a member with epoch 0 would seem to join with each heartbeat
	if !needed && d.before.checkedMetadata == at {
		return
	}
	d.before.checkedMetadata = at
	if hash := d.c.hashTopics(g); needed || hash != g.topicsHash {
		d.add(groupEpochRecord(g.id, g.epoch+1, hash), "")
	}
}

// hashTopics is a hash of the topics that a group subscribes to.
func (c *Coordinator) hashTopics(g *consumerGroup) int64 {
	names := map[string]bool{}
	// unordered: the names are sorted below
	for _, m := range g.members {
		for _, name := range g.subscribedTopics(m) {
			names[name] = true
		}
	}
	return c.hashNames(slices.Sorted(maps.Keys(names)))
}

// updateTargetAssignment computes the target assignment of the current group epoch, at most once
// per group.consumer.assignment.interval.ms.
func (d *draft) updateTargetAssignment() *requestError {
	g := d.g
	if !d.assignmentDue() {
		return nil
	}
	in := assign.Group{Topic: func(name string) (assign.Topic, bool) {
		t, ok := d.c.env.Topic(name)
		return assign.Topic{ID: t.ID, Partitions: t.Partitions}, ok
	}}
	for _, id := range d.assignmentOrder() {
		m := g.members[id]
		to := assign.Member{ID: id, Instance: m.instance, Names: m.topicNames, Assigned: g.target[id]}
		if d.requestedTopics != nil && id == d.sender {
			to.Names = d.requestedTopics
		}
		if m.regex != "" {
			to.Matching = g.regexes[m.regex].topics
		}
		in.Members = append(in.Members, to)
	}
	name := g.preferredAssignor(d.c.env.Settings().ConsumerAssignors)
	assignor, _ := assign.ByName(name)
	target := assignor(in)
	if target == nil {
		d.before.checkedMetadata = -1 // a new group epoch is not written
		return newRequestError(kerr.UnknownServerError, "Failed to compute a new target assignment for epoch %d: Partitions were left unassigned", g.epoch)
	}
	for _, m := range in.Members {
		if had, ok := g.target[m.ID]; !ok || !sameSet(had, target[m.ID]) {
			d.add(targetAssignmentRecord(g.id, m.ID, target[m.ID]), m.ID)
		}
	}
	d.c.emitTarget(view.GroupTargetAssigned{Group: g.id, Assignor: name, Epoch: g.epoch}, in.Members, d.g.target, d.c.allPartitions)
	d.completeAssignment(d.c.env.WallMs())
	return nil
}

// assignmentOrder returns the members in the order in which Kafka passes them to the assignor:
// those of the group first, then a new member that sent this request
// (TargetAssignmentBuilder.build).
func (d *draft) assignmentOrder() (ids []string) {
	for id := range d.memberOrder.All() {
		if d.g.members[id] != nil {
			ids = append(ids, id)
		}
	}
	if len(ids) < len(d.g.members) {
		ids = append(ids, d.sender)
	}
	return ids
}

// reconcile moves a member towards its target assignment (CurrentAssignmentBuilder). First the
// member revokes partitions that are no longer in its target, and stays in its epoch until it
// has reported that. Then it enters the epoch of the target, and gets the partitions that are
// free.
func (d *draft) reconcile(id string, owned map[assign.Partition]bool, resubscribed bool) {
	g := d.g
	old := g.members[id]
	if old.state == memberStable && old.epoch == g.targetEpoch && !resubscribed {
		return
	}
	m := *old
	subscribed := d.subscribedTopicIDs(&m)
	stays := old.state == unrevokedPartitions && ownsRevoked(owned, old.revoking)
	switch {
	case stays && !resubscribed:
		return
	case stays, old.state == memberStable && old.epoch == g.targetEpoch:
		d.revokeUnsubscribed(&m, owned)
	default:
		d.computeNextAssignment(&m, owned, subscribed)
	}
	if m.state != old.state || m.epoch != old.epoch || m.previousEpoch != old.previousEpoch ||
		!maps.Equal(m.assigned, old.assigned) || !maps.Equal(m.revoking, old.revoking) {
		d.reconciled = true
		d.add(currentAssignmentRecord(g.id, &m), id)
	}
}

// subscribedTopicIDs are the existing topics that a member subscribes to.
func (d *draft) subscribedTopicIDs(m *consumerMember) map[assign.TopicID]bool {
	set := map[assign.TopicID]bool{}
	for _, name := range d.g.subscribedTopics(m) {
		if t, ok := d.c.env.Topic(name); ok {
			set[t.ID] = true
		}
	}
	return set
}

// revokeUnsubscribed revokes the partitions of topics that a member no longer subscribes to,
// without a change of its epoch.
func (d *draft) revokeUnsubscribed(m *consumerMember, owned map[assign.Partition]bool) {
	subscribed := d.subscribedTopicIDs(m)
	keeps, revoking := map[assign.Partition]int32{}, maps.Clone(m.revoking)
	if revoking == nil {
		revoking = map[assign.Partition]int32{}
	}
	// unordered: it makes sets
	for p, epoch := range m.assigned {
		if subscribed[p.Topic] {
			keeps[p] = epoch
		} else {
			revoking[p] = epoch
		}
	}
	if len(keeps) == len(m.assigned) {
		return
	}
	m.previousEpoch, m.assigned = m.epoch, keeps
	if ownsRevoked(owned, revoking) {
		m.state, m.revoking = unrevokedPartitions, revoking
	}
}

func (d *draft) computeNextAssignment(m *consumerMember, owned map[assign.Partition]bool, subscribed map[assign.TopicID]bool) {
	g := d.g
	keeps, revoking := map[assign.Partition]int32{}, maps.Clone(m.assigned)
	var added []assign.Partition
	waits := false
	for _, p := range g.target[m.id] {
		if !subscribed[p.Topic] {
			continue
		}
		epoch, mine := m.assigned[p]
		if mine {
			keeps[p] = epoch
			delete(revoking, p)
			continue
		}
		// The member can keep a partition that it is currently revoking, since no other member
		// has it.
		if _, mine = m.revoking[p]; g.owners[p] == 0 || mine {
			added = append(added, p)
		} else {
			waits = true
		}
	}
	m.previousEpoch, m.assigned = m.epoch, keeps
	if len(revoking) > 0 && ownsRevoked(owned, revoking) {
		m.state, m.revoking = unrevokedPartitions, revoking
		return
	}
	m.epoch, m.state, m.revoking = g.targetEpoch, memberStable, nil
	for _, p := range added {
		keeps[p] = g.targetEpoch
	}
	if waits {
		m.state = unreleasedPartitions
	}
}
