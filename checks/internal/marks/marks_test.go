package marks

import (
	"fmt"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/histest"
	"trial/clock"
	"trial/engine/kafka/weakness"
)

func TestAMarkExcusesOnlyItsRulesInItsPlace(t *testing.T) {
	var f checks.Findings
	p, other := checks.Part{Partition: 1}, checks.Part{Partition: 2}
	s := Of(&checks.Allowances{Unmarked: []checks.Weakness{{Kind: weakness.MissingMarker, Part: p, Ranges: []checks.Range{{From: 2, To: 4}, {From: 5, To: 6}}}}}, &f)
	s.Add(Kind{weakness.DeletedTopic, weakness.Inputs}, 7, other, 0, 3)
	for _, c := range []struct {
		rule   string
		group  int32
		part   checks.Part
		offset int64
		want   bool
	}{
		{"T2", 0, p, 2, true}, {"T2", 7, p, 5, true}, {"T8", 7, other, 3, true},
		{"T2", 0, p, 1, false}, {"T2", 0, p, 4, false}, {"T2", 0, p, All, false}, {"L3", 0, p, 2, false},
		{"T2", 0, other, 2, false}, {"T8", 8, other, 3, false}, {"T8", 7, other, 4, false},
	} {
		if s.Excuse(c.rule, c.group, c.part, c.offset) != c.want {
			t.Errorf("%+v", c)
		}
	}
	if got := fmt.Sprint(f.Excused); got != "map[R:map[T8:1] T:map[T2:2]]" {
		t.Errorf("counted %s", got)
	}
}

func TestTheMarkOfARecreatedInputEndsWithTheOldAssignments(t *testing.T) {
	h := histest.New()
	h.Group, h.Topic = 3, histest.Topic
	a := &checks.Allowances{Default: checks.Topic{Name: "t"}}
	a.Topics = map[history.TopicID]checks.KnownTopic{h.Topic: {Topic: a.Default, Removed: true}}
	own := func(generation int32, offset int64) {
		h.Assign(1, generation, generation)
		h.RequestCommit(generation, offset)
		h.Events[len(h.Events)-1].Session = generation
	}
	own(1, 5)
	h.Topic = history.TopicID{22}
	own(2, 8)
	own(3, 20)
	s, p := WithGroups(&h.History, a, &checks.Findings{}), checks.Part{Topic: h.Topic}
	if !s.Excuse("T8", 3, p, 8) || s.Excuse("T8", 3, p, 9) {
		t.Errorf("the mark must end at offset 8: %v", s.marks)
	}
	if !s.Excuse("T8", 3, histest.Part, 4) {
		t.Errorf("the group loses its offsets in the deleted topic, so it may process that again: %v", s.marks)
	}
}

func TestTheCommitOfAKeeperIsUncertainWithoutItsMarker(t *testing.T) {
	h := histest.New()
	h.Group = 4
	h.Commit(-1, 70, history.OK)
	h.Commit(-1, 30, history.OK)
	offsets := history.TopicID{22}
	a := &checks.Allowances{
		Default:  checks.Topic{Name: "t"},
		Topics:   map[history.TopicID]checks.KnownTopic{offsets: {Topic: checks.Topic{Name: checks.GroupTopic}}},
		Unmarked: []checks.Weakness{{Kind: weakness.MissingMarker, Part: checks.Part{Topic: offsets}, Commits: map[string][]int64{"t-0": {30}}}},
	}
	s := WithGroups(&h.History, a, &checks.Findings{})
	if !s.Excuse("G10", 4, histest.Part, 30) || s.Excuse("G10", 4, histest.Part, 70) {
		t.Errorf("only offset 30 is uncertain: %v", s.marks)
	}
}

