package kafka

import (
	"math"
	"reflect"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/ondemand"
	"trial/engine/kafka/sasl"
)

// The values of the fields in generated requests.
var (
	fuzzNumbers = []int64{0, 1, 2, 3, 4, 5, 7, 8, -1, -2, 1000, 4096, math.MaxInt8, math.MaxInt64, math.MinInt64, math.MaxInt64 - 1000}
	fuzzFloats  = []float64{1, 1024, 0, -1, 0.5, 1e-300, 1e18, math.MaxFloat64, math.Inf(1), math.NaN()}
	fuzzTexts   = []string{"t", "g", "", "*", "alice", "User:alice", "User:*", "User", "kafka-cluster", "1", "test", "t.*", "\xff\x00", strings.Repeat("n", 300),
		"user", "client-id", "ip", "10.0.0.1", "::1", "producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate",
		"connection_creation_rate", "__consumer_offsets", "consumer", "max.connections", "listener.name.plaintext.ssl.keystore.location"}
)

// choices turns the input of a fuzzer into values. After its end each choice is the first one.
type choices struct {
	input []byte
	topic [16]byte
}

func (c *choices) below(n int) (i int) {
	if len(c.input) > 0 {
		i, c.input = int(c.input[0])%n, c.input[1:]
	}
	return i
}

func choose[T any](c *choices, list ...T) T { return list[c.below(len(list))] }

// fill chooses the value of a part of a request.
func (c *choices) fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for field, f := range v.Fields() {
			if field.IsExported() && field.Name != "Version" && field.Name != "UnknownTags" {
				c.fill(f)
			}
		}
	case reflect.Pointer:
		if c.below(4) < 3 {
			v.Set(reflect.New(v.Type().Elem()))
			c.fill(v.Elem())
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			v.SetBytes(choose(c, batch("x"), nil, []byte{}, []byte("s"), make([]byte, 32), make([]byte, 64)))
		} else if n := choose(c, 1, 2, 0, -1); n >= 0 {
			v.Set(reflect.MakeSlice(v.Type(), n, n))
			for i := range n {
				c.fill(v.Index(i))
			}
		}
	case reflect.Array:
		v.Set(reflect.ValueOf(choose(c, c.topic, [16]byte{}, [16]byte{7})))
	case reflect.String:
		v.SetString(choose(c, fuzzTexts...))
	case reflect.Bool:
		v.SetBool(choose(c, false, true))
	case reflect.Float64:
		v.SetFloat(choose(c, fuzzFloats...))
	case reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		largest := int64(math.MaxInt64) >> (64 - v.Type().Bits())
		v.SetInt(min(max(choose(c, fuzzNumbers...), -largest-1), largest))
	}
}

func (c *choices) request(b *Broker, key int16) kmsg.Request {
	a, req := b.lookupAPI(key, clientListener), kmsg.RequestForKey(key)
	req.SetVersion(a.max - int16(c.below(int(a.max-a.min+1))))
	c.fill(reflect.ValueOf(req).Elem())
	return req
}

func (c *choices) rule(key int16) *ondemand.Rule {
	return &ondemand.Rule{API: key, Topic: choose(c, "", "t"), Partitions: choose(c, nil, []int32{0}), Group: choose(c, "", "g"),
		Error: choose[int16](c, 6, 7, 0, 70, 90), Delay: choose(c, 0, clock.Second), Throttle: choose(c, 0, clock.Second), Turns: ondemand.NewTurns(c.below(3), 0, 0)}
}

// FuzzRequests sends requests with a valid form and odd values to a broker with ACLs, quotas, delegation tokens and
// rules on demand. Few inputs of FuzzBrokerFrame get past the decoder. The broker must not end, and it must be able to
// read its own logs after a restart.
func FuzzRequests(f *testing.F) {
	apis := DisturbedAPIs()
	for i := range byte(len(apis)) {
		f.Add([]byte{i, 0})
		f.Add([]byte{i, 3, 1, 0, 0, 0, 0, 0, 0, 0, i, 0, 0, 2, 2, 2, 2})
	}
	f.Fuzz(func(t *testing.T, input []byte) {
		c := secured(t, 1, "delegation.token.secret.key", "k", "offsets.topic.replication.factor", "1", "offsets.topic.num.partitions", "1",
			"transaction.state.log.replication.factor", "1", "transaction.state.log.min.isr", "1", "transaction.state.log.num.partitions", "1")
		create := &kmsg.CreateTopicsRequest{TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{{Topic: "t", NumPartitions: 2, ReplicationFactor: 1}}}
		in := &choices{input, c.login(t, "n1:9092", "admin", "a").call(create, 7).(*kmsg.CreateTopicsResponse).Topics[0].TopicID}
		var rules []*ondemand.Rule
		for n := 0; len(in.input) > 0 && n < 12; n++ {
			switch key, step := choose(in, apis...), in.below(6); step {
			case 0, 1, 2:
				c.sendAs([]string{"admin\x00a", "alice\x00in wonderland", "admin\x00a"}[step], in.request(c.broker(1), key), 1+step/2)
			case 3:
				if x := in.rule(key); x.Lacks() == "" {
					rules = append(rules, x)
					c.disturb(rules...)
				}
			case 4:
				rules = nil
				c.disturb()
			case 5:
				c.Run(2 * clock.Second)
			}
		}
		if ended, err := c.Ended(1); ended {
			t.Fatalf("the broker ended: %v", err)
		}
		c.Kill(1)
		c.Start(1)
		c.Run(0)
		c.Until("the broker has read the metadata log", 20*clock.Second, func() bool { return c.broker(1).node != nil && c.broker(1).node.Loaded() })
	})
}

// sendAs sends a request several times on a new connection. It expects no response, because quotas may close the connection.
func (c *cluster) sendAs(credential string, req kmsg.Request, times int) {
	conn := c.client.dial("n1:9092")
	conn.send(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: sasl.Plain})
	conn.send(&kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: []byte("\x00" + credential)})
	for range times {
		conn.send(req)
	}
	c.Run(50 * clock.Millisecond)
}
