package situation

import (
	"slices"

	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// Search chooses situations: those of low rank first, and otherwise as different from earlier ones as possible.
type Search struct {
	entries  map[Family][]*entry
	byRecipe map[recipe]*entry
	steps    map[step]bool
	uses     map[part]*int
	ensemble bool // it is for ZooKeeper alone, and knows all steps
	turns    []Family
	turn     int
	runs     int // that it has filled
	work     map[Work]int
}

// entry is a recipe with its counts.
type entry struct {
	recipe
	rank          int
	uses          []*int // of its parts
	tried         int
	ran, occurred int // in runs that have ended
	refusedIn     int // the latest run whose cluster or engine could not have it
}

// part is a row or a step within a family.
type part struct {
	family Family
	name   string
}

// NewSearch returns a search that knows no requests yet.
func NewSearch() *Search {
	s := emptySearch(turns[:])
	for i := range causes {
		s.add(recipesOfCause(&causes[i]))
		if causes[i].rank <= 1 {
			s.add(recipesAtFiles(&causes[i], plan.FileKinds, fileOperations[:]))
		}
	}
	return s
}

func emptySearch(turns []Family) *Search {
	return &Search{turns: turns, entries: map[Family][]*entry{}, byRecipe: map[recipe]*entry{}, steps: map[step]bool{}, uses: map[part]*int{}, work: map[Work]int{}}
}

func (s *Search) add(list []recipe) {
	for _, r := range list {
		e := &entry{recipe: r, rank: r.rank()}
		for _, name := range []string{r.cause.name, r.step.String(), r.step.class, r.fault.name} {
			p := part{r.family, name}
			if s.uses[p] == nil {
				s.uses[p] = new(int)
			}
			e.uses = append(e.uses, s.uses[p])
		}
		s.entries[r.family], s.byRecipe[r] = append(s.entries[r.family], e), e
	}
}

// learn adds the recipes for a request that a run has shown, and for its response.
func (s *Search) learn(at step) {
	if s.steps[at] || s.ensemble {
		return
	}
	s.steps[at] = true
	cause := none
	if at.cause != "" {
		cause = xslices.Find(causes, func(r *row) bool { return r.name == at.cause })
	}
	s.add(recipesAt(cause, at))
	if at.client == "" && !at.usual {
		at.answer, at.by = true, anyNode
		s.learn(at)
	}
}

// turns is the order in which the families of nodes get a situation. The first run has only Outages, which show the steps.
var turns = [...]Family{
	InRecoveries, Crashes, LateRequests, AtRequests, AcrossRestarts, InRecoveries, Crashes, Outages,
	LateRequests, InRecoveries, Crashes, AtRequests, AcrossRestarts, AtFiles,
}

// clientLanes is the number of clients that are in a situation at one time. These situations need no time of their own.
const clientLanes = 4

// clientsOnlyEvery: one run in so many has no situations of nodes. An outage keeps a client from reaching its next transaction in
// time, and an allowed loss suspends the rules for transactions. These runs repeat the situations of rank 0 for all clients,
// because their result depends on what the client does next.
const clientsOnlyEvery = 5

// Next returns the situations for one run of a cluster, in the order of time. Those of nodes follow each other.
func (s *Search) Next(p *plan.Plan, choices *engine.Stream) []Situation {
	if s.runs == 0 {
		s.addServices(p)
	}
	s.runs++
	alone := s.runs%clientsOnlyEvery == 2
	list := s.ofClients(p, choices, alone)
	if list == nil || !alone {
		list = append(s.ofNodes(p, choices), list...)
	}
	slices.SortStableFunc(list, func(a, b Situation) int { return int(min(1, max(-1, a.From-b.From))) })
	return list
}

func (s *Search) ofNodes(p *plan.Plan, choices *engine.Stream) (list []Situation) {
	at := First(p)
	place := func(f Family) outcome {
		x, result := s.choose(f, p, choices, at, func(*entry) bool { return true })
		if result != placed {
			return result
		}
		if s.runs > 1 && f != AcrossRestarts && choices.Chance(1, 2) { // the first run and that family rely on quick recoveries
			x.slowDown(p, clock.Ms(choices.Between(50, 150)))
		}
		list, at = append(list, x), x.Until
		return result
	}
	if s.runs == 1 && s.entries[AtServices] != nil { // runs with services are dear, and these situations need no steps
		place(AtServices)
	}
	for misses := 0; s.runs > 1 && misses < len(s.turns); s.turn++ {
		result := place(s.turns[s.turn%len(s.turns)])
		if result == tooLong && list != nil { // the next run begins with this family
			break
		}
		if result != placed {
			misses++
		}
	}
	for _, short := range []Family{AtRequests, Outages} {
		for result := placed; result == placed; {
			result = place(short)
		}
	}
	return list
}

func (s *Search) ofClients(p *plan.Plan, choices *engine.Stream, alone bool) (list []Situation) {
	count := clientLanes
	if alone {
		count = len(p.Clients)
	}
	lanes, busy := slices.Repeat([]clock.Instant{First(p)}, count), map[string]clock.Instant{}
	for _, c := range p.Clients {
		busy[c.Name] = clock.Instant(clock.Ms(int64(c.StartMs)))
	}
	for len(lanes) > 0 {
		slices.Sort(lanes)
		at := lanes[0]
		x, result := s.choose(OfClients, p, choices, at, func(e *entry) bool { return busy[e.step.client] <= at && (e.rank == 0 || !alone) })
		if result != placed {
			lanes = lanes[1:]
			continue
		}
		list, lanes[0], busy[x.victim] = append(list, x), x.Until.Add(clock.Ms(choices.N(reaction.Ms()/2))), x.Until
	}
	return list
}

// isWitness reports whether a client gets no faults, because the rules need it to see what the brokers do: the first
// one, listers, and those that end early so that their state expires.
func isWitness(p *plan.Plan, name string) bool {
	i := slices.IndexFunc(p.Clients, func(c plan.Client) bool { return c.Name == name })
	if i <= 0 || name == BurstClient || p.Clients[i].Role == workload.Lister {
		return true
	}
	until := clock.Instant(clock.Ms(int64(p.Clients[i].UntilMs)))
	return until > 0 && until <= WarmUp
}

type outcome uint8

const (
	placed outcome = iota
	tooLong
	impossible
)

// The weights in the cost of an entry. Each earlier use of one of its parts costs 1.
const (
	rankCost     = 4
	tryCost      = 4
	occurredCost = 8
	mostNoise    = 2
)

func (e *entry) cost() int {
	cost := rankCost*e.rank + tryCost*e.tried + occurredCost*e.occurred
	for _, n := range e.uses {
		cost += *n
	}
	return cost
}

// choose returns the cheapest situation of a family that the cluster can have.
func (s *Search) choose(f Family, p *plan.Plan, choices *engine.Stream, at clock.Instant, free func(*entry) bool) (Situation, outcome) {
	for {
		e := s.cheapest(f, choices, free)
		if e == nil {
			return Situation{}, impossible
		}
		x, possible := build(e.recipe, p, choices, at)
		if !possible {
			e.refusedIn = s.runs
			continue
		}
		if x.Until > clock.Instant(p.For+reaction) { // the run waits for the last recovery anyway
			return Situation{}, tooLong
		}
		e.tried++
		for _, n := range e.uses {
			*n++
		}
		return x, placed
	}
}

func (s *Search) cheapest(f Family, choices *engine.Stream, free func(*entry) bool) (best *entry) {
	const fine = 1000 // so that ties are rare, and the order of the tables decides nothing
	least := 0
	for _, e := range s.entries[f] {
		if e.refusedIn == s.runs || !free(e) {
			continue
		}
		cost := fine*e.cost() + choices.Pick(fine*mostNoise)
		if best == nil || cost < least {
			best, least = e, cost
		}
	}
	return best
}

// Random returns an outage with a second fault, for a plan that no run has surveyed. Its steps are those that each recovery of
// Kafka has. It returns false if the cluster can have none.
func Random(p *plan.Plan, choices *engine.Stream, at clock.Instant) (Situation, bool) {
	if p.Engine.IsEnsemble() {
		return randomOfEnsemble(p, choices, at)
	}
	if recipesAtServices(p) != nil && choices.Chance(1, 3) {
		return randomAtService(p, choices, at)
	}
	const tries = 20
	changesISR := "alter-partition"
	if p.UsesZooKeeper() {
		changesISR = plan.ZooKeeperWriteClass
	}
	for range tries {
		cause := &causes[choices.Pick(1+choices.Pick(len(causes)))] // mostly of low rank
		steps := []step{{phase: onset}, {phase: ended}, {phase: ended, class: changesISR}, {phase: ended, class: changesISR, answer: true}}
		list := recipesOfStrike(cause, steps[choices.Pick(len(steps))], &strikes[choices.Pick(len(strikes))])
		list = slices.DeleteFunc(list, func(r recipe) bool { return r.family == AcrossRestarts })
		if len(list) == 0 {
			continue
		}
		x, possible := build(list[choices.Pick(len(list))], p, choices, at)
		if possible {
			return x, true
		}
	}
	return Situation{}, false
}
