package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
)

// dimension is one respect in which rounds differ. A dense round has one of its values, or none.
type dimension struct {
	name   string
	values []value
}

// value is something ordinary that every correct service survives, also together with the values of other dimensions.
type value struct {
	name string // it is a part of the names of situations
	rank rank   // a rare one is only in triples
	// ways returns the faults by which it can happen to a service, in the form of lister.require. A round has one of the ways.
	ways     func(*lister) []string
	lead     clock.Duration // by which it precedes the other values
	excludes []string       // dimensions
}

// The names that code refers to.
const (
	paceDimension     = "pace"
	linksDimension    = "links"
	refusalsDimension = "refusals"
	brokersDimension  = "brokers"
	inputDimension    = "input"

	backlogValue  = "a backlog"
	downtimeValue = "a long downtime"
	endValue      = "the load ends"
	oddValue      = "odd records"
)

// dimensions is the table of dense rounds. All values follow one plan, so that they meet: links fail and peers refuse from 0s to 8s,
// most records come at 1s, and replicas end with work in hand at 6.5s, an interval of automatic commits later.
var dimensions = []dimension{
	{"history", []value{
		{name: "an earlier restart", ways: written("0s stop {A} for 1s"), lead: 5 * clock.Second},
		{name: "an earlier crash", rank: rare, ways: written("0s kill {A} for 1s"), lead: clock.Minute},
		{name: "an earlier outage", rank: rare, ways: during((*lister).outages), lead: 15 * clock.Second},
		{name: "an earlier silence", rank: rare, ways: written("0s silence for 70s"), lead: 70 * clock.Second},
	}},
	{paceDimension, []value{
		{name: "bursts of load", ways: written("1s burst for 0.06s; 6.44s burst for 0.04s")},
		{name: backlogValue, ways: (*lister).inputWaits},
		{name: "a long burst", rank: rare, ways: written("0.5s burst for 1s", "5.5s burst for 1s")},
		{name: "large records", rank: rare, ways: written("0.5s large-records for 6s")},
		{name: "a hot key", rank: rare, ways: written("0.5s hot-key for 6s")},
	}},
	{linksDimension, []value{
		{name: "slow links", ways: (*lister).slowLinks},
		{name: "lost responses", ways: (*lister).lostResponses},
		{name: "an output is away", rank: rare, ways: during((*lister).outages)},
	}},
	{refusalsDimension, []value{
		{name: "refused sends", ways: refused("produce")},
		{name: "refused fetches and commits", ways: refused("fetch", "offset-commit", "end-txn")},
		{name: "refused calls", ways: (*lister).refusedCalls},
		{name: "other errors of brokers", rank: rare, ways: during((*lister).kafkaRefusals)},
	}},
	{brokersDimension, []value{
		{name: "a broker restarts", ways: ofBroker("1.03s stop %s for 3s")},
		{name: "a broker is killed", ways: ofBroker("1.03s kill %s for 12s")},
		{name: "the coordinator moves", rank: rare, ways: (*lister).coordinatorMoves},
		{name: "a dependency restarts", rank: rare, ways: (*lister).dependencyRestarts},
	}},
	{"replicas", []value{
		{name: "one replica is killed", ways: written("6.5s kill {A} for 1s")},
		{name: "one replica restarts", ways: written("6.5s stop {A} for 1s", "6.5s stop {B} for 1s")},
		{name: "all replicas restart", ways: func(l *lister) []string { return []string{"6.5s stop " + l.everyReplica() + " for 1s"} }},
		// Other faults leave records that come again, and a correct service may have forgotten them after so long.
		{name: downtimeValue, ways: (*lister).longDowntime, excludes: []string{paceDimension, linksDimension, refusalsDimension, brokersDimension, inputDimension}},
		{name: "all replicas crash", rank: rare, ways: written("6.5s kill {all} for 1s", "6.5s power {all} for 2s")},
		{name: "one replica is killed at a step", rank: rare, ways: func(l *lister) []string { return l.atSteps(faults.Kill, clock.Second) }},
		{name: "one replica is paused", rank: rare, ways: func(l *lister) []string { return l.atSteps(faults.Pause, l.of.beyondSession()) }},
	}},
	{"ending", []value{
		{name: endValue, ways: written("6.5s end-load")},
		{name: "half of the load ends", rank: rare, ways: written("3.5s end-half-load")},
	}},
	// This dimension is advisory, and must be the last one. Its records are those of the family OddInput; see space.situation.
	{inputDimension, []value{{name: oddValue}}},
}

