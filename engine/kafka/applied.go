package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/timers"
)

// Kafka answers CreateTopics when the controller has committed the topic. Brokers apply
// the metadata later, and a client that uses the topic at once gets an error and backs
// off. With trial.await.topic.changes a broker sends such a response only after all live
// brokers have applied the change. It requests the metadata of the topics from them.

const (
	appliedLimit    = 5 * clock.Second        // no response is delayed for longer
	responseLimit   = 500 * clock.Millisecond // a broker that does not respond in this time is not waited for
	firstRetryPause = clock.Millisecond       // first pause before a broker is queried again; the pause doubles
	maxRetryPause   = 32 * clock.Millisecond
)

func (b *Broker) awaitsTopicChanges() bool { return b.settings.bool(configs.AwaitTopicChanges) }

// topicChange is a created, extended or deleted topic.
type topicChange struct {
	name       string
	id         image.UUID // zero: not known
	partitions int        // at least
	deleted    bool
}

// topicChanges returns the changes that a response of the controller confirms. before is
// the image from before the request.
func topicChanges(before *image.Image, req kmsg.Request, resp kmsg.Response) (changes []topicChange) {
	switch resp := resp.(type) {
	case *kmsg.CreateTopicsResponse:
		if req.(*kmsg.CreateTopicsRequest).ValidateOnly {
			return nil
		}
		for i := range resp.Topics {
			// Another client may have created it just now.
			if t := &resp.Topics[i]; t.ErrorCode == 0 || t.ErrorCode == kerr.TopicAlreadyExists.Code {
				changes = append(changes, topicChange{name: t.Topic, id: t.TopicID})
			}
		}
	case *kmsg.CreatePartitionsResponse:
		req := req.(*kmsg.CreatePartitionsRequest)
		if req.ValidateOnly {
			return nil
		}
		counts := map[string]int32{}
		for i := range req.Topics {
			counts[req.Topics[i].Topic] = req.Topics[i].Count
		}
		for i := range resp.Topics {
			if t := &resp.Topics[i]; t.ErrorCode == 0 {
				changes = append(changes, topicChange{name: t.Topic, partitions: int(counts[t.Topic])})
			}
		}
	case *kmsg.DeleteTopicsResponse:
		for i := range resp.Topics {
			t := &resp.Topics[i]
			if t.ErrorCode != 0 || t.Topic == nil {
				continue
			}
			id := t.TopicID // from version 6 on
			if old := before.Topic(*t.Topic); id == (image.UUID{}) && old != nil {
				id = old.ID
			}
			changes = append(changes, topicChange{name: *t.Topic, id: id, deleted: true})
		}
	}
	return changes
}

// appliedIn reports whether the metadata of a topic, as a broker describes it, contain the
// change. The partitions that the broker leads must have their leader.
func (c *topicChange) appliedIn(node int32, t *kmsg.MetadataResponseTopic, im *image.Image) bool {
	if c.deleted {
		return t.ErrorCode == kerr.UnknownTopicOrPartition.Code || t.TopicID != c.id
	}
	if t.ErrorCode != 0 || len(t.Partitions) < c.partitions || c.id != (image.UUID{}) && t.TopicID != c.id {
		return false
	}
	topic := im.Topic(c.name)
	for i := range t.Partitions {
		p := &t.Partitions[i]
		if reg := topic.Partition(p.Partition); reg != nil && reg.Leader == node && p.ErrorCode != 0 {
			return false
		}
	}
	return true
}

// topicChangeWait waits until brokers have applied topic changes.
type topicChangeWait struct {
	b       *Broker
	changes []topicChange
	req     *kmsg.MetadataRequest
	until   clock.Instant
}

// whenApplied calls then when the live brokers have applied the changes. If there is
// nothing to wait for, it calls then immediately.
func (b *Broker) whenApplied(changes []topicChange, then func()) {
	if len(changes) == 0 || !b.awaitsTopicChanges() {
		then()
		return
	}
	a := &topicChangeWait{b: b, changes: changes, req: kmsg.NewPtrMetadataRequest(), until: b.h.Now().Add(appliedLimit)}
	a.req.Version = 12
	for i := range changes {
		t := kmsg.NewMetadataRequestTopic()
		t.Topic = &changes[i].name
		a.req.Topics = append(a.req.Topics, t)
	}
	// This broker first: afterwards its image has the leaders.
	a.await(b.cfg.NodeID, firstRetryPause, func() {
		all := b.whenAll(then)
		for _, br := range b.image.Brokers() {
			if br.ID != b.cfg.NodeID && br.Active() {
				all.add()
				a.await(br.ID, firstRetryPause, all.done)
			}
		}
		all.done()
	})
}

