package play

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// Entry is a story with the plan that it begins with.
type Entry struct {
	Story
	Plan plan.Plan
}

// Session is a cluster that a person watches and controls. Its host calls it from one goroutine, and tells it how much
// time has passed.
type Session struct {
	entries []Entry
	entry   Entry         // what the session shows now
	own     []plan.Action // actions of the person, sorted by time; those after the present belong to the future that was left
	joined  map[int]bool  // by index in own: the action came in one command with the one before it
	stage   *run.Stage
	w       *watch

	end     clock.Instant // latest instant that was reached
	old     *watch        // the watch that reached it, if the present is earlier
	speed   float64
	pace    float64
	owed    clock.Duration // virtual time that has not passed yet
	target  clock.Instant  // the session runs there as fast as possible; 0: nowhere
	settled bool           // target is the start of the session, which then plays
	step    int64          // number of changes after which a step ends; 0: no step

	seq     int64
	err     string
	changed bool // a command may have changed the state
	shown   clock.Instant
}

// New returns a session that shows the first entry.
func New(entries []Entry) (*Session, error) {
	if len(entries) == 0 {
		return nil, errors.New("a session needs a story")
	}
	s := &Session{entries: entries, speed: 1, pace: 1}
	return s, s.begin(entries[0], nil)
}

// longest is the time after which a session ends.
const longest = plan.MaxFor

var errNotInSession = fmt.Errorf("a session lasts from 0 to %v", longest)

// begin starts an entry from its beginning, with some actions of the person.
func (s *Session) begin(e Entry, own []plan.Action) error {
	if e.Plan.Engine != nil {
		return fmt.Errorf("the plan is for the engine %s, but a session runs only Trial's own", e.Plan.Engine.Name)
	}
	if err := e.Plan.Validate(); err != nil {
		return err
	}
	if _, err := e.with(own); err != nil {
		return err
	}
	s.entry, s.own, s.joined, s.end, s.old = e, own, map[int]bool{}, 0, nil
	s.open()
	s.target, s.settled = startLimit, true
	return nil
}

// startLimit is the time after which a session shows its cluster, also if it is not ready.
const startLimit = clock.Instant(10 * clock.Second)

// open starts the run again, with all actions.
func (s *Session) open() {
	p, _ := s.entry.with(s.own) // begin or act has checked them
	s.w = newWatch()
	s.w.traffic.off = true
	s.stage = run.Open(p, s.w.options())
	s.w.stage, s.shown, s.owed = s.stage, 0, 0
}

// with returns the plan of a story with the actions of a person, which are sorted by time. It omits the actions of the story that
// these have made impossible.
func (e *Entry) with(own []plan.Action) (plan.Plan, error) {
	p, story := e.Plan.Clone(), e.Plan.Actions
	p.For, p.Actions = longest, nil
	cast := plan.CastOf(&p)
	for len(story)+len(own) > 0 {
		if len(own) == 0 || len(story) > 0 && story[0].At <= own[0].At {
			if cast.Add(&story[0]) == nil {
				p.Actions = append(p.Actions, story[0])
			}
			story = story[1:]
		} else if err := cast.Add(&own[0]); err != nil {
			return p, fmt.Errorf("%s: %w", own[0].Text(), err)
		} else {
			p.Actions, own = append(p.Actions, own[0]), own[1:]
		}
	}
	return p, p.CheckActions()
}

// story returns an entry of the menu.
func (s *Session) story(name string) (Entry, error) {
	if e := xslices.Find(s.entries, func(e *Entry) bool { return e.Name == name }); e != nil {
		return *e, nil
	}
	return Entry{}, fmt.Errorf("there is no story %s", name)
}

// Do executes a command. The next state has its number and its error.
func (s *Session) Do(c Command) {
	s.changed, s.err = true, ""
	if c.Seq != 0 {
		s.seq = c.Seq
	}
	if err := s.execute(&c); err != nil {
		s.err = err.Error()
	}
}

// Start executes a command and returns its error.
func (s *Session) Start(c Command) error {
	s.changed = true
	return s.execute(&c)
}

// Greet returns the state for a new reader, with the menu.
func (s *Session) Greet() *State {
	s.changed = true
	state := s.State()
	s.changed = true // other readers get the next state
	state.Stories = s.stories()
	return state
}

