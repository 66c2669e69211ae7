package effect

import (
	"maps"
	"slices"
	"time"

	"trial/internal/xslices"
	"trial/sim/program"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/try/internal/load"
	"trial/try/internal/spec"
	"trial/try/internal/world"
)

// Tracker follows the records of a run to their effects, and checks the promises about those.
type Tracker struct {
	*world.World
	traffic *load.Traffic
	flows   []*flow
	Outputs outputs
	Uses    Uses

	reader         *promise.Reader
	endpoint       endpoint
	CallsHangUntil time.Duration  // when the last call without a response should have timed out
	lastRoundWith  map[string]int // by kind and family of faults
	excused        string         // see Totals
	expiry         expiry
}

// New adds the endpoint to a world. Follow comes next.
func New(w *world.World) (*Tracker, error) {
	t := &Tracker{World: w, lastRoundWith: map[string]int{}}
	t.endpoint = endpoint{t: t, keys: map[string]bool{}}
	return t, w.Serve(spec.EndpointNode, spec.EndpointPort, t.endpoint.handle, t.endpoint.refuse)
}

// Follow begins to read the effects of what the loads send.
func (t *Tracker) Follow(sent *load.Traffic) (err error) {
	t.traffic, sent.OnIncomplete, t.Programs.OnLine, t.Programs.OnOverdue = sent, t.exempt, t.printed, t.overdue
	t.reader, err = promise.NewReader(t.Stage, spec.ReaderNode, func(x promise.Record) { t.read(t.Decoded(x)) })
	if err != nil {
		return err
	}
	t.OnJump = func() { // a round can begin a topic or a partition, and retention must not empty it unread
		t.followTopics()
		t.reader.Refresh()
	}
	for _, p := range t.Spec.Promises {
		if spec.HasEffects(p.Kind) {
			t.flows = append(t.flows, newFlow(t.Spec, p))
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
	for _, f := range t.flows {
		f.leaveOut(x)
	}
}

func (f *flow) leaveOut(x promise.Record) {
	f.exempt[f.by.ID(x)] = true
	delete(f.missing, f.by.ID(x))
}

// Logs returns the effects of the promises, sorted by their names.
func (t *Tracker) Logs() []*promise.Log {
	logs := map[string]*promise.Log{}
	for _, f := range t.flows {
		logs[f.log.Name] = &f.log
	}
	return xslices.Map(slices.Sorted(maps.Keys(logs)), func(name string) *promise.Log { return logs[name] })
}

// Requests returns how many calls or requests of a class the services have sent.
func (t *Tracker) Requests(class string) int {
	if slices.Contains(service.CallClasses, class) {
		return len(t.endpoint.calls)
	}
	return rounds.SentRequests(t.Witness.Tap, xslices.Map(t.Machines, (*program.Machine).Name), class)
}

// Totals says how much of a run the promises have checked.
type Totals struct {
	Exempt     []ExemptCount // for each promise with exceptions
	Uses       Uses
	Strays     int
	StrayNotes []string
	Misplaced  []string // see promise.Witness.Misplaced
	Excused    string   // a note about records that a share group has archived because of faults
	Expired    string   // a note about records that retention has deleted
}

// Totals returns those of the run so far.
func (t *Tracker) Totals() Totals {
	all := Totals{Exempt: t.countExempt(), Uses: t.Uses, Excused: t.excused, Expired: t.expiry.note()}
	if t.Err == nil && (t.Failure == nil || t.Failure.Promise != "") {
		all.Strays, all.StrayNotes = t.strays()
	}
	if len(t.Faults) > 0 && len(t.traffic.Grown) == 0 && !t.traffic.Placed && !t.Waiting.Hasty() { // an output may follow the partition of its input
		all.Misplaced = t.Witness.Misplaced(time.Duration(t.Faults[0].At))
	}
	return all
}

// Work returns when records were unfinished.
func (t *Tracker) Work() (all []rounds.Work) {
	for _, f := range t.flows {
		all = append(all, rounds.WorkOn(f.covered(t.traffic).By(f.by.ID), f.log.Effects)...)
	}
	return append(all, t.traffic.Work()...)
}

// Update matches the new records and effects. It returns the number of records without an effect.
func (t *Tracker) Update() (missing int) {
	t.traffic.Collect()
	t.followTopics()
	for _, f := range t.flows {
		t.selectRecords(f)
		if f.update(t.traffic) {
			t.Progress = t.Now()
		}
	}
	t.followRetention()
	for _, f := range t.flows {
		missing += len(f.missing)
	}
	return missing
}
