package run

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scripted"
	"trial/sim/cluster/world"
)

// Stage is a run that its caller controls in virtual time. The caller decides how long to run,
// injects faults, and starts and uses clients. Cluster, checkers, trace hash and verdict are the
// same as in Run, and so are the clients and faults of the plan. A Stage is for one goroutine. The
// same calls give the same hash.
type Stage struct {
	*scripted.Clients
	run      *run
	inj      *faults.Injector // for the faults of the caller
	onFault  []func(Struck)
	cuts     [][2]string
	checked  clock.Instant
	err      error
	finished bool
	next     int // index of the next action of the plan
	result   Result
	unready  PartitionScan // see Ready
	isrs     isrAnswers

	calls    map[string][]Calls                // by guest
	onMoment func(string, faults.RequestFault) // see WatchMoments; may be nil
}

var errFinished = errors.New("the run has finished")

// Open starts a run that the caller controls, with the brokers, topics and clients of the plan. No
// virtual time has passed when it returns. It panics if the plan is not valid.
func Open(p plan.Plan, o RunOptions) *Stage {
	s := &Stage{}
	o.staged, o.onFault = true, s.onInjected
	o.createdTopic = func(name string) (checks.Topic, bool) { return s.CreatedTopic(name) }
	s.attach(newRun(p, o))
	if o.record {
		s.run.recorded = s.run.Triggers.Record()
	}
	s.run.stage, s.inj = s, s.injector()
	s.run.start()
	return s
}

// attach makes s the stage of a run.
func (s *Stage) attach(r *run) {
	s.run, s.Clients = r, scripted.New(r.Cluster, r.panel, s.endedWith, s.acted)
}

// endedWith returns why no client can start any more, or nil.
func (s *Stage) endedWith() error {
	if s.err == nil && s.finished {
		return errFinished
	}
	return s.err
}

// OnFact calls f for every later fact of the brokers, after the checkers.
func (s *Stage) OnFact(f func(at clock.Instant, node string, fact engine.Fact)) {
	BorrowFacts(s, func(at clock.Instant, node string, fact engine.Fact) {
		if lent, isLent := fact.(*engine.LentFact); isLent {
			fact = lent.Copy()
		}
		f(at, node, fact)
	})
}

// BorrowFacts is Stage.OnFact without copies: the facts of each batch and fetch come as an *engine.LentFact.
func BorrowFacts(s *Stage, f func(at clock.Instant, node string, fact engine.Fact)) {
	s.run.borrowers = append(s.run.borrowers, f)
}

// Plan returns the plan of the run.
func (s *Stage) Plan() plan.Plan { return s.run.Plan.Clone() }

// Now returns the current virtual time.
func (s *Stage) Now() clock.Instant { return s.run.Now() }

// Err returns why the run has ended before Finish, or nil.
func (s *Stage) Err() error { return s.err }

// RunFor advances virtual time. It returns an error if a rule was violated or the simulation has
// ended.
func (s *Stage) RunFor(d clock.Duration) error {
	if s.ended() {
		return s.err
	}
	if !s.run.until(s.run.Now().Add(max(d, 0))) {
		s.err = s.why()
	}
	return s.err
}

// Await runs until cond returns true. It calls cond after every event. After the limit it returns a
// LimitError that contains what.
func (s *Stage) Await(what string, limit clock.Duration, cond func() bool) error {
	if s.ended() {
		return s.err
	}
	until := s.run.Now().Add(max(limit, 0))
	for !cond() {
		at, any := s.run.NextAt()
		if !any || at > until {
			if err := s.RunFor(until.Sub(s.run.Now())); err != nil {
				return err
			}
			if cond() {
				return nil
			}
			return &LimitError{What: what, Limit: limit, At: s.run.Now()}
		}
		s.run.Step()
		if !s.check() {
			return s.err
		}
	}
	return nil
}

// LimitError reports that a condition was not met in time.
type LimitError struct {
	What  string
	Limit clock.Duration
	At    clock.Instant
}

func (e *LimitError) Error() string {
	return fmt.Sprintf("%s: timed out after %v, at %v", e.What, e.Limit, e.At)
}