func (s *Session) execute(c *Command) error {
	switch {
	case c.Do != "":
		for i, line := range strings.Split(c.Do, "\n") {
			if err := s.act(line, i > 0); err != nil {
				return err
			}
		}
	case c.Speed != nil:
		if err := checkSpeed(*c.Speed); err != nil {
			return err
		}
		s.speed, s.pace, s.step, s.owed = *c.Speed, *c.Speed, 0, 0
	case c.Step:
		s.speed, s.step = 0, s.w.changes+1
	case c.GoTo != nil:
		return s.goTo(clock.Instant(*c.GoTo) * clock.Instant(clock.Microsecond))
	case c.Undo:
		return s.undo()
	case c.Story != "":
		e, err := s.story(c.Story)
		if err != nil {
			return err
		}
		return s.begin(e, nil)
	case c.Link != "":
		if err := s.restore(c.Link); err != nil {
			return fmt.Errorf("cannot open this link: %w", err)
		}
	case c.Plan != "":
		return s.load(c.Plan)
	case c.Reset:
		return s.begin(s.entry, nil)
	}
	return nil
}

const maxSpeed = 100

func checkSpeed(speed float64) error {
	if speed >= 0 && speed <= maxSpeed {
		return nil
	}
	return fmt.Errorf("speed %v: it must be a number from 0 to %d", speed, maxSpeed)
}

// act executes an action now. The actions of the person that would come later are gone, those of the story stay if they
// are still possible.
func (s *Session) act(text string, joined bool) error {
	a, err := plan.ParseAction(text)
	if err != nil {
		return err
	}
	s.arrive()
	if _, timed := a.Fault(); timed {
		if err := run.CheckFault(s.stage, a.Text()); err != nil {
			return err
		}
	}
	a.At = s.stage.Now()
	own := append(xslices.Filter(s.own, func(o plan.Action) bool { return o.At <= a.At }), a)
	p, err := s.entry.with(own)
	if err != nil {
		return err
	}
	if err := s.stage.Do(a, xslices.Filter(p.Actions, func(later plan.Action) bool { return later.At > a.At })...); err != nil {
		return err
	}
	s.own, s.joined[len(own)-1], s.end, s.old = own, joined, a.At, nil
	return s.w.failed
}

// arrive runs to the target at once, because the next action happens there.
func (s *Session) arrive() {
	for s.target != 0 && s.stage.Err() == nil {
		s.travel(func() bool { return false })
	}
}

// goTo runs to an instant and pauses there. An earlier instant needs a new run.
func (s *Session) goTo(at clock.Instant) error {
	if at < 0 || at > clock.Instant(longest) {
		return errNotInSession
	}
	s.speed, s.step, s.settled = 0, 0, false
	if at < s.stage.Now() {
		if s.old == nil || s.stage.Now() >= s.end {
			s.old = s.w
		}
		s.open()
	}
	s.target = max(at, 1)
	return nil
}

// undo removes the latest action of the person, and goes to its instant.
func (s *Session) undo() error {
	s.arrive()
	n := len(s.own)
	for n > 0 && s.own[n-1].At > s.stage.Now() {
		n--
	}
	if n == 0 {
		return errors.New("there is no action to undo")
	}
	for s.joined[n-1] {
		n--
	}
	at := s.own[n-1].At
	s.own = s.own[:n-1]
	s.open()
	s.speed, s.step, s.settled, s.end, s.old, s.target = 0, 0, false, at, nil, max(at, 1)
	return nil
}

// load starts a saved plan. Its actions are those of the person.
func (s *Session) load(text string) error {
	p, err := plan.ParsePlan(text)
	if err != nil {
		return err
	}
	own := p.Actions
	p.Actions = nil
	return s.begin(Entry{Plan: p}, own)
}

// Hash returns that of the events up to the present instant.
func (s *Session) Hash() uint64 { return s.stage.Hash() }

// Plan returns the session as a plan: simrun replay has the same events. Actions of a loaded plan that are still to
// come stay in it.
func (s *Session) Plan() plan.Plan {
	p := s.stage.Plan()
	p.For = max(clock.Duration(max(s.end, s.stage.Now())), clock.Second)
	if n := len(s.own); n > 0 && s.own[n-1].At > clock.Instant(p.For) { // of a saved plan or a link
		p.For = max(s.entry.Plan.For, clock.Duration(s.own[n-1].At))
	}
	p.Actions = slices.DeleteFunc(p.Actions, func(a plan.Action) bool { return a.At > clock.Instant(p.For) })
	return p
}

// Run lets time pass. elapsed is the time since the last call; late reports that the host needs its processor again.
func (s *Session) Run(elapsed clock.Duration, late func() bool) {
	switch {
	case s.stage.Err() != nil:
		s.target, s.step = 0, 0
		return
	case s.target != 0:
		s.travel(late)
	case s.step != 0:
		for limit := 0; s.w.changes < s.step && limit < 1000 && s.to(s.stage.Now().Add(clock.Millisecond)) && !late(); limit++ {
		}
		if s.w.changes >= s.step {
			s.step = 0
		}
		s.changed = true
	case s.speed > 0:
		s.play(elapsed, late)
	}
	s.w.traffic.off = s.target != 0
	s.end = max(s.end, s.stage.Now())
	if s.old != nil && s.stage.Now() >= s.end {
		s.old = nil
	}
}

