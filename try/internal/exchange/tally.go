package exchange

import (
	"net/http"
	"time"
)

// Counts has numbers of requests or records by their result.
type Counts struct {
	Accepted int
	Rejected int // with a status of 4xx, which a test may expect
	Doubtful int // with a status of 5xx, or without a response
}

func (c *Counts) add(q Request) {
	switch {
	case q.Accepted():
		c.Accepted++
	case q.Status/100 == http.StatusBadRequest/100:
		c.Rejected++
	default:
		c.Doubtful++
	}
}

// Tally is what one execution of a client has done.
type Tally struct {
	Writes, Reads Counts
	// Opaque counts the connections with another protocol, such as TLS or gRPC. Broken counts those that were refused, and
	// opaque ones that were reset.
	Opaque, Broken int
	// Printed counts the acknowledgements that the client has reported itself.
	Printed int
	// Failed says that the client has exited with an error.
	Failed bool
}

// Add counts a connection. It returns its requests, and the times at which it may have written.
func (t *Tally) Add(c *Conn) (requests []Request, writes []time.Duration) {
	requests, plain := c.requests()
	for _, q := range requests {
		if q.Reads() {
			t.Reads.add(q)
		} else {
			t.Writes.add(q)
			writes = append(writes, q.At)
		}
	}
	if !plain && len(c.marks) > 0 {
		t.Opaque++
		writes = append(writes, c.marks[0].at)
	}
	if c.broken && (!plain || len(requests) == 0) {
		t.Broken++
	}
	return requests, writes
}

// onlyReads reports whether the work of a client is in requests such as GET /send?text=a, or cannot be seen at all.
func (t Tally) onlyReads() bool { return t.Writes == Counts{} && t.Opaque == 0 }

// Worked reports whether anything was accepted.
func (t Tally) Worked() bool {
	return t.Writes.Accepted+t.Printed > 0 || !t.Failed && (t.Opaque > 0 || t.onlyReads() && t.Reads.Accepted > 0)
}

// Complete reports whether all writes were accepted as those of an execution without faults were. A failure of the client
// counts only where its traffic does not show the results.
func (t Tally) Complete(calm Tally) bool {
	trusted := !t.Failed && t.Broken <= calm.Broken || t.Printed > 0
	switch {
	case t.Writes != calm.Writes || t.Printed != calm.Printed:
		return false
	case calm.onlyReads():
		return trusted && t.Reads == calm.Reads
	case t.Opaque+calm.Opaque > 0:
		return trusted && t.Opaque > 0
	}
	return true
}

// Untroubled replaces Complete for a client whose number of writes varies: it has met no more errors than without faults.
func (t Tally) Untroubled(calm Tally) bool {
	return !t.Failed && t.Worked() && t.Broken <= calm.Broken && t.Writes.Rejected <= calm.Writes.Rejected &&
		t.Writes.Doubtful+t.Reads.Doubtful <= calm.Writes.Doubtful+calm.Reads.Doubtful
}

// Harmless reports whether no write has left the client.
func (t Tally) Harmless(calm Tally) bool {
	return t.onlyReads() && t.Printed == 0 && (!calm.onlyReads() || t.Reads == Counts{})
}