// await queries one broker until it has applied the changes, or does not need to be
// waited for.
func (a *topicChangeWait) await(node int32, pause clock.Duration, done func()) {
	b := a.b
	check := func(resp *kmsg.MetadataResponse) {
		if a.applied(node, resp) || b.h.Now() >= a.until {
			done()
			return
		}
		t := &engine.Timer{}
		t.Class, t.Fire = timers.MetadataPropagation, func() {
			if !b.stopped {
				a.await(node, min(2*pause, maxRetryPause), done)
			}
		}
		b.h.SetTimer(t, b.h.Now().Add(pause))
	}
	if node == b.cfg.NodeID {
		resp := kmsg.NewPtrMetadataResponse()
		(&request{b: b, conn: &conn{b: b}}).requestedTopics(a.req, resp) // as a client of this broker would get it
		check(resp)
		return
	}
	conn := b.linkTo(&b.topicChangeLinks, node, "topic-changes")
	if conn == nil {
		done()
		return
	}
	conn.Send(a.req, responseLimit, func(resp kmsg.Response, err error) {
		r, ok := resp.(*kmsg.MetadataResponse)
		if err != nil || !ok {
			b.h.Probe("broker.topic-change.not-awaited")
			b.h.Logf(engine.Info, "not waiting for broker %d to apply a topic change: %v", node, err)
			done()
			return
		}
		check(r)
	})
}

// applied reports whether the metadata of a broker contain all changes.
func (a *topicChangeWait) applied(node int32, resp *kmsg.MetadataResponse) bool {
	im := a.b.image
	for i := range a.changes {
		c := &a.changes[i]
		if node != a.b.cfg.NodeID && !c.deleted && im.Topic(c.name) == nil {
			continue // deleted since
		}
		for j := range resp.Topics {
			if t := &resp.Topics[j]; t.Topic != nil && *t.Topic == c.name && !c.appliedIn(node, t, im) {
				return false
			}
		}
	}
	return true
}

// hideUnready removes the leader from partitions that this broker leads but does not
// serve yet: the log is being opened, or the coordinator is loading.
func (b *Broker) hideUnready(t *image.Topic, out *kmsg.MetadataResponseTopic) {
	for i := range out.Partitions {
		if p := &out.Partitions[i]; p.Leader == b.cfg.NodeID && !b.ready(b.parts.get(t.ID, p.Partition)) {
			p.Leader, p.ErrorCode = -1, kerr.LeaderNotAvailable.Code
		}
	}
}

func (b *Broker) ready(p *hosted) bool {
	if p == nil || p.phase == opening {
		return false
	}
	if p.shard == nil {
		return true
	}
	_, code := p.shard.StateMachine()
	return code != kerr.CoordinatorLoadInProgress.Code
}

// whenCreated calls then when topics that are being auto-created exist on all live
// brokers, or after a short time.
func (b *Broker) whenCreated(names []string, then func()) {
	var limit engine.Timer
	once := func() {
		if then != nil && !b.stopped {
			f := then
			then = nil
			b.h.StopTimer(&limit)
			f()
		}
	}
	limit.Class, limit.Fire = timers.MetadataPropagation, once
	b.h.SetTimer(&limit, b.h.Now().Add(appliedLimit))
	all := newPending(once)
	for _, name := range names {
		if waiting, creating := b.creating[name]; creating {
			all.add()
			b.creating[name] = append(waiting, all.done)
		}
	}
	all.done()
}

// whenCoordinatorsReady calls then when the coordinators of a topic have been ready once. It
// creates the topic if it is missing.
func (b *Broker) whenCoordinatorsReady(name string, then func()) {
	t := b.image.Topic(name)
	switch {
	case name == "" || !b.awaitsTopicChanges() || t != nil && b.coordinatorsReady[name] == t.ID:
		then()
	case t == nil:
		b.autoCreate([]string{name}, nil)
		b.whenCreated([]string{name}, then)
	default:
		b.whenApplied([]topicChange{{name: name, id: t.ID}}, func() {
			b.coordinatorsReady[name] = t.ID
			then()
		})
	}
}
