package internal_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"trial/sim/linux/supervisor"
	"trial/try/internal/world"
)

// written is a connection that keeps what it gets.
type written struct {
	supervisor.Conn
	strings.Builder
	closed bool
}

func (w *written) Write(b []byte) { w.Builder.Write(b) }

func (w *written) Close(bool) { w.closed = true }

func TestTheEndpointAnswersRequestsInPiecesAndInARow(t *testing.T) {
	var bodies []string
	conn := &written{}
	c := &world.ServerConn{Conn: conn, Handle: func(_ string, _ *http.Request, body []byte, reply func(http.Handler)) {
		bodies = append(bodies, string(body))
		reply(http.NotFoundHandler())
	}}
	for _, b := range []byte("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\nab") {
		c.Data([]byte{b})
	}
	c.Data([]byte("POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nc\r\n0\r\n\r\nGET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"))
	if !slices.Equal(bodies, []string{"ab", "c", ""}) || strings.Count(conn.String(), "HTTP/1.1 404") != 3 || !conn.closed {
		t.Errorf("%q, closed: %v\n%s", bodies, conn.closed, conn.String())
	}
}

func TestARequestOfTheLoadHasOneResult(t *testing.T) {
	for text, want := range map[string][2]int{ // the status before and after the end of the connection
		"HTTP/1.1 201 Created\r\nContent-Length: 2\r\n\r\nok": {201, 201},
		"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nok":      {-1, 200},
		"HTTP/1.0 503 Busy\r\n\r\n":                           {-1, 503},
		"HTTP/1.1 20":                                         {-1, 0},
	} {
		status, results := -1, 0
		c := &world.ClientConn{Conn: &written{}, Done: func(resp world.Response, _ error) { status, results = resp.Status, results+1 }}
		c.Data([]byte(text))
		before := status
		c.EOF()
		if [2]int{before, status} != want || results != 1 {
			t.Errorf("%q: %d, then %d; %d results", text, before, status, results)
		}
	}
}
