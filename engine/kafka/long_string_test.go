package kafka

import (
	"bytes"
	"encoding/binary"
	"math"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/internal/kafka/wire"
)

// Kafka reads and writes no string of more than 32767 bytes, although the compact encoding could hold it.
func TestALongStringClosesTheConnection(t *testing.T) {
	c := single(t)
	longest := strings.Repeat("x", math.MaxInt16)
	frameOf := func(req kmsg.Request) []byte { return wire.AppendRequest(nil, req, 1, nil) }
	lookup := frameOf(&kmsg.FindCoordinatorRequest{Version: 3, CoordinatorKey: longest})
	produce := frameOf(&kmsg.ProduceRequest{Version: 13, TransactionID: &longest, Acks: -1})
	oneMore := func(frame []byte) []byte {
		return bytes.Replace(frame, binary.AppendUvarint(nil, math.MaxInt16+1), append(binary.AppendUvarint(nil, math.MaxInt16+2), 'x'), 1)
	}
	for _, tc := range []struct {
		name   string
		frame  []byte
		closes bool
	}{
		{"the longest key", lookup, false},
		{"a longer key", oneMore(lookup), true},
		{"the longest transactional id", produce, false},
		{"a longer transactional id", oneMore(produce), true},
		{"an error message that quotes the longest name", frameOf(&kmsg.DescribeConfigsRequest{Version: 4,
			Resources: []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: longest}}}), true},
	} {
		conn := c.conn(1)
		conn.sendRaw(tc.frame)
		c.Until(tc.name, 10*clock.Second, func() bool { return conn.closed != nil || len(conn.frames) > 0 })
		if answered := len(conn.frames) > 0; answered == tc.closes {
			t.Errorf("%s: answered is %v", tc.name, answered)
		}
	}
}
