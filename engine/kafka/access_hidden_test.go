package kafka

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/sasl"
	"trial/engine/kafka/security"
)

// withTopics starts a secured broker with topics of one partition, and returns the connections of admin and alice.
func withTopics(t *testing.T, topics []string, settings ...string) (c *cluster, admin, alice *rawConn) {
	t.Helper()
	c = secured(t, 1, append(settings, "offsets.topic.replication.factor", "1", "offsets.topic.num.partitions", "1")...)
	admin, alice = c.login(t, "n1:9092", "admin", "a"), c.login(t, "n1:9092", "alice", "in wonderland")
	req := &kmsg.CreateTopicsRequest{TimeoutMillis: 5000}
	for _, name := range topics {
		req.Topics = append(req.Topics, kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: 1, ReplicationFactor: 1})
	}
	admin.call(req, 7)
	c.Run(clock.Second)
	return c, admin, alice
}

// A request with ids ignores its names. That must not change when the ids are refused.
func TestARefusedTopicIDDoesNotRevealOtherTopics(t *testing.T) {
	c, _, alice := withTopics(t, []string{"known", "secret"})
	id := c.broker(1).image.Topic("known").ID
	req := &kmsg.MetadataRequest{AllowAutoTopicCreation: true, Topics: []kmsg.MetadataRequestTopic{
		{TopicID: id, Topic: new("x")}, {TopicID: id}, {Topic: new("secret")}, {Topic: new("new")}}}
	got := alice.call(req, 12).(*kmsg.MetadataResponse).Topics
	if len(got) != 1 || got[0].ErrorCode != kerr.TopicAuthorizationFailed.Code || got[0].Topic != nil || got[0].TopicID != id {
		t.Errorf("want one refusal without a name, got %+v", got)
	}
	if c.Run(clock.Second); c.broker(1).image.Topic("new") != nil {
		t.Error("a topic was created without permission")
	}
}

func TestDeletionNeedsPermission(t *testing.T) {
	c, admin, alice := withTopics(t, []string{"seen", "hidden", "unseen", "own"})
	for _, topic := range []string{"seen", "missing", "late"} {
		allow(t, admin, "alice", kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeTopic, topic)
	}
	allow(t, admin, "alice", kmsg.ACLOperationDelete, kmsg.ACLResourceTypeTopic, "own")
	allow(t, admin, "alice", kmsg.ACLOperationDelete, kmsg.ACLResourceTypeTopic, "unseen")
	allow(t, admin, "alice", kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeTopic, "unseen", true)
	c.Run(clock.Second)
	id, refused := func(name string) [16]byte { return c.broker(1).image.Topic(name).ID }, kerr.TopicAuthorizationFailed.Code
	for i, x := range []struct {
		topic kmsg.DeleteTopicsRequestTopic
		code  int16
		named bool
	}{
		{kmsg.DeleteTopicsRequestTopic{Topic: new("seen")}, refused, true},
		{kmsg.DeleteTopicsRequestTopic{Topic: new("missing")}, kerr.UnknownTopicOrPartition.Code, true},
		{kmsg.DeleteTopicsRequestTopic{Topic: new("hidden")}, refused, true},
		{kmsg.DeleteTopicsRequestTopic{Topic: new("hidden-and-missing")}, refused, true},
		{kmsg.DeleteTopicsRequestTopic{Topic: new("unseen")}, refused, true},
		{kmsg.DeleteTopicsRequestTopic{TopicID: id("seen")}, refused, true},
		{kmsg.DeleteTopicsRequestTopic{TopicID: id("hidden")}, refused, false},
		{kmsg.DeleteTopicsRequestTopic{Topic: new("own")}, 0, true},
	} {
		got := alice.call(&kmsg.DeleteTopicsRequest{Topics: []kmsg.DeleteTopicsRequestTopic{x.topic}, TimeoutMillis: 5000}, 6).(*kmsg.DeleteTopicsResponse).Topics
		if len(got) != 1 || got[0].ErrorCode != x.code || got[0].Topic != nil != x.named {
			t.Errorf("case %d: %+v, want code %d", i, got, x.code)
		}
	}

	// The controller has decided to create a topic, but has not committed it.
	create := &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{{Topic: "late", NumPartitions: 1, ReplicationFactor: 1}}}
	remove := &kmsg.DeleteTopicsRequest{Version: 5, TimeoutMillis: 5000, TopicNames: []string{"late"}}
	admin, alice = c.login(t, "n1:9093", "admin", "a"), c.login(t, "n1:9093", "alice", "in wonderland")
	admin.send(create)
	alice.send(remove)
	if got := alice.receive(remove, clock.Second).(*kmsg.DeleteTopicsResponse).Topics[0]; got.ErrorCode == 0 {
		t.Errorf("alice deleted a topic that she may only describe: %+v", got)
	}
}

