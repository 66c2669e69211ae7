package service

import (
	"slices"
	"strings"

	"trial/clock"
)

// Most clients match a pattern themselves, so no request shows it. Trial creates several topics that a pattern may match.

// SimilarTopics returns names that the usual patterns for a topic also match: with another last letter or digit, with a suffix, and
// with a prefix.
func SimilarTopics(topic string) (names []string) {
	const longestName = 249
	if topic == "" {
		return nil
	}
	stem, last := topic[:len(topic)-1], topic[len(topic)-1]
	for _, alphabet := range []string{"abcdefghijklmnopqrstuvwxyz", "ABCDEFGHIJKLMNOPQRSTUVWXYZ", "0123456789"} {
		if i := strings.IndexByte(alphabet, last); i >= 0 {
			names = append(names, stem+string(alphabet[(i+len(alphabet)/2)%len(alphabet)])) // the next one often exists
		}
	}
	names = append(names, topic+"-new", topic+".new", "new"+topic)
	return slices.DeleteFunc(names, func(name string) bool { return len(name) > longestName })
}

func (s *Service) isNewTopic(name string) bool {
	return !slices.Contains(s.Reads, name) && slices.ContainsFunc(s.Reads, func(topic string) bool { return slices.Contains(SimilarTopics(topic), name) })
}

// metadataAge is the default of metadata.max.age.ms, after which a client that keeps running notices a new topic.
const metadataAge = 5 * clock.Minute

// newTopics begins with a restart, which shows at once whether a pattern matches. Only then is the long wait worth its cost.
func (l *lister) newTopics() {
	if !l.of.Discovers || len(l.of.Groups) == 0 {
		return
	}
	l.vary(likely, Operations, "similar topics are created before a restart", "0s add-topics; 4s stop {all} for 1s")
	if l.of.ReadsNewTopics {
		l.vary(likely, Operations, "its pattern matches a new topic", "0s add-topics; 4s silence for "+beyond(metadataAge).String())
	}
}
