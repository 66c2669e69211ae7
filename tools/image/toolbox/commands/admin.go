package commands

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// adminLimit is the time limit of a command, including the wait for a broker that is starting.
const adminLimit = 30 * time.Second

// adminFlags are the options of a command that connects to a broker.
type adminFlags struct {
	flagSet
	servers *[]string
}

func newAdminFlags(name string) adminFlags {
	f := newFlags(name)
	return adminFlags{f, f.StringSliceP("bootstrap-server", "b", nil, "address of a PLAINTEXT listener")}
}

// connect waits until a broker responds, and calls use.
func (f adminFlags) connect(use func(context.Context, *kadm.Client) error) error {
	if len(*f.servers) == 0 {
		return errors.New("--bootstrap-server is missing")
	}
	var seeds []string
	for _, s := range *f.servers {
		seeds = append(seeds, strings.TrimPrefix(s, "PLAINTEXT://"))
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(seeds...))
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), adminLimit)
	defer cancel()
	for err := client.Ping(ctx); err != nil; err = client.Ping(ctx) {
		select {
		case <-ctx.Done():
			return fmt.Errorf("no response from a PLAINTEXT listener at %s: %w", strings.Join(seeds, ","), err)
		case <-time.After(100 * time.Millisecond):
		}
	}
	return use(ctx, kadm.NewClient(client))
}

// apiVersions is kafka-broker-api-versions.
func apiVersions(args []string) error {
	f := newAdminFlags("kafka-broker-api-versions")
	if err := f.parse(args); err != nil {
		return err
	}
	return f.connect(func(ctx context.Context, admin *kadm.Client) error {
		brokers, err := admin.ListBrokers(ctx)
		if err != nil {
			return err
		}
		versions, err := admin.ApiVersions(ctx)
		if err != nil {
			return err
		}
		for _, b := range brokers {
			v := versions[b.NodeID]
			fmt.Printf("%s:%d (id: %d) -> ", b.Host, b.Port, b.NodeID)
			if v.Err != nil || v.Raw() == nil { // as in Kafka, this is not a failure of the command
				fmt.Println("ERROR:", v.Err)
				continue
			}
			fmt.Println("(")
			v.EachKeySorted(func(key, oldest, newest int16) {
				fmt.Printf("\t%s(%d): %d to %d\n", kmsg.NameForKey(key), key, oldest, newest)
			})
			fmt.Println(")")
		}
		return nil
	})
}

// cluster is kafka-cluster cluster-id.
func cluster(args []string) error {
	f := newAdminFlags("kafka-cluster")
	if err := f.parse(args); err != nil {
		return err
	}
	if f.NArg() != 1 || f.Arg(0) != "cluster-id" {
		return errors.New("this kafka-cluster has only the command cluster-id")
	}
	return f.connect(func(ctx context.Context, admin *kadm.Client) error {
		m, err := admin.BrokerMetadata(ctx)
		if err == nil {
			fmt.Println("Cluster ID:", m.Cluster)
		}
		return err
	})
}

// topics is kafka-topics with --list and --create.
func topics(args []string) error {
	f := newAdminFlags("kafka-topics")
	list, create := f.Bool("list", false, "print the topics"), f.Bool("create", false, "create a topic")
	topic := f.String("topic", "", "name of the new topic")
	partitions, replicas := f.Int32("partitions", -1, "number of partitions"), f.Int16("replication-factor", -1, "number of replicas")
	pairs := f.StringArray("config", nil, "config of the topic, as in cleanup.policy=compact")
	mayExist := f.Bool("if-not-exists", false, "succeed if the topic exists")
	if err := f.parse(args); err != nil {
		return err
	}
	if *list == *create || *create != (*topic != "") {
		return errors.New("write --list, or --create --topic NAME")
	}
	set := map[string]*string{}
	for _, pair := range *pairs {
		name, value, ok := strings.Cut(pair, "=")
		if !ok {
			return fmt.Errorf("--config %s: write name=value", pair)
		}
		set[name] = &value
	}
	return f.connect(func(ctx context.Context, admin *kadm.Client) error {
		if *list {
			all, err := admin.ListTopicsWithInternal(ctx)
			for _, name := range all.Names() {
				fmt.Println(name)
			}
			return err
		}
		r, err := admin.CreateTopic(ctx, *partitions, *replicas, set, *topic)
		switch {
		case *mayExist && errors.Is(err, kerr.TopicAlreadyExists):
			return nil
		case err != nil:
			return fmt.Errorf("%w %s", err, r.ErrMessage)
		}
		fmt.Printf("Created topic %s.\n", *topic)
		return nil
	})
}

var scramPassword = regexp.MustCompile(`SCRAM-SHA-(256|512)=\[password=([^\]]+)\],?`)

// configs is kafka-configs for the passwords of users.
func configs(args []string) error {
	f := newAdminFlags("kafka-configs")
	alter, kind, user := f.Bool("alter", false, "required"), f.String("entity-type", "", "must be users"), f.String("entity-name", "", "name of the user")
	added := f.String("add-config", "", "passwords, as in SCRAM-SHA-512=[password=secret]")
	zooKeeper := f.String("zookeeper", "", "connect to the inter-broker listener of this container")
	if err := f.parse(args); err != nil {
		return err
	}
	if !*alter || *kind != "users" || *user == "" || *added == "" || scramPassword.ReplaceAllString(*added, "") != "" {
		return errors.New("this kafka-configs only sets passwords: --alter --entity-type users --entity-name NAME --add-config 'SCRAM-SHA-512=[password=secret]'")
	}
	if *zooKeeper != "" {
		own := regexp.MustCompile(`(?:^|,)\s*` + regexp.QuoteMeta(os.Getenv("KAFKA_INTER_BROKER_LISTENER_NAME")) + `://[^,]*:(\d+)`)
		if m := own.FindStringSubmatch(os.Getenv("KAFKA_LISTENERS")); m != nil {
			*f.servers = []string{"localhost:" + m[1]}
		}
	}
	return f.connect(func(ctx context.Context, admin *kadm.Client) error {
		for _, m := range scramPassword.FindAllStringSubmatch(*added, -1) { // a request may name a user only once
			mechanism := map[string]kadm.ScramMechanism{"256": kadm.ScramSha256, "512": kadm.ScramSha512}[m[1]]
			r, err := admin.AlterUserSCRAMs(ctx, nil, []kadm.UpsertSCRAM{{User: *user, Mechanism: mechanism, Iterations: 4096, Password: m[2]}})
			if err = errors.Join(err, r.Error()); err != nil {
				return err
			}
		}
		fmt.Printf("Completed updating config for user %s.\n", *user)
		return nil
	})
}
