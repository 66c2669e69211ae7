package kafka

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
)

// single returns a running cluster of one broker.
func single(t testing.TB, settings ...string) *cluster {
	t.Helper()
	c := newCluster(t, 1, 1, func(cfg *Config) {
		for i := 0; i < len(settings); i += 2 {
			cfg.Settings[settings[i]] = settings[i+1]
		}
	})
	c.up()
	return c
}

func TestAFreshBrokerServesWithinAHundredMilliseconds(t *testing.T) {
	c := newCluster(t, 3, 1, nil)
	c.up()
	if c.Now().Ms() > 100 {
		t.Errorf("serving only after %s", c.Now())
	}
	resp := c.conn(1).call(kmsg.NewPtrMetadataRequest(), 13).(*kmsg.MetadataResponse)
	if len(resp.Brokers) != 3 || resp.ControllerID < 1 {
		t.Errorf("metadata has %d brokers and controller %d", len(resp.Brokers), resp.ControllerID)
	}
}

func TestMetadataCreatesTopicsThatAClientNames(t *testing.T) {
	c := single(t, "num.partitions", "3")
	conn := c.conn(1)
	ask := func(auto bool, version int16, names ...string) *kmsg.MetadataResponse {
		req := kmsg.NewPtrMetadataRequest()
		req.AllowAutoTopicCreation = auto
		req.Topics = []kmsg.MetadataRequestTopic{}
		for _, n := range names {
			req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: kmsg.StringPtr(n)})
		}
		return conn.call(req, version).(*kmsg.MetadataResponse)
	}
	if got := ask(false, 9, "t"); got.Topics[0].ErrorCode != kerr.UnknownTopicOrPartition.Code {
		t.Fatalf("an unknown topic: %+v", got.Topics)
	}
	c.Run(clock.Second)
	if c.broker(1).image.Topic("t") != nil {
		t.Fatal("the topic was created although the client forbade it")
	}
	if got := ask(true, 9, "t"); got.Topics[0].ErrorCode != kerr.UnknownTopicOrPartition.Code {
		t.Fatalf("the answer does not wait for the creation: %+v", got.Topics)
	}
	c.Run(clock.Second)
	got := ask(true, 12, "t")
	topic := got.Topics[0]
	if topic.ErrorCode != 0 || len(topic.Partitions) != 3 || topic.TopicID == [16]byte{} || topic.AuthorizedOperations != -1<<31 {
		t.Fatalf("after the creation: %+v", topic)
	}
	for _, p := range topic.Partitions {
		if p.ErrorCode != 0 || p.Leader != 1 || !slices.Equal(p.Replicas, []int32{1}) || !slices.Equal(p.ISR, []int32{1}) || len(p.OfflineReplicas) != 0 {
			t.Errorf("partition %+v", p)
		}
	}
	if got := ask(true, 9, "no/good").Topics[0].ErrorCode; got != kerr.InvalidTopicException.Code {
		t.Errorf("an illegal name gave code %d", got)
	}
	byID := kmsg.NewPtrMetadataRequest()
	byID.Topics = []kmsg.MetadataRequestTopic{{TopicID: topic.TopicID}, {TopicID: [16]byte{9}}}
	r := conn.call(byID, 12).(*kmsg.MetadataResponse)
	if r.Topics[0].ErrorCode != 0 || *r.Topics[0].Topic != "t" || r.Topics[1].ErrorCode != kerr.UnknownTopicID.Code || r.Topics[1].Topic != nil {
		t.Errorf("by id: %+v", r.Topics)
	}
}

