package explain

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/internal/escape"
	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim/cluster/world"
	"trial/sim/report/recording"
)

// Limits of the story of a described engine.
const (
	mostFaults   = 4
	mostLogLines = 8
	mostWarnings = 4
	longestLine  = 300
)

// fromRequests tells a violation of a described engine. Its inside is unknown, so the story has only the faults, the requests
// that show the violation, and the log.
func (t *teller) fromRequests() Story {
	v := t.v
	e := findEvidence(t.r, v)
	s := Story{
		Tone: Broken, Headline: t.did, Rule: v.Rule, Name: ruleInfo(v.Rule).Name, Promise: t.promise, Did: t.did,
		Partition: v.Partition, Offset: v.Offset, Record: v.Record, Group: v.Group,
	}
	if v.Rule == "L8" { // its other parts are D3
		s.Promise = "The earliest offset never passes a record that must still exist, and the latest offset is above all committed records."
	}
	node, from, until, end := v.Node, v.At, v.At, v.At
	for _, q := range e.shown {
		step := Step{At: q.At, Node: t.node(q.To), Text: t.exchange(q), Partition: q.Partition, Group: q.Group, weight: 50}
		if t.r.Name(q.From) == "" { // a name keeps its case
			step.Text = sentence(step.Text)
		}
		if q == e.deciding {
			step.Text, step.Wrong, step.weight = "The deciding request: "+t.exchange(q)+e.remark, true, 99
			node, from, until = q.To, q.At, cmp.Or(q.Answered, max(q.At, v.At))
		}
		s.Steps, end = append(s.Steps, step), max(end, q.At)
	}
	if ruleInfo(v.Rule).Area == checks.AreaRun { // a process prints why it ends
		from, until = v.At, v.At
	}
	if x := t.firstExit(end); x != nil {
		name := t.node(int32(x.Node))
		s.Steps = append(s.Steps, Step{At: x.At, Node: name, Text: escape.Text(fmt.Sprintf("%s ended by itself (%v).", name, x.Err)), weight: 60})
		if v.Rule == "EXIT" {
			e.since = x.At
		}
	}
	s.Steps = append(s.Steps, t.faultsNear(cmp.Or(e.since, from), end)...)
	s.Steps = append(s.Steps, Step{At: end, Node: t.node(node), Text: t.did, Partition: v.Partition, Group: v.Group, Wrong: e.deciding == nil, weight: 100})
	s.Steps = strongest(s.Steps, len(s.Steps))
	s.Log = t.logOf(node, from, until, s.Steps[0].At, end)
	return s
}

// exchange tells a request with its response.
func (t *teller) exchange(q *recording.Request) string {
	fields := []string{q.Partition, chosen(q.Group == "", "", "group "+q.Group), chosen(q.Producer < 0, "", fmt.Sprint("producer id ", q.Producer)), q.Fields}
	about := strings.Join(xslices.Filter(fields, func(f string) bool { return f != "" }), ", ")
	sender := chosen(q.From == finalReader, "the final reader", t.client(q.From))
	text := fmt.Sprintf("%s sent %s%s to %s.", sender, q.API, chosen(about == "", "", " ("+about+")"), t.client(q.To))
	switch took := q.Answered.Sub(q.At); {
	case q.Answered == 0:
		return text + " It got no response."
	case took >= clock.Second:
		text += " Response after " + seconds(took)
	default:
		text += " Response"
	}
	return escape.Text(text + ": " + cmp.Or(q.Result, "nothing new") + ".")
}

// firstExit returns the first time that a broker has ended in the same way as the last time before the end of a story, or nil.
func (t *teller) firstExit(end clock.Instant) *recording.Exit {
	exits := xslices.Filter(t.r.Exits, func(x recording.Exit) bool {
		byItself := x.Err != nil && !errors.As(x.Err, new(world.UncleanStop))
		return byItself && x.At < end && int32(x.Node) <= t.r.Plan.Brokers
	})
	return xslices.Find(exits, func(x *recording.Exit) bool {
		return phrase.WithoutValues(x.Err.Error()) == phrase.WithoutValues(exits[len(exits)-1].Err.Error())
	})
}