// A regular expression matches only topics that the member may describe. New permissions count after
// group.consumer.regex.refresh.interval.ms.
func TestARegularExpressionMatchesVisibleTopics(t *testing.T) {
	c, admin, alice := withTopics(t, []string{"t-open", "t-secret"}, "group.consumer.regex.refresh.interval.ms", "30000")
	allow(t, admin, "alice", kmsg.ACLOperationRead, kmsg.ACLResourceTypeGroup, "g")
	allow(t, admin, "alice", kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic, "t-open")
	admin.call(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"}, 3)
	c.Run(2 * clock.Second)
	req := &kmsg.ConsumerGroupHeartbeatRequest{Group: "g", MemberID: "m", RebalanceTimeoutMillis: 60000, SubscribedTopicRegex: new("t-.*"),
		Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{}}
	assignedAfter := func(seconds int) (topics int) {
		for range seconds {
			got := alice.call(req, 1).(*kmsg.ConsumerGroupHeartbeatResponse)
			if got.ErrorCode != 0 {
				t.Fatalf("heartbeat: %+v", got)
			}
			req.MemberEpoch, topics = got.MemberEpoch, len(got.Assignment.Topics)
			c.Run(clock.Second)
		}
		return topics
	}
	if n := assignedAfter(13); n != 1 {
		t.Fatalf("alice has %d topics, and may describe one", n)
	}
	allow(t, admin, "alice", kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic, "t-secret")
	if early, late := assignedAfter(20), assignedAfter(25); early != 1 || late != 2 {
		t.Errorf("alice has %d topics before the refresh and %d after it, want 1 and 2", early, late)
	}
}

// The partitions of a fetch session are checked again, although later requests do not name them.
func TestAFetchSessionLosesItsPermission(t *testing.T) {
	c, admin, alice := withTopics(t, []string{"t"})
	allow(t, admin, "alice", kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic, "t")
	c.Run(clock.Second)
	req := fetchReq("t", [16]byte{}, 0, 0, 0, 0)
	req.SessionEpoch = 0
	first := alice.call(req, 12).(*kmsg.FetchResponse)
	if first.SessionID == 0 || first.Topics[0].Partitions[0].ErrorCode != 0 {
		t.Fatalf("with permission: %+v", first)
	}
	allow(t, admin, "alice", kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic, "t", true)
	admin.call(produceReq("t", [16]byte{}, 0, -1, batch("secret")), 9)
	c.Run(clock.Second)
	req.SessionID, req.SessionEpoch, req.Topics = first.SessionID, 1, nil
	got := alice.call(req, 12).(*kmsg.FetchResponse).Topics
	if len(got) != 1 || got[0].Partitions[0].ErrorCode != kerr.TopicAuthorizationFailed.Code || len(got[0].Partitions[0].RecordBatches) > 0 {
		t.Errorf("without permission: %+v", got)
	}
}

// Version 0 of ElectLeaders has no error code for the whole request.
func TestRefusalsForTheClusterNameThePermission(t *testing.T) {
	_, _, alice := withTopics(t, []string{"t"})
	req := &kmsg.ElectLeadersRequest{TimeoutMillis: 5000, Topics: []kmsg.ElectLeadersRequestTopic{{Topic: "t", Partitions: []int32{0}}}}
	got := alice.call(req, 0).(*kmsg.ElectLeadersResponse).Topics
	if len(got) != 1 || got[0].Partitions[0].ErrorCode != kerr.ClusterAuthorizationFailed.Code || !strings.HasSuffix(*got[0].Partitions[0].ErrorMessage, "needs ALTER permission.") {
		t.Errorf("ElectLeaders: %+v", got)
	}
}

// Only a client with CLUSTER_ACTION may send requests in the name of another one.
func TestAnEnvelopeNeedsPermissionForTheCluster(t *testing.T) {
	c, admin, _ := withTopics(t, []string{"t"})
	alice := c.login(t, "n1:9093", "alice", "in wonderland")
	inner := &kmsg.DeleteTopicsRequest{Version: 5, TimeoutMillis: 5000, TopicNames: []string{"t"}}
	as := func(principal, host string) *kmsg.EnvelopeResponse {
		r := &request{}
		r.subject.Principal, r.subject.Host = principal, host
		return alice.call(r.envelop(inner), 0).(*kmsg.EnvelopeResponse)
	}
	if got := as("User:admin", "10.0.0.1"); got.ErrorCode != kerr.ClusterAuthorizationFailed.Code {
		t.Fatalf("without permission: %+v", got)
	}
	allow(t, admin, "alice", kmsg.ACLOperationClusterAction, kmsg.ACLResourceTypeCluster, "kafka-cluster")
	admin.call(&kmsg.CreateACLsRequest{Creations: []kmsg.CreateACLsRequestCreation{{ResourceType: kmsg.ACLResourceTypeTopic, ResourceName: "t", ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
		Principal: "User:bob", Host: "0:0:0:0:0:0:0:1", Operation: kmsg.ACLOperationDelete, PermissionType: kmsg.ACLPermissionTypeAllow}}}, 3)
	code := func(host string) int16 {
		return openEnvelope(inner, as("User:bob", host)).(*kmsg.DeleteTopicsResponse).Topics[0].ErrorCode
	}
	if other, own := code("::2"), code("::1"); other != kerr.TopicAuthorizationFailed.Code || own != 0 {
		t.Errorf("bob gets code %d from another host, and %d from his own", other, own)
	}
}

// One node needs no super user if everything without an entry is allowed. Several voters need one for their election.
func TestOneNodeStartsWithoutASuperUser(t *testing.T) {
	c := single(t, authorizerClass, standardAuthorizer, allowEveryone, "true")
	c.createTopic("t", 1, 1)
	cfg := c.configOf(1)
	cfg.Voters = append(cfg.Voters, Voter{ID: 2, Addr: "n2:9093"})
	if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), "super.users must contain User:ANONYMOUS") {
		t.Errorf("two voters: %v", err)
	}
	cfg.ControllerLogin = sasl.Login{Mechanism: sasl.ScramSHA256, User: "node", Password: "p"}
	if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), "controllers have no SCRAM credentials") {
		t.Errorf("two voters with SCRAM: %v", err)
	}
}

