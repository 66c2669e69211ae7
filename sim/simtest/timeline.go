package simtest

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/internal/wiretap"
	"trial/sim/cluster"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
	"trial/sim/report/timeline"
)

// artifacts are the files that a run writes, "" for none.
type artifacts struct {
	Trace  string
	Story  bool   // the report of a failed run tells what led to it
	Page   string // the timeline, if the run fails
	Title  string // of the page
	Replay string // the command that repeats the run, for the page
	Crash  *note  // how the process of the run will end, which is known from the same run before
}

// recorder records a run for its timeline.
type recorder struct {
	artifacts
	rec   *recording.Recording
	event func(at clock.Instant) // is called for every fact of the brokers, and for frames that the user's clients receive
}

// record makes a run fill a recording. It returns nil if neither a timeline nor a story is wanted.
func (a artifacts) record(o *cluster.RunOptions) *recorder {
	if a.Page == "" && !a.Story {
		return nil
	}
	r := &recorder{artifacts: a, rec: &recording.Recording{}, event: func(clock.Instant) {}}
	trace := o.Trace
	*o = r.rec.Options()
	o.Trace = trace
	if a.Crash != nil {
		seen := o.OnFact
		o.OnFact = func(at clock.Instant, node engine.NodeID, inc engine.Incarnation, f engine.Fact) {
			seen(at, node, inc, f)
			r.event(at)
		}
	}
	return r
}

// write writes the timeline of a failed run. An error is part of the output of the run.
func (r *recorder) write(c *Cluster, p cluster.Plan, o *outcome) {
	if r == nil || o.key() == "" {
		return
	}
	observed := r.rec.History
	defer func() { r.rec.History = observed }()
	r.rec.History = slices.Clone(observed) // the user's clients are added
	r.rec.Plan, r.rec.Result, r.rec.Checked = p, o.result, o.result
	r.names(c.stage)
	if r.Story {
		o.story = runStory(o, r.rec)
	}
	if r.Page == "" {
		return
	}
	d := timeline.OfTest(r.rec, r.extra(c, o))
	d.Run.Title, d.Run.Replay = r.Title, r.Replay
	d.Run.Verdict, d.Run.Sentence = "fail", o.fails[0].String()
	f, err := os.Create(r.Page)
	if err == nil {
		err = cmp.Or(timeline.Write(f, d), f.Close())
	}
	if err != nil {
		o.lines = append(o.lines, fmt.Sprintf("the timeline cannot be written: %v", err))
	}
}

// The pages that are written before a crash: the first one some time before it, then more and more often.
const (
	firstBeforeCrash = 2 * clock.Second
	mostBeforeCrash  = 24
)

// beforeCrash writes the timeline repeatedly until the process crashes, because afterwards the recording is lost.
func (r *recorder) beforeCrash(c *Cluster, p cluster.Plan) {
	if r == nil || r.Crash == nil {
		return
	}
	due, written := r.Crash.At.Add(-firstBeforeCrash), 0
	r.event = func(at clock.Instant) {
		if at < due || written == mostBeforeCrash {
			return
		}
		written++
		due = at.Add(max(r.Crash.At.Sub(at)/4, clock.Microsecond))
		c.mu.Lock()
		o := outcome{fails: []failure{{r.Crash.Key, r.Crash.At, r.Crash.Text}}, script: c.script}
		c.mu.Unlock()
		o.result = cluster.Result{Verdict: cluster.Failed, Virtual: clock.Duration(max(at, r.Crash.At))}
		r.write(c, p, &o)
	}
	if c.live != nil {
		c.live.saw.tap.OnResponse = r.event // a client may crash when it has received a frame
	}
}

// lastNode is above all node ids.
const lastNode = 1000

// names adds the names of clients and groups that the plan does not contain.
func (r *recorder) names(s *cluster.Stage) {
	r.rec.Nodes, r.rec.Groups = map[int32]string{}, map[int32]string{}
	for id := int32(len(r.rec.Plan.Clients)) + firstClient; id < lastNode; id++ {
		if name := s.ClientName(id); name != "" {
			r.rec.Nodes[id] = name
		}
	}
	for _, e := range r.rec.History {
		if e.Group != 0 && r.rec.Groups[e.Group] == "" {
			r.rec.Groups[e.Group] = s.GroupName(e.Group)
		}
	}
}

// firstClient is the node id of the first client of a plan.
const firstClient = 101

// extra collects what only the test knows.
func (r *recorder) extra(c *Cluster, o *outcome) timeline.Extra {
	x := timeline.Extra{Services: map[string]string{}, Records: map[history.RecordID]timeline.Content{}}
	sent := c.everySent()
	for _, m := range sent {
		x.Records[m.sent.id] = timeline.Content{Key: m.Key, Value: m.Value}
	}
	delete(x.Records, 0)
	if c.live == nil {
		x.Story = explainFailure(o, nil, r.rec)
		return x
	}
	for _, s := range c.live.services {
		for _, m := range s.Machines() {
			x.Services[m] = s.Name()
		}
	}
	r.addClients(c.live.saw.tap)
	x.Effects, x.Story = c.live.shownEffects(sent), explainFailure(o, c.live.found, r.rec)
	if f := c.live.found; f != nil && f.record.sent != nil {
		x.Story.Record = f.record.sent.id
	}
	return x
}

