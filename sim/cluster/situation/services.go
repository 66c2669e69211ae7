package situation

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// A fault of serviceFaults may begin with one of these triggers. The seed chooses the write, so each step of a sequence of writes
// gets its turn. A late fault that begins at one write delays the next one.
const (
	atWrite     = "WRITE: "
	atNextWrite = "NEXT: "
	mostWrites  = 6
)

// A late write may replace what a broker still serves from its cache. So some rows end with a restart after LEASE.
const (
	afterLease  = "THEN: "
	thenRestart = "; " + afterLease + "kill VICTIM for WHILE"
)

// serviceFaults are the faults between the brokers and a service, which is their TARGET. A semicolon separates the faults of a row.
// LEASE stands for a duration in which another broker takes over and writes. BRIEFLY stands for one that outlasts a few retries.
var serviceFaults = []row{
	{0, "the response of TARGET to a write is lost", "WRITE: late store-write-answer from TARGET after reset of receiver for 1s", 0},
	{0, "a write arrives after its retry", "WRITE: late store-write from rest after retry by BRIEFLY for 6s", untargeted},
	{0, "a write arrives after a restart of its broker", "WRITE: late store-write from rest for LEASE; NEXT: kill sender for WHILE" + thenRestart, untargeted},
	// Uploads have rows of their own, because they may be few among the writes to other services. Data and its index often leave together.
	{0, "an upload to TARGET arrives after a restart of its broker",
		"late store-write from VICTIM after kill of sender by LEASE before request PUT NTH for LEASE" + thenRestart, needsCalls},
	{0, "two uploads to TARGET arrive after a restart of their broker", "late store-write from VICTIM before request PUT for LEASE; " +
		"late store-write from VICTIM after kill of sender by LEASE before request PUT 2 for LEASE" + thenRestart, needsCalls},
	{1, "a broker is paused before an upload to TARGET", "pause VICTIM before request PUT NTH for LEASE", needsCalls},
	{0, "a write arrives after its paused broker has lost its lease", "WRITE: late store-write from rest for LEASE; NEXT: pause sender for LEASE", untargeted},
	{0, "a broker is killed at a write", "WRITE: kill sender for WHILE", untargeted},
	{0, "a broker loses TARGET, and still has its clients", "cut VICTIM | TARGET for LEASE", 0},
	{0, "the calls to TARGET fail", "WRITE: refuse call at TARGET with 503 for BRIEFLY", needsCalls},
	{0, "the calls to TARGET fail after their effect", "WRITE: refuse call-answer at TARGET with 500 for BRIEFLY", needsCalls},
	{0, "the statements of TARGET fail", "WRITE: refuse statement at TARGET with any for BRIEFLY", needsStatements},
	{0, "a commit of TARGET fails", `refuse one-statement "COMMIT" at TARGET with any for BRIEFLY`, needsStatements},
	{1, "all calls of a broker arrive after its lease", "WRITE: clog sender > receiver for LEASE", untargeted},
	{1, "a write arrives after its killed broker has lost its lease", "WRITE: late store-write from rest for LEASE; NEXT: kill sender for LEASE", untargeted},
	{1, "a broker is paused between two writes", "WRITE: pause sender for LEASE", untargeted},
	{1, "later writes overtake a write", "WRITE: late store-write from rest for BRIEFLY", untargeted},
	{1, "the uploads to TARGET fail", `refuse call "PUT" at TARGET with 503 for LEASE` + thenRestart, needsCalls},
	{1, "the conditional writes to TARGET meet a conflict", `refuse call "conditional PUT" at TARGET with 409 for BRIEFLY`, needsCalls},
	{1, "a broker starts while the reads of TARGET fail", `kill VICTIM for WHILE; refuse call "GET" at TARGET with 503 for 6s`, needsCalls},
	{1, "a broker starts without TARGET", "kill VICTIM for WHILE; cut VICTIM | TARGET for LEASE", 0},
	{1, "all brokers lose TARGET", "cut BROKERS | TARGET for LEASE", 0},
	{1, "the clock of a broker is ahead", "clockahead VICTIM by LEASE for 6s", untargeted},
	{1, "a broker whose clock is behind loses TARGET", "clockback VICTIM by BRIEFLY for LEASE; cut VICTIM | TARGET for LEASE", 0},
	{2, "a broker gets no responses after a write", "WRITE: cut receiver > sender for LEASE", untargeted},
	{2, "TARGET is slow", "slow BROKERS | TARGET by WHILE for 6s", 0},
	{2, "TARGET is paused", "pause TARGET for BRIEFLY", 0},
	{2, "TARGET restarts", "WRITE: kill TARGET for BRIEFLY", restarts},
}

