package explain

import (
	"fmt"
	"slices"

	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/report/recording"
)

// Group tells the generations of a consumer group, and why members left. Of a share group it tells members and deliveries.
func Group(r *recording.Recording, name string) (Story, error) {
	shared := shareGroups(r)
	if slices.Contains(shared, name) {
		return shareGroupStory(r, name, mostLines-2), nil
	}
	list := append(groups(r), shared...)
	if len(list) == 0 {
		return Story{}, fmt.Errorf("the run has no group %q, and no other consumer group", name)
	}
	if !slices.Contains(list, name) {
		return Story{}, fmt.Errorf("the run has no group %q; there are %s", name, enumerate(list))
	}
	return groupStory(r, name, mostLines-2), nil
}

func groupStory(r *recording.Recording, name string, steps int) Story {
	t := narrator(r, "", name)
	reached, coordinator, last := int32(0), int32(0), ""
	owned := map[string]string{} // of each member of a consumer group (KIP-848)
	for i := range t.past {
		x := &t.past[i]
		switch f := x.Fact.(type) {
		case view.GroupFormed:
			if f.Group != name {
				continue
			}
			who := t.members(f.Members)
			reached = max(reached, f.Generation)
			if coordinator != 0 && coordinator != x.Node {
				t.fault(8, coordinator, 0, x.At, ". It was the coordinator of %s", name)
				t.tell(9, x.At, x.Node, "n%d became the coordinator of %s", x.Node, name)
			}
			coordinator = x.Node
			if f.Loaded || who == last {
				continue
			}
			last = who
			t.tell(10, x.At, coordinator, "Generation %d began with %s", f.Generation, who)
		case view.GroupMemberChanged:
			if f.Group != name {
				continue
			}
			reached = max(reached, f.MemberEpoch)
			if has := partitionNames(f.Assigned); has != owned[f.ID] && (len(f.Assigned) > 0 || owned[f.ID] != "") {
				owned[f.ID] = has
				t.tell(7, x.At, r.Member(f.ID), "%s had %s, in epoch %d", t.member(f.ID), has, f.MemberEpoch)
			}
		case view.GroupMemberRemoved:
			if f.Group != name || f.Why == "replaced" && f.By == f.ID {
				continue
			}
			weight := 5
			if f.Why != "left" {
				weight = 11
				t.fault(11, r.Member(f.ID), 0, x.At, "")
			}
			t.tell(weight, x.At, x.Node, "n%d removed %s: %s", x.Node, t.member(f.ID), removal(&f))
		}
	}
	return Story{Tone: Kept, Headline: t.processed(reached), Offset: -1, Group: name, Steps: t.chosen(steps)}
}

// processed counts what the group did.
func (t *teller) processed(reached int32) string {
	done := xslices.Filter(t.index.Reads, func(x recording.Read) bool { return x.Group != 0 && t.r.GroupName(x.Group) == t.v.Group })
	again := xslices.Count(done, func(x recording.Read) bool { return x.Again })
	s := fmt.Sprintf("%s reached generation %d", t.v.Group, reached)
	if len(done) > 0 {
		s += fmt.Sprintf(" and processed %s", phrase.Count(len(done)-again, "record"))
		if again > 0 {
			s += fmt.Sprintf(", %d of them again", again)
		}
	}
	return s + "."
}

// groups lists the consumer groups of a run.
func groups(r *recording.Recording) (list []string) {
	for _, f := range r.Facts.All[view.GroupFormed]() {
		list = append(list, f.Group)
	}
	return xslices.Union(list)
}
