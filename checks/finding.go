package checks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/checks/history"
	"trial/clock"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
)

// Violation reports that a rule does not hold. It is printed for the user.
type Violation struct {
	Rule   string        // "L3", "W12"
	Seq    int64         // the history event that showed it; -1 if no client observed it
	At     clock.Instant // time of that event
	Reason string        // one sentence
	Format string        // Reason with a verb in place of each value, except in the text of a panic or of another program
	Events []string      // the few events that contradict each other
	Cited  []int64       // the Seq of those that are in the history

	// What the violation is about. A field is empty, 0 or, for Offset, -1 if the checker does not know it.
	Partition string // such as t-0
	Offset    int64  // an offset of this partition
	Node      int32  // the broker that violated the rule
	Client    int32  // the client that observed it
	Group     string // the consumer group
	Txn       string // the transactional id
	Record    history.RecordID
	Fact      string // name of the engine's fact that violated the rule, such as truncate
	Value     Value  // what was wrong, if it is one number

	// Code and Repeats are used only for a broker from a user's description.
	Code    string // see Rule.As and Kind
	Repeats int64  // further violations of this kind in the same partition and group

	said *Sentence
}

// Say sets the reason, as the function Say formats it.
func (v *Violation) Say(format string, args ...any) {
	v.said = Say(format, args...)
	v.Reason, v.Format = v.said.String(), v.said.Format()
}

// Sentence returns the reason with its values.
func (v Violation) Sentence() *Sentence { return cmp.Or(v.said, Words(v.Reason)) }

// Value is a number that a broker had wrong. Without a name it is unknown.
type Value struct {
	Name      string // committed offset, expiration time, metadata offset, producer epoch
	Of        string // what has this value, such as the partition of a committed offset
	Had, Want int64  // -1 none
	Record    int64  // offset of the record in a log that has the right value, or -1
}

// Subject is what a violation is about. Checkers set the fields that they know, which are those of Violation.
type Subject struct {
	Partition        string
	Offset           *int64 // nil for the whole partition
	Node, Client     int32
	Group, Txn, Fact string
	Value            Value
}

// Evidence is one of the events that contradict each other.
type Evidence struct {
	Seq  int64 // -1 if it is not in the history
	Text string
}

// Lines returns evidence that is not in the history.
func Lines(texts ...string) []Evidence {
	return xslices.Map(texts, func(text string) Evidence { return Evidence{-1, text} })
}

// AtOffset returns an offset of a partition as the subject of a violation.
func AtOffset(partition string, offset int64) *Subject {
	return &Subject{Partition: partition, Offset: &offset}
}

// String returns the violation as one line, with its events indented below.
func (v Violation) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s at %v", RuleTitle(v.Rule), v.At)
	if v.Seq >= 0 {
		fmt.Fprintf(&b, " (event %d)", v.Seq)
	}
	b.WriteString(": ")
	b.WriteString(v.Reason)
	for _, e := range v.Events {
		b.WriteString("\n    ")
		b.WriteString(e)
	}
	return b.String()
}

// keepPerRule limits the violations that are kept for one rule. The first ones usually show the cause;
// later ones are only counted.
const keepPerRule = 8

// Rule counts the evaluations of one rule and keeps its violations.
type Rule struct {
	Name      string
	Evaluated int64
	Failed    int64

	kept  []Violation
	kinds map[[3]string]int // positions in kept; see Findings.Described
	of    *Findings
	// final keeps the counts of evaluations and violations from when the rule was suspended. It is nil before that.
	final *Evaluation
}

// Fail records a violation of r. Its subject may be nil. The sentence is formatted only if the violation is kept.
func (r *Rule) Fail(seq int64, at clock.Instant, about *Subject, format string, args ...any) {
	r.FailWith(seq, at, about, nil, format, args...)
}

// FailWith is Fail with the contradicting events.
func (r *Rule) FailWith(seq int64, at clock.Instant, about *Subject, events []Evidence, format string, args ...any) {
	r.As("").FailWith(seq, at, about, events, format, args...)
}

func (r *Rule) fail(v Violation, format string, args ...any) {
	if r.final != nil {
		return
	}
	if v.Rule = r.Name; r.of.Explain != nil && r.of.Excuse(r.of.Explain(v), r.Name) {
		return
	}
	r.Failed++
	r.of.anyFailed = true
	byKind := r.of.Described
	if len(r.kept) >= keepPerRule && !byKind {
		return
	}
	v.Say(format, args...)
	if r.of.Complete != nil {
		r.of.Complete(&v)
	}
	if byKind {
		r.keepByKind(v)
		return
	}
	r.kept = append(r.kept, v)
}

// keepByKind keeps the first violation of each kind in a partition and a group, and counts the others.
func (r *Rule) keepByKind(v Violation) {
	key := [3]string{v.Kind(), v.Partition, v.Group}
	if i, known := r.kinds[key]; known {
		r.kept[i].Repeats++
		return
	}
	if r.kinds == nil {
		r.kinds = map[[3]string]int{}
	}
	r.kinds[key] = len(r.kept)
	r.kept = append(r.kept, v)
}

