package kafka

import (
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/ondemand"
	"trial/internal/kafka/wire"
)

// fillLists gives each list in a request one element.
func fillLists(v reflect.Value) {
	for i := range v.NumField() {
		f := v.Field(i)
		if f.Kind() != reflect.Slice || f.Type().Elem().Kind() == reflect.Uint8 {
			continue
		}
		f.Set(reflect.MakeSlice(f.Type(), 1, 1))
		if f.Index(0).Kind() == reflect.Struct {
			fillLists(f.Index(0))
		}
	}
}

func hasCode(v reflect.Value, code int16) bool {
	switch v.Kind() {
	case reflect.Struct:
		if f := v.FieldByName("ErrorCode"); f.IsValid() && f.Int() == int64(code) {
			return true
		}
		for i := range v.NumField() {
			if hasCode(v.Field(i), code) {
				return true
			}
		}
	case reflect.Slice:
		return v.Len() > 0 && hasCode(v.Index(0), code)
	}
	return false
}

// A client sees the error in each version of each API.
func TestErrorsOnDemandAreInTheResponsesOfAllAPIs(t *testing.T) {
	const code = 42
	without := map[kmsg.Key]int16{kmsg.DescribeLogDirs: 3, kmsg.ElectLeaders: 1} // first versions with a code for the whole response
	for _, key := range DisturbedAPIs() {
		a := *(&Broker{clientAPIs: clientAPIs()}).lookupAPI(key, clientListener)
		if k := kmsg.Key(key); k == kmsg.Metadata || k == kmsg.Fetch { // see failMetadata, delayedFetch.disturb
			continue
		}
		for v := max(a.min, without[kmsg.Key(key)]); v <= a.max; v++ {
			req := kmsg.RequestForKey(a.key)
			fillLists(reflect.ValueOf(req).Elem())
			req.SetVersion(v)
			resp := req.ResponseKind()
			if _, err := wire.ParseResponse(wire.AppendResponse(nil, 1, errorResponse(req, code)), resp); err != nil {
				t.Errorf("%s v%d: %v", ondemand.APIName(a.key), v, err)
			} else if !hasCode(reflect.ValueOf(resp).Elem(), code) {
				t.Errorf("%s v%d: no error in %+v", ondemand.APIName(a.key), v, resp)
			}
		}
	}
}

func (c *cluster) disturb(rules ...*ondemand.Rule) {
	for _, b := range c.brokers {
		b.Disturb(rules)
	}
}

// Only the partition of the rule fails, as often as the rule says.
func TestAProduceRequestFailsOnDemand(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 2, 1)
	conn := c.conn(1)
	c.disturb(&ondemand.Rule{API: int16(kmsg.Produce), Topic: "t", Partitions: []int32{1}, Error: kerr.NotLeaderForPartition.Code, Turns: ondemand.NewTurns(2, 0, 0)})
	for try, want := range []int16{6, 6, 0} {
		req := produceReq("t", id, 1, -1, batch("x"))
		other := req.Topics[0].Partitions[0]
		other.Partition = 0
		req.Topics[0].Partitions = append(req.Topics[0].Partitions, other)
		got := conn.call(req, 13).(*kmsg.ProduceResponse)
		if p := got.Topics[0].Partitions; p[0].ErrorCode != want || p[1].ErrorCode != 0 || want != 0 && p[0].CurrentLeader.LeaderID != 1 {
			t.Errorf("try %d: %+v", try, p)
		}
	}
	if end := c.broker(1).parts.get(id, 1).log.End(); end != 1 {
		t.Errorf("partition 1 has %d records: rejected ones must not be there", end)
	}
	c.disturb(&ondemand.Rule{API: int16(kmsg.Produce), Error: kerr.RequestTimedOut.Code})
	if got := conn.call(produceReq("t", id, 1, -1, batch("x")), 13).(*kmsg.ProduceResponse); got.Topics[0].Partitions[0].ErrorCode != 7 {
		t.Errorf("timeout: %+v", got)
	}
	if end := c.broker(1).parts.get(id, 1).log.End(); end != 2 {
		t.Errorf("partition 1 has %d records: a request that times out has appended its record", end)
	}
	c.disturb(&ondemand.Rule{API: int16(kmsg.Produce), Error: kerr.NotLeaderForPartition.Code})
	conn.send(produceReq("t", id, 1, 0, batch("x")))
	c.Until("an error with acks=0 ends the connection", clock.Second, func() bool { return conn.closed != nil })
}

