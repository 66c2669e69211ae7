package internal_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"trial/try/internal/exchange"
)

const (
	httpPost    = "POST /orders HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}"
	httpGet     = "GET /orders HTTP/1.1\r\nHost: a\r\n\r\n"
	grpcPreface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
)

func chunkedResponse(status string) string {
	return "HTTP/1.1 " + status + " x\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n"
}

// tallyOf has a connection for each request and status. An empty status breaks it.
func tallyOf(failed bool, pairs ...string) exchange.Tally {
	t := exchange.Tally{Failed: failed}
	for pair := range slices.Chunk(pairs, 2) {
		var c exchange.Conn
		c.Sent(0, []byte(pair[0]))
		if pair[1] == "" {
			c.Failed()
		} else {
			c.Received(9, []byte(chunkedResponse(pair[1])))
		}
		t.Add(&c)
	}
	return t
}

func TestRequestsOfOneConnection(t *testing.T) {
	var c exchange.Conn
	for i, part := range []string{httpPost[:9], httpPost[9:], httpGet, httpPost} {
		c.Sent(time.Duration(i), []byte(part))
	}
	c.Received(9, []byte("HTTP/1.1 100 Continue\r\n\r\n"+chunkedResponse("201")+chunkedResponse("404")))
	got, writes := new(exchange.Tally).Add(&c)
	want := []exchange.Request{
		{Method: "POST", Target: "/orders", Body: "{}", Answered: 9, Status: 201},
		{Method: "GET", Target: "/orders", At: 2, Answered: 9, Status: 404},
		{Method: "POST", Target: "/orders", Body: "{}", At: 3},
	}
	if !slices.Equal(got, want) || !slices.Equal(writes, []time.Duration{0, 3}) {
		t.Errorf("got %v with writes at %v", got, writes)
	}
}

func TestResults(t *testing.T) {
	smoke, opaque, reads := tallyOf(false, httpPost, "201", httpPost, "400", httpGet, "200"), tallyOf(false, grpcPreface, "200"), tallyOf(false, httpGet, "200")
	for _, c := range []struct {
		name               string
		calm, got          exchange.Tally
		complete, harmless bool
	}{
		{"an assertion fails", smoke, tallyOf(true, httpPost, "201", httpPost, "400", httpGet, "404", httpGet, ""), true, false},
		{"an error is ignored", smoke, tallyOf(false, httpPost, "503", httpPost, "400", httpGet, "200"), false, false},
		{"a retry may repeat a write", smoke, tallyOf(false, httpPost, "", httpPost, "201", httpPost, "400"), false, false},
		{"a retry after a refusal", smoke, tallyOf(false, "", "", httpPost, "201", httpPost, "400"), true, false},
		{"it ends halfway", smoke, tallyOf(true, httpPost, "201", "", ""), false, false},
		{"all is refused", smoke, tallyOf(false, "", "", httpGet, "404"), false, true},
		{"gRPC succeeds", opaque, opaque, true, false},
		{"gRPC fails", opaque, tallyOf(true, grpcPreface, "200"), false, false},
		{"gRPC is reset", opaque, tallyOf(false, grpcPreface, ""), false, false},
		{"GET is the work", reads, tallyOf(false, httpGet, "500"), false, false},
		{"too long to keep", smoke, tallyOf(false, httpPost+strings.Repeat(" ", 16<<20), "200"), false, false},
	} {
		if c.got.Complete(c.calm) != c.complete || c.got.Harmless(c.calm) != c.harmless {
			t.Errorf("%s: %+v", c.name, c.got)
		}
	}
	if !tallyOf(false, httpPost, "201", httpPost, "201").Untroubled(smoke) || tallyOf(false, httpPost, "201", "", "").Untroubled(smoke) {
		t.Error("only errors trouble a client whose writes vary")
	}
	if tallyOf(false, httpGet, "200", httpPost, "401").Worked() {
		t.Error("a client whose writes are all rejected has worked")
	}
}
