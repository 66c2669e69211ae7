package situation

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/must"
	"trial/sim/cluster/plan"
)

// WarmUp is the time of the first situation. By then groups are stable and transactions commit.
const WarmUp = clock.Instant(5 * clock.Second)

// First returns WarmUp, or a later time for an engine that starts slowly.
func First(p *plan.Plan) clock.Instant { return WarmUp.Add(p.Engine.Delay()) }

const (
	reaction = clock.Second             // for elections and changes of ISRs, after a timeout or a return
	boot     = 1500 * clock.Millisecond // from the start of a process until its broker is unfenced
	moment   = 100 * clock.Millisecond  // for a few round trips
)

// Situation is a few faults that belong together.
type Situation struct {
	Faults      faults.Schedule
	From, Until clock.Instant

	recipe recipe
	victim string
	back   clock.Instant   // the end of its cause
	slow   faults.Schedule // see slowDown
}

// String returns the name of the situation, which has no nodes and no times.
func (s Situation) String() string { return s.recipe.String() }

// OfClient reports whether the situation is about a client, and not about a node.
func (s Situation) OfClient() bool { return s.recipe.family == OfClients }

// Schedule returns the faults of situations.
func Schedule(list []Situation) (all faults.Schedule) {
	for _, s := range list {
		all = slices.Concat(all, s.slow, s.Faults)
	}
	slices.SortStableFunc(all, func(a, b faults.Fault) int { return int(min(1, max(-1, a.At-b.At))) })
	return all
}

// slowDown delays the links between brokers during a situation, and just before it. Followers then know less than their leader, and
// a state between two requests lasts long enough for clients to see it. It also saves fetch requests.
func (s *Situation) slowDown(p *plan.Plan, by clock.Duration) {
	brokers := xslices.Map(p.Hosts(), func(id int32) faults.Target { return faults.Target{Node: plan.NodeName(id)} })
	if len(brokers) < 2 {
		return
	}
	at := max(First(p), s.From.Add(-reaction/2))
	s.slow = faults.Schedule{{At: at, Action: faults.Slow, Left: brokers, Right: brokers, OneWay: true, By: by, For: s.Until.Sub(s.From)}}
}

// builder turns a recipe into faults.
type builder struct {
	Situation
	plan    *plan.Plan
	choices *engine.Stream
	words   *strings.Replacer
	other   string         // the node of the placeholder OTHER
	sender  string         // of the message of the step; "" for any node
	outage  clock.Duration // the cluster gives up on a node within this time
	down    clock.Duration // the session of a node has expired after this time
}

// build returns a situation that begins at a time. It returns false if the cluster or its engine cannot have it.
func build(r recipe, p *plan.Plan, choices *engine.Stream, at clock.Instant) (Situation, bool) {
	nodes := victims(r, p)
	if len(nodes) == 0 || r.cause.is(lastEligible) && (len(nodes) < 2 || !p.ELR) || r.fault.faults == burst && !slices.Contains(p.ClientNames(), BurstClient) {
		return Situation{}, false
	}
	choices.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	b := &builder{Situation: Situation{From: at, Until: at, recipe: r, victim: nodes[0]}, plan: p, choices: choices}
	b.outage, b.down = plan.Outage(p)+reaction, plan.Outage(p)+6*moment
	b.setWords(nodes[len(nodes)-1])
	b.addAll()
	if p.Engine.IsEnsemble() {
		b.addMajorities(nodes[1:])
	}
	b.Until = b.Until.Add(reaction)
	refused := slices.ContainsFunc(b.Faults, func(f faults.Fault) bool { return p.EngineRefuses(&f) != "" || !plan.Suits(p, &f) })
	return b.Situation, !refused && plan.CheckNodes(p, b.Faults) == nil
}

// victims returns the nodes that a situation can be about.
func victims(r recipe, p *plan.Plan) []string {
	if r.step.client != "" {
		return []string{r.step.client}
	}
	ids := p.Hosts()
	if r.cause.is(onVoter) || p.Engine.IsEnsemble() {
		ids = p.Voters()
	}
	stateless := p.Engine.OwnDesign() && p.Engine.Promise() == plan.InStore
	if (r.cause.is(onNonVoter) || r.fault.is(onNonVoter)) && !stateless {
		ids = slices.DeleteFunc(ids, p.IsVoter)
	}
	return xslices.Map(ids, plan.NodeName)
}

