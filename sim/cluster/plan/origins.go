package plan

import (
	"slices"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/internal/data/xslices"
)

// Each setting has one of three origins. It is Kafka's default if the plan lacks it, drawn by the seed if Plan.Drawn or Topic.Drawn
// lists it, and otherwise the user's. A user's setting is pinned: generators can only offer values, which it overrules.

// masks lists configs that would defeat or contradict others, although they are not synonyms.
var masks = map[string][]string{
	SegmentBytes: {
		"segment.bytes", "log.segment.bytes", "offsets.topic.segment.bytes", "transaction.state.log.segment.bytes",
		"share.coordinator.state.topic.segment.bytes", "max.message.bytes", "message.max.bytes", // a batch must fit in a segment
	},
	configs.InternalMetadataSegmentBytes: {"metadata.log.segment.bytes"},
	configs.InternalOffsetsRetention:     {"offsets.retention.minutes"},
	BrokerSession:                        {"broker.heartbeat.interval.ms"},                          // a shorter session would fence healthy brokers
	"log.cleaner.io.buffer.load.factor":  {"log.cleaner.dedupe.buffer.size", "log.cleaner.threads"}, // the offset map would have no room
	MinCompactionLag:                     {"max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"},
	"max.compaction.lag.ms":              {MinCompactionLag, "log.cleaner.min.compaction.lag.ms"},
}

// defeats reports whether a config could take priority over a pinned one. For example, a topic's retention.ms beats the brokers'
// log.retention.hours.
func defeats(key, pinned string) bool {
	if key == pinned || slices.Contains(masks[key], pinned) {
		return true
	}
	if def := configs.Topic(key); def != nil {
		return slices.ContainsFunc(def.Synonyms, func(s configs.Synonym) bool { return s.Name == pinned })
	}
	return slices.Contains(configs.Alternatives(key), pinned)
}

// Keys is a sorted set of config names. It never changes, so copies of a plan can share it.
type Keys []string

// Has reports whether the set contains a name.
func (n Keys) Has(key string) bool {
	_, found := slices.BinarySearch(n, key)
	return found
}

func (n Keys) with(key string) Keys {
	if i, found := slices.BinarySearch(n, key); !found {
		return slices.Insert(slices.Clip(n), i, key)
	}
	return n
}

// Without returns the set without a name.
func (n Keys) Without(key string) Keys {
	if i, found := slices.BinarySearch(n, key); found {
		return slices.Concat(n[:i], n[i+1:])
	}
	return n
}

// Others returns the configs of a list that the set lacks.
func (n Keys) Others(list []Setting) []Setting {
	return xslices.Filter(list, func(s Setting) bool { return !n.Has(s.Key) })
}

// Features are the settings that a plan stores in fields of their own.
var Features = Keys{ELRFeature, TxnFeature}

// IsPinned reports whether the user has set exactly this config of a topic, or of the brokers if the topic is "".
func (p *Plan) IsPinned(topic, key string) bool {
	if i := p.topic(topic); topic != "" {
		return i >= 0 && ConfigValue(p.Topics[i].Configs, key) != "" && !p.Topics[i].Drawn.Has(key)
	}
	return (p.Setting(key) != "" || Features.Has(key)) && !p.Drawn.Has(key)
}

// Pinned returns the names of the user's settings.
func (p *Plan) Pinned() (keys Keys) {
	all := p.Drawn.Others(p.Settings)
	for _, t := range p.Topics {
		all = append(all, t.Drawn.Others(t.Configs)...)
	}
	for _, s := range all {
		keys = keys.with(s.Key)
	}
	for _, key := range Features {
		if !p.Drawn.Has(key) {
			keys = keys.with(key)
		}
	}
	return keys
}

// Pins reports whether a value for a config, on the brokers or on any topic, could defeat a setting of the user.
func (p *Plan) Pins(key string) bool {
	return slices.ContainsFunc(p.Pinned(), func(pinned string) bool { return defeats(key, pinned) })
}

// Protects reports whether administrators must leave a config alone during the run. In a plan that no seed has generated,
// the user has also written the administrators, so they change what they like.
func (p *Plan) Protects(key string) bool { return len(p.Drawn) > 0 && p.Pins(key) }

