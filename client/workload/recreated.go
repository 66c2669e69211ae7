package workload

import (
	"slices"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
)

// Some requests name a topic and not its id: ListOffsets and DeleteRecords. If the topic is deleted and created
// again, the response may come from the old or from the new topic, and the client cannot know from which one.

// pendingDeletion is a DeleteRecords request without a response.
type pendingDeletion struct {
	invoked history.Event
	ops     []int64 // one for each topic that the request may have reached
}

// serves reports whether every running broker has this topic under its name.
func (r *Run) serves(t client.Topic) bool { return r.Serves == nil || r.Serves(t.Name, t.ID) }

// deletes records a DeleteRecords request. The metadata of the client may be older than the topic that gets it.
func (r *Run) deletes(topic string, e history.Event) *pendingDeletion {
	d := &pendingDeletion{invoked: e, ops: []int64{e.Op}}
	if r.Serves != nil {
		if r.deletions == nil {
			r.deletions = map[string][]*pendingDeletion{}
		}
		r.deletions[topic] = append(r.deletions[topic], d)
	}
	r.History.Add(e)
	for _, id := range r.reachable(topic) {
		r.mayReach(d, id, e.At)
	}
	return d
}

// Recreated must be called when a topic gets a leader under a new id, before this leader serves requests. Pending
// deletions may then reach the new topic.
func (r *Run) Recreated(topic string, id client.TopicID, at clock.Instant) {
	if !slices.Contains(r.ids[topic], id) {
		if r.ids == nil {
			r.ids = map[string][]client.TopicID{}
		}
		r.ids[topic] = append(r.ids[topic], id)
	}
	for _, d := range r.deletions[topic] {
		r.mayReach(d, id, at)
	}
}

// reachable returns the ids of the topics that may get a request with this name.
func (r *Run) reachable(topic string) []client.TopicID {
	ids := r.ids[topic]
	if last := len(ids) - 1; last > 0 && r.Serves(topic, ids[last]) {
		return ids[last:]
	}
	return ids
}

// mayReach records that the topic with this id may get a request that the client sent to another one.
func (r *Run) mayReach(d *pendingDeletion, id client.TopicID, at clock.Instant) {
	e := d.invoked
	if e.Topic == history.TopicID(id) {
		return
	}
	e.At, e.Op, e.Topic, e.Why = at, r.History.NewOp(), history.TopicID(id), history.WhyOtherTopic
	d.ops = append(d.ops, e.Op)
	r.History.Add(e)
}

// deleted records the response to a DeleteRecords request. Its outcome is unknown if more than one topic may have
// got the request.
func (r *Run) deleted(topic string, d *pendingDeletion, done history.Event) {
	for i, o := range r.deletions[topic] {
		if o == d {
			r.deletions[topic] = append(r.deletions[topic][:i], r.deletions[topic][i+1:]...)
			break
		}
	}
	if len(d.ops) > 1 && done.Outcome == history.OK {
		done.Outcome = history.Info
	}
	for _, op := range d.ops {
		done.Op = op
		r.History.Add(done)
	}
}