// setWords chooses the values of the placeholders.
func (b *builder) setWords(other string) {
	list := func(ids []int32) string {
		if len(ids) == 0 {
			return "nobody" // build refuses it
		}
		return strings.Join(xslices.Map(ids, plan.NodeName), ", ")
	}
	senders, timeout, absence := faults.Rest, b.outage, b.outage
	b.other, b.sender = other, [...]string{theSame: b.victim, another: other}[b.recipe.step.by]
	if b.sender != "" {
		senders = b.sender
	}
	if c := xslices.Find(b.plan.Clients, func(c *plan.Client) bool { return c.Name == b.victim }); c != nil {
		timeout = clock.Ms(int64(max(c.RequestMs, c.DeliveryMs))) + reaction
		absence = clock.Ms(int64(max(c.RequestMs, c.TxnTimeoutMs, c.GroupSessionMs+c.KeepMs))) + reaction
	}
	b.words = strings.NewReplacer(theVictim, b.victim, "OTHER", other, "BROKERS", list(b.plan.Hosts()), "VOTERS", list(b.plan.Voters()),
		"SENDERS", senders, "CLASS", b.recipe.step.message(), "OPERATION", b.recipe.step.file, "OUTAGE", b.outage.String(), "DOWN", b.down.String(),
		"TIMEOUT", timeout.String(), "ABSENCE", absence.String(), "WHILE", clock.Ms(b.choices.Between(200, 800)).String())
}

// addAll adds the cause, and then the faults at the step.
func (b *builder) addAll() {
	r, at := b.recipe, b.From
	if r.cause.is(lastEligible) {
		at = b.addInterruptedStart(at)
	}
	if r.cause != none {
		b.add(at, nil, r.cause.faults)
		b.back = at.Add(b.outage)
	}
	switch timed := r.step.class == "" && r.step.file == ""; {
	case r.family == Outages:
		return
	case r.family == AtServices:
		b.addAtService()
		return
	case r.step.phase == started:
		b.add(at, nil, "kill VICTIM for 0.01s")
		at = at.Add(11 * clock.Millisecond)
	case timed && r.step.phase == onset:
		at = b.back.Add(-moment)
	case timed:
		at = b.back.Add(clock.Ms(b.choices.Between(1, 500)))
	case r.step.phase == ended:
		at = b.back
	}
	switch {
	case r.family == AcrossRestarts:
		b.addAcrossRestart(at)
	case r.step.class == "", r.family == LateRequests, r.family == OfClients && !r.fault.is(onMessage):
		b.add(at, nil, r.fault.faults)
	default:
		b.add(at, b.trigger(0), r.fault.faults)
	}
}

// addInterruptedStart leaves the victim and one other broker in the ISRs, and restarts that one twice. The second stop hits it
// while it waits for its old session, so it registers as unclean and leaves the ELR. It returns the time just after that stop.
func (b *builder) addInterruptedStart(at clock.Instant) clock.Instant {
	for _, id := range b.plan.Hosts() {
		if n := plan.NodeName(id); n != b.victim && n != b.other {
			b.add(at, nil, fmt.Sprint("hold replication from ", n, " for ", 3*b.outage))
		}
	}
	first := at.Add(b.outage)
	second := first.Add(b.plan.SessionTimeout() * 2 / 3)
	b.add(first, nil, "stop OTHER for 0.1s")
	b.add(second, nil, "stop OTHER for 0.1s")
	return second.Add(2 * moment)
}

// addAcrossRestart keeps a message in flight while the victim restarts. An old message does harm only while it is wrong, so the
// victim does not catch up. Clients see that harm only when other nodes take over, so the sender fails afterwards.
func (b *builder) addAcrossRestart(at clock.Instant) {
	late := b.down + boot
	b.add(at, nil, fmt.Sprint("late CLASS from SENDERS for ", late))
	b.add(at, b.trigger(0), b.recipe.fault.faults)
	b.add(at, b.trigger(b.down+moment), fmt.Sprint("hold replication from VICTIM for ", boot+reaction))
	b.add(at, b.trigger(late+moment/2), "pause sender for OUTAGE")
}

// trigger returns the conditions for the message of the step, with a delay after it.
func (b *builder) trigger(later clock.Duration) []faults.Step {
	s := b.recipe.step
	first := faults.Step{Event: faults.Event{What: faults.Message, Class: s.message(), Of: b.sender}, Count: 1}
	if s.client != "" {
		first.Event.Of = b.victim
	}
	if s.class == plan.PeerClass && b.recipe.family != AcrossRestarts { // one class has all steps of an unknown protocol
		first.Count = b.choices.Between(1, 10)
	}
	if later == 0 {
		return []faults.Step{first}
	}
	return []faults.Step{first, {Later: later}}
}

// add adds the fault of a row, and extends the situation to its expected end.
func (b *builder) add(at clock.Instant, trigger []faults.Step, text string) {
	text = b.words.Replace(strings.ReplaceAll(text, "TARGET", b.recipe.target.faults))
	f, err := faults.ParseFault("0s " + text)
	must.Hold(err == nil, "a table of fault scenarios has an invalid fault: %v", err)
	f.At, f.Steps = at, trigger
	b.Faults = append(b.Faults, f)

	end := at.Add(f.For)
	for _, s := range trigger {
		end = end.Add(s.Later)
	}
	if len(b.Faults) > 1 && b.recipe.step.class != "" && (b.recipe.step.phase == onset || b.recipe.cause.is(restarts)) {
		end = end.Add(b.outage - reaction) // the message follows a timeout or a start
	}
	if f.Action.Downs() && b.recipe.family != OfClients && text != burst {
		end = end.Add(boot - reaction)
	}
	b.Until = max(b.Until, end)
}