func TestMetadataOfAllTopicsAndOfNone(t *testing.T) {
	c := single(t)
	c.createTopic("t", 1, 1)
	conn := c.conn(1)
	for version := int16(0); version <= 13; version++ {
		all, none := kmsg.NewPtrMetadataRequest(), kmsg.NewPtrMetadataRequest()
		all.Topics, none.Topics = nil, []kmsg.MetadataRequestTopic{}
		wantNone := 0
		if version == 0 {
			all.Topics, wantNone = []kmsg.MetadataRequestTopic{}, 1
		}
		if got := conn.call(all, version).(*kmsg.MetadataResponse); len(got.Topics) != 1 || got.Topics[0].ErrorCode != 0 {
			t.Errorf("v%d: all topics are %+v", version, got.Topics)
		}
		if got := conn.call(none, version).(*kmsg.MetadataResponse); len(got.Topics) != wantNone {
			t.Errorf("v%d: no topics are %+v", version, got.Topics)
		}
	}
}

func TestProduceAndFetchInEveryVersion(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	conn := c.conn(1)
	var want []string
	for version := int16(3); version <= 13; version++ {
		v := fmt.Sprintf("v%d", version)
		acks := int16(-1)
		if version%2 == 0 {
			acks = 1
		}
		resp := conn.call(produceReq("t", id, 0, acks, batch(v, v+"b")), version).(*kmsg.ProduceResponse)
		p := resp.Topics[0].Partitions[0]
		if p.ErrorCode != 0 || p.BaseOffset != int64(len(want)) || p.LogAppendTime != -1 {
			t.Fatalf("produce v%d: %+v", version, p)
		}
		want = append(want, v, v+"b")
	}
	for version := int16(4); version <= 18; version++ {
		resp := conn.call(fetchReq("t", id, 0, 0, 0, 1), version).(*kmsg.FetchResponse)
		p := resp.Topics[0].Partitions[0]
		if p.ErrorCode != 0 || p.HighWatermark != int64(len(want)) || p.LastStableOffset != int64(len(want)) || resp.SessionID != 0 {
			t.Fatalf("fetch v%d: %+v", version, p)
		}
		if diff := cmp.Diff(want, values(t, p.RecordBatches)); diff != "" {
			t.Errorf("fetch v%d:\n%s", version, diff)
		}
		end := conn.call(fetchReq("t", id, 0, int64(len(want)), 0, 1), version).(*kmsg.FetchResponse).Topics[0].Partitions[0]
		if end.ErrorCode != 0 || end.RecordBatches == nil || len(end.RecordBatches) != 0 {
			t.Errorf("fetch v%d at the end: %+v", version, end)
		}
	}
}

func TestProduceErrors(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	conn := c.conn(1)
	good := batch("x")
	bad := slices.Clone(good)
	bad[len(bad)-1] ^= 1
	two := append(slices.Clone(good), good...)
	for _, row := range []struct {
		name    string
		req     *kmsg.ProduceRequest
		version int16
		code    *kerr.Error
	}{
		{"unknown topic", produceReq("none", id, 0, -1, good), 9, kerr.UnknownTopicOrPartition},
		{"unknown partition", produceReq("t", id, 1, -1, good), 9, kerr.UnknownTopicOrPartition},
		{"unknown id", produceReq("", [16]byte{1}, 0, -1, good), 13, kerr.UnknownTopicID},
		{"corrupt batch", produceReq("t", id, 0, -1, bad), 9, kerr.CorruptMessage},
		{"no batch", produceReq("t", id, 0, -1, nil), 9, kerr.InvalidRecord},
		{"two batches", produceReq("t", id, 0, -1, two), 9, kerr.InvalidRecord},
		{"acks 2", produceReq("t", id, 0, 2, good), 9, kerr.InvalidRequiredAcks},
	} {
		resp := conn.call(row.req, row.version).(*kmsg.ProduceResponse)
		if got := resp.Topics[0].Partitions[0]; got.ErrorCode != row.code.Code || got.BaseOffset != -1 {
			t.Errorf("%s: code %d, base %d; want %v", row.name, got.ErrorCode, got.BaseOffset, row.code)
		}
	}
	if got := c.broker(1).parts.list[0].log.End(); got != 0 {
		t.Errorf("%d records were appended", got)
	}
}

