package service

import (
	"regexp"
	"slices"
	"strings"

	"trial/internal/xslices"
)

// quickLength is the number of situations in the quick list.
const quickLength = 10

// head has the names of the situations that find most mistakes for their cost, the best first. The scoreboard of
// internal/dev/scoreboard decides this order. A line that fits no service gives its place to the next one.
var head = xslices.Map([]string{
	`kill after commit`,
	`kill before send`,
	`a rollout`,
	`kill before commit`,
	`PEER is away, and then the replica is killed`,
	`PEER refuses( .*)?, and then the replica is killed`,
	`its records do not arrive, and then the replica is killed`,
	`PEER is killed`,
	`its volume is full`,
	`it may not write for a minute`,
	`PEER responds with 429`,
	`a backlog after downtime`,
	`partitions move away and come back`,
	`a pause beyond the session .*, and the load ends during it`,
	`pause beyond the session before commit`,
	`responses of PEER are lost`,
	`one broker is away for minutes`,
	`retriable errors for its work`,
	`partitions are added`,
	`responses to offset-commit are lost`,
	`kill after call to PEER`,
	`short pause before call .*`,
	`a backlog meets a stalled link to PEER`,
}, func(name string) *regexp.Regexp {
	return regexp.MustCompile("^" + strings.ReplaceAll(name, "PEER", `[^# ]+`) + "$")
})

// Quick reports whether the situation is in the quick list.
func (s Situation) Quick() bool { return s.quick }

// putHeadFirst orders the likely situations of a list, and marks the first required ones as the quick list. Each further situation
// of one line comes some lines later, so that a trial with several services or peers still begins with different faults.
func (s *Setting) putHeadFirst(list []Situation) {
	const repeatDelay = 9 // lines
	short := list[:xslices.Count(list, Situation.Likely)]
	places, repeats := map[string]int{}, make([]int, len(head))
	for _, x := range short {
		name := incidental.ReplaceAllString(strings.TrimPrefix(x.Name, x.Service+": "), "#") // a broker is no PEER
		places[x.Name] = len(head)
		if s.suspends(x.Round) {
			places[x.Name]++
		} else if line := slices.IndexFunc(head, func(r *regexp.Regexp) bool { return r.MatchString(name) }); line >= 0 {
			places[x.Name] = min(line+repeatDelay*repeats[line], len(head))
			repeats[line]++
		}
	}
	slices.SortStableFunc(short, func(a, b Situation) int { return places[a.Name] - places[b.Name] })
	for i, left := 0, quickLength; i < len(short) && left > 0; i++ {
		if !short[i].Advisory {
			short[i].quick = true
			left--
		}
	}
}
