package responses_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"trial/checks/responses"
	"trial/engine/kafka/group/assign"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/testkit/sweep"
)

// flawOf returns why an assignment violates rule G13, or "".
func flawOf(f *view.GroupTargetAssigned) string {
	c := responses.New(responses.Config{Nodes: 1})
	c.OnFact(0, 1, *f)
	if found := c.Findings().Violations(); len(found) > 0 {
		return found[0].Reason
	}
	return ""
}

func TestFlawsOfAssignments(t *testing.T) {
	parts := func(digits string) []view.TP {
		return xslices.Map([]rune(digits), func(d rune) view.TP { return view.TP{Topic: "t", Partition: d - '0'} })
	}
	for _, c := range []struct{ assignor, members, want string }{ // each member is BEFORE>AFTER
		{"uniform", "0123>01 >23", ""},
		{"uniform", "01>01 23>2 >3", ""},
		{"uniform", "01>0 23>2 >13", "moved 2 partitions"},
		{"uniform", "0123>012 >3", "only 1"},
		{"uniform", ">01 >2", "t-3 to no member"},
		{"uniform", ">012 >23", "two members"},
		{"uniform", ">014 >23", "outside"},
		{"range", "01>23 23>01", ""},
		{"range", ">02 >13", "no range"},
		{"range", ">0 >123", "ranges of"},
		{"simple", ">0 >1 >2 >3 >0", ""},
		{"simple", ">0 >1 >2 >3 >", "no partition"},
		{"simple", "01>02 23>13", "another one"},
	} {
		f := &view.GroupTargetAssigned{Assignor: c.assignor}
		for m := range strings.FieldsSeq(c.members) {
			before, after, _ := strings.Cut(m, ">")
			f.Members = append(f.Members, view.AssignedMember{Topics: []string{"t"}, Offered: parts("0123"), Before: parts(before), After: parts(after)})
		}
		if got := flawOf(f); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s %s: got %q, want %q", c.assignor, c.members, got, c.want)
		}
	}
}

// The results of uniform and range are those of Kafka, so this also shows that the rule asks for no more than Kafka does.
func TestTheAssignorsKeepTheirPromises(t *testing.T) {
	r := rand.New(rand.NewPCG(sweep.Seed(t, 1), 2))
	sizes := map[string]int32{}
	offered := func(name string) (list []assign.Partition) {
		for i := range sizes[name] {
			list = append(list, assign.Partition{Topic: assign.TopicID{name[0]}, Index: i})
		}
		return list
	}
	topic := func(name string) (assign.Topic, bool) {
		return assign.Topic{ID: assign.TopicID{name[0]}, Partitions: sizes[name]}, true
	}
	named := func(list []assign.Partition) []view.TP {
		return xslices.Map(list, func(p assign.Partition) view.TP { return view.TP{Topic: string(p.Topic[:1]), Partition: p.Index} })
	}
	for round := range sweep.Runs(t, 900) {
		sizes = map[string]int32{"a": 1 + r.Int32N(9), "b": 1 + r.Int32N(3), "c": 1 + r.Int32N(9)}
		subscriptions := [][]string{{"a", "b"}, {"a"}, {"b", "c"}, {"a", "b", "c"}}[:1+r.IntN(4)]
		var target map[string][]assign.Partition
		for range 5 {
			var members []assign.Member
			for _, i := range r.Perm(7)[:1+r.IntN(7)] {
				id := fmt.Sprint("m", i)
				members = append(members, assign.Member{ID: id, Names: subscriptions[r.IntN(len(subscriptions))], Assigned: target[id]})
			}
			f := &view.GroupTargetAssigned{Assignor: []string{"uniform", "range", "simple"}[round%3]}
			if assignor, ok := assign.ByName(f.Assignor); ok {
				target = assignor(assign.Group{Members: members, Topic: topic})
			} else {
				target = assign.Simple(members, offered)
			}
			for _, m := range members {
				to := view.AssignedMember{ID: m.ID, Topics: m.Names, Before: named(m.Assigned), After: named(target[m.ID])}
				for _, name := range m.Names {
					to.Offered = append(to.Offered, named(offered(name))...)
				}
				f.Members = append(f.Members, to)
			}
			if flaw := flawOf(f); flaw != "" {
				t.Fatalf("round %d: %s", round, flaw)
			}
		}
	}
}