func TestAcksZeroGetsNoResponseAndErrorsCloseTheConnection(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	conn := c.conn(1)
	for i := range 3 {
		req := produceReq("t", id, 0, 0, batch(fmt.Sprint(i)))
		req.Version = 9
		conn.send(req)
	}
	resp := conn.call(fetchReq("t", id, 0, 0, 500, 200), 12).(*kmsg.FetchResponse)
	if got := values(t, resp.Topics[0].Partitions[0].RecordBatches); !slices.Equal(got, []string{"0", "1", "2"}) {
		t.Errorf("acks=0 produced %v", got)
	}
	req := produceReq("none", id, 0, 0, batch("x"))
	req.Version = 9
	conn.send(req)
	c.Until("the connection ends", clock.Second, func() bool { return conn.closed != nil })
	if len(conn.frames) > 0 {
		t.Error("acks=0 was answered")
	}
}

func TestAFetchWaitsForDataOrForMaxWait(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	consumer, producer := c.conn(1), c.conn(1)
	start := c.Now()
	resp := consumer.call(fetchReq("t", id, 0, 0, 300, 1), 16).(*kmsg.FetchResponse)
	if len(resp.Topics[0].Partitions[0].RecordBatches) != 0 || c.Now().Sub(start) < 300*clock.Millisecond || c.Now().Sub(start) > 320*clock.Millisecond {
		t.Errorf("an empty poll of 300ms took %s", c.Now().Sub(start))
	}
	poll := fetchReq("t", id, 0, 0, 5000, 1)
	poll.Version = 16
	consumer.send(poll)
	c.Run(100 * clock.Millisecond)
	if c.broker(1).metrics.DelayedFetches != 1 {
		t.Errorf("%d fetches wait", c.broker(1).metrics.DelayedFetches)
	}
	start = c.Now()
	producer.call(produceReq("t", id, 0, 1, batch("x")), 9)
	got := consumer.receive(poll, clock.Second).(*kmsg.FetchResponse)
	if v := values(t, got.Topics[0].Partitions[0].RecordBatches); !slices.Equal(v, []string{"x"}) || c.Now().Sub(start) > 20*clock.Millisecond {
		t.Errorf("woken after %s with %v", c.Now().Sub(start), v)
	}
	// When the connection has broken, its fetch does not wait any longer.
	consumer.send(poll2(id))
	c.Run(50 * clock.Millisecond)
	c.ResetConns(1, 101)
	c.Run(50 * clock.Millisecond)
	if c.broker(1).metrics.DelayedFetches != 0 {
		t.Error("the fetch of a dead connection still waits")
	}
	c.Run(10 * clock.Second)
}

func poll2(id [16]byte) *kmsg.FetchRequest {
	req := fetchReq("t", id, 0, 1, 5000, 1)
	req.Version = 16
	return req
}

func TestFetchLimits(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 2, 1)
	conn := c.conn(1)
	big := strings.Repeat("x", 1000)
	for p := range int32(2) {
		for range 3 {
			conn.call(produceReq("t", id, p, 1, batch(big)), 9)
		}
	}
	both := func(partMax, max int32) (int, int) {
		req := fetchReq("t", id, 0, 0, 0, 1)
		req.MaxBytes = max
		req.Topics[0].Partitions[0].PartitionMaxBytes = partMax
		second := req.Topics[0].Partitions[0]
		second.Partition = 1
		req.Topics[0].Partitions = append(req.Topics[0].Partitions, second)
		resp := conn.call(req, 11).(*kmsg.FetchResponse)
		return len(values(t, resp.Topics[0].Partitions[0].RecordBatches)), len(values(t, resp.Topics[0].Partitions[1].RecordBatches))
	}
	for _, row := range []struct {
		partMax, max int32
		a, b         int
	}{
		{1 << 20, 1 << 20, 3, 3},
		{1, 1 << 20, 1, 0},    // the first partition with data may exceed its limit, the second may not
		{1 << 20, 1, 1, 0},    // the same for the limit of the complete response
		{1500, 1 << 20, 1, 1}, // complete batches within the limit
		{2500, 3500, 2, 1},
	} {
		if a, b := both(row.partMax, row.max); a != row.a || b != row.b {
			t.Errorf("limits %d and %d gave %d and %d records, want %d and %d", row.partMax, row.max, a, b, row.a, row.b)
		}
	}
	over := conn.call(fetchReq("t", id, 0, 99, 0, 1), 11).(*kmsg.FetchResponse)
	if got := over.Topics[0].Partitions[0]; got.ErrorCode != kerr.OffsetOutOfRange.Code || got.HighWatermark != -1 {
		t.Errorf("beyond the end: %+v", got)
	}
	session := fetchReq("t", id, 0, 0, 0, 1)
	session.SessionID, session.SessionEpoch = 7, 3
	if got := conn.call(session, 11).(*kmsg.FetchResponse); got.ErrorCode != kerr.FetchSessionIDNotFound.Code || len(got.Topics) != 0 {
		t.Errorf("a session we never opened: %+v", got)
	}
}

