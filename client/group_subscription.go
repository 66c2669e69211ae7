package client

import (
	"regexp"
	"slices"
	"strings"
)

// Subscribe replaces the subscription of the member (KafkaConsumer.subscribe). The list may be empty, as with a pattern
// that matches no topic. For pattern see GroupConfig.Pattern.
func (m *Member) Subscribe(topics []string, pattern bool) {
	if m.ended || m.leaving != nil || slices.Equal(topics, m.cfg.Topics) && pattern == m.cfg.Pattern {
		return
	}
	m.h.Probe("client.group.resubscribed")
	m.cfg.Topics, m.cfg.Pattern = slices.Clone(topics), pattern
	m.wantTopics()
	if c, ok := m.protocol.(*consumerMember); ok {
		c.stateSent = false
	}
	m.soon()
}

// wantTopics requests the metadata of the subscribed topics.
func (m *Member) wantTopics() {
	for _, t := range m.cfg.Topics {
		m.c.Want(t)
		m.k.c.Want(t)
		if !slices.Contains(m.everSubscribed, t) {
			m.everSubscribed = append(m.everSubscribed, t)
		}
	}
}

// unsubscribed returns the partitions that the member owns although it no longer subscribes to their topic.
func (m *Member) unsubscribed() (parts []TopicPartition) {
	for _, p := range m.owned {
		if !slices.Contains(m.cfg.Topics, p.Topic) {
			parts = append(parts, p)
		}
	}
	return parts
}

// subscription returns the subscription for a heartbeat. For the coordinator nil means "no change".
func (m *consumerMember) subscription() (names []string, pattern *string) {
	names = []string{}
	if m.patternSent = m.patternSent || m.cfg.Pattern; m.patternSent {
		pattern = new(string)
	}
	if !m.cfg.Pattern {
		return append(names, m.cfg.Topics...), pattern
	}
	quoted := make([]string, len(m.cfg.Topics))
	for i, t := range m.cfg.Topics {
		quoted[i] = regexp.QuoteMeta(t)
	}
	*pattern = strings.Join(quoted, "|")
	return names, pattern
}
