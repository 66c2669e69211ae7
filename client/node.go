package client

import (
	"strconv"

	"trial/clock"
	"trial/engine"
)

// node is a broker, or a bootstrap address whose broker id is not known yet (negative id).
type node struct {
	id       int32
	addr     string
	conn     *conn // nil while there is none
	failures int
	triedAt  clock.Instant // start of the last connection attempt, or end of the last connection
	retryAt  clock.Instant // reconnect back-off
	removed  bool          // no longer in the metadata
	drain    int           // in a producer: index of the queue that the last request ended with
	timer    engine.Timer  // runs the client again at retryAt
}

func address(host string, port int32) string { return host + ":" + strconv.Itoa(int(port)) }

// load returns the number of requests that wait for their turn or for a response.
func (n *node) load() int {
	if n.conn == nil {
		return 0
	}
	return len(n.conn.inFlight) + len(n.conn.waiting)
}

func (n *node) ready(now clock.Instant) bool {
	return n.conn != nil && n.conn.state == connReady && !now.Before(n.conn.throttled)
}