func TestListOffsetsAndEpochs(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	conn := c.conn(1)
	conn.call(produceReq("t", id, 0, 1, batch("a", "b", "c")), 9)
	for _, row := range []struct {
		timestamp int64
		version   int16
		code      int16
		offset    int64
	}{
		{-1, 1, 0, 3}, {-1, 10, 0, 3}, {-2, 5, 0, 0}, {0, 7, 0, 0}, {1 << 60, 7, 0, -1},
		{-3, 6, kerr.UnsupportedVersion.Code, -1}, {-3, 7, 0, 0}, {-4, 8, 0, 0}, {-5, 9, 0, -1}, {-6, 10, kerr.UnsupportedVersion.Code, -1}, {-6, 11, 0, -1},
	} {
		req := kmsg.NewPtrListOffsetsRequest()
		rt := kmsg.NewListOffsetsRequestTopic()
		rt.Topic = "t"
		rp := kmsg.NewListOffsetsRequestTopicPartition()
		rp.Timestamp = row.timestamp
		rt.Partitions = append(rt.Partitions, rp)
		req.Topics = append(req.Topics, rt)
		got := conn.call(req, row.version).(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0]
		if got.ErrorCode != row.code || got.Offset != row.offset {
			t.Errorf("query %d in v%d: code %d, offset %d; want %d, %d", row.timestamp, row.version, got.ErrorCode, got.Offset, row.code, row.offset)
		}
		req.Topics[0].Partitions[0].CurrentLeaderEpoch = 1
		got = conn.call(req, 11).(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0]
		if got.ErrorCode != kerr.UnknownLeaderEpoch.Code {
			t.Errorf("query %d in a future leader epoch: code %d", row.timestamp, got.ErrorCode)
		}
	}
	req := kmsg.NewPtrOffsetForLeaderEpochRequest()
	et := kmsg.NewOffsetForLeaderEpochRequestTopic()
	et.Topic = "t"
	for _, part := range []int32{0, 5} {
		ep := kmsg.NewOffsetForLeaderEpochRequestTopicPartition()
		ep.Partition, ep.CurrentLeaderEpoch = part, -1
		et.Partitions = append(et.Partitions, ep)
	}
	req.Topics = append(req.Topics, et)
	got := conn.call(req, 4).(*kmsg.OffsetForLeaderEpochResponse).Topics[0].Partitions
	if got[0].ErrorCode != 0 || got[0].EndOffset != 3 || got[0].LeaderEpoch != 0 || got[1].ErrorCode != kerr.UnknownTopicOrPartition.Code {
		t.Errorf("epoch ends: %+v", got)
	}
}

