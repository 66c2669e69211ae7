package stories

import (
	"cmp"
	"slices"
	"strings"

	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/report/recording"
)

// internal reports whether a topic is one of Kafka's own.
func internal(topic string) bool { return strings.HasPrefix(topic, "__") }

// elections returns the changes of leaders in the topics of the story.
func (r *Run) elections() (list []*recording.Election) {
	for _, p := range r.index.Partitions {
		for i, e := range p.Elections {
			if i > 0 && e.Leader != p.Elections[i-1].Leader && !internal(p.Topic) {
				list = append(list, e)
			}
		}
	}
	slices.SortStableFunc(list, func(a, b *recording.Election) int { return cmp.Compare(a.At, b.At) })
	return list
}

// truncated reports whether a replica of a topic has removed records from the end of its log.
func (r *Run) truncated(topic string) bool {
	_, at, _ := r.facts.First(func(t view.Truncated) bool { return t.Topic == topic && t.To < t.End })
	return at >= 0
}

// removed returns when the coordinator first removed a consumer for a reason of view.GroupMemberRemoved.
func (r *Run) removed(consumer, why string) (at clock.Instant, ok bool) {
	_, at, _ = r.facts.First(func(g view.GroupMemberRemoved) bool {
		return g.Why == why && r.Recording.Name(r.Recording.Member(g.ID)) == consumer
	})
	return at, at >= 0
}

// revoked returns how many partitions the members of a group have given back after an instant.
func (r *Run) revoked(group string, after clock.Instant) int {
	return xslices.Count(r.history, func(e history.Event) bool {
		return e.Kind == history.Revoked && e.At > after && r.Recording.GroupName(e.Group) == group
	})
}

// logOf returns the lines that a client has logged during the story.
func (r *Run) logOf(client string) (lines []string) {
	for _, l := range r.Recording.Log {
		if l.At <= r.end().at && r.Recording.Name(int32(l.Node)) == client {
			lines = append(lines, l.Text)
		}
	}
	return lines
}

// lastLog returns a sentence with the last line that a client has logged, or "".
func (r *Run) lastLog(client string) string {
	lines := r.logOf(client)
	if len(lines) == 0 {
		return ""
	}
	return " The log of " + client + " ends with: " + lines[len(lines)-1] + "."
}
