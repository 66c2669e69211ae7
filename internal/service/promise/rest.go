package promise

import (
	"fmt"
	"time"

	"trial/internal/phrase"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// The promises that a service comes to rest, with their names in Go.
const (
	NoCrashLoop          Kind = "NoCrashLoop"
	NoEndlessRebalancing Kind = "NoEndlessRebalancing"
)

// RestTime is how long a service is watched after the last fault, if it promises to come to rest.
const RestTime = 3 * time.Minute

// Crash is the end of a process that no fault has caused.
type Crash struct {
	At      time.Duration
	Machine string
	Why     string
}

// Without faults, a machine may crash so often, and an id may change its machine so often. A group may rebalance so often, and
// twice more for each machine. The effects of a fault can last until a session or a transaction has timed out.
const mostCrashes, mostFencings, mostRebalances = 5, 6, 10

// CrashLoop describes the first machine that has crashed again and again since the faults ended. It returns nil if none has. name is
// that of the promise.
func CrashLoop(name string, crashes []Crash, since time.Duration) *Failure {
	byMachine := map[string][]Crash{}
	for _, c := range crashes {
		if c.At < since {
			continue
		}
		byMachine[c.Machine] = append(byMachine[c.Machine], c)
		if own := byMachine[c.Machine]; len(own) > mostCrashes {
			var s recordStory
			for i, c := range own {
				s.exited(c)
				s.latest().aside = i > 1
			}
			s.why = endsByItself(own)
			return s.failureOf(c.Machine, Crashing, name, fmt.Sprintf("%s has crashed %d times although there was no fault since %s", c.Machine, len(own), When(since)))
		}
	}
	return nil
}

// endsByItself returns a sentence about the crashes of a machine.
func endsByItself(crashes []Crash) reason {
	last := crashes[len(crashes)-1]
	return reasonf(whyExits, "%s exited %s, last at %s: %s", last.Machine, phrase.Count(len(crashes), "time"), When(last.At), last.Why)
}

// whyRebalancing gives the reason for the rebalances of a group since a time: crashes, or the way in which most members have gone.
func (w *Witness) whyRebalancing(group string, since time.Duration, crashes []Crash) reason {
	crashes = xslices.Filter(crashes, func(c Crash) bool { return c.At >= since })
	if n := len(crashes); n > 1 {
		return endsByItself(xslices.Filter(crashes, func(c Crash) bool { return c.Machine == crashes[n-1].Machine }))
	}
	why, most := reason{}, 2
	for _, x := range [][2]string{{"expired", "their sessions timed out"}, {"late", "they did not join a rebalance in time"}, {"left", "they asked to leave"}} {
		n := xslices.Count(w.events, func(b brokerEvent) bool {
			return b.kind == removed && "group "+b.group == group && b.at >= since && b.why == x[0]
		})
		if n > most {
			why, most = reasonf(whyMembersRemoved, "the group removed %d members, because %s", n, x[1]), n
		}
	}
	return why
}

// EndlessRebalancing describes the first group that has rebalanced again and again since the faults ended, or the first id for
// which machines have fenced each other. It returns nil if there is none. name is that of the promise.
func (w *Witness) EndlessRebalancing(name string, since time.Duration, machines int, crashes []Crash) *Failure {
	return w.endlessChurn(name, w.Tap.Churn(), since, machines, crashes)
}

func (w *Witness) endlessChurn(name string, churn []wiretap.Churn, since time.Duration, machines int, crashes []Crash) *Failure {
	bySubject := map[string][]wiretap.Churn{}
	for _, c := range churn {
		if c.At < since {
			continue
		}
		bySubject[c.Subject] = append(bySubject[c.Subject], c)
		own := bySubject[c.Subject]
		if c.Fencing && len(own) <= mostFencings || !c.Fencing && len(own) <= mostRebalances+2*machines {
			continue
		}
		head, line, kind := "%s has rebalanced %d times", "%s joined a new generation", EvJoined
		s := recordStory{why: w.whyRebalancing(c.Subject, since, crashes)}
		if s.why.code == whyExits {
			s.exited(crashes[len(crashes)-1])
		}
		if c.Fencing {
			s.because(whySharedID, "several instances use this id, but Kafka allows only one at a time")
			head, line, kind = "machines have fenced each other with %s, %d times", "%s took over the id", EvFenced
		}
		for _, c := range own[len(own)-4:] {
			s.tell(c.At, kind.by(c.Machine), line, c.Machine)
		}
		for _, b := range w.events {
			if b.kind == removed && "group "+b.group == c.Subject && b.at >= own[len(own)-4].At && b.at <= c.At {
				s.detail(b.at, EvRemoved.by("").group(b.group).outcome(b.why), "group %s removed the member %s: %s", b.group, b.member, b.why)
			}
		}
		return s.failureOf(c.Machine, Rebalancing, name, fmt.Sprintf(head+", although there was no fault since %s", c.Subject, len(own), When(since)))
	}
	return nil
}