func TestProducerIDsAreDistinctAndDuplicatesGetTheSameOffset(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	conn := c.conn(1)
	seen := map[int64]bool{}
	var pid int64
	for version := int16(0); version <= 5; version++ {
		resp := conn.call(kmsg.NewPtrInitProducerIDRequest(), version).(*kmsg.InitProducerIDResponse)
		if resp.ErrorCode != 0 || resp.ProducerID < 0 || resp.ProducerEpoch != 0 || seen[resp.ProducerID] {
			t.Fatalf("v%d: %+v", version, resp)
		}
		pid = resp.ProducerID
		seen[pid] = true
	}
	for range 2 {
		got := conn.call(produceReq("t", id, 0, -1, producerBatch(pid, 0, 0, "once")), 9).(*kmsg.ProduceResponse).Topics[0].Partitions[0]
		if got.ErrorCode != 0 || got.BaseOffset != 0 {
			t.Errorf("got %+v", got)
		}
	}
	if end := c.broker(1).parts.list[0].log.End(); end != 1 {
		t.Errorf("the duplicate was appended: log ends at %d", end)
	}
	txn := kmsg.NewPtrInitProducerIDRequest()
	txn.TransactionalID, txn.TransactionTimeoutMillis = kmsg.StringPtr("x"), 60_000
	if got := conn.call(txn, 4).(*kmsg.InitProducerIDResponse); got.ErrorCode != kerr.NotCoordinator.Code {
		t.Errorf("a transactional id without a coordinator: %+v", got)
	}
}

func TestApiVersionsAdvertiseWhatIsServed(t *testing.T) {
	c := single(t)
	for version := int16(0); version <= 4; version++ {
		req := kmsg.NewPtrApiVersionsRequest()
		req.ClientSoftwareName, req.ClientSoftwareVersion = "test", "1.0"
		resp := c.conn(1).call(req, version).(*kmsg.ApiVersionsResponse)
		if resp.ErrorCode != 0 || len(resp.ApiKeys) != len(c.broker(1).clientAPIs) {
			t.Fatalf("v%d: %+v", version, resp)
		}
		for _, k := range resp.ApiKeys {
			a := c.broker(1).lookupAPI(k.ApiKey, clientListener)
			if a == nil || k.MaxVersion != a.max || k.MinVersion > a.min {
				t.Errorf("v%d advertises %+v", version, k)
			}
			if k.ApiKey == 0 && k.MinVersion != 0 || k.ApiKey == 17 && k.MinVersion != 0 {
				t.Errorf("librdkafka needs version 0 of key %d advertised", k.ApiKey)
			}
		}
		if version >= 3 && (len(resp.FinalizedFeatures) == 0 || len(resp.SupportedFeatures) == 0) {
			t.Errorf("v%d: no features", version)
		}
		for _, f := range resp.SupportedFeatures {
			if version < 4 && f.MinVersion == 0 {
				t.Errorf("v%d shows a feature with minimum 0: %+v", version, f)
			}
		}
	}
	bad := kmsg.NewPtrApiVersionsRequest()
	bad.ClientSoftwareName = "no spaces"
	if got := c.conn(1).call(bad, 3).(*kmsg.ApiVersionsResponse); got.ErrorCode != kerr.InvalidRequest.Code {
		t.Errorf("a bad client name: %+v", got)
	}
	// An unknown newer version gets a response of version 0 (KIP-511).
	conn := c.conn(1)
	conn.sendRaw([]byte{0, 18, 0, 99, 0, 0, 0, 7, 0xff, 0xff})
	c.Until("answer", clock.Second, func() bool { return len(conn.frames) > 0 })
	want := []byte{0, 0, 0, 7, 0, 35, 0, 0, 0, 1, 0, 18, 0, 0, 0, 5}
	if diff := cmp.Diff(want, conn.frames[0]); diff != "" {
		t.Errorf("answer to a version from the future:\n%s", diff)
	}
}

