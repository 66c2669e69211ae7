package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/internal/must"
	"trial/sim/cluster/plan"
)

// Family is a group of situations.
type Family string

// The families.
const (
	Ends              = Family(catalog.Ends)
	PeerFails         = Family(catalog.PeerFails)
	Refusals          = Family(catalog.Refusals)
	Pairs      Family = "pairs"
	Sequences  Family = "sequences"
	Load       Family = "load"
	Operations Family = "operations"
	Dense      Family = "dense" // see dimensions
	OddInput   Family = "odd-input"
	Time              = Family(catalog.Time)
	Limits     Family = "limits"  // of memory and of permissions
	Lasting    Family = "lasting" // a broker or a replica stays away
	Shapes     Family = "shapes"  // it selects the situations of the other families that have their own numbers
)

// Families has all families.
var Families = []Family{Ends, PeerFails, Refusals, Pairs, Sequences, Load, Operations, Time, Releases, Probes, Limits, Dense, OddInput, Lasting, Shapes}

// Situation is one round that a service should survive.
type Situation struct {
	Family Family
	Name   string
	Round  Round
	// Size has the events that give its run the wide cluster, or is nil; see Faults.
	Size Round
	// Service is the one that it was listed for, or "". Fault and Step are those of a single fault at a step.
	Service, Fault, Step string
	// Advisory says that a failure is only a warning, unless it is a silent loss or the user requires the family.
	Advisory bool
	// Further says that it is from Search.Next. The coverage has such a situation only if it fails.
	Further bool
	// Provokes is the id of a known problem that every user of a library meets here, or "". That failure is only a note.
	Provokes    string
	rank        rank
	aimed       bool // at a reaction or a handler
	quick       bool
	lateInQuick bool         // the quick list of version 1 was too short for it
	paced       bool         // its faults follow a slow service
	lateShape   bool         // before version 3, same-result kept it out of the short list
	ofCluster   bool         // it is written for a cluster
	wasWide     bool         // version 2 ran it in the wide cluster
	usualSize   bool         // it never runs in the wide cluster
	forWide     bool         // it is written for the wide cluster
	ingredients []Ingredient // of a dense round
}

// Situations lists what the services of a map can meet, the likeliest first. The seed only chooses the times and the replicas.
// A second try has other times and other replicas, and waits longer for moments.
func (s *Setting) Situations(m *Map, seed uint64, secondTry bool) []Situation {
	l := &lister{Setting: s, Map: m, Stream: engine.NewStream(seed, "service/situations"), seed: seed, secondTry: secondTry, parsed: parsedRows{}}
	l.addRows()
	s.markQuick(m, l.list, l.parsed)
	sortByLevel(l.list)
	bound(l.list)
	sortByLevel(l.list)
	s.putHeadFirst(l.list)
	return l.list
}

func (l *lister) addRows() {
	for i := range l.Services {
		l.of = &l.Services[i]
		if slices.Contains(l.Machines, l.of.Machines[0]) {
			for _, rows := range serviceRows {
				rows(l)
			}
		}
	}
	l.of = nil
	for _, rows := range sharedRows {
		rows(l)
	}
}

// mostLikely limits the short list for many services and peers.
const mostLikely = 150

// bound takes situations out of the short list: always the last one of the service and family that has most. It spares the quick
// list. The coverage counts the others as not tried.
func bound(list []Situation) {
	type share struct {
		service string
		family  Family
	}
	short := list[:xslices.Count(list, Situation.Likely)]
	for range len(short) - mostLikely {
		counts, last, most := map[share]int{}, 0, 0
		for _, x := range short {
			if x.quick {
				counts[share{x.Service, x.Family}]++
			}
		}
		for i, x := range short {
			if !x.Likely() || x.quick {
				continue
			}
			key := share{x.Service, x.Family}
			counts[key]++
			if counts[key] >= most {
				last, most = i, counts[key]
			}
		}
		if most > 1 {
			short[last].rank = rare
		}
	}
}

