package service

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// A situation names a broker for its role, as in "kill n1" for the coordinator. Another cluster may give that role to another broker.

// Role is a task of a broker.
type Role struct {
	Name        string // such as "the leader of orders-0"
	Coordinates bool   // a group or transactions
}

// Roles has the roles of each broker of a cluster, by its name. A broker without a role has an entry, too.
type Roles map[string][]Role

// StandIn is the broker that gets the faults of a broker of another cluster.
type StandIn struct {
	For, Broker  string
	Lacks, Added []Role // compared with the broker For in its cluster
}

// coordinatorWeight lets one coordinator count more than all leaders: each broker leads partitions, but few are coordinators.
const coordinatorWeight = 1 << 20

// distance is 0 for a broker with the same name and the same roles.
func (s StandIn) distance() (d int) {
	for _, r := range slices.Concat(s.Lacks, s.Added) {
		d += 2
		if r.Coordinates {
			d += coordinatorWeight
		}
	}
	if s.Broker != s.For {
		d++
	}
	return d
}

// LacksCoordinator reports whether another broker has a coordinator of the broker For.
func (s StandIn) LacksCoordinator() bool {
	return slices.ContainsFunc(s.Lacks, func(r Role) bool { return r.Coordinates })
}

// Remark says how the brokers differ. It is "" if they have the same name and the same roles.
func (s StandIn) Remark() string {
	var parts []string
	if len(s.Lacks) > 0 {
		parts = append(parts, "is not "+listRoles(s.Lacks, "or"))
	}
	if len(s.Added) > 0 {
		parts = append(parts, "is also "+listRoles(s.Added, "and"))
	}
	switch differs := strings.Join(parts, ", and "); {
	case s.Broker == s.For && differs == "":
		return ""
	case s.Broker == s.For:
		return fmt.Sprintf("%s has other roles here: it %s", s.For, differs)
	case differs == "":
		return fmt.Sprintf("%s gets the faults of %s, because it has the same roles here", s.Broker, s.For)
	default:
		return fmt.Sprintf("%s gets the faults of %s, because it has the most similar roles here; it %s", s.Broker, s.For, differs)
	}
}

func listRoles(roles []Role, conjunction string) string {
	const most = 4
	names := xslices.Map(roles, func(r Role) string { return r.Name })
	if len(names) > most+1 {
		names = append(names[:most], fmt.Sprint(len(names)-most, " more"))
	}
	return phrase.List(names, conjunction)
}

// faultWord matches a quoted text or a word of a schedule.
var faultWord = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[^\s,;"]+`)

// Recast returns the schedule for a cluster with other roles. Each broker that the faults name is replaced by the most similar one,
// and by a stand-in that was tried before only if no other is left. Roles do not matter to faults that hit all brokers alike.
func (s Schedule) Recast(was, now Roles, tried []StandIn) (Schedule, []StandIn, error) {
	text := s.String()
	named := xslices.Filter(faultWord.FindAllString(text, -1), was.has)
	if len(named) == len(was)*s.listsWithAll(was) {
		return s, nil, nil
	}
	var fresh, stale, chosen []StandIn
	for _, name := range named {
		for _, broker := range slices.Sorted(maps.Keys(now)) {
			c := StandIn{name, broker, missingRoles(was[name], now[broker]), missingRoles(now[broker], was[name])}
			if slices.ContainsFunc(tried, func(x StandIn) bool { return x.For == name && x.Broker == broker }) {
				stale = append(stale, c)
			} else {
				fresh = append(fresh, c)
			}
		}
	}
	slices.SortStableFunc(fresh, func(a, b StandIn) int { return a.distance() - b.distance() })
	for _, c := range append(fresh, stale...) {
		if !slices.ContainsFunc(chosen, func(x StandIn) bool { return x.For == c.For || x.Broker == c.Broker }) {
			chosen = append(chosen, c)
		}
	}
	changed := faultWord.ReplaceAllStringFunc(text, func(word string) string {
		if x := xslices.Find(chosen, func(x *StandIn) bool { return x.For == word }); x != nil {
			return x.Broker
		}
		return word
	})
	if changed == text {
		return s, chosen, nil
	}
	s, err := ParseSchedule(changed, func(string, faults.Fault) error { return nil })
	return s, chosen, err
}

func missingRoles(wanted, present []Role) []Role {
	return xslices.Filter(wanted, func(r Role) bool { return !slices.Contains(present, r) })
}

func (r Roles) has(broker string) bool {
	_, ok := r[broker]
	return ok
}

// listsWithAll returns the number of lists of targets that name each broker.
func (s Schedule) listsWithAll(brokers Roles) (n int) {
	for _, f := range slices.Concat(s...) {
		for _, list := range [][]faults.Target{f.Left, f.Right} {
			if xslices.Count(list, func(t faults.Target) bool { return brokers.has(t.Node) }) == len(brokers) {
				n++
			}
		}
	}
	return n
}