// check checks whether the run may continue.
func (s *Stage) check() bool {
	r := s.run
	if r.Frozen() && r.Violation() == nil { // the rules do not hold for brokers whose timeouts never expire
		return true
	}
	if r.Violation() != nil || r.stopped() || r.overLimit() {
		s.err = s.why()
		return false
	}
	r.shareFiles()
	if r.Disturbed() && r.Now() >= s.checked.Add(slice) {
		s.checked = r.Now()
		r.panel.ObserveIsolated(r.Now(), r.Isolated())
	}
	return true
}

func (s *Stage) ended() bool {
	s.err = s.endedWith()
	return s.err != nil
}

// why returns the violation that ended the run. The checkers that work at the end have not run yet.
func (s *Stage) why() error {
	if v := s.run.Violation(); v != nil {
		return v
	}
	for _, v := range s.run.panel.Violations() {
		return &sim.Violation{Rule: v.Rule, At: v.At, Reason: v.Reason}
	}
	return errors.New("the run was stopped at its limit of events")
}

// AllowedLosses returns the losses of committed records that elections have allowed so far.
func (s *Stage) AllowedLosses() []checks.Loss { return slices.Clone(s.run.panel.Losses()) }

// Weaknesses returns where Kafka's weaknesses have taken effect so far. It is slow, so call it only to explain a failure.
func (s *Stage) Weaknesses() []checks.Weakness {
	return s.run.panel.Weaknesses(s.run.History, s.run.Disks())
}

// At calls f at a given time, between two events. f may send records and inject faults, but not
// wait.
func (s *Stage) At(at clock.Instant, f func()) { s.run.At(max(at, s.Now()), f) }

// NoTargetError reports that a valid fault had no effect: no node has the role at the moment, or
// the node is already in that state.
type NoTargetError struct{ Fault, Why string }

func (e *NoTargetError) Error() string {
	return fmt.Sprintf("fault %q was not injected: %s", e.Fault, e.Why)
}

// Resolve returns the nodes that a target means now, such as "n1", "leader of t-0", "controller",
// "follower of t-1", "n1, n2" or "clients".
func (s *Stage) Resolve(target string) ([]string, error) { return s.find(target, nil) }

// find is Injector.Find, which does not know the services of an engine.
func (s *Stage) find(target string, other []string) ([]string, error) {
	if slices.Contains(plan.ServiceNames(s.run.Plan), target) {
		return []string{target}, nil
	}
	return s.inj.Find(target, other)
}

// checkNodes returns an error if a fault names an unknown node, or one that it cannot hit.
func (s *Stage) checkNodes(f faults.Fault) error {
	if p := s.run.Plan; plan.HasServices(p) && len(s.run.Guests) == 0 {
		return plan.CheckNodes(p, faults.Schedule{f}, s.clients()...)
	}
	return faults.Check(faults.Schedule{f}, s.brokers(), s.clients())
}

// Fault injects one fault, written as in a schedule: "kill leader of t-0 for 2s", "cut n3 | n1, n2
// for 5s". The fault ends by itself. The error says why it had no effect. With a trigger, as in
// "after 3 acks of t-0: kill n1 for 2s", the fault waits for this event.
func (s *Stage) Fault(line string) error {
	if s.ended() {
		return s.err
	}
	f, err := ParseFault(line)
	if err != nil {
		return err
	}
	if err := plan.CheckClasses(f); err != nil {
		return fmt.Errorf("fault %q: %w", line, err)
	}
	defer func() {
		if s.inj.AwaitsInternals(0) {
			s.run.awakeUntil(s.Now())
		}
	}()
	if f.Anchored() {
		return s.addTriggered(f)
	}
	f.At = s.Now()
	if err := s.checkNodes(f); err != nil {
		return err
	}
	for _, t := range slices.Concat(f.Left, f.Right) {
		t.Volumes = 0
		s.checkBudget(f.Action, t.String())
	}
	if why := s.inj.Strike(f); why != "" {
		return &NoTargetError{line, why}
	}
	return nil
}

// ParseFault reads a fault without a time.
func ParseFault(line string) (faults.Fault, error) {
	text := line
	action, _, _ := strings.Cut(strings.TrimSpace(line), " ")
	if !strings.Contains(line, ":") || slices.Contains(faults.Actions(), faults.Action(action)) { // a moment may have a colon, as a trigger has
		text = "0s " + line
	}
	f, err := faults.ParseFault(text)
	if err != nil {
		return f, fmt.Errorf("fault %q: %w", line, errors.Unwrap(err))
	}
	return f, nil
}

