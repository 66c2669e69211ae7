package explain

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/internal/text/phrase"
	"trial/sim/report/recording"
)

// shareEvents returns the events of share groups until the wrong act, for the partition of the story. Those that have no
// partition are included.
func (t *teller) shareEvents() (list []*history.ShareEvent) {
	for i := range t.r.Result.Shares {
		e := &t.r.Result.Shares[i]
		if e.At <= t.at && (t.v.Group == "" || e.Group == t.v.Group) &&
			(e.Topic == history.TopicID{} || e.Partition == t.part.number && t.r.Topic(e.Topic) == t.part.topic) {
			list = append(list, e)
		}
	}
	return list
}

// shareSteps tells what members and leaders of a share group did with an offset. Later steps explain more.
func (t *teller) shareSteps(offset int64) {
	var holder, load *history.ShareEvent // the last delivery of the offset, and the last read of the state
	events := t.shareEvents()
	for i, e := range events {
		covers := e.First <= offset && offset <= e.Last
		weight := 6 + 4*i/len(events)
		switch at := min(e.Done, t.at); e.Kind {
		case history.ShareAcquired:
			if covers && e.Done <= t.at {
				if holder != nil && holder.Broker == e.Broker && e.Done >= holder.At.Add(holder.Lock) {
					t.fault(weight-1, holder.Client, holder.At, e.Done, "")
				}
				holder = e
				if e.Done < t.at {
					t.tell(weight+2, at, e.Client, "%s acquired %s from n%d for %s (delivery %d, locked for %v)", t.client(e.Client), t.offsets(e), e.Broker, e.Group, e.Deliveries, e.Lock)
				}
			}
		case history.ShareAcked:
			if covers && e.Done != t.at {
				t.tell(weight+2, e.At, e.Client, "%s sent %v for %s; %s", t.client(e.Client), e.Ack, t.offsets(e), answer(e, t.at))
			}
		case history.ShareSessionEnded:
			if holder != nil && e.Member == holder.Member && e.Broker == holder.Broker && e.At < holder.Done.Add(holder.Lock) {
				t.tell(weight, e.At, e.Client, "The share session of %s at n%d ended", t.client(e.Client), e.Broker)
			}
		case history.ShareStateRead:
			if e.Outcome != history.OK || e.Done > t.at {
				continue
			}
			if load != nil && load.Client != e.Client {
				t.fault(weight, load.Client, load.Done, e.At, ". It was the leader of %s", t.part.name)
			}
			if load = e; t.v.Rule != "" && e.Done < t.at || holder != nil {
				t.tell(weight+1, at, e.Client, "n%d read the state of %s in %s from n%d, in leader epoch %d: %s", e.Client, t.part.name, e.Group, e.Broker, e.LeaderEpoch, storedState(e, offset))
			}
		case history.ShareStateWritten:
			if s := stateAt(e, offset); s != nil && t.v.Rule != "" && e.At < t.at {
				t.tell(weight-1, e.At, e.Client, "n%d wrote to the share coordinator: %v; %s", e.Client, s, answer(e, t.at))
			}
		case history.ShareStateInitialized:
			if load != nil && e.Outcome == history.OK {
				t.tell(weight+1, at, e.Client, "n%d initialized the state of %s in %s again, with state epoch %d", e.Client, t.part.name, e.Group, e.StateEpoch)
			}
		case history.ShareStateDeleted:
			if e.Outcome == history.OK {
				t.tell(weight+1, at, e.Client, "n%d deleted the state of %s in %s", e.Client, t.part.name, e.Group)
			}
		}
	}
}

func (t *teller) offsets(e *history.ShareEvent) string {
	if e.First == e.Last {
		return fmt.Sprintf("offset %d of %s", e.First, t.part.name)
	}
	return fmt.Sprintf("offsets %d to %d of %s", e.First, e.Last, t.part.name)
}

// answer tells the response to a request, as far as it is known at some time.
func answer(e *history.ShareEvent, at clock.Instant) string {
	switch {
	case e.Done > at:
		return fmt.Sprintf("n%d has not answered", e.Broker)
	case e.Outcome == history.OK:
		return fmt.Sprintf("n%d confirmed it", e.Broker)
	case e.Code == 0:
		return fmt.Sprintf("n%d did not confirm it", e.Broker)
	}
	return fmt.Sprintf("n%d answered %s", e.Broker, wire.ErrorName(e.Code))
}

func stateAt(e *history.ShareEvent, offset int64) *history.ShareState {
	return xslices.Find(e.States, func(s *history.ShareState) bool { return s.First <= offset && offset <= s.Last })
}

// storedState tells what a read of the state says about an offset.
func storedState(read *history.ShareEvent, offset int64) string {
	switch s := stateAt(read, offset); {
	case read.Start < 0:
		return "no start offset"
	case s != nil:
		return fmt.Sprintf("start offset %d, %v", read.Start, s)
	case offset >= read.Start:
		return fmt.Sprintf("start offset %d, nothing for offset %d", read.Start, offset)
	}
	return fmt.Sprint("start offset ", read.Start)
}

// shareGroups lists the share groups of a run that had a member.
func shareGroups(r *recording.Recording) (list []string) {
	for i := range r.Result.Shares {
		if e := &r.Result.Shares[i]; e.Member != "" {
			list = xslices.AppendNew(list, e.Group)
		}
	}
	return list
}

// shareGroupStory tells when members began to read, and how many records were delivered again.
func shareGroupStory(r *recording.Recording, name string, steps int) Story {
	t := narrator(r, "", name)
	var members []string
	delivered, again, acks := 0, 0, map[history.ShareAck]int64{}
	leaders := map[checks.Part]*history.ShareEvent{}
	for i := range r.Result.Shares {
		e := &r.Result.Shares[i]
		switch k := (checks.Part{Topic: e.Topic, Partition: e.Partition}); {
		case e.Group != name || e.Outcome != history.OK:
		case e.Kind == history.ShareAssigned && !slices.Contains(members, e.Member):
			members = append(members, e.Member)
			t.fault(7, e.Client, 0, e.At, "")
			t.tell(8, e.Done, e.Client, "%s got its first partitions, as a new member", t.client(e.Client))
		case e.Kind == history.ShareAcquired:
			if delivered += len(e.Records); e.Deliveries > 1 {
				again += len(e.Records)
			}
		case e.Kind == history.ShareAcked:
			acks[e.Ack] += e.Last - e.First + 1
		case e.Kind == history.ShareDeletionAsked:
			t.tell(9, e.Done, e.Client, "%s deleted %s", t.client(e.Client), chosen(e.Topic == history.TopicID{}, "the group", "the offsets of "+r.Topic(e.Topic)))
		case e.Kind == history.ShareStateRead:
			if last := leaders[k]; last != nil && last.Client != e.Client {
				t.tell(5, e.Done, e.Client, "n%d took over %s-%d without the locks of n%d, from %s", e.Client, r.Topic(e.Topic), e.Partition, last.Client, storedState(e, -1))
			}
			leaders[k] = e
		}
	}
	counted := func(ack history.ShareAck, verb string) string { return fmt.Sprint(verb, " ", acks[ack]) }
	headline := fmt.Sprintf("The share group %s had %s and got %s, %d of them with a delivery count above 1. The members %s.",
		name, phrase.Count(len(members), "member"), phrase.Count(delivered, "record"), again,
		enumerate([]string{counted(history.AckAccept, "accepted"), counted(history.AckRelease, "released"), counted(history.AckReject, "rejected")}))
	return Story{Tone: Kept, Headline: headline, Offset: -1, Group: name, Steps: t.chosen(steps)}
}
