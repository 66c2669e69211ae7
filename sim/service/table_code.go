package service

import (
	"fmt"
	"strings"

	"trial/clock"
	"trial/faults"
)

// mostLines limits the lines of one service at which faults aim. The other lines still meet the faults at steps.
const mostLines = 24

// ownLines delays the thread that works on a record. Other threads then meet its unfinished work, also between two statements that
// have no system call. A pause of the whole machine would hide that.
func (l *lister) ownLines() {
	n := min(len(l.of.Lines), mostLines)
	var each []string
	for k := range n {
		m := faults.RequestFault{When: faults.Before, Kind: faults.LineReached, Text: l.of.Lines[k*len(l.of.Lines)/n]}
		each = append(each, fmt.Sprintf("%v stall {A} %v for 0.3s", clock.Ms(int64(400*k)), m))
		isLikely := k == n/3 || k == 2*n/3
		l.require(rankIf(isLikely), Pairs, "one record is slow at "+m.Text+", and then the replica is killed", "0s stall {A} %v for 9s; 7.5s kill {A} for 1s", m)
		l.require(rankIf(k == n/2), Pairs, "one record is slow at "+m.Text+", and then the partitions move", "0s stall {A} %v for 9s; 2s stop {B} for 1s", m)
		l.require(rare, Ends, "kill at "+m.Text, "0s kill {A} %v for 1s", m)
		if k == n/2 && l.of.PollMs > 0 {
			l.require(rare, Ends, "one record is slower than the poll interval", "0s stall {A} %v for %v", m, beyond(clock.Ms(l.of.PollMs)))
		}
	}
	if n > 0 {
		l.require(likely, Ends, "a thread is delayed at each line", "%s", strings.Join(each, "; "))
	}
}

// DelaysLine reports whether a fault delays the thread at a line.
func DelaysLine(f faults.Fault) bool {
	return f.Action == faults.Stall && f.Request.Kind == faults.LineReached
}

// AwaitsLine reports whether a fault begins or ends at a line of the user's code.
func AwaitsLine(f faults.Fault) bool {
	return f.Request.Kind == faults.LineReached || f.Until.Kind == faults.LineReached
}
