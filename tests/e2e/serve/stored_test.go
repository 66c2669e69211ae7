package serve_test

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"trial/host/serve"
	"trial/sim/testkit/servetest"
)

// release is a released commit. Its archives have the data of three brokers, after a shutdown and after kill -9.
// TestWriteStoredData has made them.
type release struct {
	commit    string
	metadata  int16 // the level of metadata.version
	newGroups bool  // it has share groups and streams groups
}

var (
	releases = []release{{"31129fc", 30, false}, {"33ed1049", 33, true}, {"93358fcc", 33, true}, {"76cf0805", 33, true}, {"b0c23226", 33, true},
		{"82ad257d", 33, true}, {"f086df7b", 33, true}, {"f4e5b492", 33, true}}
	storedEnds = []string{"stopped", "killed"}
)

func (r release) archive(end string) string {
	return filepath.Join("testdata", "stored", r.commit+"-"+end+".tar.zst")
}

// unexpired keeps the groups and transactions, however old the archives get.
var unexpired = map[string]string{"offsets.retention.minutes": "2147483647", "offsets.retention.check.interval.ms": "3600000",
	"transaction.remove.expired.transaction.cleanup.interval.ms": "3600000", "transaction.abort.timed.out.transaction.cleanup.interval.ms": "100",
	"group.initial.rebalance.delay.ms": "0", "broker.session.timeout.ms": "2000", "broker.heartbeat.interval.ms": "200",
	"group.streams.session.timeout.ms": "3600000", "group.streams.max.session.timeout.ms": "3600000",
	"group.share.heartbeat.interval.ms": "200", "group.share.min.heartbeat.interval.ms": "200"}

func unpack(t *testing.T, archive string) (dir string) {
	dir = t.TempDir()
	z := servetest.Must(zstd.NewReader(bytes.NewReader(servetest.Must(os.ReadFile(archive)))))
	defer z.Close()
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if err == io.EOF {
			return dir
		}
		if path := filepath.Join(dir, servetest.Must(h, err).Name); h.Typeflag == tar.TypeDir {
			err = os.MkdirAll(path, 0o755)
		} else {
			err = os.WriteFile(path, servetest.Must(io.ReadAll(r)), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// Topics, groups and transactions of each release are served, with and without security.
func TestStoredDataDirectoriesOpen(t *testing.T) {
	t.Parallel()
	for _, r := range releases {
		for _, end := range storedEnds {
			for _, secured := range []bool{false, true} {
				t.Run(fmt.Sprintf("%s-%s-secured-%t", r.commit, end, secured), func(t *testing.T) {
					t.Parallel()
					r.open(t, end, secured)
				})
			}
		}
	}
}

func (r release) open(t *testing.T, end string, secured bool) {
	cfg := serve.Config{Data: unpack(t, r.archive(end)), Settings: unexpired}
	if secured {
		cfg.Users, cfg.SuperUsers, cfg.TLS = []serve.User{{Name: "admin", Password: "a"}, {Name: "bob", Password: "b"}}, []string{"admin"}, t.TempDir()
	}
	c := serve.StartTest(t, cfg)
	as := func(user, password string) []kgo.Opt {
		if !secured {
			return nil
		}
		return []kgo.Opt{kgo.DialTLSConfig(c.ClientTLS()), kgo.SASL(scram.Auth{User: user, Pass: password}.AsSha512Mechanism())}
	}
	admin := as("admin", "a")
	checkStoredData(t, c, admin)
	if r.newGroups {
		checkStoredShareGroup(t, c, admin)
		checkStoredStreamsGroup(t, servetest.Client(t, c, admin...))
	}
	features := servetest.Must((&kmsg.ApiVersionsRequest{ClientSoftwareName: "a", ClientSoftwareVersion: "1"}).RequestWith(t.Context(), servetest.Client(t, c, admin...)))
	levels := map[string]int16{}
	for _, f := range features.FinalizedFeatures {
		levels[f.Name] = f.MaxVersionLevel
	}
	if levels["metadata.version"] != r.metadata || levels["share.version"] > 0 != r.newGroups || levels["streams.version"] > 0 != r.newGroups {
		t.Errorf("the data has the features %v, not those of its release", levels)
	}
	if _, err := kadm.NewClient(servetest.Client(t, c, as("bob", "b")...)).ListTopics(t.Context(), "orders"); errors.Is(err, kerr.TopicAuthorizationFailed) != secured {
		t.Errorf("a user without ACLs: %v", err)
	}
	servetest.Stop(t, c)
}

func checkStoredData(t *testing.T, c *serve.Cluster, login []kgo.Opt) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	admin := kadm.NewClient(servetest.Client(t, c, login...))
	topics := servetest.Must(admin.ListTopics(ctx))
	if !slices.Equal(topics.Names(), []string{"orders", "payments"}) || len(topics["orders"].Partitions) != 3 || len(topics["orders"].Partitions[0].Replicas) != 3 {
		t.Errorf("topics: %v", topics)
	}
	if got := servetest.Must(admin.DescribeTopicConfigs(ctx, "orders"))[0].Configs; !slices.ContainsFunc(got, func(c kadm.Config) bool { return c.Key == "retention.ms" && c.MaybeValue() == "-1" }) {
		t.Errorf("configs: %v", got)
	}
	offsets := servetest.Must(admin.FetchOffsets(ctx, "readers"))
	for p := range int32(3) {
		if o, _ := offsets.Lookup("orders", p); o.At != 2 {
			t.Errorf("the committed offset of partition %d: %+v", p, o)
		}
	}
	read := func(n int, opts ...kgo.Opt) (values []string) {
		cl := servetest.Client(t, c, append(opts, login...)...)
		defer cl.Close() // once the brokers have stopped, a member tries to leave its group for 30 seconds
		for len(values) < n {
			got := cl.PollFetches(ctx)
			if err := got.Err(); err != nil {
				t.Fatalf("%v after %q", err, values)
			}
			got.EachRecord(func(r *kgo.Record) { values = append(values, string(r.Value)) })
		}
		slices.Sort(values)
		return values
	}
	if got := fmt.Sprint(read(9, kgo.ConsumeTopics("orders"))); got != "[0 1 2 3 4 5 6 7 8]" {
		t.Errorf("records: %s", got)
	}
	if got := fmt.Sprint(read(3, kgo.ConsumeTopics("orders"), kgo.ConsumerGroup("readers"))); got != "[6 7 8]" {
		t.Errorf("the group continues with %s", got)
	}
	// The last record is visible only after the broker has aborted the open transaction.
	pay(t, servetest.Client(t, c, append(login, kgo.TransactionalID("closed"))...), "later", kgo.TryCommit)
	if got := fmt.Sprint(read(2, kgo.ConsumeTopics("payments"), kgo.FetchIsolationLevel(kgo.ReadCommitted()))); got != "[committed later]" {
		t.Errorf("transactions: %s", got)
	}
}

// pay writes a record in a transaction, and ends it if end is given.
func pay(t *testing.T, cl *kgo.Client, value string, end ...kgo.TransactionEndTry) {
	err := cl.BeginTransaction()
	if err == nil {
		err = cl.ProduceSync(t.Context(), &kgo.Record{Topic: "payments", Value: []byte(value)}).FirstErr()
	}
	if err == nil && len(end) > 0 {
		err = cl.EndTransaction(t.Context(), end[0])
	}
	if err != nil {
		t.Fatal(err)
	}
}
