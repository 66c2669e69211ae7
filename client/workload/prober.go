package workload

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
)

// prober logs in as the users that no client of the plan has, with right and wrong passwords, and sends random requests to
// random brokers. The requests have no effect, even if they are allowed. It records nothing: the rules of access are
// checked on the frames.
type prober struct {
	*program
	c    *client.Cluster
	left int // requests of the current user
}

func (w *prober) boot() error { return nil }

func (w *prober) begin() {
	users := w.run.users(false)
	if w.over() || len(users) == 0 {
		return
	}
	if w.left == 0 {
		if err := w.logIn(pick(w.rng, users)); err != nil {
			w.end(err)
			return
		}
	}
	w.left--
	w.c.DoAny(w.request(), func(r *client.Reply) {
		if errors.Is(r.Err, kerr.SaslAuthenticationFailed) {
			w.left = 0
		}
		w.after(w.jittered(w.common.Every), w.begin)
	})
}

// logIn replaces the client by one of another user, with a connection to one broker.
func (w *prober) logIn(u User) (err error) {
	if w.c != nil {
		w.c.Close()
	}
	cfg := client.DefaultConfig()
	w.clientConfig(&cfg)
	cfg.BootstrapServers = []string{pick(w.rng, w.run.Bootstrap)}
	// These versions name topics, so that the prober needs no permission to find their ids.
	cfg.MaxVersions = []client.VersionCap{{Key: kmsg.Produce.Int16(), Max: 12}, {Key: kmsg.Fetch.Int16(), Max: 12}}
	cfg.Login = client.Login{Mechanism: pick(w.rng, []string{client.Plain, client.ScramSHA256, client.ScramSHA256, client.ScramSHA512}), User: u.Name, Password: u.Password}
	if w.rng.Chance(1, 3) {
		cfg.Login.Password = u.otherPassword()
	}
	if w.rng.Chance(1, 5) { // the token may expire soon, or have expired
		cfg.Login.Mechanism, cfg.Login.Password = client.OAuthBearer, client.UnsecuredToken(u.Name, w.h.WallMs()+w.rng.Between(-2000, 10_000))
	}
	w.left = int(w.rng.Between(1, 80))
	w.c, err = client.NewCluster(w.h, cfg)
	return err
}

// request returns a random request.
func (w *prober) request() kmsg.Request {
	topic, group := w.probedTopic(), pick(w.rng, probedGroups)
	switch w.rng.Pick(16) {
	case 0:
		return &kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &topic}}}
	case 1:
		return &kmsg.MetadataRequest{} // all topics
	case 2:
		return &kmsg.ListOffsetsRequest{ReplicaID: -1, Topics: []kmsg.ListOffsetsRequestTopic{{Topic: topic,
			Partitions: []kmsg.ListOffsetsRequestTopicPartition{{Partition: noPartition, CurrentLeaderEpoch: -1, Timestamp: -1}}}}}
	case 3, 4:
		return w.fetch(topic)
	case 5, 6:
		return &kmsg.ProduceRequest{Acks: 1, TimeoutMillis: 1000, Topics: []kmsg.ProduceRequestTopic{{Topic: topic,
			Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: noPartition, Records: make([]byte, w.rng.Between(0, 2000))}}}}}
	case 7:
		return &kmsg.HeartbeatRequest{Group: group, MemberID: "nobody"}
	case 8:
		return &kmsg.DescribeGroupsRequest{Groups: []string{group}}
	case 9:
		return &kmsg.DescribeTransactionsRequest{TransactionalIDs: []string{pick(w.rng, probedTxns)}}
	case 10:
		return &kmsg.DescribeConfigsRequest{Resources: []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, ConfigNames: []string{"retention.ms"}}}}
	case 11:
		return &kmsg.DescribeACLsRequest{ResourceType: kmsg.ACLResourceTypeUser, ResourcePatternType: kmsg.ACLResourcePatternTypeAny,
			Operation: kmsg.ACLOperationAny, PermissionType: kmsg.ACLPermissionTypeAny}
	case 12:
		return &kmsg.CreateTopicsRequest{ValidateOnly: true, TimeoutMillis: 1000, Topics: []kmsg.CreateTopicsRequestTopic{{Topic: topic, NumPartitions: 1, ReplicationFactor: 1}}}
	case 13:
		return &kmsg.CreatePartitionsRequest{ValidateOnly: true, TimeoutMillis: 1000, Topics: []kmsg.CreatePartitionsRequestTopic{{Topic: topic, Count: 100}}}
	case 14:
		return &kmsg.DeleteRecordsRequest{TimeoutMillis: 1000, Topics: []kmsg.DeleteRecordsRequestTopic{{Topic: topic,
			Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Partition: noPartition}}}}}
	}
	return &kmsg.InitProducerIDRequest{ProducerID: -1, ProducerEpoch: -1}
}

// noPartition is a partition that no topic has.
const noPartition = 1 << 30

// fetch returns a request for the first records of a topic.
func (w *prober) fetch(topic string) kmsg.Request {
	req, t, p := kmsg.NewPtrFetchRequest(), kmsg.NewFetchRequestTopic(), kmsg.NewFetchRequestTopicPartition()
	p.PartitionMaxBytes = 2000
	t.Topic, t.Partitions = topic, append(t.Partitions, p)
	req.ReplicaID, req.Topics = -1, append(req.Topics, t)
	return req
}

func (w *prober) finished() bool { return true }

func (w *prober) close(then func()) {
	if w.c != nil {
		w.c.Close()
	}
	then()
}