// StrikeClient injects a fault of a client now, as one of the plan. It is within the fault budget, and has no effect after Calm.
func StrikeClient(s *Stage, f faults.Fault) {
	f.At = s.Now()
	s.run.inj.Strike(f)
}

// ExtendFaults adds faults to those of the plan, within the same budget, and extends the fault phase until a given time. After
// Calm it does nothing, and returns false.
func ExtendFaults(s *Stage, list faults.Schedule, until clock.Instant) bool {
	if s.run.healed {
		return false
	}
	s.run.inj.Schedule(list)
	if m := s.run.margin; m != nil {
		m.faultsEnd = until
	}
	return true
}

// addTriggered adds a fault that waits for its trigger. It is not known yet whether the budget will
// allow it.
func (s *Stage) addTriggered(f faults.Fault) error {
	one := faults.Schedule{f}
	if err := faults.CheckAnchors(one, s.brokers(), s.clients(), s.run.Plan.PartitionNames()); err != nil {
		return err
	}
	if err := s.checkNodes(f); err != nil {
		return err
	}
	s.run.OutsideBudget = true
	s.inj.Add(f)
	return nil
}

// Kill kills the processes of a target. Data in the page cache is not lost. The nodes stay down
// until Start or Finish.
func (s *Stage) Kill(who string) error {
	return s.each("kill", who, func(t world.Target, n string) { s.checkBudget(faults.Kill, n); t.Kill(n) })
}

// PowerFail simulates a power failure of a target. Unsynced data may be lost or partly written.
func (s *Stage) PowerFail(who string) error {
	return s.each("power", who, func(t world.Target, n string) { s.checkBudget(faults.Power, n); t.PowerFail(n) })
}

// Stop starts a clean shutdown of the processes of a target.
func (s *Stage) Stop(who string) error {
	return s.each("stop", who, func(t world.Target, n string) { s.checkBudget(faults.Stop, n); t.Stop(n) })
}

// Pause pauses the processes of a target. They stay alive but do nothing.
func (s *Stage) Pause(who string) error {
	return s.each("pause", who, func(t world.Target, n string) { s.checkBudget(faults.Pause, n); t.SetPaused(n, true) })
}

// Resume ends a pause.
func (s *Stage) Resume(who string) error {
	return s.each("resume", who, func(t world.Target, n string) {
		if t.Paused(n) {
			t.SetPaused(n, false)
		}
	})
}

// Start starts stopped nodes again, with their disks and addresses.
func (s *Stage) Start(who string) error {
	return s.each("start", who, func(t world.Target, n string) { t.Start(n) })
}

// Cut creates a network partition between two sides, until Heal.
func (s *Stage) Cut(a, b string) error {
	span := FaultSpan{Text: "cut " + strings.TrimSpace(a) + " | " + strings.TrimSpace(b), Action: faults.Cut, From: s.Now(), To: clock.Never}
	err := s.pairs(a, b, func(x, y string) {
		if p := [2]string{x, y}; !slices.Contains(s.cuts, p) {
			s.cuts, span.links, span.Nodes = append(s.cuts, p), append(span.links, p), xslices.AppendNew(span.Nodes, x)
			s.run.manualFaults++
			s.checkBudget(faults.Cut, x)
			s.run.Note("by hand: cut %s > %s", x, y)
			s.targets().Cut(x, y, true)
		}
	})
	if span.links != nil {
		s.run.o.Spans.add(span)
	}
	return err
}

// Heal ends a Cut.
func (s *Stage) Heal(a, b string) error {
	return s.pairs(a, b, func(x, y string) {
		if i := slices.Index(s.cuts, [2]string{x, y}); i >= 0 {
			s.cuts = slices.Delete(s.cuts, i, i+1)
			s.run.Note("by hand: heal %s > %s", x, y)
			s.targets().Cut(x, y, false)
			s.run.o.Spans.end(s.Now(), func(cut *FaultSpan) bool {
				return cut.links != nil && !slices.ContainsFunc(cut.links, func(p [2]string) bool { return slices.Contains(s.cuts, p) })
			})
		}
	})
}

func noTarget(what string, err error) error {
	if errors.Is(err, faults.ErrNobody) {
		return &NoTargetError{what, faults.ErrNobody.Error()}
	}
	return err
}