// faultsNear returns the faults before the end of a story that are closest to an instant. They include the next crash of a
// broker, because only a recovery may show what a request has left on the disk.
func (t *teller) faultsNear(at, end clock.Instant) (steps []Step) {
	var crash []Step
	for _, f := range t.r.Faults {
		if f.Skipped != "" || f.Ended || f.At > end {
			continue
		}
		text := f.Fault.String()
		if slices.ContainsFunc(f.Nodes, func(n string) bool { return !strings.Contains(text, n) }) {
			text += " (" + enumerate(f.Nodes) + ")"
		}
		step := Step{At: f.At, Text: "Fault: " + text + ".", weight: 60}
		if slices.ContainsFunc(slices.Concat(crash, steps), func(s Step) bool { return s.At == step.At && s.Text == step.Text }) {
			continue // a stop is reported for each of its nodes
		}
		ofBroker := slices.ContainsFunc(f.Nodes, func(n string) bool { return slices.Contains(t.r.Plan.BrokerNames(), n) })
		if crash == nil && f.At > at && f.Fault.Action.Downs() && ofBroker {
			crash = []Step{step}
		} else {
			steps = append(steps, step)
		}
	}
	distance := func(s Step) clock.Duration { return max(s.At.Sub(at), at.Sub(s.At)) }
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Compare(distance(a), distance(b)) })
	return append(crash, steps[:min(len(steps), mostFaults-len(crash))]...)
}

// startLines returns the first lines of a node after its next start within a time. They tell what it has recovered.
func (t *teller) startLines(log []recording.Line, node int32, from, until clock.Instant) (lines []int) {
	start := xslices.Find(t.r.Changes, func(c *checks.FaultEvent) bool {
		return c.Kind == checks.Restart && c.Node == node && from < c.At && c.At < until
	})
	for i, l := range log {
		if start != nil && int32(l.Node) == node && l.At >= start.At && len(lines) < mostLogLines {
			lines = append(lines, i)
		}
	}
	return lines
}

// warning matches the levels of common log formats, and the note about an error of a store. It only selects lines for the reader.
var warning = regexp.MustCompile(`(?i)\b(warn|warning|wrn|error|fatal|panic|panicked)\b|^\* \S+ gets `)

var wordWithDigit = regexp.MustCompile(`\w*\d\w*`)

// kindOfLine returns a line of a log without its numbers and ids. Quoted text stays, because many formats quote the message.
func kindOfLine(text string) string { return wordWithDigit.ReplaceAllString(text, "") }

// logOf returns the lines of a node up to the end of [from, until], and the first warnings of any broker in [begin, end]. The
// node 0 stands for all.
func (t *teller) logOf(node int32, from, until, begin, end clock.Instant) []Step {
	log := t.r.BrokerLog()
	var own, warnings []int
	var kinds []string
	for i, l := range log {
		if l.At <= until && (node == 0 || int32(l.Node) == node) {
			own = append(own, i)
		}
		if begin <= l.At && l.At <= end && len(warnings) < mostWarnings && warning.MatchString(l.Text) && !slices.Contains(kinds, kindOfLine(l.Text)) {
			warnings, kinds = append(warnings, i), append(kinds, kindOfLine(l.Text))
		}
	}
	recent := xslices.Filter(own, func(i int) bool { return log[i].At >= from.Add(-clock.Second) })
	if len(recent) < mostWarnings { // a quiet broker may have said why long before
		recent = own[max(len(own)-mostWarnings, 0):]
	}
	first := max(len(recent)-mostLogLines, 0)
	if i := slices.IndexFunc(recent, func(i int) bool {
		return log[i].At >= from.Add(-clock.Ms(10)) && warning.MatchString(log[i].Text)
	}); i >= 0 {
		first = min(first, i) // the top of a stack says more than its end
	}
	lines := xslices.Union(recent[first:min(first+mostLogLines, len(recent))], warnings, t.startLines(log, node, until, end))
	if len(lines) == 0 {
		return []Step{{At: until, Node: t.node(node), Text: "(nothing has been printed)"}}
	}
	return xslices.Map(lines, func(i int) Step {
		l := log[i]
		return Step{At: l.At, Node: t.node(int32(l.Node)), Text: escape.Text(fmt.Sprintf("%.*s", longestLine, l.Text))}
	})
}
