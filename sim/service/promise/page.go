package promise

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
	"trial/sim/report/timeline"
	"trial/sim/service/ledger"
	"trial/sim/service/text"
)

// Page has what the timeline of a failed run shows beside its recording.
type Page struct {
	Title, Replay string
	Key           string // of the failure
	Sentence      string // the failure, with its story
	Headline      string
	At            clock.Instant
	Faults        Faults
	Steps         FaultSteps // of the compound ones
	Sent          Records    // by any client
	// Extra may have a Story: the one that the text report takes from the recording instead of Found.
	timeline.Extra

	// Only of a run with guests.
	Witness *Witness
	Logs    []*Log
	Code    []timeline.Code
	Found   *Failure // the first broken promise, or nil
}

// Write writes the timeline. It adds to the recording, which must have its plan and its result.
func (p *Page) Write(w io.Writer, rec *recording.Recording) error {
	x := p.Extra
	x.Records = map[history.RecordID]timeline.Content{}
	for _, m := range p.Sent {
		x.Records[m.Send().ID] = timeline.Content{Key: m.Key, Value: m.Value}
	}
	delete(x.Records, 0)
	if p.Witness != nil {
		addClients(rec, p.Witness.Tap)
		x.Effects = p.effects()
	}
	if x.Story.Headline == "" {
		x.Story = p.story(rec)
		if f := p.Found; f != nil && f.Record.Send() != nil {
			x.Story.Record = f.Record.Send().ID
		}
	}
	d := timeline.OfTest(rec, x)
	d.Code = p.Code
	d.Run.Title, d.Run.Replay, d.Run.Verdict, d.Run.Sentence = p.Title, p.Replay, "fail", p.Sentence
	return timeline.Write(w, d)
}

// lastNode is above all node ids.
const lastNode = 1000

// AddNames adds the names of clients and groups that the plan does not contain to a recording.
func AddNames(rec *recording.Recording, s *run.Stage) {
	rec.Nodes, rec.Groups = map[int32]string{}, map[int32]string{}
	for id := int32(len(rec.Plan.Clients)) + plan.FirstClient; id < lastNode; id++ {
		if name := s.ClientName(id); name != "" {
			rec.Nodes[id] = name
		}
	}
	for _, e := range rec.History {
		if e.Group != 0 && rec.Groups[e.Group] == "" {
			rec.Groups[e.Group] = s.GroupName(e.Group)
		}
	}
}

// addClients adds the history of the user's clients to the recording.
func addClients(rec *recording.Recording, tap *wiretap.Tap) {
	for e := range tap.History.All() {
		switch e.Kind {
		case history.Positioned, history.FetchDone, history.ListDone, history.GroupOffset, history.Dumped, history.DumpEnd:
			continue // the page does not show them
		}
		if e.Group != 0 {
			rec.Groups[e.Group] = tap.Group(e)
		}
		rec.History = append(rec.History, *e)
	}
	slices.SortStableFunc(rec.History, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
}

// effects returns the effects of all services, with the records that caused them.
func (p *Page) effects() (out []timeline.TestEffect) {
	byValue, readers := map[string]Record{}, p.Witness.DeliveriesByPosition()
	for _, r := range slices.Backward(p.Sent) {
		if first, known := byValue[r.Value]; !known || first.Send().ID != r.Send().ID || r.Offset >= 0 {
			byValue[r.Value] = r
		}
	}
	for _, e := range p.Logs {
		causes, wrong := byValue, []Effect(nil)
		if f := p.Found; f != nil && f.check != nil && f.check.Name == e.Name { // this check has said which effect belongs to which record
			causes, wrong = map[string]Record{}, f.check.wrong()
			for _, r := range f.check.Records {
				causes[r.ID()] = r
			}
		}
		for _, x := range ledger.Attribute(e.Effects, p.Sent) {
			shown := timeline.TestEffect{At: clock.Instant(x.At), Machine: x.Machine, Text: e.Name + ` "` + x.ID + `"`, Wrong: slices.ContainsFunc(wrong, func(y Effect) bool { return y.Index == x.Index })}
			r := causes[x.ID]
			if r.Send() != nil {
				shown.Record = r.Send().ID
			}
			for _, got := range readers[ledger.PositionOf(r)] { // with plain go test, effects do not name their machine
				if x.Machine == "" && got.At <= x.At {
					shown.Machine = got.Machine
				}
			}
			out = append(out, shown)
		}
	}
	slices.SortStableFunc(out, func(a, b timeline.TestEffect) int { return cmp.Compare(a.At, b.At) })
	return out
}

// wrong returns the effects that should not be there: of several effects of a record all but the first, of two in the wrong
// order the one that came too early.
func (f *Check) wrong() []Effect {
	if f.before == nil && len(f.at) > 1 {
		return f.at[1:]
	}
	return f.at[:min(1, len(f.at))]
}

var guarantees = map[Kind]string{
	Within:       "Each record has an effect soon after the faults.",
	Once:         "Each record has exactly one effect.",
	AtLeastOnce:  "Each record has an effect.",
	AtMostOnce:   "No record has more than one effect, and no effect is without a record.",
	InOrderByKey: "Inputs with the same key have their effects in order: records as in their partition, and a request after those that had already succeeded.",
}

// mostSteps is the number of faults in the story of a failure that has no other steps.
const mostSteps = 5

// story explains the failure. For a violation of a rule it returns the zero Story: the timeline explains it.
func (p *Page) story(rec *recording.Recording) explain.Story {
	found, first := p.Found, p.Headline
	if v := rec.Result.Violations; len(v) > 0 && v[0].Rule == p.Key {
		return explain.Story{}
	}
	s := explain.Story{Tone: explain.Broken, Headline: first, Offset: -1}
	if found != nil && found.Traced() && found.check != nil && strings.HasPrefix(p.Key, found.Key()) {
		s.Promise, s.Group, s.Why, s.Should = guarantees[found.check.Kind], found.group, found.Reason, found.Advice.Text
		if r := found.Record; r.Topic != "" && !r.IsRequest() {
			s.Partition, s.Offset = fmt.Sprintf("%s-%d", r.Topic, r.Partition), r.Offset
		}
		s.Steps, s.API = found.Steps(), map[ledger.Kind]string{ledger.Committed: "OffsetCommit", ledger.Produced: "Produce"}[found.WrongEvent().Kind]
		return s
	}
	if found != nil && len(found.Events) > 0 && strings.HasPrefix(p.Key, found.Key()) {
		s.Steps, s.Why, s.Should = found.Steps(), found.Reason, found.Advice.Text
		return s
	}
	s.Name = "the test reported this" // the page writes it at the last step, below the headline
	faults := p.Faults
	for _, e := range faults[max(0, len(faults)-mostSteps):] {
		for _, x := range text.FaultSteps(p.Steps, e) {
			s.Steps = append(s.Steps, explain.Step{At: x.At, Text: text.FaultLabel + x.Text})
		}
	}
	s.Steps = append(s.Steps, explain.Step{At: p.At, Text: first, Wrong: true})
	slices.SortStableFunc(s.Steps, func(a, b explain.Step) int { return cmp.Compare(a.At, b.At) })
	return s
}