// oddAt puts odd records between the ordinary ones of a burst.
const oddAt = 1010 * clock.Millisecond

func written(ways ...string) func(*lister) []string {
	return func(*lister) []string { return ways }
}

// everyReplica returns the machines of all services that faults may hit.
func (l *lister) everyReplica() string {
	var all []string
	for _, v := range l.Services {
		all = append(all, xslices.Filter(v.Machines, func(m string) bool { return slices.Contains(l.Machines, m) })...)
	}
	return strings.Join(all, ", ")
}

// inputWaits lets records or requests pile up without a restart, which would cost more.
func (l *lister) inputWaits() []string {
	waits := "0s hold fetch from " + l.everyReplica() + " for 6.2s"
	if len(l.of.Reads) == 0 || !slices.Contains(l.of.Requests, "fetch") || !l.combines(waits) {
		waits = "0.9s pause {all} for 5.3s"
	}
	if more := waits + "; 1s burst for 0.06s"; l.combines(more) {
		return []string{more}
	}
	return []string{waits}
}

func (l *lister) slowLinks() []string {
	text := "0s slow " + l.everyReplica() + " | rest by 0.1s for 8s"
	if peers := xslices.Map(l.peers(), func(p Peer) string { return p.Name }); len(peers) > 0 {
		text += "; 0s slow {all} | " + strings.Join(peers, ", ") + " by 0.1s for 8s"
	}
	return []string{text}
}

func (l *lister) lostResponses() []string {
	ways := xslices.Map(l.peers(), func(p Peer) string {
		return fmt.Sprintf("1s clog %[1]s > {A} for 5.4s; 6.35s reset {A} | %[1]s", p.Name)
	})
	if len(l.of.Writes) > 0 || len(ways) == 0 {
		ways = append(ways, "1.04s clog "+strings.Join(l.brokers(), ", ")+" > {A} for 4s; 5s reset {A} | rest")
	}
	return ways
}

// during returns a way for each of some outages.
func during(outages func(*lister) []outage) func(*lister) []string {
	return func(l *lister) []string {
		return xslices.Map(outages(l), func(o outage) string { return o.fault + " for 8s" })
	}
}

// refused returns the way in which brokers refuse those of some classes that a service sends. It hits the other services, too.
func refused(classes ...string) func(*lister) []string {
	return func(l *lister) []string {
		each := xslices.Map(l.classes(classes), func(class string) string {
			return "0s refuse " + class + " from " + l.everyReplica() + " with any for 8s"
		})
		return []string{strings.Join(each, "; ")}
	}
}

func (l *lister) refusedCalls() []string {
	if !l.of.mayWait() {
		return nil
	}
	ways := during((*lister).refusals)(l)
	for _, p := range l.peers() {
		if p.Refuses {
			ways = append(ways, "0s refuse call at "+p.Name+" with 503 for 8s", "0s refuse one-call at "+p.Name+" with 503 for 8s", "0s refuse call-answer at "+p.Name+" with 500 for 3s")
		}
	}
	return ways
}

func ofBroker(format string) func(*lister) []string {
	return func(l *lister) []string {
		return xslices.Map(l.plainBrokers(), func(name string) string { return fmt.Sprintf(format, name) })
	}
}

func (l *lister) coordinatorMoves() []string {
	if l.of.Coordinator == "" {
		return nil
	}
	return []string{"1.03s kill " + l.of.Coordinator + " for 12s", "6.4s stop " + l.of.Coordinator + " for 3s"}
}

func (l *lister) dependencyRestarts() (ways []string) {
	for _, p := range l.peers() {
		if slices.Contains(l.Dependencies, p.Name) {
			ways = append(ways, "1.03s kill "+p.Name+" for 5s", "1.03s stop "+p.Name+" for 3s")
		}
	}
	return ways
}

// longDowntime outlasts a session and the ten minutes after which brokers delete empty groups.
func (l *lister) longDowntime() []string {
	if len(l.of.Reads) == 0 {
		return nil
	}
	return []string{"6.5s stop {all} for 11m"}
}

func (l *lister) atSteps(action faults.Action, d clock.Duration) (ways []string) {
	for _, m := range l.steps() {
		for _, m.When = range []faults.Moment{faults.After, faults.Before} {
			ways = append(ways, fmt.Sprintf("6.3s %s {A} %v for %v", action, m, d))
		}
	}
	return ways
}
