package serve_test

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/host/serve"
)

// once makes a client fail at its first error.
var once = []kgo.Opt{kgo.RetryTimeout(0), kgo.RequestRetries(0), kgo.UnknownTopicRetries(0)}

// produceAs writes a record with a new client.
func produceAs(t *testing.T, addrs []string, topic string, opts ...kgo.Opt) error {
	t.Helper()
	cl, err := kgo.NewClient(append(append([]kgo.Opt{kgo.SeedBrokers(addrs...), kgo.DisableClientMetrics(), kgo.MetadataMinAge(100 * time.Millisecond)}, once...), opts...)...)
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	if err := cl.Ping(t.Context()); err != nil {
		return err
	}
	return cl.ProduceSync(t.Context(), &kgo.Record{Topic: topic, Value: numbered(nil, 0)}).FirstErr()
}

func scramAs(user, password string) kgo.Opt {
	return kgo.SASL(scram.Auth{User: user, Pass: password}.AsSha256Mechanism())
}

// refusesToStart checks the error of Start.
func refusesToStart(t *testing.T, cfg serve.Config, want string) {
	t.Helper()
	c, err := serve.Start(t.Context(), cfg)
	if err == nil {
		c.KillAll()
	}
	if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("the error is %v, want %q", err, want)
	}
}