// Findings collects the rules of a checker. The zero Findings is ready to use.
type Findings struct {
	// Complete, if not nil, is called with each violation that is kept, and sets the fields that all violations of
	// the checker share.
	Complete func(*Violation)
	// Explain, if not nil, returns the weakness that has taken effect in the place of a violation, or "".
	Explain func(Violation) weakness.Kind
	// Described is for a described engine. The rules then keep each kind of violation, so that a frequent one, which its author
	// may have accepted, hides no other.
	Described bool
	// Excused counts the excuses of these rules.
	Excused Excused

	rules []*Rule
	logs  LogStates
	// anyFailed is the fast path of Fails, which is called after every event.
	anyFailed bool
}

// Rule returns the rule with that name and registers it on first use. A registered rule that is never
// evaluated appears in the results with count 0.
func (f *Findings) Rule(name string) *Rule {
	for _, r := range f.rules {
		if r.Name == name {
			return r
		}
	}
	r := &Rule{Name: name, of: f}
	f.rules = append(f.rules, r)
	r.suspendUnlessAllowed()
	return r
}

// Suspend ends the rules that need better logs. They keep their violations and counts so far.
func (f *Findings) Suspend(logs LogStates) {
	f.logs = logs
	for _, r := range f.rules {
		r.suspendUnlessAllowed()
	}
}

// Discard removes the rules that need better logs, with their violations. It is for states whose beginning is unknown.
func (f *Findings) Discard(logs LogStates) {
	f.rules = slices.DeleteFunc(f.rules, func(r *Rule) bool { return !logs.Allow(r.Name) })
}

func (r *Rule) suspendUnlessAllowed() {
	if !r.of.logs.Allow(r.Name) {
		r.final = new(r.evaluation())
	}
}

func (r *Rule) evaluation() Evaluation {
	if r.final != nil {
		return *r.final
	}
	return Evaluation{r.Name, r.Evaluated, r.Failed}
}

// Failed reports whether any rule was violated.
func (f *Findings) Failed() bool {
	return slices.ContainsFunc(f.rules, func(r *Rule) bool { return r.Failed > 0 })
}

// Fails reports whether a violation fails the run. A difference of a described engine does not.
func (f *Findings) Fails() bool {
	return f.anyFailed && slices.ContainsFunc(f.rules, func(r *Rule) bool { return r.Failed > 0 && (!f.Described || ClassOf(r.Name) == Guarantee) })
}

// Violations returns the kept violations, ordered by time and then by rule.
func (f *Findings) Violations() []Violation {
	var all []Violation
	for _, r := range f.rules {
		all = append(all, r.kept...)
	}
	slices.SortStableFunc(all, func(a, b Violation) int {
		return cmp.Or(cmp.Compare(a.At, b.At), CompareRules(a.Rule, b.Rule), cmp.Compare(a.Seq, b.Seq))
	})
	return all
}

// Evaluation is how often one rule was evaluated and violated.
type Evaluation struct {
	Rule      string
	Evaluated int64
	Failed    int64
}

// Evaluations returns the counts, sorted by rule.
func (f *Findings) Evaluations() []Evaluation {
	all := make([]Evaluation, 0, len(f.rules))
	for _, r := range f.rules {
		all = append(all, r.evaluation())
	}
	return sumByRule(all)
}

// MergeEvaluations adds the counts of several checkers, sorted by rule.
func MergeEvaluations(lists ...[]Evaluation) []Evaluation {
	return sumByRule(slices.Concat(lists...))
}

func sumByRule(all []Evaluation) []Evaluation {
	slices.SortStableFunc(all, func(a, b Evaluation) int { return CompareRules(a.Rule, b.Rule) })
	sum := all[:0]
	for _, e := range all {
		if n := len(sum); n > 0 && sum[n-1].Rule == e.Rule {
			sum[n-1].Evaluated += e.Evaluated
			sum[n-1].Failed += e.Failed
			continue
		}
		sum = append(sum, e)
	}
	return sum
}

// CompareRules orders rule names by their letters and then by their number, so that L2 comes before
// L10.
func CompareRules(a, b string) int {
	la, na, ra := splitRule(a)
	lb, nb, rb := splitRule(b)
	return cmp.Or(cmp.Compare(la, lb), cmp.Compare(na, nb), cmp.Compare(ra, rb))
}

func splitRule(s string) (letters string, number int, rest string) {
	i := 0
	for i < len(s) && (s[i] < '0' || s[i] > '9') {
		i++
	}
	j := i
	for j < len(s) && s[j] >= '0' && s[j] <= '9' && number < 1<<20 {
		number = number*10 + int(s[j]-'0')
		j++
	}
	return s[:i], number, s[j:]
}
