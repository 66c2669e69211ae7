package stories

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/kafka/xkerr"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scripted"
	"trial/sim/report/recording"
)

// Events that only some stories expect; see Story.expects. Kafka's error codes are such events, too, by their names.
const (
	sendTimeouts = "send timeouts"
	skips        = "skipped records"
	pollTimeouts = "poll timeouts"
)

// routineErrors are the error codes that clients get and handle in a healthy cluster, or after each change of a leader.
var routineErrors = []error{
	kerr.CoordinatorLoadInProgress, kerr.CoordinatorNotAvailable, kerr.NotCoordinator, kerr.NotLeaderForPartition, kerr.OutOfOrderSequenceNumber,
	kerr.MemberIDRequired, kerr.RebalanceInProgress, kerr.IllegalGeneration, kerr.StaleMemberEpoch, kerr.ConcurrentTransactions,
}

// surprises describes the events of the run that its story does not expect. With them, a number in the answer may have
// another cause than the one that the story teaches.
func (r *Run) surprises() []string {
	var all []string
	for _, a := range r.useless {
		all = append(all, fmt.Sprintf("At %v, %q had no effect: %v.", a.At, a.Action.Verb+" "+strings.Join(a.Action.Args, " "), a.Err))
	}
	for _, e := range r.Recording.Exits {
		if name := r.Recording.Name(int32(e.Node)); e.Err != nil && e.At <= r.end().at && !r.disturbed(name) {
			all = append(all, fmt.Sprintf("%s ended with an error: %v.", name, e.Err))
		}
	}
	all = slices.Concat(all, r.refusals(), r.deletions())
	for _, p := range r.producers {
		all = append(all, r.producerSurprises(p.name)...)
	}
	for _, m := range r.end().members {
		if text := r.memberSurprise(m); text != "" {
			all = append(all, text)
		}
	}
	return all
}

func (r *Run) expects(event string) bool { return slices.Contains(r.Story.expects, event) }

// refusals describes the error codes that clients got.
func (r *Run) refusals() (texts []string) {
	var codes []string
	clients := map[string][]string{}
	for _, q := range r.calls {
		name := r.Recording.Name(q.From)
		if q.Code == 0 || name == "" || slices.Contains(routineErrors, xkerr.ErrorForCode(q.Code)) || r.expects(q.Result) || slices.Contains(clients[q.Result], name) {
			continue
		}
		if clients[q.Result] == nil {
			codes = append(codes, q.Result)
		}
		clients[q.Result] = append(clients[q.Result], name)
	}
	for _, code := range codes {
		texts = append(texts, fmt.Sprintf("%s got the error %s.", list(clients[code]), code))
	}
	return texts
}

// deletions describes what retention and compaction did to the topics of the story, also before the final read.
func (r *Run) deletions() (texts []string) {
	words := map[recording.BrokerKind]string{recording.Deleted: "Retention deleted records of ", recording.Compacted: "The log cleaner compacted "}
	for _, f := range r.Recording.Facts {
		if e := recording.BrokerEventOf(0, "", f.Fact); words[e.Kind] != "" && !internal(e.In.Topic) {
			texts = xslices.AppendNew(texts, words[e.Kind]+e.In.Topic+".")
		}
	}
	return texts
}

func (r *Run) producerSurprises(name string) (texts []string) {
	sent := r.sent(name)
	if len(sent) == 0 {
		return []string{name + " sent no record."}
	}
	failed := slices.DeleteFunc(slices.Clone(sent), func(s *scripted.Sent) bool {
		return s.Err == nil || r.expects(sendTimeouts) && errors.Is(s.Err, client.ErrDeliveryTimeout)
	})
	if len(failed) > 0 {
		texts = append(texts, fmt.Sprintf("%s of %s failed, the first one with: %v.", count(len(failed), "record"), name, failed[0].Err))
	}
	const long = 2 * clock.Second
	recent := func(at clock.Instant) bool { return r.end().at.Sub(at) <= long }
	active := slices.ContainsFunc(sent, func(s *scripted.Sent) bool { return s.Done() && recent(s.At) })
	waits := func(s *scripted.Sent) bool { // a record has no time of its own before the client has accepted it
		at := r.sentAt(s)
		return !s.Done() && (at > 0 && !recent(at) || at == 0 && !active)
	}
	if n := xslices.Count(sent, waits); n > 0 {
		texts = append(texts, fmt.Sprintf("%s of %s still had no result when the story ended.", count(n, "record"), name))
	}
	if n := xslices.Count(sent, func(s *scripted.Sent) bool { return len(r.final.Final(s.Record)) > 1 }); n > 0 {
		texts = append(texts, fmt.Sprintf("The log has %s of %s more than once.", count(n, "record"), name))
	}
	return texts
}

// memberSurprise describes the first problem of a consumer, or returns "".
func (r *Run) memberSurprise(m member) string {
	_, expired := r.removed(m.name, "expired")
	_, late := r.removed(m.name, "late")
	switch {
	case m.err != nil:
		return fmt.Sprintf("%s left its group permanently: %v.", m.name, m.err)
	case !r.joined(m.name) && !m.shares:
		return m.name + " had not joined its group when the story ended."
	case m.pollTimedOut && !r.expects(pollTimeouts):
		return m.name + " did not call poll within max.poll.interval.ms, and left its group."
	case (expired || late) && !r.disturbed(m.name) && !m.pollTimedOut:
		return "The coordinator removed " + m.name + " from its group, because its requests came too late."
	case len(m.skipped) > 0 && !r.expects(skips):
		return fmt.Sprintf("%s skipped the first records of %s (auto.offset.reset=latest).", m.name, list(m.skipped))
	case len(m.skipped) == 0 && len(r.worked(m.name)) == 0 && r.end().group(m.name)[0].name == m.name:
		return "The group " + m.group + " processed no record." + r.lastLog(m.name)
	}
	return ""
}

// disturbed reports whether the story kills, pauses or closes a node, or breaks its disk.
func (r *Run) disturbed(name string) bool {
	return slices.ContainsFunc(r.Plan.Actions, func(a plan.Action) bool {
		return slices.Contains([]string{"kill", "pause", "close", "losedisk"}, a.Verb) && (slices.Contains(a.Args, name) || slices.Contains(a.Args, name+","))
	})
}
