package stories

import (
	"slices"
	"strings"

	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/report/recording"
	"trial/internal/xslices"
)

// internal reports whether a topic is one of Kafka's own.
func internal(topic string) bool { return strings.HasPrefix(topic, "__") }

// election is a change of the leader of a partition to another broker.
type election struct {
	view.BecameLeader
	at clock.Instant
}

// elections returns the changes of leaders in the topics of the story.
func (r *Run) elections() (list []election) {
	leaders := map[view.TP]string{}
	for _, f := range r.facts {
		if l, ok := f.Fact.(view.BecameLeader); ok && !internal(l.Topic) {
			name := r.Recording.Name(int32(f.Node))
			if old := leaders[l.TP]; old != "" && old != name {
				list = append(list, election{l, f.At})
			}
			leaders[l.TP] = name
		}
	}
	return list
}

// truncated reports whether a replica of a topic has removed records from the end of its log.
func (r *Run) truncated(topic string) bool {
	return slices.ContainsFunc(r.facts, func(f recording.Fact) bool {
		t, ok := f.Fact.(view.Truncated)
		return ok && t.Topic == topic && t.To < t.End
	})
}

// removed returns when the coordinator first removed a consumer for a reason of view.GroupMemberRemoved.
func (r *Run) removed(consumer, why string) (at clock.Instant, ok bool) {
	for _, f := range r.facts {
		if g, ok := f.Fact.(view.GroupMemberRemoved); ok && g.Why == why && r.Recording.Name(r.Recording.Member(g.ID)) == consumer {
			return f.At, true
		}
	}
	return 0, false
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

// pollTimedOut reports whether a consumer has exceeded max.poll.interval.ms.
func (r *Run) pollTimedOut(consumer string) bool {
	return slices.ContainsFunc(r.logOf(consumer), func(line string) bool { return strings.HasPrefix(line, "consumer poll timeout has expired") })
}
