package exchange

import (
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	post = "POST /orders HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}"
	get  = "GET /orders HTTP/1.1\r\nHost: a\r\n\r\n"
	grpc = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
)

func response(status string) string {
	return "HTTP/1.1 " + status + " x\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n"
}

// tally has a connection for each request and status. An empty status breaks it.
func tally(failed bool, pairs ...string) Tally {
	t := Tally{Failed: failed}
	for pair := range slices.Chunk(pairs, 2) {
		var c Conn
		c.Sent(0, []byte(pair[0]))
		if pair[1] == "" {
			c.Failed()
		} else {
			c.Received(9, []byte(response(pair[1])))
		}
		t.Add(&c)
	}
	return t
}

func TestRequestsOfOneConnection(t *testing.T) {
	var c Conn
	for i, part := range []string{post[:9], post[9:], get, post} {
		c.Sent(time.Duration(i), []byte(part))
	}
	c.Received(9, []byte("HTTP/1.1 100 Continue\r\n\r\n"+response("201")+response("404")))
	got, writes := new(Tally).Add(&c)
	want := []Request{{"POST", "/orders", "{}", 0, 9, 201}, {"GET", "/orders", "", 2, 9, 404}, {"POST", "/orders", "{}", 3, 0, 0}}
	if !slices.Equal(got, want) || !slices.Equal(writes, []time.Duration{0, 3}) {
		t.Errorf("got %v with writes at %v", got, writes)
	}
}

func TestResults(t *testing.T) {
	smoke, opaque, reads := tally(false, post, "201", post, "400", get, "200"), tally(false, grpc, "200"), tally(false, get, "200")
	for _, c := range []struct {
		name               string
		calm, got          Tally
		complete, harmless bool
	}{
		{"an assertion fails", smoke, tally(true, post, "201", post, "400", get, "404", get, ""), true, false},
		{"an error is ignored", smoke, tally(false, post, "503", post, "400", get, "200"), false, false},
		{"a retry may repeat a write", smoke, tally(false, post, "", post, "201", post, "400"), false, false},
		{"a retry after a refusal", smoke, tally(false, "", "", post, "201", post, "400"), true, false},
		{"it ends halfway", smoke, tally(true, post, "201", "", ""), false, false},
		{"all is refused", smoke, tally(false, "", "", get, "404"), false, true},
		{"gRPC succeeds", opaque, opaque, true, false},
		{"gRPC fails", opaque, tally(true, grpc, "200"), false, false},
		{"gRPC is reset", opaque, tally(false, grpc, ""), false, false},
		{"GET is the work", reads, tally(false, get, "500"), false, false},
		{"too long to keep", smoke, tally(false, post+strings.Repeat(" ", mostBytes), "200"), false, false},
	} {
		if c.got.Complete(c.calm) != c.complete || c.got.Harmless(c.calm) != c.harmless {
			t.Errorf("%s: %+v", c.name, c.got)
		}
	}
	if !tally(false, post, "201", post, "201").Untroubled(smoke) || tally(false, post, "201", "", "").Untroubled(smoke) {
		t.Error("only errors trouble a client whose writes vary")
	}
	if tally(false, get, "200", post, "401").Worked() {
		t.Error("a client whose writes are all rejected has worked")
	}
}