func (s *Session) to(at clock.Instant) bool { return s.stage.RunTo(at) == nil }

// travel runs towards the target. A new session ends its way when the cluster is ready, or before the first action.
func (s *Session) travel(late func() bool) {
	s.changed = true
	for {
		if s.settled && (s.stage.Ready() || s.first(s.stage.Now().Add(travelStep))) {
			s.target = 0
			return
		}
		next := min(s.target, s.stage.Now().Add(travelStep))
		if !s.to(next) {
			return
		}
		if next == s.target {
			s.target = 0
			return
		}
		if late() {
			return
		}
	}
}

const travelStep = 20 * clock.Millisecond

// first reports whether the first action comes before an instant.
func (s *Session) first(before clock.Instant) bool {
	p := s.stage.Plan()
	return len(p.Actions) > 0 && p.Actions[0].At <= before
}

// play advances time with the chosen speed, in small steps so that the host can stop it.
func (s *Session) play(elapsed clock.Duration, late func() bool) {
	unit := clock.Millisecond // times in the plan are short numbers
	if s.speed < 0.5 {
		unit = 10 * clock.Microsecond
	}
	s.owed += clock.Duration(float64(elapsed) * s.speed)
	from := s.stage.Now()
	until := from.Add(s.owed) / clock.Instant(unit) * clock.Instant(unit)
	part := max(unit, until.Sub(from)/8/unit*unit)
	for s.stage.Now() < until {
		next := min(until, s.stage.Now().Add(part)/clock.Instant(unit)*clock.Instant(unit))
		if !s.to(next) {
			return
		}
		if late() && s.stage.Now() < until {
			until = s.stage.Now()
			s.owed = 0
		}
	}
	done := s.stage.Now().Sub(from)
	s.owed = max(0, s.owed-done)
	if elapsed > 0 {
		s.pace += (float64(done)/float64(elapsed) - s.pace) / 10
	}
}

// State returns the state of the session, or nil if it has not changed since the last call.
func (s *Session) State() *State {
	now := s.stage.Now()
	if !s.changed && now == s.shown {
		return nil
	}
	last := s.shown
	s.changed, s.shown = false, now
	out := &State{Seq: s.seq, Error: s.err, At: us(now), End: us(max(s.end, now)), Speed: s.speed, Pace: s.pace, Seed: plan.SeedString(s.entry.Plan.Seed), Story: s.told(), Link: s.link()}
	if s.target != 0 {
		out.Busy = "replaying"
	}
	s.w.fill(out, now, last)
	if !slices.ContainsFunc(s.own, func(a plan.Action) bool { return a.Verb == "send" && a.At == s.w.sentAt }) {
		out.Sent = "" // the story has sent it
	}
	history := s.w
	if s.old != nil {
		history = s.old
	}
	out.Marks, out.Rate = history.allMarks(max(s.end, now)), history.rate()
	if err := s.stage.Err(); err != nil {
		out.Over, out.Speed = true, 0
		out.Verdict = Verdict{Tone: "broken", Headline: err.Error(), Rule: "The run has ended."}
	}
	out.Lines = s.lines()
	return out
}

// told returns the story. Its captions describe the run without the person's actions, so they end at the first of these.
func (s *Session) told() Story {
	story := s.entry.Story
	if i := slices.IndexFunc(story.Captions, func(c Caption) bool { return len(s.own) > 0 && c.At > us(s.own[0].At) }); i >= 0 {
		story.Captions = append(story.Captions[:i:i], Caption{us(s.own[0].At), "You have changed this story, so its captions and its answer no longer apply. Undo brings them back."})
	}
	return story
}

// stories returns the menu, for the first state of a connection.
func (s *Session) stories() []Story {
	return xslices.Map(s.entries, func(e Entry) Story { return e.Story })
}

func (s *Session) lines() []Line {
	p, n := s.stage.Plan(), s.stage.Executed()
	lines := []Line{}
	for i, a := range p.Actions {
		lines = append(lines, Line{At: us(a.At), Text: "do " + a.String(), Past: i < n})
	}
	for _, f := range p.Faults {
		lines = append(lines, Line{At: us(f.At), Text: f.When() + " " + f.String(), Past: f.At <= s.stage.Now()})
	}
	slices.SortStableFunc(lines, func(a, b Line) int { return cmp.Compare(a.At, b.At) })
	return lines
}