// addClients adds the history of the user's clients to the recording.
func (r *recorder) addClients(tap *wiretap.Tap) {
	for e := range tap.History.All() {
		switch e.Kind {
		case history.Positioned, history.FetchDone, history.ListDone, history.GroupOffset, history.Dumped, history.DumpEnd:
			continue // the page does not show them
		}
		if e.Group != 0 {
			r.rec.Groups[e.Group] = tap.Group(e)
		}
		r.rec.History = append(r.rec.History, *e)
	}
	slices.SortStableFunc(r.rec.History, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
}

// shownEffects returns the effects of all services, with the records that caused them.
func (l *live) shownEffects(sent Records) (out []timeline.TestEffect) {
	byValue, readers := map[string]Record{}, map[string][]*clientEvent{}
	for _, r := range slices.Backward(sent) {
		if first, known := byValue[r.Value]; !known || first.sent.id != r.sent.id || r.Offset >= 0 {
			byValue[r.Value] = r
		}
	}
	for _, e := range l.saw.clientEvents(func(k history.Kind, _ wiretap.Partition) bool { return k == history.Delivered }) {
		place := Record{Topic: e.in.Topic, Partition: e.in.Number, Offset: e.Offset}.place()
		readers[place] = append(readers[place], e)
	}
	for _, e := range l.effects {
		causes, wrong := byValue, []effect(nil)
		if f := l.found; f != nil && f.name == e.name { // this check has said which effect belongs to which record
			causes, wrong = map[string]Record{}, f.wrong()
			for _, r := range f.records {
				causes[r.id()] = r
			}
		}
		for _, x := range e.all() {
			shown := timeline.TestEffect{At: clock.Instant(x.at), Machine: x.machine, Text: e.name + ` "` + x.id + `"`, Wrong: slices.Contains(wrong, x)}
			r := causes[x.id]
			if r.sent != nil {
				shown.Record = r.sent.id
			}
			for _, got := range readers[r.place()] { // with plain go test, effects do not name their machine
				if x.machine == "" && got.At <= x.at {
					shown.Machine = got.Machine
				}
			}
			out = append(out, shown)
		}
	}
	slices.SortStableFunc(out, func(a, b timeline.TestEffect) int { return cmp.Compare(a.At, b.At) })
	return out
}

// finding is the first wrong effect of a run, with the events of its record.
type finding struct {
	broken
	lines  []storyLine
	group  string // of the service
	should string // what the service should have done
}

// wrong returns the effects that should not be there: of several effects of a record all but the first, of two in the wrong
// order the one that came too early.
func (f *finding) wrong() []effect {
	if f.before == nil && len(f.at) > 1 {
		return f.at[1:]
	}
	return f.at[:min(1, len(f.at))]
}

var guarantees = map[promise]string{
	once:         "Each record has exactly one effect.",
	atLeastOnce:  "Each record has an effect.",
	atMostOnce:   "No record has more than one effect, and no effect is without a record.",
	inOrderByKey: "Records of a partition with the same key have their effects in the order of the log.",
}

// mostSteps is the number of faults in the story of a failure that has no other steps.
const mostSteps = 5

// sourceLine is the line of the test at the beginning of a failure.
var sourceLine = regexp.MustCompile(`^\S+\.go:\d+: `)

// explainFailure explains a failure that the test has found. For a violation of a rule it returns the zero Story: the timeline
// explains it.
func explainFailure(o *outcome, found *finding, rec *recording.Recording) explain.Story {
	f := o.fails[0]
	if v := rec.Result.Violations; len(v) > 0 && v[0].Rule == f.key {
		return explain.Story{}
	}
	first, _, _ := strings.Cut(f.text, "\n")
	first = sourceLine.ReplaceAllString(first, "")
	s := explain.Story{Tone: explain.Broken, Headline: first, Offset: -1}
	if found != nil && strings.HasPrefix(f.key, found.key) {
		s.Promise, s.Group, s.Should = guarantees[found.promise], found.group, found.should
		if r := found.record; r.Topic != "" {
			s.Partition, s.Offset = fmt.Sprintf("%s-%d", r.Topic, r.Partition), r.Offset
		}
		for _, l := range found.lines {
			s.Steps = append(s.Steps, explain.Step{At: clock.Instant(l.at), Text: l.text, Wrong: l.wrong})
		}
		return s
	}
	s.Name = "the test reported this" // the page writes it at the last step, below the headline
	faults := o.struck()
	for _, e := range faults[max(0, len(faults)-mostSteps):] {
		text, who := e.shown()
		if who != "" {
			text += " (" + who + ")"
		}
		s.Steps = append(s.Steps, explain.Step{At: e.at, Text: "fault: " + text})
	}
	s.Steps = append(s.Steps, explain.Step{At: f.at, Text: first})
	slices.SortStableFunc(s.Steps, func(a, b explain.Step) int { return cmp.Compare(a.At, b.At) })
	return s
}
