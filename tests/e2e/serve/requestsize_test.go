package serve_test

import (
	"encoding/binary"
	"errors"
	"io"
	"net"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// socket.request.max.bytes limits requests but not responses: a follower gets the largest record
// that a broker has accepted.
func TestRequestSizeIsLimitedBySocketRequestMaxBytes(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{Brokers: 2, Settings: map[string]string{"socket.request.max.bytes": "50000"}})
	cl := client(t, c, kgo.DefaultProduceTopic("t"), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerBatchMaxBytes(200_000))
	create(t, cl, "t", 1, 2)
	var records []*kgo.Record
	for range 4 {
		records = append(records, &kgo.Record{Value: make([]byte, 40_000)})
	}
	for _, r := range records { // one record per request, and all in one response
		if err := cl.ProduceSync(t.Context(), r).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	reader := client(t, c, kgo.ConsumeTopics("t"))
	for n := 0; n < len(records); {
		fetches := reader.PollFetches(t.Context())
		if err := fetches.Err(); err != nil {
			t.Fatal(err)
		}
		n += fetches.NumRecords()
	}
	conn, err := net.Dial("tcp", c.Addrs()[0])
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := conn.Write(binary.BigEndian.AppendUint32(nil, 50_001)); err != nil {
		t.Fatal(err)
	}
	if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("a request over the limit: %v, want the end of the connection", err)
	}
}
