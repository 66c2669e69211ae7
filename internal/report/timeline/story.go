package timeline

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"trial/checks"
	"trial/internal/report/explain"
)

// story adds the explanation of the run, and all violations.
func (b *builder) story(e explain.Story) {
	b.violations(e.Rule)
	s := Story{
		Tone: e.Tone, Headline: e.Headline, Rule: e.Rule, Name: e.Name, Promise: e.Promise, Did: e.Did, Should: e.Should, Steps: []Step{},
		Partition: b.partitionNamed(e.Partition), Group: b.groupNamed(e.Group), Offset: e.Offset, Record: b.sendOf(e.Record),
	}
	for _, x := range e.Steps {
		s.Steps = append(s.Steps, b.step(x))
	}
	if act := slices.IndexFunc(s.Steps, func(x Step) bool { return x.Wrong }); act >= 0 {
		s.At = s.Steps[act].At
	} else if n := len(s.Steps); n > 0 {
		s.At, s.Steps[n-1].Wrong = s.Steps[n-1].At, e.Tone == explain.Broken
	}
	if v := b.doc.Violations; len(v) > 0 && v[0].Rule == s.Rule {
		v[0].At, v[0].Name = s.At, s.Name // a rule may have a name for several kinds of violations
	}
	b.doc.Story = s
	b.lostRange()
}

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
			Rule: v.Rule, Name: strings.TrimPrefix(checks.RuleTitle(v.Rule), v.Rule+" "), At: b.actOf(&v), Reason: b.clientNames(v.Reason), Objects: v.Objects, Events: v.Events,
			Promise: explain.Promise(v.Rule), Node: b.node(v.Node), Client: b.node(v.Client), Partition: b.partitionNamed(v.Partition), Group: b.groupNamed(v.Group), Offset: v.Offset,
		}
		if x.Objects == nil {
			x.Objects = []string{}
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

// actOf returns the time of the wrong act. Checkers of histories report the operation that they accuse, but an
// acknowledged record was lost later, and of contradicting operations the last one was wrong.
func (b *builder) actOf(v *checks.Violation) int64 {
	if i := b.sendOf(v.Record); i >= 0 && b.sends[i].lostAt > 0 {
		return b.sends[i].lostAt
	}
	at := v.At
	for _, text := range v.Events {
		var seq int64
		if _, err := fmt.Sscanf(text, "event %d at ", &seq); err == nil && seq < int64(len(b.r.History)) && b.r.History[seq].Seq == seq {
			at = max(at, b.r.History[seq].At)
		}
	}
	return us(at)
}

var (
	words    = regexp.MustCompile(`[A-Za-z0-9_.-]*[A-Za-z0-9_]`)
	clientID = regexp.MustCompile(`\bclient ([0-9]+)\b`)
)

// clientNames replaces "client 103" by the name of the client.
func (b *builder) clientNames(s string) string {
	return clientID.ReplaceAllStringFunc(s, func(m string) string {
		id, _ := strconv.Atoi(strings.TrimPrefix(m, "client "))
		if n := b.node(int32(id)); n >= 0 {
			return b.doc.Nodes[n].Name
		}
		return m
	})
}

// lostRange sets the range of offsets that the partition of the story lost at a change of leader.
func (b *builder) lostRange() {
	s := &b.doc.Story
	if s.Partition < 0 {
		return
	}
	p := b.parts[s.Partition]
	for i, l := range p.Leads {
		if i == 0 {
			continue
		}
		from, to, count, record := l[3], int64(0), 0, -1
		for k, r := range b.sends {
			if r.fate == lost && r.partition == s.Partition && r.offset >= from && r.at < l[0] {
				to, count = max(to, r.offset+1), count+1
				if record < 0 {
					record = k
				}
			}
		}
		if count > s.Count {
			s.From, s.To, s.Count, s.Until = from, to, count, l[0]
			if s.Record < 0 {
				s.Record = record
			}
		}
	}
	if s.Tone == explain.Allowed && s.Count > 0 {
		s.At = s.Until // no step is wrong; this is when the records were lost
	}
}
