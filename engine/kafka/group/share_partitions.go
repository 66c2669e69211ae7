package group

import (
	"cmp"
	"slices"

	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/group/assign"
	"trial/internal/kafka/wire"
)

// sharePartitions says for which partitions the share coordinators have state of a group
// (ShareGroupStatePartitionMetadata). An intention is committed here before a share coordinator learns of it, so that
// a failover leaves no state that the group does not know.
type sharePartitions struct {
	initializing, initialized shareTopics
	deleting                  shareTopics // whole topics: their partitions are not stored
}

// ShareTopic is a topic with some of its partitions, which are sorted.
type ShareTopic struct {
	ID         [16]byte
	Name       string
	Partitions []int32
}

func wholeTopic(t Topic) ShareTopic {
	all := ShareTopic{ID: t.ID, Name: t.Name}
	for i := range t.Partitions {
		all.Partitions = append(all.Partitions, i)
	}
	return all
}

// shareTopics is a set of partitions. Its methods do not change it.
type shareTopics []ShareTopic

func (s shareTopics) index(id [16]byte) int {
	return slices.IndexFunc(s, func(t ShareTopic) bool { return t.ID == id })
}

func (s shareTopics) get(id [16]byte) ShareTopic {
	if i := s.index(id); i >= 0 {
		return s[i]
	}
	return ShareTopic{}
}

func (s shareTopics) partitions() (list []assign.Partition) {
	for _, t := range s {
		for _, i := range t.Partitions {
			list = append(list, assign.Partition{Topic: t.ID, Index: i})
		}
	}
	return list
}

func (s shareTopics) plus(more ...ShareTopic) shareTopics {
	s = slices.Clone(s)
	for _, t := range more {
		if i := s.index(t.ID); i >= 0 {
			s[i].Partitions = sortedSet(slices.Concat(s[i].Partitions, t.Partitions))
		} else {
			s = append(s, t)
		}
	}
	return s
}

func (s shareTopics) minus(other shareTopics) (rest shareTopics) {
	for _, t := range s {
		gone := other.get(t.ID).Partitions
		t.Partitions = slices.DeleteFunc(slices.Clone(t.Partitions), func(i int32) bool {
			_, found := slices.BinarySearch(gone, i)
			return found
		})
		if len(t.Partitions) > 0 {
			rest = append(rest, t)
		}
	}
	return rest
}

func (s shareTopics) withoutTopics(other shareTopics) shareTopics {
	return slices.DeleteFunc(slices.Clone(s), func(t ShareTopic) bool { return other.index(t.ID) >= 0 })
}

// uninitialized returns the subscribed partitions that have no state, unless a recent attempt may still create it.
func (d shareEdit) uninitialized() (missing shareTopics) {
	for _, name := range d.g.topicNames() {
		if t, ok := d.c.env.Topic(name); ok {
			missing = append(missing, wholeTopic(t))
		}
	}
	missing = missing.minus(d.g.partitions.initialized)
	if len(missing) > 0 && d.c.env.Now().Sub(d.g.initializingSince) < d.c.env.Settings().ShareInitializeRetry {
		return missing.minus(d.g.partitions.initializing)
	}
	return missing
}

// startsOfAdded lets further partitions of a known topic start at offset 0, so that their first records are not skipped.
// As in Kafka, a topic is also known if its first initialization was interrupted.
func (s sharePartitions) startsOfAdded(added shareTopics) map[assign.Partition]int64 {
	starts := map[assign.Partition]int64{}
	for _, p := range added.partitions() {
		if s.initialized.index(p.Topic) >= 0 || s.initializing.index(p.Topic) >= 0 {
			starts[p] = 0
		}
	}
	return starts
}

// writeInitializing writes the edit, with the intention to initialize some partitions.
func (d shareEdit) writeInitializing(topics shareTopics, done func(code int16)) {
	if s := d.g.partitions; len(topics) > 0 {
		s.initializing, s.deleting = s.initializing.plus(topics...), s.deleting.withoutTopics(topics)
		d.add(d.g.partitionsRecord(s), "")
	}
	d.write(done)
	if g, ok := d.c.groups[d.g.id].(*shareGroup); ok && len(topics) > 0 {
		g.initializingSince = d.c.env.Now()
	}
}

// partitionErrors are the errors of share coordinators.
type partitionErrors map[assign.Partition]*requestError