// metadata describes what a broker has of topics, users, ACLs and quotas.
func metadata(t *testing.T, c *serve.Cluster, id int32) (text string) {
	t.Helper()
	err := c.Do(id, func(b *kafka.Broker) {
		im := b.Image()
		for _, topic := range im.Topics() {
			led := 0
			for _, p := range topic.Partitions {
				if p.Leader >= 0 {
					led++
				}
			}
			text += fmt.Sprintf("%s:%d:%d%v ", topic.Name, led, len(topic.Partitions[0].Replicas), im.Configs(image.ResourceTopic, topic.Name))
		}
		text += fmt.Sprintf("%d credentials, %d ACLs, %d quotas", len(im.Credentials()), len(im.ACLs()), len(im.ClientQuotas()))
	})
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestEveryBrokerHasTheDeclarationsAtTheStart(t *testing.T) {
	t.Parallel()
	c := serve.StartTest(t, serve.Config{
		Brokers:    3,
		Topics:     []serve.Topic{{Name: "orders", Partitions: 12, Replicas: 3}, {Name: "prices", Configs: map[string]string{"retention.ms": "5000"}}},
		Users:      []serve.User{{Name: "alice", Password: `a"b\c`}, {Name: "bob", Password: "b"}, {Name: "admin", Password: "x"}},
		ACLs:       []string{"allow alice read,write topic ord*"},
		SuperUsers: []string{"admin"},
		Quotas:     []string{"user alice producer_byte_rate=1048576", "user * controller_mutation_rate=0.01"},
	})
	for _, id := range c.IDs() {
		if got, want := metadata(t, c, id), "orders:12:3[] prices:1:1[{retention.ms 5000}] 6 credentials, 2 ACLs, 2 quotas"; got != want {
			t.Errorf("broker %d has %s, want %s", id, got, want)
		}
	}
	for name, login := range map[string]kgo.Opt{
		"PLAIN": as("alice", `a"b\c`), "SCRAM-SHA-256": scramAs("alice", `a"b\c`), "super user": as("admin", "x"),
		"SCRAM-SHA-512": kgo.SASL(scram.Auth{User: "alice", Pass: `a"b\c`}.AsSha512Mechanism()),
	} {
		if err := produceAs(t, c.Addrs(), "orders", login); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := produceAs(t, c.Addrs(), "orders", as("bob", "b")); !errors.Is(err, kerr.TopicAuthorizationFailed) && !errors.Is(err, kerr.ClusterAuthorizationFailed) {
		t.Errorf("without permission: %v", err)
	}
	if serves(t, c.Addrs()[0], as("alice", "b")) || serves(t, c.Addrs()[0]) {
		t.Error("a client without the right password was accepted")
	}
	admin := kadm.NewClient(client(t, c, as("admin", "x")))
	if _, err := admin.CreateTopic(t.Context(), 1, 1, nil, "later"); err != nil {
		t.Errorf("the declared topics have used the quota: %v", err)
	}
}

// A second start changes nothing, adds what is new, and changes nothing after a conflict.
func TestDeclarationsOnExistingData(t *testing.T) {
	t.Parallel()
	cfg := serve.Config{Data: t.TempDir(), Topics: []serve.Topic{{Name: "orders", Partitions: 2}}}
	c := start(t, cfg)
	if err := produceAs(t, c.Addrs(), "orders"); err != nil {
		t.Fatal(err)
	}
	stop(t, c)
	cfg.Topics[0].Configs = map[string]string{"retention.ms": "86400000"}
	cfg.ACLs, cfg.Quotas = []string{"allow alice all topic *"}, []string{"client-id * consumer_byte_rate=1000000"}
	const want = "orders:2:1[{retention.ms 86400000}] 2 credentials, 1 ACLs, 1 quotas"
	for _, password := range []string{"old", "old", "new"} {
		cfg.Users = []serve.User{{Name: "alice", Password: password}}
		c = start(t, cfg)
		if got := metadata(t, c, 1); got != want {
			t.Errorf("the broker has %s, want %s", got, want)
		}
		if err := produceAs(t, c.Addrs(), "orders", scramAs("alice", password)); err != nil {
			t.Errorf("with the %s password: %v", password, err)
		}
		stop(t, c)
	}
	open := map[string]string{"sasl.enabled.mechanisms": "", "authorizer.class.name": ""}
	for text, topic := range map[string]serve.Topic{
		"exists with 2 partitions, not 3":          {Name: "orders", Partitions: 3},
		"exists with retention.ms=86400000, not 1": {Name: "orders", Configs: map[string]string{"retention.ms": "1"}},
	} {
		refusesToStart(t, serve.Config{Data: cfg.Data, Settings: open, Topics: []serve.Topic{{Name: "other"}, topic}}, text)
	}
	if got := metadata(t, start(t, serve.Config{Data: cfg.Data, Settings: open}), 1); got != want {
		t.Errorf("after the conflicts the broker has %s, want %s", got, want)
	}
}

func TestErrorsOfDeclarations(t *testing.T) {
	t.Parallel()
	for want, cfg := range map[string]serve.Config{
		"has 3 replicas, but the number of brokers is 1": {Topics: []serve.Topic{{Name: "t", Replicas: 3}}},
		"topic t is listed twice":                        {Topics: []serve.Topic{{Name: "t"}, {Name: "t", Partitions: 2}}},
		"topic a_b: ":                                    {Topics: []serve.Topic{{Name: "a.b"}, {Name: "a_b"}}},
		"topic t: Unable to replicate":                   {Topics: []serve.Topic{{Name: "t"}}, Settings: map[string]string{"default.replication.factor": "2"}},
		`user "a" is listed twice`:                       {Users: []serve.User{{Name: "a", Password: "hunter2"}, {Name: "a", Password: "b"}}},
		"the nodes have this name":                       {Users: []serve.User{{Name: "trial-node", Password: "hunter2"}}},
		"is no operation":                                {ACLs: []string{"allow alice eat topic t"}},
		"without a semicolon":                            {SuperUsers: []string{"a;User:ANONYMOUS"}},
		"producer_byte_rate is listed twice":             {Quotas: []string{"user a producer_byte_rate=1", "user a producer_byte_rate=2"}},
		"not prepared":                                   {Prepare: func(*serve.Cluster) error { return errors.New("not prepared") }},
		"needs a TLS directory":                          {TLSClients: []string{"a"}},
		"use up to 64 letters":                           {TLS: t.TempDir(), TLSClients: []string{"../a"}},
	} {
		refusesToStart(t, cfg, want)
	}
}

func TestParseTopic(t *testing.T) {
	for text, want := range map[string]serve.Topic{
		"orders":      {Name: "orders"},
		"orders:12":   {Name: "orders", Partitions: 12},
		"orders::3":   {Name: "orders", Replicas: 3},
		"orders:12:3": {Name: "orders", Partitions: 12, Replicas: 3},
		"t:1:cleanup.policy=compact,delete,leader.replication.throttled.replicas=0:1,0:2": {Name: "t", Partitions: 1,
			Configs: map[string]string{"cleanup.policy": "compact,delete", "leader.replication.throttled.replicas": "0:1,0:2"}},
	} {
		if got, err := serve.ParseTopic(text); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", ":1", "a b", "t:0", "t:-1", "t:x", "t:1:1:1", "t:1:40000", "t:99999999999", "t:1:1:nothing=1", "t:retention.ms=x", "t:segment.ms=1,segment.ms=2"} {
		if got, err := serve.ParseTopic(text); err == nil {
			t.Errorf("%q is accepted as %+v", text, got)
		}
	}
}

func FuzzParseTopic(f *testing.F) {
	f.Add("orders:12:3:cleanup.policy=compact,delete,retention.ms=1")
	f.Fuzz(func(t *testing.T, text string) {
		topic, err := serve.ParseTopic(text)
		if err == nil && (topic.Name == "" || !strings.HasPrefix(text, topic.Name) || topic.Partitions < 0 || topic.Replicas < 0) {
			t.Errorf("%q is accepted as %+v", text, topic)
		}
	})
}