// lease returns the value of LEASE. If no node has replaced another one in the first run, it is a guess. A single node only needs the
// time to restart and to write again.
func (b *builder) lease() clock.Duration {
	writing := clock.Ms(100 * b.choices.Between(30, 50))
	switch failover := b.plan.Engine.Offered().Failover; {
	case failover > 0:
		return failover + writing
	case b.plan.Brokers == 1 && b.choices.Chance(2, 3):
		return b.plan.Engine.Delay() + boot + writing
	}
	return 10*clock.Second + writing
}

// fits reports whether a service can have the faults of a row. Only a restart of a service with volumes is sure to keep its data.
func (r *row) fits(s plan.Service) bool {
	return (!r.is(needsCalls) || s.Refuses == plan.CallClass) && (!r.is(needsStatements) || s.Refuses == plan.StatementClass) &&
		(!r.is(restarts) || s.HasVolumes)
}

// recipesAtServices returns the product of serviceFaults and the services of a plan.
func recipesAtServices(p *plan.Plan) (list []recipe) {
	for n, s := range xslices.Filter(plan.ServicesOf(p), func(s plan.Service) bool { return !s.Spared }) {
		target := &row{name: s.Name, faults: strings.Join(s.Machines, ", ")}
		for i := range serviceFaults {
			if r := &serviceFaults[i]; r.fits(s) && (n == 0 || !r.is(untargeted)) {
				list = append(list, recipe{AtServices, step{}, none, r, target})
			}
		}
	}
	return list
}

// addAtService adds the faults of a recipe of the family AtServices.
func (b *builder) addAtService() {
	write, lease := b.choices.Between(1, mostWrites), b.lease()
	words := strings.NewReplacer("LEASE", lease.String(), "NTH", fmt.Sprint(write), "BRIEFLY", clock.Ms(100*b.choices.Between(10, 50)).String())
	for text := range strings.SplitSeq(words.Replace(b.recipe.fault.faults), "; ") {
		if rest, found := strings.CutPrefix(text, afterLease); found {
			b.add(b.From.Add(lease+2*reaction), nil, rest)
			continue
		}
		var trigger []faults.Step
		for i, prefix := range []string{atWrite, atNextWrite} {
			if rest, found := strings.CutPrefix(text, prefix); found {
				text = rest
				trigger = []faults.Step{{Event: faults.Event{What: faults.Message, Class: plan.StoreWriteClass}, Count: write + int64(i)}}
			}
		}
		b.add(b.From, trigger, text)
	}
	b.Until = b.Until.Add(reaction) // for the write
}

// addServices gives every second turn of a search to the services of a plan, if it has any.
func (s *Search) addServices(p *plan.Plan) {
	list := recipesAtServices(p)
	if list == nil {
		return
	}
	s.add(list)
	others := s.turns
	s.turns = nil
	for _, f := range others {
		s.turns = append(s.turns, AtServices, f)
	}
}

// randomAtService returns a situation of the family AtServices, mostly one of low rank.
func randomAtService(p *plan.Plan, choices *engine.Stream, at clock.Instant) (Situation, bool) {
	list := recipesAtServices(p)
	if list == nil {
		return Situation{}, false
	}
	two := []recipe{list[choices.Pick(len(list))], list[choices.Pick(len(list))]}
	return build(slices.MinFunc(two, func(a, b recipe) int { return a.rank() - b.rank() }), p, choices, at)
}

// ServiceRound returns faults between the brokers and their services for a round that begins at a time. Short situations follow each
// other. It returns nil if no service may have faults.
func ServiceRound(p *plan.Plan, choices *engine.Stream, start clock.Instant) (list faults.Schedule) {
	const lastBegins = 5 * clock.Second
	for at := start; at <= start.Add(lastBegins); {
		x, possible := randomAtService(p, choices, at)
		if !possible {
			break
		}
		list, at = append(list, x.Faults...), x.Until
	}
	return list
}
