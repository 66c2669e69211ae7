package plan

import (
	"cmp"
	"slices"
	"strconv"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/control/configs"
)

// policy returns the cleanup.policy of a topic.
func (p *Plan) policy(t *Topic) []string {
	return configs.List(cmp.Or(p.Config(t, CleanupPolicy), p.Setting("log.cleanup.policy"), "delete"))
}

// Compacts reports whether a topic is compacted. Brokers reject records without a key for such a
// topic.
func (p *Plan) Compacts(t *Topic) bool { return slices.Contains(p.policy(t), "compact") }

// NeedsKeys is Compacts for the name of a topic, which a client may create.
func (p *Plan) NeedsKeys(topic string) bool {
	if i := p.topic(topic); i >= 0 {
		return p.Compacts(&p.Topics[i])
	}
	return p.Compacts(&Topic{})
}

// retention returns which records brokers may delete at the start of a topic's logs. The broker
// configs have names and units of their own (ServerLogConfigs).
func (p *Plan) retention(t *Topic) checks.Retention {
	if !slices.Contains(p.policy(t), "delete") {
		return checks.Retention{}
	}
	number := func(s string) int64 {
		n, _ := strconv.ParseInt(s, 10, 64) // validated
		return n
	}
	ms := int64(-1)
	switch {
	case cmp.Or(p.Config(t, "retention.ms"), p.Setting("log.retention.ms")) != "":
		ms = number(cmp.Or(p.Config(t, "retention.ms"), p.Setting("log.retention.ms")))
	case p.Setting("log.retention.minutes") != "":
		ms = number(p.Setting("log.retention.minutes")) * clock.Minute.Ms()
	default:
		ms = number(cmp.Or(p.Setting("log.retention.hours"), "168")) * 60 * clock.Minute.Ms()
	}
	bytes := number(cmp.Or(p.Config(t, "retention.bytes"), p.Setting("log.retention.bytes"), "-1"))
	return checks.Retention{ByTime: ms >= 0, Time: clock.Ms(max(ms, 0)), BySize: bytes >= 0, Bytes: max(bytes, 0)}
}