// lister fills in the rows of the table.
type lister struct {
	*Setting
	*Map
	*engine.Stream
	of        *Service // nil in sharedRows
	list      []Situation
	seed      uint64
	secondTry bool
	forQuick  bool // it lists only the likely, required rows
	parsed    parsedRows
}

// require adds a situation that every correct service survives, if its faults are allowed. In them {A} and {B} stand for two replicas
// of the service, {others} for all but {A}, and {all} for all. Times count from a moment within the load.
func (l *lister) require(r rank, family Family, name, format string, args ...any) {
	l.addAs(Situation{Family: family, Name: name, rank: r}, fmt.Sprintf(format, args...))
}

// advise is require for a situation that a correct service need not survive.
func (l *lister) advise(r rank, family Family, name, format string, args ...any) {
	l.addAs(Situation{Family: family, Name: name, rank: r, Advisory: true}, fmt.Sprintf(format, args...))
}

// vary adds a required situation, which keeps the usual cluster size. It adds nothing if the round has no faults.
func (l *lister) vary(r rank, family Family, name string, round ...string) {
	l.addAs(Situation{Family: family, Name: name, rank: r, usualSize: true}, strings.Join(round, "; "))
}

// outlast adds a required situation whose one fault lasts until the service gives up its work, and at least as long as a timeout that
// it may have.
func (l *lister) outlast(r rank, family Family, name, fault string, least clock.Duration) {
	until := untilGivenUp("{A}")
	if !strings.HasPrefix(fault, string(faults.Refuse)) { // {A} is the first target
		until.Of = ""
	}
	l.require(r, family, name, "0s %s for %v until %v", fault, least, until)
}

// longWait is longer than the usual intervals of commits and flushes. That of Kafka Connect is a minute.
const longWait = 65 * clock.Second

// requireAt adds a single fault at a step. In its format %v stands for the moment.
func (l *lister) requireAt(r rank, family Family, fault string, step faults.RequestFault, format string) {
	l.addAs(Situation{Family: family, Name: fmt.Sprint(fault, " ", step), Fault: fault, Step: step.String(), rank: r}, "0s "+fmt.Sprintf(format, step))
}

func (l *lister) addAs(x Situation, text string) {
	if l.forQuick && (x.Advisory || !x.Likely()) {
		return
	}
	own := engine.NewStream(l.seed, "service/situations/"+x.Name) // a new row changes no other one
	replica, from := own.Pick(1<<20), clock.Ms(own.Between(500, 1900))
	if l.secondTry {
		replica, from = replica+1, clock.Ms(own.Between(900, 1000)) // just before the next batch of the load
	}
	if l.of != nil {
		x.Service, x.Name = l.of.Name, l.of.Name+": "+x.Name
	}
	round := l.parsed.get(l.of.withMachines(text, replica))
	if !round.StartsEmpty() { // its faults must meet the very first records
		round = round.Shifted(from)
	}
	for i := range round {
		f := &round[i]
		if l.secondTry && f.Request.When != "" {
			f.Request.Within = max(f.Request.Within, longWait)
		}
	}
	known := slices.ContainsFunc(l.list, func(s Situation) bool { return s.Name == x.Name })
	if len(round) > 0 && !known && !slices.ContainsFunc(round, func(f faults.Fault) bool { return !l.allows(f) }) {
		x.Round = l.of.Paced(round)
		if l.isCostlyForCluster(x) {
			x.rank = rare
		}
		x.lateShape = l.Compares && x.hasShape()
		x.paced = l.of != nil && l.of.Pace != Pace{} && x.Round.String() != round.String()
		if !l.forQuick || x.Likely() {
			l.list = append(l.list, x)
		}
	}
}

// roundOf reads the faults of a row, in which {A} is a given replica. It returns nil if the service has too few. s is nil for shared rows.
func (s *Service) roundOf(text string, replica int) Round {
	return parseRow(s.withMachines(text, replica))
}