// fetchSession counts the epochs of a fetch session.
type fetchSession struct{ id, epoch int32 }

func (s *fetchSession) fetch(conn *rawConn, replica int32) *kmsg.FetchResponse {
	req := fetchReq("t", [16]byte{}, 0, 0, 0, 0)
	req.ReplicaID, req.SessionID, req.SessionEpoch = replica, s.id, s.epoch
	resp := conn.call(req, 12).(*kmsg.FetchResponse)
	s.id, s.epoch = resp.SessionID, s.epoch+1
	return resp
}

// A consumer cannot become a follower, which has no quota, with a second session on its connection.
func TestEachFetchSessionOfAFollowerNeedsPermission(t *testing.T) {
	_, admin, alice := withTopics(t, []string{"t"})
	allow(t, admin, "alice", kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic, "t")
	var a, b fetchSession
	a.fetch(alice, -1)
	b.fetch(alice, -1)
	for _, s := range []*fetchSession{&b, &a} {
		if got := s.fetch(alice, 7).Topics; len(got) == 0 || got[0].Partitions[0].ErrorCode != kerr.TopicAuthorizationFailed.Code {
			t.Errorf("session %d: %+v", s.id, got)
		}
	}
}

// The controller checks the permission of the client, and not that of the broker.
func TestAForwardedRequestKeepsItsPrincipal(t *testing.T) {
	users := security.Listener{Mechanisms: []string{sasl.Plain}, Plain: map[string]string{"broker": "b", "alice": "a"}}
	for name, change := range map[string]func(*Config){ // unordered: each is tested by itself
		"a broker without an authorizer": func(cfg *Config) {
			if cfg.NodeID == 2 {
				delete(cfg.Settings, authorizerClass)
			}
		},
		"a broker with a certificate": func(cfg *Config) {
			cfg.ControllerEncrypted, cfg.Certificate = true, func(engine.ConnID) string { return "broker" }
		},
	} {
		c := newCluster(t, 2, 1, func(cfg *Config) {
			cfg.Voters, cfg.ClientSecurity, cfg.ControllerSecurity = cfg.Voters[:1], users, users
			cfg.Login = sasl.Login{Mechanism: sasl.Plain, User: "broker", Password: "b"}
			cfg.ControllerLogin = cfg.Login
			cfg.Settings[authorizerClass], cfg.Settings[superUsers] = standardAuthorizer, "User:broker"
			change(cfg)
		})
		c.up()
		req := &kmsg.CreateTopicsRequest{TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{{Topic: "t", NumPartitions: 1, ReplicationFactor: 1}}}
		if got := c.login(t, "n2:9092", "alice", "a").call(req, 7).(*kmsg.CreateTopicsResponse).Topics[0]; got.ErrorCode != kerr.TopicAuthorizationFailed.Code {
			t.Errorf("%s: code %d", name, got.ErrorCode)
		}
	}
}

