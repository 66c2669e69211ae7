package wiretap_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/internal/kafka/wire"
)

func TestAResponseBelongsToTheOldestRequestWithItsCorrelationID(t *testing.T) {
	var p wiretap.Pairs[string, string]
	send := func(conn string, correlation int32, req kmsg.Request, note string) {
		req.SetVersion(3)
		x, err := p.Request(conn, wire.AppendRequest(nil, req, correlation, nil), func(k kmsg.Key) bool { return k == kmsg.Produce })
		if err != nil || (x == nil) != (note == "") {
			t.Fatalf("%s: %v, %v", note, x, err)
		} else if x != nil {
			x.Note = note
		}
	}
	answers := func(conn string, correlation int32, note string, open int) {
		t.Helper()
		got := ""
		if x, _ := p.Response(conn, wire.AppendResponse(nil, correlation, &kmsg.ProduceResponse{Version: 3})); x != nil {
			got = x.Note
		}
		if got != note || p.Open() != open {
			t.Errorf("the response belongs to %q, and %d requests are open; want %q and %d", got, p.Open(), note, open)
		}
	}
	send("a", 9, produce(1, nil), "never answered")
	send("a", 1, produce(0, nil), "acks=0")
	send("a", 1, kmsg.NewPtrMetadataRequest(), "")
	send("a", 1, produce(1, nil), "first")
	send("a", 1, produce(1, nil), "second")
	send("b", 1, produce(1, nil), "closed")
	answers("a", 1, "", 3)
	answers("a", 1, "first", 2)
	answers("a", 9, "", 2)
	answers("a", 1, "second", 1)
	p.Close("b")
	answers("b", 1, "", 0)
}
