package service

import (
	"fmt"
	"strings"

	"trial/clock"
	"trial/faults"
)

// permissions withdraws those that the service uses. It may exit until they are back. Most clients give up a consumer without its
// permissions and leave the rest to an operator, so only the rows for writing are required. The likely rows hit one replica,
// because restarts cost much CPU time.
func (l *lister) permissions() {
	if len(l.of.Writes) > 0 {
		if !l.of.mayWait() {
			l.advise(rare, Limits, "it may not write for a minute", "0s deny write to {A} for 60s")
		} else {
			l.require(first.at(writesDenied), Refusals, "it may not write for a minute", "0s deny write to {A} for 60s")
			l.require(rare, Refusals, "no replica may write for a minute", "0s deny write to {all} for 60s")
		}
	}
	if len(l.of.Writes) > 1 { // a correct service may send the record to another topic
		for _, topic := range l.of.Writes {
			l.advise(rare, Limits, "it may not write to "+topic, "0s deny write of %s to {A} for 60s", topic)
		}
	}
	if len(l.of.Reads) > 0 {
		brief := "0s deny read to {A} for 2s" // some clients repeat a denied fetch without a pause
		if len(l.of.Groups) > 0 {
			brief += "; 4s deny group to {A} for 6s"
			l.advise(rare, Limits, "no replica may use its group for a minute", "0s deny group to {all} for 60s")
		}
		l.advise(likely, Limits, "it may not consume for some seconds", "%s", brief)
		l.advise(rare, Limits, "no replica may read for a minute", "0s deny read to {all} for 60s")
	}
	if l.of.LogsIn { // open connections would stay
		l.advise(likely, Limits, "its password is wrong for a minute", "0s deny login to {A} for 60s; 0.1s reset {A} | rest")
		l.advise(rare, Limits, "a start with a wrong password", "0s deny login to {all} for 60s; 0s stop {A} for 1s")
	}
}

// MostBacklog limits the bytes of the backlog for a service with a memory limit, because a run keeps them about ten times. That
// fills 256 MB, and the default heap of a JVM with four times as much.
const MostBacklog = 272 << 20

// memory gives one replica more than fits into its memory, while it cannot get rid of it. The description does not say that records
// can be so large, so the rows are advisory.
func (l *lister) memory() {
	limit := l.of.MemoryLimit
	if limit == 0 || limit > 4*MostBacklog || len(l.of.Reads) == 0 {
		return
	}
	burst := clock.Ms(min(limit+limit/16, MostBacklog) / LargeSize * 1000 / BurstRate)
	backlog := fmt.Sprintf("5s large-records for %[1]v; 5s burst for %[1]v", burst)
	if others := l.of.Machines[1:]; len(others) > 0 { // the first one gets their partitions
		backlog = "0s stop " + strings.Join(others, ", ") + " for 30s; " + backlog
	}
	first, stalls := l.of.Machines[0], ""
	if l.of.has(faults.SendRequest) {
		stalls = "; 5s hold produce from " + first + " for 20s"
	}
	for _, p := range l.peers() {
		stalls += "; 5s clog " + p.Name + " > " + first + " for 20s"
	}
	fills := limit <= MostBacklog || l.of.Library == javaLibrary
	l.advise(rankIf(fills), Limits, "a backlog beyond its memory while its outputs stall", "%s%s", backlog, stalls)
	l.advise(rare, Limits, "a backlog beyond its memory after downtime", "%s; 0s stop %s for 12s", backlog, first)
}
