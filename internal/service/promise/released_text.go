package promise

import (
	"cmp"
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"trial/internal/xslices"
)

// releasedText has a template for each line that releases printed, after the tags that a part of a failure must have for it:
//
//	event committed rejected<TAB>… tried to commit offset …, and the group refused it: $error
//
// "$error" is that value of the failure, "…" is any one of its values, and "{a|b}" is either text.
//
//go:embed released_text.txt
var releasedText string

// Released is a failure in the words of earlier releases. Tests expect a failure by a part of its text (simtest.Config.WantFailure).
// This text depends only on codes and values, so reports can be reworded without breaking those tests. Nothing prints it.
type Released struct {
	Text  string
	Names []string // of the machines, topics, groups and errors in the failure
}

// Released returns the failure in the words of earlier releases.
func (f *Failure) Released() (r Released) {
	b := cmp.Or(f.check, &Check{})
	r.Names = []string{f.Replica, f.group, b.Name, b.Output, f.Record.Topic}
	values := []string{"$title", f.Promise, "$record", b.record.String(), "$key", strconv.Quote(b.record.Key), "$output", b.Output, "$name", b.Name,
		"$late", b.Late, "$affected", strconv.Itoa(f.Affected), "$checked", strconv.Itoa(f.Checked)}
	if i := lastIndex(f.Events, func(e Event) bool { return e.Kind == EvExited }); i >= 0 {
		values = append(values, "$exit", f.Events[i].Error)
	}
	r.render("", f.symptomTags(b), values)
	r.render("", []string{"cause", string(f.Code), string(f.withdrawn)}, values)
	r.render("", []string{"fix", string(f.Advice.Cause)}, values)
	facts, doubts := f.Coded()
	for _, x := range slices.Concat(facts, doubts) {
		r.render("", []string{"fact", "cause", string(x.Code)}, values) // a fact can have the code of a cause
	}
	for _, e := range f.Events {
		r.Names = append(r.Names, e.Machine, e.Peer, e.Group, e.Topic, e.Error, e.API)
		if e.Partition != nil && e.Offset != nil {
			r.Names = append(r.Names, fmt.Sprintf("%s-%d", e.Topic, *e.Partition), fmt.Sprintf("%s-%d@%d", e.Topic, *e.Partition, *e.Offset))
		}
		fault := e.Fault
		if e.fault != nil {
			fault = e.fault.WithNodes()
		}
		own := append([]string{"$fault", fault, "$error", e.Error, "$statement", e.Statement, "$line", e.Line, "$outcome", e.Outcome,
			"$args", strings.Join(e.Args, ", "), "$rows", strings.Join(e.Rows, ", ")}, values...)
		r.render(When(e.At)+"  ", e.tags(), own)
	}
	return r
}

func (f *Failure) symptomTags(b *Check) []string {
	number, target := "one", "effect"
	if f.Affected > 1 {
		number = "many"
	}
	if b.lacksPart() {
		target = "partial"
	} else if b.Output != "" {
		target = "topic"
	}
	return []string{"symptom", string(f.Kind), number, target}
}

// tags returns the values that selected the sentence for an event. The first two are its kind.
func (d Data) tags() []string {
	tags := []string{"event", string(d.Kind), d.Outcome, "acks=" + d.Acks, "txn=" + d.Transaction, "of=" + string(d.Of)}
	for tag, applies := range map[string]bool{"again": d.Again, "counted": d.Count > 0, "in-txn": d.Transaction != ""} { // unordered: tags are a set
		if applies {
			tags = append(tags, tag)
		}
	}
	return tags
}

// render adds the lines for some tags. values has pairs of a placeholder and its value.
func (r *Released) render(prefix string, tags, values []string) {
	fill, isMissing := strings.NewReplacer(values...), func(tag string) bool { return !slices.Contains(tags, tag) }
	for line := range strings.SplitSeq(releasedText, "\n") {
		needs, template, found := strings.Cut(line, "\t")
		if found && !slices.ContainsFunc(strings.Fields(needs), isMissing) {
			r.Text += strings.Join(xslices.Map(variants(template), func(text string) string { return "\n  " + prefix + fill.Replace(text) }), "")
		}
	}
}

// variants expands the alternatives of a template: "a {b|c}" gives "a b" and "a c".
func variants(template string) (all []string) {
	before, rest, found := strings.Cut(template, "{")
	if !found {
		return []string{template}
	}
	choices, after, _ := strings.Cut(rest, "}")
	for choice := range strings.SplitSeq(choices, "|") {
		all = append(all, variants(before+choice+after)...)
	}
	return all
}

var (
	wordOrValue       = regexp.MustCompile(`\w(?:[\w.@=-]*\w)?`) // such as app-1, orders-0@5, 16.220s or acks=1
	hasDigitOrCapital = regexp.MustCompile(`[\dA-Z]`)
)

// Contains reports whether a phrase is in today's text of the failure, or in that of any release. The zero Released stands for a
// failure that breaks no guarantee.
func (r Released) Contains(today, phrase string) bool {
	if strings.Contains(today+r.Text, phrase) {
		return true
	}
	pattern, err := regexp.Compile(r.pattern(today, phrase)) // only invalid UTF-8 does not compile, and no release printed that
	return err == nil && (pattern.MatchString(r.Text) || pattern.MatchString(withOlderWording(today)) || pattern.MatchString(withOlderWording(r.Text)))
}

// pattern returns a regular expression for a phrase, in which each value of this failure also matches "…".
func (r Released) pattern(today, phrase string) string {
	words, pattern, done := wordOrValue.FindAllString(today, -1), "", 0
	for _, at := range wordOrValue.FindAllStringIndex(phrase, -1) {
		if word := phrase[at[0]:at[1]]; slices.Contains(r.Names, word) || hasDigitOrCapital.MatchString(word) && slices.Contains(words, word) {
			pattern += regexp.QuoteMeta(phrase[done:at[0]]) + "(?:" + regexp.QuoteMeta(word) + "|…)"
			done = at[1]
		}
	}
	return pattern + regexp.QuoteMeta(phrase[done:])
}