func (s *Stage) pairs(a, b string, f func(x, y string)) error {
	if s.ended() {
		return s.err
	}
	left, err := s.find(a, nil)
	if err != nil {
		return noTarget(a, err)
	}
	right, err := s.find(b, left)
	if err != nil {
		return noTarget(b, err)
	}
	if a == faults.Rest {
		if left, err = s.find(a, right); err != nil {
			return err
		}
	}
	for _, x := range left {
		for _, y := range right {
			if x != y {
				f(x, y)
				f(y, x)
			}
		}
	}
	return nil
}

func (s *Stage) targets() world.Target { return s.run.Target() }

func (s *Stage) each(what, of string, f func(t world.Target, node string)) error {
	if s.ended() {
		return s.err
	}
	nodes, err := s.Resolve(of)
	if err != nil {
		return noTarget(what+" "+of, err)
	}
	t := s.targets()
	for _, n := range nodes {
		if up := t.Up(n); up == (what == "start") {
			state := map[bool]string{true: "runs already", false: "is down already"}[up]
			return &NoTargetError{what + " " + of, n + " " + state}
		}
		if what != "start" && what != "resume" {
			s.run.manualFaults++
			if !s.Closed(n) {
				s.run.o.Spans.add(FaultSpan{Text: what + " " + n, Action: faults.Action(what), Nodes: []string{n}, From: s.Now(), To: clock.Never})
			}
		}
		s.run.Note("by hand: %s %s", what, n)
		f(t, n)
	}
	return nil
}

// checkBudget records whether a fault of the caller is outside the fault budget. Losses that it causes do
// not violate the rule BUDGET.
func (s *Stage) checkBudget(a faults.Action, target string) {
	nodes, err := s.Resolve(target)
	if err != nil || s.run.Plan.Mode == plan.Lossless { // that budget would take the fault for one of the plan
		return
	}
	for _, n := range nodes {
		if ok, _ := s.run.Budget().Allow(a, n); !ok || a.Damages() { // the budget does not search for intact copies here
			s.run.OutsideBudget = true
		}
	}
}

// Finish ends the run as Run does: it ends all faults, waits until the cluster has recovered, stops
// the producers, reads all partitions and runs all checkers. A second call returns the same result.
func (s *Stage) Finish() Result {
	if s.finished {
		return s.result
	}
	hash := s.run.Hash()
	if s.err == nil && !s.run.Frozen() { // frozen brokers would miss all deadlines of a recovery
		s.endFaults()
		s.run.conclude()
	}
	s.run.manualFaults += s.inj.Injected()
	s.finished = true
	s.result = s.run.result()
	s.result.HashAtFinish = hash
	return s.result
}

// Calm ends all faults, removes later faults of the plan, and starts all stopped nodes. The caller
// may inject new faults afterwards.
func (s *Stage) Calm() error {
	if s.ended() {
		return s.err
	}
	s.endFaults()
	s.run.heal()
	s.run.watchedUntil = s.Now().Add(lateFailures) // further faults may follow
	s.run.manualFaults += s.inj.Injected()
	s.inj = s.injector()
	return nil
}

// endFaults ends the faults of the caller. The run starts the stopped nodes after it has ended its own faults.
func (s *Stage) endFaults() {
	for len(s.cuts) > 0 {
		c := s.cuts[len(s.cuts)-1]
		s.cuts = s.cuts[:len(s.cuts)-1]
		s.targets().Cut(c[0], c[1], false)
	}
	s.inj.End()
}

func (s *Stage) injector() *faults.Injector {
	return faults.Apply(s.targets(), nil, nil, s.run.onFault)
}

// Struck reports that a fault was injected, was skipped or has ended.
type Struck struct {
	At      clock.Instant
	Fault   faults.Fault
	Nodes   []string
	Skipped string // why the fault was skipped, or ""
	Ended   bool
}

// OnFault calls f for later faults of the plan and of Fault.
func (s *Stage) OnFault(f func(Struck)) { s.onFault = append(s.onFault, f) }

func (s *Stage) onInjected(f faults.Fault, nodes []string, skipped string, ended bool) {
	for _, on := range s.onFault {
		on(Struck{s.Now(), f, nodes, skipped, ended})
	}
}

func (s *Stage) brokers() []string { return s.targets().Brokers() }

// clients returns the nodes that are no brokers.
func (s *Stage) clients() []string {
	return append(s.targets().Clients(), plan.ServiceNames(s.run.Plan)...)
}