// A fetch session continues after an error on demand.
func TestAFetchSessionFailsOnDemand(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	conn := c.conn(1)
	conn.call(produceReq("t", id, 0, -1, batch("x")), 13)
	req := fetchReq("t", id, 0, 0, 0, 1)
	req.SessionEpoch = 0
	first := conn.call(req, 18).(*kmsg.FetchResponse)
	c.disturb(&ondemand.Rule{API: int16(kmsg.Fetch), Topic: "t", Error: kerr.OffsetOutOfRange.Code, Delay: clock.Second, Turns: ondemand.NewTurns(1, 0, 0)})
	req.SessionID, req.Topics = first.SessionID, nil
	for epoch, want := range map[int32]int16{1: 1} {
		req.SessionEpoch = epoch
		start := c.client.h.Now()
		got := conn.call(req, 18).(*kmsg.FetchResponse)
		if len(got.Topics) != 1 || got.Topics[0].Partitions[0].ErrorCode != want || c.client.h.Now().Sub(start) < clock.Second {
			t.Errorf("with the rule, after %v: %+v", c.client.h.Now().Sub(start), got)
		}
	}
	req.SessionEpoch = 2
	if got := conn.call(req, 18).(*kmsg.FetchResponse); len(got.Topics) != 1 || got.Topics[0].Partitions[0].ErrorCode != 0 || len(values(t, got.Topics[0].Partitions[0].RecordBatches)) != 1 {
		t.Errorf("after the rule: %+v", got)
	}
}

// The rest of a request is handled, and its response is complete.
func TestPartsOfRequestsFailOnDemand(t *testing.T) {
	c := single(t)
	c.createTopic("a", 2, 1)
	c.createTopic("b", 1, 1)
	conn := c.conn(1)
	req := kmsg.NewPtrListOffsetsRequest()
	for topic, partitions := range map[string][]int32{"a": {0, 1}} {
		in := kmsg.NewListOffsetsRequestTopic()
		in.Topic = topic
		for _, id := range partitions {
			p := kmsg.NewListOffsetsRequestTopicPartition()
			p.Partition, p.Timestamp = id, -1
			in.Partitions = append(in.Partitions, p)
		}
		req.Topics = append(req.Topics, in, in)
		req.Topics[1].Topic = "b"
		req.Topics[1].Partitions = in.Partitions[:1]
	}
	c.disturb(&ondemand.Rule{API: int16(kmsg.ListOffsets), Topic: "a", Partitions: []int32{1}, Error: kerr.LeaderNotAvailable.Code, Throttle: clock.Second})
	got := conn.call(req, 7).(*kmsg.ListOffsetsResponse)
	codes := map[string][]int16{}
	for _, topic := range got.Topics {
		for _, p := range topic.Partitions {
			codes[topic.Topic] = append(codes[topic.Topic], p.ErrorCode)
		}
	}
	if diff := cmp.Diff(map[string][]int16{"a": {0, 5}, "b": {0}}, codes); diff != "" || len(got.Topics) != 2 || got.ThrottleMillis != 1000 {
		t.Errorf("%s%+v", diff, got)
	}

	c.disturb(&ondemand.Rule{API: int16(kmsg.Heartbeat), Group: "g", Error: kerr.RebalanceInProgress.Code, Delay: 2 * clock.Second})
	beat := kmsg.NewPtrHeartbeatRequest()
	for _, x := range []struct {
		group string
		fails bool
		late  clock.Duration
	}{{"g", true, 2 * clock.Second}, {"other", false, 0}} {
		beat.Group = x.group
		start := c.client.h.Now()
		got := conn.call(beat, 4).(*kmsg.HeartbeatResponse).ErrorCode
		if took := c.client.h.Now().Sub(start); (got == kerr.RebalanceInProgress.Code) != x.fails || took < x.late || took > x.late+clock.Second {
			t.Errorf("group %s: code %d after %v", x.group, got, took)
		}
	}
	beat.Group = "g"
	conn.send(beat)
	c.Run(clock.Second)
	c.client.h.Close(conn.id) // before the delayed response
	c.Run(2 * clock.Second)
	if len(conn.frames) > 0 {
		t.Error("a closed connection got a response")
	}
}

