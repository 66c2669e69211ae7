package service

import (
	"cmp"
	"slices"

	"trial/internal/data/xslices"
)

// rank orders situations by how often they show a mistake.
type rank struct {
	level int
	place place
}

// The ranks without a place.
var first, likely, rare = rank{level: 0}, rank{level: 1}, rank{level: 2}

// rankIf returns likely if the condition holds, else rare.
func rankIf(is bool) rank {
	if is {
		return likely
	}
	return rare
}

// Likely reports whether the situation is in the short list.
func (s Situation) Likely() bool { return s.rank.level < rare.level }

// place puts a likely situation at the head of the list. The zero value is no place.
type place int

// These situations run first, ordered by the mistakes that they find for their cost. tools/scoreboard measures that.
const (
	killAfterCommit place = iota + 1
	killBeforeSend
	rollout
	killBeforeCommit
	killWhilePeerIsAway
	killWhilePeerRefuses
	killWhileRecordsAreHeld
	peerKilled
	volumeFull
	writesDenied
	tooManyRequests
	backlogAfterDowntime
	partitionsReturn
	loadEndsInPause
	pauseBeforeCommit
	peerResponsesLost
	brokerAway
	retriableErrors
	partitionsAdded
	commitResponsesLost
	killAfterCall
	shortPauseBeforeCall
	backlogAtStalledPeer
	afterHead
)

// at returns the rank with a place.
func (r rank) at(p place) rank { return rank{r.level, p} }

// atIf gives the rank a place if the condition holds.
func (r rank) atIf(is bool, p place) rank {
	if is {
		return r.at(p)
	}
	return r
}

// sortByLevel keeps the order of the table within each level.
func sortByLevel(list []Situation) {
	slices.SortStableFunc(list, func(a, b Situation) int { return cmp.Compare(a.rank.level, b.rank.level) })
}

// putHeadFirst orders the likely situations of a list, beginning with the quick list. Each further situation with the same place
// comes some places later, so that a trial with several services or peers still begins with different faults.
func (s *Setting) putHeadFirst(list []Situation) {
	const repeatDelay = 9
	short := list[:xslices.Count(list, Situation.Likely)]
	places, repeats := map[string]place{}, map[place]place{}
	for _, x := range short {
		places[x.Name] = afterHead
		if s.suspends(x.Round) {
			places[x.Name]++
		} else if own := x.rank.place; own != 0 {
			places[x.Name] = min(own+repeatDelay*repeats[own], afterHead)
			repeats[own]++
		}
	}
	slices.SortStableFunc(short, func(a, b Situation) int { return cmp.Compare(places[a.Name], places[b.Name]) })
	copy(short, append(xslices.Filter(short, Situation.Quick), xslices.Filter(short, func(x Situation) bool { return !x.quick })...))
}
