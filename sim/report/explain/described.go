package explain

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/internal/text/phrase"
	"trial/sim/cluster/world"
	"trial/sim/report/recording"
)

// fromRequests tells a violation of a described engine. Its inside is unknown, so the story has only the faults, the requests
// that show the violation, and the log.
func (t *teller) fromRequests() Story {
	v := t.v
	e := FindEvidence(t.r, v, xslices.Filter(t.r.Requests(0, clock.Never), func(q recording.Request) bool { return q.From > t.r.Plan.Brokers }))
	s := Story{
		Tone: Broken, Headline: t.did, Rule: v.Rule, Name: ruleInfo(v.Rule).Name, Promise: t.promise, Did: t.did, Why: escape.Text(e.cause()),
		Partition: v.Partition, Offset: v.Offset, Record: v.Record, Group: v.Group,
	}
	if v.Rule == "L8" { // its other parts are D3
		s.Promise = "The earliest offset never passes a record that must still exist, and the latest offset is above all committed records."
	}
	node, from, until, end := v.Node, v.At, v.At, v.At
	for _, q := range e.Shown {
		step := Step{At: q.At, Node: t.node(q.To), Text: t.exchange(q), Partition: q.Partition, Group: q.Group, weight: 50}
		if t.r.Name(q.From) == "" { // a name keeps its case
			step.Text = sentence(step.Text)
		}
		if q == e.Central && e.Wrong {
			step.Text, step.Wrong, step.weight = "The deciding request: "+t.exchange(q), true, 99
		}
		step.detail = q.From == finalReader && (q != e.Central || !e.Wrong && isOf(q, kmsg.ListOffsets)) // the violation says what it has read
		if q == e.Central {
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
	s.Steps = append(s.Steps, t.faultsNear(e, cmp.Or(e.since, from), end)...)
	s.Steps = append(s.Steps, Step{At: end, Node: t.node(node), Text: t.did, Partition: v.Partition, Group: v.Group, Wrong: !e.Wrong, weight: 100, detail: true})
	s.Steps = strongest(s.Steps, len(s.Steps))
	s.Log = t.logOf(node, from, until, s.Steps[0].At, end)
	s.unusual = t.unusualLines(e, &s, until)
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

// Brief returns the story of a described engine with the wrong act first, and with only the steps and lines of the log that may
// matter. It keeps all faults if the failure is known to need them. known may be nil.
func (s Story) Brief(needsAllFaults bool, known Routine) Story {
	if s.Log == nil { // of another engine
		return s
	}
	hidden := func(x Step) bool { return x.detail && !(x.fault && needsAllFaults) }
	s.brief, s.moreFaults = true, xslices.Count(s.Steps, func(x Step) bool { return x.fault && hidden(x) })
	s.Steps = xslices.Filter(s.Steps, func(x Step) bool { return !hidden(x) })
	s.Log = xslices.Filter(s.unusual, func(l Step) bool { return !known[routineKind(l.Text)] })
	s.Log = strongest(s.Log[:min(len(s.Log), briefLogLines)], briefLogLines)
	return s
}

// Head returns a brief story with only its wrong act and its cause.
func (s Story) Head() Story {
	s.brief, s.Steps, s.Log, s.moreFaults = true, nil, nil, 0
	return s
}