func TestInvalidFramesCloseTheConnection(t *testing.T) {
	c := single(t)
	for name, frame := range map[string][]byte{
		"empty":                 {},
		"short":                 {0, 3, 0},
		"unknown key":           {1, 0, 0, 0, 0, 0, 0, 1, 0xff, 0xff},
		"not on this listener":  {0, 62, 0, 0, 0, 0, 0, 1, 0xff, 0xff},
		"groups are not served": {0, 11, 0, 0, 0, 0, 0, 1, 0xff, 0xff},
		"version too low":       {0, 0, 0, 2, 0, 0, 0, 1, 0xff, 0xff},
		"version too high":      {0, 3, 0, 99, 0, 0, 0, 1, 0xff, 0xff},
		"body too short":        {0, 3, 0, 1, 0, 0, 0, 1, 0xff, 0xff, 0, 0, 0, 9},
	} {
		conn := c.conn(1)
		conn.sendRaw(frame)
		c.Until(name, clock.Second, func() bool { return conn.closed != nil })
		if len(conn.frames) > 0 {
			t.Errorf("%s was answered", name)
		}
	}
	if c.broker(1).metrics.Connections > 3 {
		t.Errorf("%d connections are still counted", c.broker(1).metrics.Connections)
	}
	if got := c.Buffers(); got > 8 {
		t.Errorf("%d buffers were not given back", got)
	}
}

func TestSaslOnAPlaintextListener(t *testing.T) {
	c := single(t)
	for version := int16(0); version <= 1; version++ {
		req := kmsg.NewPtrSASLHandshakeRequest()
		req.Mechanism = "PLAIN"
		if got := c.conn(1).call(req, version).(*kmsg.SASLHandshakeResponse); got.ErrorCode != kerr.IllegalSaslState.Code {
			t.Errorf("v%d: %+v", version, got)
		}
	}
	if got := c.conn(1).call(kmsg.NewPtrSASLAuthenticateRequest(), 2).(*kmsg.SASLAuthenticateResponse); got.ErrorCode != kerr.IllegalSaslState.Code {
		t.Errorf("%+v", got)
	}
}

func TestAKilledBrokerRegistersWithoutAPreviousEpoch(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	c.conn(1).call(produceReq("t", id, 0, -1, batch("a")), 9)
	c.Kill(1)
	c.Start(1)
	c.up()
	if got := c.broker(1).lifecycle.previous; got != -1 {
		t.Errorf("previous epoch is %d", got)
	}
	c.Until("leads again", 10*clock.Second, func() bool { return c.broker(1).parts.list[0].part.HW() == 1 })
}

func TestADirectoryOfAnotherTopicIDIsDeletedAndNeverReused(t *testing.T) {
	c := single(t)
	old := c.createTopic("t", 1, 1)
	c.conn(1).call(produceReq("t", old, 0, -1, batch("old")), 9)
	deleteTopic(c, "t")
	c.Run(clock.Second)
	for _, dir := range c.files(1, 0) {
		if strings.HasPrefix(dir, "t-0") {
			t.Errorf("directory %s outlived its topic", dir)
		}
	}
	id := c.createTopic("t", 1, 1)
	if id == old {
		t.Fatal("the same id twice")
	}
	c.Kill(1)
	// A crash during a deletion may leave a directory with the old id.
	c.Volume(1, 0).WriteFile("t-0/"+partitionMetaFile, encodePartitionMeta(old))
	c.Start(1)
	c.up()
	got := c.conn(1).call(fetchReq("t", id, 0, 0, 0, 1), 13).(*kmsg.FetchResponse).Topics[0].Partitions[0]
	if got.ErrorCode != 0 || got.HighWatermark != 0 {
		t.Errorf("the new topic has %+v", got)
	}
	if meta := c.file(1, 0, "t-0/"+partitionMetaFile); string(meta) != string(encodePartitionMeta(id)) {
		t.Error("the directory does not carry the new id")
	}
}

func deleteTopic(c *cluster, name string) {
	c.t.Helper()
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.TimeoutMillis = 5000
	dt := kmsg.NewDeleteTopicsRequestTopic()
	dt.Topic = &name
	req.Topics = append(req.Topics, dt)
	resp := c.conn(1).call(req, 6).(*kmsg.DeleteTopicsResponse)
	if code := resp.Topics[0].ErrorCode; code != 0 {
		c.t.Fatalf("deletion of %s: code %d", name, code)
	}
}