// Two rules for one partition give their errors to two requests.
func TestRulesWithErrorsApplyInTurn(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	conn := c.conn(1)
	for key, code := range map[kmsg.Key]func() int16{
		kmsg.Produce: func() int16 {
			return conn.call(produceReq("t", id, 0, -1, batch("x")), 13).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode
		},
		kmsg.Fetch: func() int16 {
			return conn.call(fetchReq("t", id, 0, 0, 0, 1), 18).(*kmsg.FetchResponse).Topics[0].Partitions[0].ErrorCode
		},
		kmsg.Metadata: func() int16 { return c.metadata(1, "t", false).ErrorCode },
	} {
		codes := []int16{kerr.RequestTimedOut.Code, kerr.UnknownTopicOrPartition.Code, kerr.TopicAuthorizationFailed.Code}
		var rules []*ondemand.Rule
		for _, code := range codes {
			rules = append(rules, &ondemand.Rule{API: int16(key), Topic: "t", Error: code, Turns: ondemand.NewTurns(1, 0, 0)})
		}
		c.disturb(rules...)
		if diff := cmp.Diff(append(codes, 0), []int16{code(), code(), code(), code()}); diff != "" {
			t.Errorf("%s: %s", key.Name(), diff)
		}
	}
}

// nameTopics names the topic t in all lists of a request that its version has.
func nameTopics(v reflect.Value, id [16]byte) {
	switch v.Kind() {
	case reflect.Slice:
		for i := range v.Len() {
			nameTopics(v.Index(i), id)
		}
	case reflect.Struct:
		for field, f := range v.Fields() {
			switch field.Name {
			case "Topic":
				if f.Kind() == reflect.Pointer {
					f.Set(reflect.ValueOf(kmsg.StringPtr("t")))
				} else {
					f.SetString("t")
				}
			case "TopicID":
				f.Set(reflect.ValueOf(id))
			case "TopicNames":
				f.Set(reflect.ValueOf([]string{"t"}))
			default:
				nameTopics(f, id)
			}
		}
	}
}

// The error of a rule with a topic arrives in each version of each API that has topics.
func TestRulesWithATopicWorkForAllAPIs(t *testing.T) {
	const code = 42
	c := single(t)
	id := c.createTopic("t", 1, 1)
	for _, key := range DisturbedAPIs() {
		rule, a := &ondemand.Rule{API: key, Topic: "t", Error: code}, c.broker(1).lookupAPI(key, clientListener)
		if k := kmsg.Key(key); rule.Lacks() != "" || k == kmsg.ShareFetch || k == kmsg.ShareAcknowledge { // these need a session
			continue
		}
		c.disturb(rule)
		for v := a.min; v <= a.max && (kmsg.Key(key) != kmsg.AddPartitionsToTxn || v < 4); v++ { // later versions are for brokers
			req := kmsg.RequestForKey(key)
			fillLists(reflect.ValueOf(req).Elem())
			nameTopics(reflect.ValueOf(req).Elem(), id)
			switch req := req.(type) {
			case *kmsg.ProduceRequest:
				req.Acks = 1
			case *kmsg.MetadataRequest:
				req.Topics = nil // all
			}
			if resp := c.conn(1).call(req, v); !hasCode(reflect.ValueOf(resp).Elem(), code) {
				t.Errorf("%s v%d: no error in %+v", ondemand.APIName(key), v, resp)
			}
		}
	}
}

func TestOldClientsAreFencedWithTheOldCode(t *testing.T) {
	c := single(t)
	c.disturb(&ondemand.Rule{API: int16(kmsg.EndTxn), Error: kerr.ProducerFenced.Code})
	for version, want := range map[int16]*kerr.Error{1: kerr.InvalidProducerEpoch, 2: kerr.ProducerFenced} {
		if got := c.conn(1).call(kmsg.NewPtrEndTxnRequest(), version).(*kmsg.EndTxnResponse).ErrorCode; got != want.Code {
			t.Errorf("version %d: code %d, want %v", version, got, want)
		}
	}
}

// An empty topic name made the broker panic: it read the topic id, which ListOffsets does not have.
func TestARuleSkipsATopicWithoutAName(t *testing.T) {
	c := single(t)
	c.disturb(&ondemand.Rule{API: int16(kmsg.ListOffsets), Topic: "t", Error: kerr.LeaderNotAvailable.Code})
	req := &kmsg.ListOffsetsRequest{ReplicaID: -1, Topics: []kmsg.ListOffsetsRequestTopic{{Partitions: make([]kmsg.ListOffsetsRequestTopicPartition, 1)}}}
	if got := c.conn(1).call(req, 7).(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0]; got.ErrorCode != kerr.UnknownTopicOrPartition.Code {
		t.Errorf("%+v", got)
	}
}