func TestRefusalsHaveKafkasOrder(t *testing.T) {
	_, admin, alice := withTopics(t, []string{"t"})
	allow(t, admin, "alice", kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeGroup, "yes")
	allow(t, admin, "alice", kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeTransactionalId, "yes")
	allow(t, admin, "alice", kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic, "yes")
	if got := alice.call(&kmsg.DescribeGroupsRequest{Groups: []string{"yes", "no"}}, 5).(*kmsg.DescribeGroupsResponse).Groups; got[0].Group != "no" {
		t.Errorf("refused groups must be first: %+v", got)
	}
	txns := &kmsg.DescribeTransactionsRequest{TransactionalIDs: []string{"no", "yes"}}
	if got := alice.call(txns, 0).(*kmsg.DescribeTransactionsResponse).TransactionStates; got[0].TransactionalID != "no" || got[1].ErrorCode == got[0].ErrorCode {
		t.Errorf("transactions must be in the order of the request: %+v", got)
	}
	producers := &kmsg.DescribeProducersRequest{Topics: []kmsg.DescribeProducersRequestTopic{{Topic: "no", Partitions: []int32{0}}, {Topic: "yes", Partitions: []int32{0}}}}
	if got := alice.call(producers, 0).(*kmsg.DescribeProducersResponse).Topics; got[0].Topic != "no" || got[1].Partitions[0].ErrorCode != kerr.UnknownTopicOrPartition.Code {
		t.Errorf("topics must be in the order of the request: %+v", got)
	}
	records := producerBatch(5, 0, 0, "x")
	records[22] |= 0x10 // transactional
	if got := alice.call(produceReq("t", [16]byte{}, 0, -1, records), 9).(*kmsg.ProduceResponse).Topics[0].Partitions[0]; got.ErrorCode != kerr.TransactionalIDAuthorizationFailed.Code {
		t.Errorf("the broker must check the transactional id before the topic: code %d", got.ErrorCode)
	}
}

func TestRefusedRequestsOfBrokersAreThrottled(t *testing.T) {
	c, admin, alice := withTopics(t, nil)
	admin.call(&kmsg.AlterClientQuotasRequest{Entries: []kmsg.AlterClientQuotasRequestEntry{quotaOf("user", new("alice"), "request_percentage", 0.1)}}, 1)
	c.Run(clock.Second)
	took := c.took(func() {
		for range 200 {
			alice.call(&kmsg.WriteTxnMarkersRequest{}, 1)
		}
	})
	if took < 5*clock.Second {
		t.Errorf("200 refused requests take %v", took)
	}
}