func TestMembersWaitForAMissingMarkerOnlyUntilItArrives(t *testing.T) {
	h, offsets := histest.New(), history.TopicID{22}
	h.Add(history.Event{At: 5, Kind: history.TxnOffsets, Group: 4, Topic: histest.Topic, Offset: 30})
	s := WithGroups(&h.History, &checks.Allowances{
		Topics:   map[history.TopicID]checks.KnownTopic{offsets: {Topic: checks.Topic{Name: checks.GroupTopic}}},
		Unmarked: []checks.Weakness{{Kind: weakness.MissingMarker, Part: checks.Part{Topic: offsets}, Until: 20}},
	}, &checks.Findings{})
	for at, want := range map[clock.Instant]bool{4: false, 20: true, 21: false} {
		if got := s.ExcuseDuring("G3", 4, histest.Part, at, at); got != want {
			t.Errorf("at %d: excused is %v", at, got)
		}
	}
}

func TestADelayedJoinMarksOnlyWhatBothOwnersRead(t *testing.T) {
	h, other := histest.New(), checks.Part{Topic: histest.Topic, Partition: 1}
	add := func(at clock.Instant, client int32, kind history.Kind, offset int64) {
		h.Add(history.Event{At: at, Client: client, Session: client, Kind: kind, Group: 3, Topic: histest.Topic, Offset: offset})
	}
	add(1, 101, history.Assigned, 0)
	add(2, 101, history.TxnOffsets, 4)
	add(11, 102, history.Assigned, 0)
	add(12, 102, history.Positioned, 4)
	add(13, 101, history.TxnOffsets, 9)
	add(20, 101, history.Revoked, 0)
	add(21, 102, history.TxnOffsets, 15)
	join := checks.Weakness{Kind: weakness.DelayedJoin, At: 10, Until: clock.Never, Node: 101, Group: "g3", GroupNumber: 3, Part: histest.Part}
	var f checks.Findings
	s := WithGroups(&h.History, &checks.Allowances{Weaknesses: []checks.Weakness{join}}, &f)
	for offset := range int64(15) {
		if got, want := s.Excuse("T8", 3, histest.Part, offset), 4 <= offset && offset <= 9; got != want {
			t.Errorf("offset %d is excused: %v", offset, got)
		}
	}
	if s.Excuse("T8", 4, histest.Part, 5) || s.Excuse("T8", 3, other, 5) || s.ExcuseDuring("G5", 4, histest.Part, 15, 15) || s.ExcuseDuring("G5", 3, other, 15, 15) {
		t.Error("another group or partition is excused")
	}
	if s.ExcuseDuring("G5", 3, histest.Part, 9, 9) || !s.ExcuseDuring("G5", 3, histest.Part, 15, 15) || s.ExcuseDuring("G5", 3, histest.Part, 21, 21) {
		t.Error("G5 must be excused from the join to the revocation")
	}
	if got := fmt.Sprint(f.Excused); got != "map[delayed-join:map[G5:1 T8:6]]" {
		t.Errorf("counted %s", got)
	}
}

func TestAReusedGenerationEndsWhenItsGroupHasPassedIt(t *testing.T) {
	h := histest.New()
	for _, e := range []history.Event{
		{At: 12, Group: 4, Generation: 9},
		{At: 15, Group: 3, Generation: 5, Timestamp: 11},
		{At: 20, Group: 3, Generation: 6, Timestamp: 18},
		{At: 25, Group: 3, Generation: 5, Timestamp: 11}, // a late response
		{At: 30, Group: 3, Generation: 5, Timestamp: 28},
	} {
		e.Kind, e.Topic = history.Assigned, histest.Topic
		h.Add(e)
	}
	lost := checks.Weakness{Kind: weakness.ReusedGeneration, At: 10, Until: clock.Never, Group: "g3", GroupNumber: 3, Generation: 5}
	s := WithGroups(&h.History, &checks.Allowances{Weaknesses: []checks.Weakness{lost}}, &checks.Findings{})
	for at := range clock.Instant(40) {
		if got, want := s.ExcuseDuring("G5", 3, histest.Part, at, at), 10 <= at && at <= 25; got != want || s.ExcuseDuring("G5", 4, histest.Part, at, at) {
			t.Errorf("excused at %d: %v, want %v, and only in its group", at, got, want)
		}
	}
}