// first returns the error code of the first partition that has one, or 0.
func (e partitionErrors) first(topics ...ShareTopic) int16 {
	for _, p := range shareTopics(topics).partitions() {
		if e[p] != nil {
			return e[p].code
		}
	}
	return 0
}

// askShareCoordinators sends a request for each partition, and calls done when all have ended. If this coordinator is
// unloaded first, done gets an error code at that time.
func (c *Coordinator) askShareCoordinators(topics shareTopics, ask func(assign.Partition, func(int16, string)), done func(partitionErrors, int16)) {
	failed, parts := partitionErrors{}, topics.partitions()
	left := len(parts)
	if left == 0 {
		done(failed, 0)
		return
	}
	ticket := c.pending.add(func(code int16) { done(failed, code) })
	for _, p := range parts {
		ask(p, func(code int16, message string) {
			if code != 0 {
				failed[p] = &requestError{code, message}
			}
			if left--; left == 0 {
				c.pending.complete(ticket, 0)
			}
		})
	}
}

// updatePartitions writes a change of a group's partitions. The group may have been deleted while a request waited.
func (c *Coordinator) updatePartitions(id string, change func(*sharePartitions), done func(code int16)) {
	g, ok := c.groups[id].(*shareGroup)
	if !ok {
		done(groupNotFound)
		return
	}
	d, s := newEdit(c, g), g.partitions
	change(&s)
	d.add(g.partitionsRecord(s), "")
	d.write(done)
}

// initialize creates the state of partitions that are initializing. A partition without an offset in starts begins where
// share.auto.offset.reset says. If one fails, the next heartbeat tries all again.
func (c *Coordinator) initialize(id string, epoch int32, topics shareTopics, starts map[assign.Partition]int64, done func(partitionErrors, int16)) {
	topics = topics.minus(nil) // without topics that have no partitions
	c.askShareCoordinators(topics, func(p assign.Partition, done func(int16, string)) {
		start, ok := starts[p]
		if !ok {
			start = -1
		}
		c.env.InitializeShareState(id, p, epoch, start, done)
	}, func(failed partitionErrors, code int16) {
		if code != 0 {
			done(nil, code)
			return
		}
		if len(failed) > 0 {
			c.env.Logf(engine.Warn, "group %s: cannot initialize %d share partitions: %s", id, len(failed), wire.ErrorName(failed.first(topics...)))
		}
		c.updatePartitions(id, func(s *sharePartitions) {
			if s.initializing = s.initializing.minus(topics); len(failed) == 0 {
				s.initialized = s.initialized.plus(topics...)
			}
		}, func(code int16) { done(failed, code) })
	})
}

// deleteTopicState marks topics as deleting, and then deletes their state.
func (c *Coordinator) deleteTopicState(id string, topics shareTopics, done func(partitionErrors, int16)) {
	c.updatePartitions(id, func(s *sharePartitions) {
		*s = sharePartitions{s.initializing.minus(topics), s.initialized.withoutTopics(topics), s.deleting.plus(topics...)}
	}, func(code int16) {
		if code != 0 {
			done(nil, code)
			return
		}
		c.askShareCoordinators(topics, func(p assign.Partition, done func(int16, string)) { c.env.DeleteShareState(id, p, done) }, done)
	})
}

func (g *shareGroup) deleteState(c *Coordinator, done func(code int16)) {
	topics := g.partitions.initialized.plus(g.partitions.initializing...)
	for _, unfinished := range g.partitions.deleting {
		if t, ok := c.env.TopicByID(unfinished.ID); ok {
			topics = topics.plus(wholeTopic(t))
		}
	}
	c.deleteTopicState(g.id, topics, func(failed partitionErrors, code int16) { done(cmp.Or(code, failed.first(topics...))) })
}

// forgetTopics asks no share coordinator: those delete the state of deleted topics by themselves.
func (g *shareGroup) forgetTopics(topics []DeletedTopic) []coord.Record {
	var gone shareTopics
	s := g.partitions
	for _, t := range topics {
		if max(s.initializing.index(t.ID), s.initialized.index(t.ID), s.deleting.index(t.ID)) >= 0 {
			gone = append(gone, ShareTopic{ID: t.ID})
		}
	}
	if len(gone) == 0 {
		return nil
	}
	return []coord.Record{g.partitionsRecord(sharePartitions{s.initializing.withoutTopics(gone), s.initialized.withoutTopics(gone), s.deleting.withoutTopics(gone)})}
}
