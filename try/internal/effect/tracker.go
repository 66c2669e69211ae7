package effect

import (
	"maps"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/spec"
	"trial/try/internal/load"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// Tracker follows the records of a run to their effects, and hands them to the checkers.
type Tracker struct {
	w       *world.World
	traffic *load.Traffic
	Flows   []*Flow
	Outputs outputs
	Outage  rounds.Outage
	// OnLine gets each line that a program prints.
	OnLine func(linux.Line)
	// Measures says that the run is for the pace, so it reads rows more often, and waits for effects that no promise needs.
	Measures   bool
	learned    bool            // see LearnOutputs
	references References      // see AwaitOutputs
	stuck      []exits.Warning // see AwaitCommits
	ofKafka    *ruling.Failure // inside the range of an unavoidable weakness; Judge returns it if it finds no other one

	reader         *promise.Reader
	endpoint       endpoint
	CallsHangUntil time.Duration // when the last call without a response should have timed out
	progress       time.Duration // when a record last got its effect
	waitedInVain   bool          // sequence.LastWait has passed since the last Judge
	excused        string        // see Totals
	expiry         expiry
	inOutage       querying
	queried        string          // the machine on which a command for rows ran last
	rowsDiffer     map[string]bool // by service: its instances printed different rows in the last query
	overdue        time.Duration   // during JudgeOverdue, later records do not count; else 0

	agreed map[*spec.Promise][]string // see LearnFields
}

// New returns the tracker of a world. Serve and Follow come next.
func New(w *world.World) *Tracker {
	t := &Tracker{w: w, rowsDiffer: map[string]bool{}, agreed: map[*spec.Promise][]string{}}
	t.endpoint = endpoint{t: t, keys: map[string]bool{}}
	return t
}

// Serve adds the endpoint to the world.
func (t *Tracker) Serve() error {
	return t.w.Serve(spec.EndpointNode, spec.EndpointPort, t.endpoint.handle, t.endpoint.refuse)
}

// Expect adds the flows for what the loads send. It reads nothing: outputs come through Read and Printed.
func (t *Tracker) Expect(sent *load.Traffic) {
	t.traffic, sent.OnIncomplete = sent, t.exempt
	for _, p := range t.w.Spec.Promises {
		if spec.HasEffects(p.Kind) {
			t.Flows = append(t.Flows, newFlows(t.w.Spec, p)...)
		}
	}
}

// Follow begins to read the effects of what the loads send.
func (t *Tracker) Follow(sent *load.Traffic) (err error) {
	t.Expect(sent)
	t.w.Programs.OnLine = t.Printed
	t.watchLoops()
	t.reader, err = promise.NewReader(t.w.Stage, spec.ReaderNode, func(x promise.Record) { t.Read(t.w.Decoded(x)) })
	if err != nil {
		return err
	}
	for _, p := range t.w.Spec.Promises {
		if spec.HasEffects(p.Kind) {
			t.reader.Add(p.Topic)
			t.reader.Add(p.DeadLetter)
			for _, e := range p.Ends {
				t.reader.Add(e.Topic)
			}
		}
	}
	return nil
}

// exempt takes a record out of all promises.
func (t *Tracker) exempt(x promise.Record) {
	for _, f := range t.Flows {
		f.leaveOut(x)
	}
}

func (f *Flow) leaveOut(x promise.Record) {
	f.Exempt[f.by.ID(x)] = true
	delete(f.Missing, f.by.ID(x))
}

// Logs returns the effects of the promises, sorted by their names.
func (t *Tracker) Logs() []*promise.Log {
	logs := map[string]*promise.Log{}
	for _, f := range t.Flows {
		logs[f.log.Name] = &f.log
	}
	return xslices.Map(slices.Sorted(maps.Keys(logs)), func(name string) *promise.Log { return logs[name] })
}

// Requests returns how many calls or requests of a class the services have sent.
func (t *Tracker) Requests(class string) int {
	if slices.Contains(service.CallClasses, class) {
		return len(t.endpoint.calls) + len(t.w.Refused)
	} else if slices.Contains(service.StatementClasses, class) {
		return len(t.w.Refused)
	}
	return rounds.SentRequests(t.w.Witness.Tap, xslices.Map(t.w.Machines, (*linux.Machine).Name), class)
}

// Totals says what a run has shown beside its promises.
type Totals struct {
	Standstill service.Standstill
	Stood      time.Duration // the longest standstill since the first fault of any kind; 0 if none was measured
	Strays     int
	StrayNotes []string
	Misplaced  []string // see promise.Witness.Misplaced
	Excused    string   // a note about records that a share group has archived because of faults
	Expired    string   // a note about records that retention has deleted
}

// Totals returns those of the run so far.
func (t *Tracker) Totals() Totals {
	all := Totals{Standstill: t.Outage.Standstill, Excused: t.excused, Expired: t.expiry.note(t.w.Faults())}
	if o := t.w.Outcome(); o.Err == nil && (o.Failure == nil || o.Failure.Promise != "") {
		all.Strays, all.StrayNotes = t.Strays()
	}
	if len(t.w.Faults()) > 0 && len(t.traffic.Grown)+len(t.traffic.NewTopics) == 0 && !t.traffic.Placed && !t.w.Waiting.Hasty() { // an output may follow the partition of its input
		all.Misplaced = t.w.Witness.Misplaced(time.Duration(t.w.Faults()[0].At))
	}
	if o := t.w.Outcome(); len(t.w.Faults()) > 0 && o.Err == nil && o.Failure == nil {
		all.Misplaced = append(all.Misplaced, t.ignoredTopics()...)
		all.Stood = t.stood(time.Duration(t.w.Faults()[0].At))
	}
	return all
}

// stood returns the longest standstill after a time. Rows and results are read only now and then, so only commits count for them.
func (t *Tracker) stood(since time.Duration) (longest time.Duration) {
	timed := xslices.Filter(t.Flows, func(f *Flow) bool { return f.Rows == nil })
	if len(timed) == 0 {
		return t.w.Witness.LongestStandstill(since, t.traffic.Inputs(), nil)
	}
	for _, f := range timed {
		longest = max(longest, t.w.Witness.LongestStandstill(since, f.covered(t.traffic).By(f.by.ID), f.log.Effects))
	}
	return longest
}

// Work returns when records were unfinished.
func (t *Tracker) Work() (all []rounds.Work) {
	for _, f := range t.Flows {
		all = append(all, rounds.WorkOn(f.covered(t.traffic).By(f.by.ID), f.log.Effects)...)
	}
	return append(all, t.traffic.Work()...)
}

// Update matches the new records and effects. It returns the number of records without an effect.
func (t *Tracker) Update() (missing int) {
	t.traffic.Collect()
	t.followTopics()
	for _, f := range t.Flows {
		t.selectRecords(f)
		if progress := f.Update(t.traffic); t.updateAwaited(f) || progress {
			t.progress = t.w.Now()
		}
		t.w.NoDeadline = t.w.NoDeadline || len(f.adopted) > 0 // other instances may notice the new topic minutes later
		for _, side := range f.sides {
			side.Update(t.traffic)
			t.updateAwaited(side)
		}
		if t.w.Round() == 0 {
			f.noteFirst()
		}
	}
	t.followRetention()
	for _, f := range t.Flows {
		missing += len(f.Missing)
	}
	return missing
}

// ReadNewOutputs precedes a jump of the clocks. A round can begin a topic or a partition, and retention must not empty it unread.
func (t *Tracker) ReadNewOutputs() {
	t.followTopics()
	t.reader.Refresh()
}

// MarkWorking notes that the programs have started, so further crashes are no failed starts.
func (t *Tracker) MarkWorking() { t.progress = t.w.Now() }