// refuses reports whether a value for a config of a topic, or of the brokers if t is nil, would defeat a setting of the user.
func (p *Plan) refuses(t *Topic, key string) bool {
	isDefeated := func(s Setting) bool { return defeats(key, s.Key) }
	isMasked := func(s Setting) bool { return slices.Contains(masks[key], s.Key) }
	switch {
	case slices.ContainsFunc(p.Drawn.Others(p.Settings), isDefeated):
		return true
	case t != nil:
		return slices.ContainsFunc(t.Drawn.Others(t.Configs), isDefeated)
	}
	// A topic's own config beats the brokers' synonym.
	return slices.ContainsFunc(p.Topics, func(t Topic) bool { return slices.ContainsFunc(t.Drawn.Others(t.Configs), isMasked) })
}

// Set sets a broker config as the user's. The configs stay sorted by name.
func (p *Plan) Set(key, value string) {
	p.Settings, p.Drawn = SetConfig(p.Settings, key, value), p.Drawn.Without(key)
}

// Set sets a topic config as the user's.
func (t *Topic) Set(key, value string) {
	t.Configs, t.Drawn = SetConfig(t.Configs, key, value), t.Drawn.Without(key)
}

// Offer sets a broker config as drawn, unless it would defeat a setting of the user.
func (p *Plan) Offer(key, value string) {
	if !p.refuses(nil, key) {
		p.Settings, p.Drawn = SetConfig(p.Settings, key, value), p.Drawn.with(key)
	}
}

// OfferTopic is Offer for a config of a topic.
func (p *Plan) OfferTopic(t *Topic, key, value string) {
	if !p.refuses(t, key) {
		t.Configs, t.Drawn = SetConfig(t.Configs, key, value), t.Drawn.with(key)
	}
}

// Withdraw removes some drawn broker configs. Those of the user stay.
func (p *Plan) Withdraw(keys ...string) { withdraw(&p.Settings, &p.Drawn, keys) }

// Withdraw removes some drawn configs of the topic.
func (t *Topic) Withdraw(keys ...string) { withdraw(&t.Configs, &t.Drawn, keys) }

func withdraw(list *[]Setting, drawn *Keys, keys []string) {
	for _, key := range keys {
		if drawn.Has(key) && !Features.Has(key) {
			*list, *drawn = Keys{key}.Others(*list), drawn.Without(key)
		}
	}
}

// Yield withdraws the drawn configs that defeat a setting of the user, or with which brokers would not start.
func (p *Plan) Yield() {
	p.Withdraw(xslices.Filter(p.Drawn, func(key string) bool { return p.refuses(nil, key) })...)
	for i := range p.Topics {
		t := &p.Topics[i]
		t.Withdraw(xslices.Filter(t.Drawn, func(key string) bool { return p.refuses(t, key) })...)
	}
	// Some pairs of values are invalid together, such as a fetch wait above replica.lag.time.max.ms.
	for _, key := range p.Drawn {
		settings := p.BrokerSettings()
		conflict := configs.CheckTogether(settings)
		if conflict == nil {
			return
		}
		if delete(settings, key); configs.CheckTogether(settings) != conflict {
			p.Withdraw(key)
		}
	}
}

// drawnWords returns the words of the line "drawn", such as log.roll.ms for the brokers and orders:retention.ms for a topic.
func (p *Plan) drawnWords() []string {
	words := xslices.Filter(p.Drawn, func(key string) bool { return p.Setting(key) != "" || Features.Has(key) })
	for _, t := range p.Topics {
		for _, c := range t.Configs {
			if t.Drawn.Has(c.Key) {
				words = append(words, t.Name+":"+c.Key)
			}
		}
	}
	return words
}

// parseDrawn needs the topics. It skips the words of a topic whose line was deleted.
func (p *Plan) parseDrawn(words []string) {
	for _, word := range words {
		topic, key, ofTopic := strings.Cut(word, ":")
		switch i := p.topic(topic); {
		case !ofTopic:
			p.Drawn = p.Drawn.with(word)
		case i >= 0:
			p.Topics[i].Drawn = p.Topics[i].Drawn.with(key)
		}
	}
}
