package kafka

import (
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/internal/share"
)

// shareEnv gives share partitions access to their broker.
type shareEnv struct {
	engine.Host
	b     *Broker
	links []brokerLink // for dead letters
}

// shares returns the share sessions and share partitions of this broker.
func (b *Broker) shares() *share.Manager {
	if b.shareManager == nil {
		b.shareManager = share.NewManager(&shareEnv{Host: b.h, b: b}, b.shareState(), int(b.settings.long("group.share.max.share.sessions")))
	}
	return b.shareManager
}

// Image implements share.Env.
func (e *shareEnv) Image() *image.Image { return e.b.image }

// deadLettersSince is the share.version of KIP-1191.
const deadLettersSince = 2

// Settings implements share.Env.
func (e *shareEnv) Settings(group string) share.Settings {
	l := e.b.lookup()
	text := func(name string) string { return l.Group(group, configs.Group(name)).Value }
	s := share.Settings{
		LockDuration:  clock.Ms(l.GroupNumber(group, "share.record.lock.duration.ms")),
		DeliveryLimit: int16(l.GroupNumber(group, "share.delivery.count.limit")),
		MaxLocks:      l.GroupNumber(group, "share.partition.max.record.locks"),
		ReadCommitted: text("share.isolation.level") == "read_committed",
		Renew:         text("share.renew.acknowledge.enable") == "true",
		Reset:         replica.QueryLatest,
	}
	reset := l.Group(group, configs.Group("share.auto.offset.reset"))
	if reset.Value == "earliest" || reset.Source == kmsg.ConfigSourceDefaultConfig && e.b.settings.bool(configs.ShareFromEarliest) {
		s.Reset = replica.QueryEarliest
	} else if ms, ok := configs.ByDuration(reset.Value); ok {
		s.Reset = ms
	}
	if e.b.image.Feature(shareFeature) >= deadLettersSince {
		s.DeadLetterTopic, s.CopyRecords = text("errors.deadletterqueue.topic.name"), text("errors.deadletterqueue.copy.record.enable") == "true"
	}
	return s
}

// Replica implements share.Env.
func (e *shareEnv) Replica(tp share.TP) (*replica.Partition, int16) {
	p, code := e.b.partitionOf(e.b.image.TopicByID(tp.Topic), tp.Partition)
	if code != 0 {
		return nil, code
	}
	return p.part, 0
}

// OnCorruption implements share.Env.
func (e *shareEnv) OnCorruption(tp share.TP, offset int64, err error) {
	if p := e.b.parts.get(tp.Topic, tp.Partition); p != nil && p.phase == online {
		e.b.onCorruption(p, offset, err)
	}
}

// DeadLetterTopic implements share.Env. A broker writes letters with its own permissions, so these checks keep
// the owner of a group from writing to any topic.
func (e *shareEnv) DeadLetterTopic(name string) (*image.Topic, int, error) {
	const prefix, create, enable = "errors.deadletterqueue.topic.name.prefix", "errors.deadletterqueue.auto.create.topics.enable", "errors.deadletterqueue.group.enable"
	t, l := e.b.image.Topic(name), e.b.lookup()
	switch {
	case name == "" || strings.HasPrefix(name, "__"):
		return nil, 0, fmt.Errorf("errors.deadletterqueue.topic.name is %q; it must name a topic that does not begin with __", name)
	case !strings.HasPrefix(name, e.b.setting(prefix)):
		return nil, 0, fmt.Errorf("the topic %q must begin with %q (%s)", name, e.b.setting(prefix), prefix)
	case t == nil && e.b.setting(create) != "true":
		return nil, 0, fmt.Errorf("the topic %q does not exist; create it, or set %s=true", name, create)
	case t == nil:
		wanted := e.b.topicToCreate(name)
		wanted.Configs = append(wanted.Configs,
			kmsg.CreateTopicsRequestTopicConfig{Name: enable, Value: kmsg.StringPtr("true")},
			kmsg.CreateTopicsRequestTopicConfig{Name: "message.timestamp.type", Value: kmsg.StringPtr("CreateTime")})
		e.b.createTopics([]kmsg.CreateTopicsRequestTopic{wanted}, nil, func(string, string) {})
		return nil, 0, nil
	case !l.Bool(name, enable):
		return nil, 0, fmt.Errorf("the topic %q needs %s=true", name, enable)
	}
	return t, int(l.Int(name, "max.message.bytes")), nil
}

// Produce implements share.Env.
func (e *shareEnv) Produce(broker int32, req *kmsg.ProduceRequest, done func(kmsg.Response, error)) {
	e.b.sendOver(e.b.linkTo(&e.links, broker, "dead-letters"), req, done)
}
