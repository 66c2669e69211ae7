package kafka

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// What Apache Kafka 4.3.0 advertises on a listener for clients and on one for controllers.
// Tools guess the version of a broker from it.
const (
	kafkaBrokerAPIs = "0:0-13 1:4-18 2:1-11 3:0-13 8:2-10 9:1-10 10:0-6 11:0-9 12:0-4 13:0-5 14:0-5 15:0-6 16:0-5 17:0-1 18:0-4 " +
		"19:2-7 20:1-6 21:0-2 22:0-5 23:2-4 24:0-5 25:0-4 26:0-5 27:1-2 28:0-5 29:1-3 30:1-3 31:1-3 32:1-4 33:0-2 34:1-2 35:1-5 " +
		"36:0-2 37:0-3 38:1-3 39:1-2 40:1-2 41:1-3 42:0-2 43:0-2 44:0-1 45:0-1 46:0-0 47:0-0 48:0-1 49:0-1 50:0-0 51:0-0 55:0-2 " +
		"57:0-2 60:0-2 61:0-0 64:0-0 65:0-0 66:0-2 68:0-1 69:0-1 74:0-1 75:0-0 76:1-1 77:1-1 78:1-2 79:1-2 80:0-1 81:0-0 83:0-0 " +
		"84:0-0 85:0-1 86:0-0 87:0-1 88:0-0 89:0-0 90:0-1 91:0-0 92:0-0"
	kafkaControllerAPIs = "1:4-18 17:0-1 18:0-4 19:2-7 20:1-6 29:1-3 30:1-3 31:1-3 32:1-4 33:0-2 36:0-2 37:0-3 38:1-3 39:1-2 40:1-2 " +
		"41:1-3 43:0-2 44:0-1 45:0-1 46:0-0 49:0-1 50:0-0 51:0-0 52:0-2 53:0-1 54:0-1 55:0-2 56:2-3 57:0-2 58:0-0 59:0-1 60:0-2 " +
		"62:0-4 63:0-2 64:0-0 67:0-0 70:0-0 73:0-0 80:0-1 81:0-0 82:0-0"
)

// since43 turns these lists into those of Apache Kafka 4.4.0.
var since43 = strings.NewReplacer("18:0-4", "18:0-5", "28:0-5", "28:0-6", "42:0-2", "42:0-3", "88:0-0 89:0-0", "88:0-1 89:0-1",
	"92:0-0", "92:0-0 93:0-0 94:0-0", "82:0-0", "82:0-0 94:0-0")

func TestAPIsAreAdvertisedAsKafkaDoes(t *testing.T) {
	for _, row := range []struct{ release, addr, want string }{
		{Release43, "n1:9092", kafkaBrokerAPIs},
		{Release43, "n1:9093", kafkaControllerAPIs},
		{"", "n1:9092", since43.Replace(kafkaBrokerAPIs)},
		{"", "n1:9093", since43.Replace(kafkaControllerAPIs)},
	} {
		c := newCluster(t, 1, 1, func(cfg *Config) { cfg.Release = row.release })
		c.up()
		var got []string
		for _, k := range c.client.dial(row.addr).call(kmsg.NewPtrApiVersionsRequest(), 2).(*kmsg.ApiVersionsResponse).ApiKeys {
			got = append(got, fmt.Sprintf("%d:%d-%d", k.ApiKey, k.MinVersion, k.MaxVersion))
		}
		want := strings.Fields(row.want)
		slices.Sort(want)
		slices.Sort(got)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s:\n%s", row.addr, diff)
		}
	}
}

// Every advertised version of every API gets a response, or ends the connection as in Kafka.
// The broker continues to run.
func TestEveryAdvertisedVersionIsServed(t *testing.T) {
	c := single(t)
	for _, addr := range []string{"n1:9092", "n1:9093"} {
		for _, k := range c.client.dial(addr).call(kmsg.NewPtrApiVersionsRequest(), 2).(*kmsg.ApiVersionsResponse).ApiKeys {
			for v := k.MinVersion; v <= k.MaxVersion; v++ {
				if k.ApiKey == 0 && v < 3 { // advertised for librdkafka only
					continue
				}
				req := kmsg.RequestForKey(k.ApiKey)
				req.SetVersion(v)
				if p, ok := req.(*kmsg.ProduceRequest); ok {
					p.Acks = 1 // with acks=0 there is no response
				}
				conn := c.client.dial(addr)
				conn.send(req)
				c.Until(fmt.Sprintf("an answer to %s v%d on %s", kmsg.NameForKey(k.ApiKey), v, addr), 40e9, func() bool {
					return len(conn.frames) > 0 || conn.closed != nil
				})
			}
		}
	}
	if ended, err := c.Ended(1); ended {
		t.Fatalf("the broker ended: %v", err)
	}
}