func (s *Service) withMachines(text string, replica int) string {
	if s == nil {
		return text
	}
	machines, n := s.Machines, len(s.Machines)
	if n == 1 && strings.Contains(text, "{B}") {
		return ""
	}
	others := slices.Delete(slices.Clone(machines), replica%n, replica%n+1)
	text = strings.ReplaceAll(text, "{others}", strings.Join(others, ", "))
	text = strings.ReplaceAll(text, "{all}", strings.Join(machines, ", "))
	text = strings.ReplaceAll(text, "{A}", machines[replica%n])
	return strings.ReplaceAll(text, "{B}", machines[(replica+1)%n])
}

func parseRow(text string) Round {
	rounds, err := ParseSchedule(text, func(string, faults.Fault) error { return nil })
	must.Hold(err == nil, "a fault scenario cannot be parsed: %v", err)
	return rounds[0]
}

// parsedRows has rounds by their text, or is nil. The quick list reads the table several times, and parsing takes most of that time.
type parsedRows map[string]Round

func (p parsedRows) get(text string) Round {
	round, has := p[text]
	if !has {
		if round = parseRow(text); p != nil {
			p[text] = round
		}
	}
	return slices.Clone(round)
}

// allows reports whether a fault is of a selected kind, and possible.
func (l *lister) allows(f faults.Fault) bool {
	if l.gap(f).Need != catalog.Nothing || !l.suitsClusters(f) {
		return false
	}
	if IsShape(f) {
		return l.Has(AllFaults) && l.mayShape(f)
	}
	if IsEvent(f) && !OfPlatform(f) {
		return l.Has(AllFaults) && slices.Contains(l.Events, f.Action) && (f.Action != AddReplica || !l.of.Alone)
	}
	return (l.Has(AllFaults) || l.Has(l.KindOf(f))) && (l.Possible == nil || l.Possible(f))
}

// The classes of the fault refuse for the endpoint and for HTTP services.
const (
	EachCall   = "call"        // before its effect
	CallAnswer = "call-answer" // after its effect
	OneCall    = "one-call"    // only the first call and its retries, before the effect
)

// NoResponse, in place of a status, makes the endpoint keep the connection of a call open for ever.
const NoResponse = "no-response"

// CallClasses has these classes.
var CallClasses = []string{EachCall, CallAnswer, OneCall}

// KindOf returns the kind of faults that a fault belongs to. It is AllFaults for one that has no kind of its own.
func (s *Setting) KindOf(f faults.Fault) string {
	switch d := catalog.Of(f.Action); {
	case f.Action == SuddenKill:
		return Crashes
	case IsRollout(f):
		return Deployments
	case f.RefusesClient():
		if r, _ := plan.RefusalOf(f); r.Kind == plan.Denied { // as Deny
			return AllFaults
		}
		return Brokers
	case IsEvent(f) || len(f.Left) == 0 || d.Target == catalog.Permissions || plan.RefusesCalls(f):
		return AllFaults
	case catalog.Of(ForCluster(f).Action).Group == catalog.Network:
		return Network
	case !slices.Contains(slices.Concat(s.Machines, s.Dependencies, s.Spared), f.Left[0].Node):
		return Brokers
	default:
		return string(d.Group)
	}
}

// FamilyOf returns the family that a fault belongs to by itself. So it is never Pairs, Sequences, Lasting or Dense.
func (s *Setting) FamilyOf(f faults.Fault) Family {
	switch family := Family(catalog.Of(ForCluster(f).Action).Family); {
	case ChangesClocks(f) || f.Action == DeleteRecords:
		return Time
	case IsRollout(f):
		return Releases
	case IsShape(f):
		return Shapes
	case f.Action == ShortTCPTimeouts:
		return PeerFails
	case f.Action == WatchLiveness:
		return Probes
	case f.Action == AddPartitions || f.Action == AddTopics || f.Action == AddReplica:
		return Operations
	case slices.Contains(lasting, f.Action) || f.Action == EndLoad || f.Action == EndHalfLoad || f.Action == AbortedRecord:
		return Load
	case IsEvent(f):
		return OddInput
	case family != Ends, f.Action == SuddenKill, len(f.Left) > 0 && slices.Contains(s.Machines, f.Left[0].Node):
		return family
	}
	return PeerFails
}