func TestAVolumeOfAnotherNodeEndsTheNode(t *testing.T) {
	c := single(t)
	c.Kill(1)
	c.Volume(1, 0).WriteFile(metaPropertiesFile, metaProperties{nodeID: 2, clusterID: "AAAAAAAAAAAAAAAAAAAAAQ", directoryID: [16]byte{1}}.encode())
	c.Start(1)
	if err := c.AwaitExit(1, clock.Second); err == nil || !strings.Contains(err.Error(), "belongs to node 2") {
		t.Errorf("exit: %v", err)
	}
}

func TestABadConfigurationEndsTheNode(t *testing.T) {
	c := newCluster(t, 1, 1, func(cfg *Config) { *cfg = Config{NodeID: 1} })
	if c.AwaitExit(1, clock.Second) == nil {
		t.Fatal("booted without a cluster id")
	}
}

func TestAFailureOfTheOnlyVolumeEndsTheNode(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	c.refuse(1, func(op *engine.DiskOp) error {
		if op.Kind == engine.OpAppend {
			return engine.ErrIO
		}
		return nil
	})
	conn := c.conn(1)
	req := produceReq("t", id, 0, -1, batch("x"))
	req.Version = 9
	conn.send(req)
	if err := c.AwaitExit(1, 5*clock.Second); err == nil {
		t.Error("a clean exit after a failed append")
	}
}

func TestEveryBufferIsReleased(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1)
	c.Run(clock.Second)
	before := c.Buffers()
	conn := c.conn(1)
	for range 20 {
		conn.call(produceReq("t", id, 0, -1, batch("x")), 9)
		conn.call(produceReq("none", id, 0, 1, batch("x")), 9)
		conn.call(fetchReq("t", id, 0, 0, 0, 1), 12)
		conn.call(fetchReq("none", id, 0, 0, 0, 1), 12)
		conn.call(kmsg.NewPtrMetadataRequest(), 12)
	}
	silent := produceReq("t", id, 0, 0, batch("x"))
	silent.Version = 9
	conn.send(silent)
	poll := fetchReq("t", id, 0, 99, 5000, 1)
	poll.Topics[0].Partitions[0].FetchOffset = 21
	poll.Version = 12
	conn.send(poll)
	c.Run(100 * clock.Millisecond)
	c.client.h.Close(conn.id)
	c.Run(6 * clock.Second) // the broker notices it after the poll
	if got := c.Buffers(); got != before {
		t.Errorf("%d buffers are out, %d were", got, before)
	}
}

func TestAFetchDoesNotWaitForBytesThatItCannotRead(t *testing.T) {
	c := single(t)
	id := c.createTopic("t", 1, 1, "internal.segment.bytes", "2500")
	conn := c.conn(1)
	for range 4 { // two in each segment
		conn.call(produceReq("t", id, 0, 1, batch(strings.Repeat("x", 1000))), 9)
	}
	for _, row := range []struct {
		name              string
		offset            int64
		minBytes, partMax int32
		waits             bool
	}{
		{"in an older segment", 1, 1500, 1 << 20, false},
		{"in an older segment, with a limit below the minimum", 1, 1500, 1400, false},
		{"in the active segment", 3, 1500, 1 << 20, true},
		{"the next batch does not fit", 2, 1500, 1600, false},
		{"the limit is below the minimum", 2, 1500, 1400, true},
	} {
		req, start := fetchReq("t", id, 0, row.offset, 300, row.minBytes), c.Now()
		req.Topics[0].Partitions[0].PartitionMaxBytes = row.partMax
		got := values(t, conn.call(req, 16).(*kmsg.FetchResponse).Topics[0].Partitions[0].RecordBatches)
		if took := c.Now().Sub(start); len(got) != 1 || took >= 300*clock.Millisecond != row.waits {
			t.Errorf("%s: %d records after %s", row.name, len(got), took)
		}
	}
}
