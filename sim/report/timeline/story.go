package timeline

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"trial/checks"
	"trial/sim/cluster/run"
	"trial/sim/report/explain"
)

// story adds the explanation of the run, and all violations.
func (b *builder) story(e explain.Story) {
	if v := b.r.Result.Violations; len(v) > 0 && v[0].Rule == run.LossRule && (e.Tone == explain.Allowed || e.Gone > 0) {
		e.Tone, e.Rule, e.Name = explain.Broken, run.LossRule, ruleName(run.LossRule) // Kafka allows the loss, but the test doesn't
	}
	b.violations(e.Rule)
	s := Story{
		Tone: e.Tone, Headline: e.Headline, Rule: e.Rule, Name: e.Name, Promise: e.Promise, Cause: e.Why, Should: e.Should, API: e.API, At: us(e.Gone), Steps: []Step{},
		Partition: b.partitionNamed(e.Partition), Group: b.groupNamed(e.Group), Offset: e.Offset, Record: b.sendOf(e.Record),
	}
	act := -1
	for i, x := range slices.SortedStableFunc(slices.Values(e.Steps), func(x, y explain.Step) int { return cmp.Compare(x.At, y.At) }) {
		s.Steps = append(s.Steps, b.step(x))
		if (act < 0 || !s.Steps[act].Wrong) && (e.Gone == 0 || x.At == e.Gone) {
			act = i
		}
	}
	if act >= 0 {
		s.At, s.Steps[act].Wrong = s.Steps[act].At, s.Steps[act].Wrong || e.Tone == explain.Broken
	}
	if v := b.doc.Violations; len(v) > 0 && v[0].Rule == s.Rule {
		v[0].At, v[0].Name = cmp.Or(s.At, v[0].At), s.Name // a rule may have a name for several kinds of violations
		if s.Partition < 0 && s.Group < 0 {
			s.Partition, s.Group, s.Offset = v[0].Partition, v[0].Group, v[0].Offset
		}
	}
	for i, f := range b.doc.Faults {
		b.doc.Faults[i].Told = slices.ContainsFunc(s.Steps, func(x Step) bool { return x.At == f.From })
	}
	b.doc.Story = s
	b.lostRange()
}

func ruleName(rule string) string { return strings.TrimPrefix(checks.RuleTitle(rule), rule+" ") }

func (b *builder) step(x explain.Step) Step {
	s := Step{At: us(x.At), Text: x.Text, Node: b.named(x.Node), Partition: b.partitionNamed(x.Partition), Group: b.groupNamed(x.Group), Lane: "nodes", Wrong: x.Wrong}
	for _, w := range words.FindAllString(x.Text, -1) {
		if s.Node < 0 {
			s.Node = b.named(w)
		}
	}
	switch {
	case s.Partition >= 0:
		s.Lane = "partition"
	case s.Group >= 0:
		s.Lane = "group"
	}
	return s
}

// violations lists all violations with the nodes, partitions and groups that they name: first the one of the story, which
// is the first one of its rule, then the others by time.
func (b *builder) violations(rule string) {
	b.doc.Violations = []Violation{}
	for _, v := range b.r.Result.Violations {
		x := Violation{
			Rule: v.Rule, Name: ruleName(v.Rule), At: us(v.At), Reason: b.reason(v), Events: v.Events,
			Promise: explain.Promise(v.Rule), Node: b.node(v.Node), Client: b.node(v.Client), Partition: b.partitionNamed(v.Partition), Group: b.groupNamed(v.Group), Offset: v.Offset,
		}
		b.doc.Violations = append(b.doc.Violations, x)
	}
	all := b.doc.Violations
	first := max(0, slices.IndexFunc(all, func(v Violation) bool { return v.Rule == rule }))
	if len(all) > 0 {
		main := all[first]
		all = slices.Delete(all, first, first+1)
		slices.SortStableFunc(all, func(x, y Violation) int { return cmp.Compare(x.At, y.At) })
		b.doc.Violations = append([]Violation{main}, all...)
	}
}

var words = regexp.MustCompile(`[A-Za-z0-9_.-]*[A-Za-z0-9_]`)

// reason returns the sentence of a violation with the names of clients.
func (b *builder) reason(v checks.Violation) string {
	return v.Sentence().With(func(value any, text string) string {
		if id, is := value.(checks.Client); is && b.node(int32(id)) >= 0 {
			return b.doc.Nodes[b.node(int32(id))].Name
		}
		return text
	})
}

// lostRange sets the offsets that were lost together with the record of the story, or at its wrong act.
func (b *builder) lostRange() {
	s := &b.doc.Story
	isLost := func(r send) bool { return r.lostBy > 0 && r.IsAcked() && r.partition == s.Partition }
	first := s.Record
	if first < 0 || !isLost(b.sends[first]) {
		first = slices.IndexFunc(b.sends, func(r send) bool {
			const soon = 10_000 // a new leader's followers truncate at their next fetch
			return isLost(r) && (s.Record < 0 && r.Offset == s.Offset || max(s.At-b.leadOf(r)[0], b.leadOf(r)[0]-s.At) < soon)
		})
	}
	if first < 0 {
		return
	}
	told := b.sends[first]
	s.Record, s.From, s.Until, s.Holder = first, told.Offset, b.leadOf(told)[0], int(b.parts[s.Partition].Leads[told.lostBy-1][1])
	for _, r := range b.sends {
		if isLost(r) && r.lostBy == told.lostBy {
			// A leader that is cut off goes on acknowledging records after the election.
			s.From, s.To, s.Until, s.Count = min(s.From, r.Offset), max(s.To, r.Offset+1), max(s.Until, us(r.Done)), s.Count+1
		}
	}
}

// leadOf returns the first leader without a lost record.
func (b *builder) leadOf(r send) [5]int64 { return b.parts[r.partition].Leads[r.lostBy] }
