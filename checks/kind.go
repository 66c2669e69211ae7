package checks

import (
	"cmp"
	"strings"

	"trial/clock"
	"trial/internal/text/phrase"
)

// RuleKind reports one kind of violation of a rule.
type RuleKind struct {
	rule *Rule
	code string
}

// As gives the next violation a code that distinguishes it from other violations of the same rule. Users' baselines store
// the codes of guarantees, so those codes must never change.
func (r *Rule) As(code string) RuleKind { return RuleKind{r, code} }

// Fail is Rule.Fail for this kind.
func (k RuleKind) Fail(seq int64, at clock.Instant, about *Subject, format string, args ...any) {
	k.FailWith(seq, at, about, nil, format, args...)
}

// FailWith is Rule.FailWith for this kind.
func (k RuleKind) FailWith(seq int64, at clock.Instant, about *Subject, events []Evidence, format string, args ...any) {
	s := cmp.Or(about, &Subject{})
	v := Violation{
		Code: k.code, Seq: seq, At: at, Partition: s.Partition, Offset: *cmp.Or(s.Offset, new(int64(-1))),
		Node: s.Node, Client: s.Client, Group: s.Group, Txn: s.Txn, Fact: s.Fact, Value: s.Value,
	}
	for _, e := range events {
		if v.Events = append(v.Events, e.Text); e.Seq >= 0 {
			v.Cited = append(v.Cited, e.Seq)
		}
	}
	k.rule.fail(v, format, args...)
}

// Kind tells the violations of one rule on a described engine apart. For a guarantee it is a code, which no change of the sentence
// affects. For a difference, which nobody stores, it may be the Wording.
func (v Violation) Kind() string {
	if ClassOf(v.Rule) == Guarantee {
		return cmp.Or(v.Code, "other")
	}
	return cmp.Or(v.Code, v.Wording())
}

// Wording returns the reason with # in place of each value. It is equal for violations that differ only in their values.
func (v Violation) Wording() string { return KindOf(cmp.Or(v.Format, v.Reason)) }

// KindOf returns a format with # in place of each word that has a value: "n%d lacks %s" becomes "# lacks #".
func KindOf(format string) string { return phrase.WithoutValues(strings.ReplaceAll(format, "%", "0")) }

// Acceptance is a kind of failure that the author of a described engine has accepted.
type Acceptance struct {
	Rule, Kind string
	// Needs are the kinds of faults that cause it. In a run without one of them it fails.
	Needs  []string
	Reason string
}
