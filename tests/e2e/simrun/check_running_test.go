package simrun

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/client"
	"trial/cmd/simrun/check"
	"trial/engine/kafka"
	"trial/host/clients"
	"trial/host/serve"
	"trial/internal/file/input"
	"trial/sim/testkit/fleet"
)

// The names of the workloads. Their topics end with them.
const plainRecords, transactions = "records", "transactions"

// checked is a cluster with quick failovers, and the options of a check of it.
type checked struct {
	*serve.Cluster
	check.Options
	t      *testing.T
	acked  chan int64
	prefix string
}

func newChecked(t *testing.T, cfg serve.Config, settings ...string) *checked {
	t.Parallel()
	cfg.Settings = fleet.QuickSettings()
	for _, s := range settings {
		name, value, _ := strings.Cut(s, "=")
		cfg.Settings[name] = value
	}
	b := &checked{Cluster: serve.StartTest(t, cfg), t: t, acked: make(chan int64, 1)}
	b.Options = check.Options{
		Bootstrap: b.Addrs(), For: time.Hour, Wait: 3 * time.Minute, Prefix: "c-", Workloads: check.Workloads, Acks: "all", Rate: 40, Artifacts: t.TempDir(),
		Properties: clients.Properties{Request: time.Second, Session: 2 * time.Second},
	}
	return b
}

func (b *checked) must(err error) {
	if b.t.Helper(); err != nil {
		b.t.Error(err)
	}
}

// run checks the cluster, and ends the workloads when faults has returned.
func (b *checked) run(faults func()) (*check.Report, []string, error) {
	ctx, cancel := context.WithCancel(b.t.Context())
	defer cancel()
	b.Enough = ctx.Done()
	b.Say = func(text string) {
		if _, prefix, found := strings.Cut(text, " begin with "); found {
			b.prefix = prefix
		}
		if strings.Contains(text, "Inject") {
			go func() { faults(); cancel() }()
		}
	}
	b.Progress = func(_ time.Duration, acked int64) {
		select {
		case b.acked <- acked:
		default:
		}
	}
	return check.Run(b.t.Context(), b.Options)
}

// verdict is run for a check that must start and remove everything.
func (b *checked) verdict(faults func(), want ...check.Verdict) *check.Report {
	b.t.Helper()
	r, left, err := b.run(faults)
	if err != nil || len(left) > 0 {
		b.t.Fatalf("error %v, leftovers %q", err, left)
	}
	if !slices.Contains(want, r.Verdict) {
		b.t.Fatalf("want %v:\n%s", want, r.Text())
	}
	return r
}

// awaitAcks waits until more records were acknowledged.
func (b *checked) awaitAcks() {
	<-b.acked // an old one
	for was, limit := <-b.acked, time.Now().Add(30*time.Second); <-b.acked < was+10 && time.Now().Before(limit); {
	}
}

// leader returns the leader of the first partition, as the broker asked knows it.
func (b *checked) leader(asked int32) (id int32) {
	b.must(b.Do(asked, func(k *kafka.Broker) { id = k.Image().Topic(b.prefix + plainRecords).Partitions[0].Leader }))
	return id
}

// awaitSuccessor waits for the failover. Acknowledgements do not show it, because other partitions keep their leaders.
func (b *checked) awaitSuccessor(dead int32) {
	for limit := time.Now().Add(30 * time.Second); time.Now().Before(limit); time.Sleep(20 * time.Millisecond) {
		if id := b.leader(1 + dead%3); id > 0 && id != dead {
			return
		}
	}
	b.t.Errorf("broker %d has no successor", dead)
}

// wipe kills all brokers and empties the logs of the plain records.
func (b *checked) wipe() {
	b.awaitAcks()
	for _, id := range b.IDs() {
		b.must(b.Kill(id))
	}
	for _, id := range b.IDs() {
		logs, _ := filepath.Glob(filepath.Join(b.Dirs(id)[0], b.prefix+plainRecords+"-*", "0*"))
		for _, file := range logs {
			b.must(os.Remove(file))
		}
		b.must(b.StartNode(id))
	}
	b.must(b.AwaitFaults(b.t.Context()))
}

// names returns the topics and groups of a cluster without security.
func (b *checked) names() (list []string) {
	pool, err := clients.Start(b.Addrs(), clients.Properties{}, &history.History{})
	b.must(err)
	defer pool.Close()
	k, err := pool.Caller("test", time.Second)
	b.must(err)
	ctx, cancel := context.WithTimeout(b.t.Context(), 5*time.Second)
	defer cancel()
	_ = clients.Retry(ctx, func() error { // until each broker has learned of the deletions
		list = nil
		for _, id := range b.IDs() {
			m, err := clients.Call[*kmsg.MetadataResponse](ctx, k, id, kmsg.NewPtrMetadataRequest())
			g, err2 := clients.Call[*kmsg.ListGroupsResponse](ctx, k, id, kmsg.NewPtrListGroupsRequest())
			if err != nil || err2 != nil {
				return clients.ErrSilent
			}
			for _, t := range m.Topics {
				if !t.IsInternal {
					list = append(list, *t.Topic)
				}
			}
			for _, g := range g.Groups {
				list = append(list, g.Group)
			}
		}
		if slices.ContainsFunc(list, func(name string) bool { return strings.HasPrefix(name, b.prefix) }) {
			return clients.ErrSilent
		}
		return nil
	})
	slices.Sort(list)
	return slices.Compact(list)
}

func TestASafeClusterSurvivesAKillAndKeepsNothing(t *testing.T) {
	b := newChecked(t, serve.Config{Brokers: 3, Topics: []serve.Topic{{Name: "c-records"}}}, "min.insync.replicas=2", "trial.transaction.markers.awaited=true")
	r := b.verdict(func() {
		id := b.leader(1)
		b.must(b.Kill(id))
		b.awaitSuccessor(id)
		b.awaitAcks()
		b.must(b.StartNode(id))
		b.must(b.AwaitFaults(t.Context()))
	}, check.Pass)
	if got := r.Topics[0]; got.MinISR != 2 || got.Replicas != 3 || got.Unclean || r.Elections == 0 {
		t.Errorf("the report lacks the configs or the failover:\n%s", r.Text())
	}
	for _, code := range []string{"L3", "L8", "LIN", "P1", "T1", "T8", "G6"} {
		if !slices.ContainsFunc(r.Rules, func(r check.Rule) bool { return r.Code == code }) {
			t.Errorf("%s was never evaluated", code)
		}
	}
	if got := b.names(); !slices.Equal(got, []string{"c-records"}) {
		t.Errorf("the cluster has %q after the check", got)
	}
	saved, err := check.Read(r.History)
	if err != nil {
		t.Fatal(err)
	}
	again, err := saved.Judge(r.History, b.Artifacts)
	if diff := cmp.Diff(r, again); err != nil || diff != "" {
		t.Errorf("the saved history gives another report: %v\n%s", err, diff)
	}
}

func TestAWipedBrokerLosesWhatOneReplicaAllows(t *testing.T) {
	b := newChecked(t, serve.Config{})
	if r := b.verdict(b.wipe, check.Loses); r.Lost == 0 || !strings.Contains(r.Text(), "replication factor 1, min.insync.replicas=1") {
		t.Error(r.Text())
	}
}

func TestWipedReplicasFailASafeCluster(t *testing.T) {
	b := newChecked(t, serve.Config{Brokers: 3}, "min.insync.replicas=2")
	if r := b.verdict(b.wipe, check.Fail); r.Lost == 0 || !strings.HasPrefix(r.Reason, "L3") {
		t.Error(r.Text())
	}
}

func TestAcksOneLosesRecordsWithItsLeader(t *testing.T) {
	b := newChecked(t, serve.Config{Brokers: 3}, "min.insync.replicas=2")
	b.Acks, b.Workloads = "1", []string{plainRecords}
	r := b.verdict(func() {
		id := b.leader(1)
		b.must(b.Inject(fmt.Sprintf("cut n%d | n%d,n%d", id, 1+id%3, 1+(id+1)%3)))
		time.Sleep(time.Second)
		b.must(b.Kill(id))
		b.must(b.Heal())
	}, check.Loses)
	if r.Lost == 0 || !strings.Contains(r.Text(), "(case B)") {
		t.Error(r.Text())
	}
}

func TestAClusterThatIsDownAtTheEndGetsNoVerdict(t *testing.T) {
	b := newChecked(t, serve.Config{})
	b.Options.Wait, b.Workloads = 8*time.Second, []string{plainRecords}
	r, left, err := b.run(func() { b.must(b.Kill(1)) })
	if err != nil || r.Verdict != check.None || r.Lost != 0 || !strings.Contains(r.Reason, "unreachable") || r.History == "" {
		t.Fatalf("%v, %+v", err, r)
	}
	if len(left) != 1 || !strings.HasPrefix(left[0], "topic "+b.prefix+plainRecords) {
		t.Errorf("leftovers %q", left)
	}
}

func TestAnInterruptedCheckReportsAndKeepsNothing(t *testing.T) {
	b := newChecked(t, serve.Config{})
	for _, at := range []string{" begin with ", "Inject"} {
		ctx, interrupt := context.WithCancel(t.Context())
		b.Progress = func(time.Duration, int64) {}
		b.Say = func(text string) {
			if strings.Contains(text, at) {
				interrupt()
			}
		}
		r, left, _ := check.Run(ctx, b.Options)
		interrupt()
		if r == nil || !r.Interrupted || r.Verdict != check.Pass && !strings.Contains(r.Text(), "no verdict: the check was interrupted") {
			t.Fatalf("at %q: %+v", at, r)
		}
		if names := b.names(); len(names) > len(left) { // a busy machine may not remove them in time
			t.Errorf("at %q: %q are left, and the check names %q", at, names, left)
		}
	}
}

func TestOldBrokersGetFewerWorkloads(t *testing.T) {
	b := newChecked(t, serve.Config{})
	kafka20 := map[kmsg.Key]int16{kmsg.Metadata: 6, kmsg.Produce: 6, kmsg.Fetch: 8, kmsg.ListOffsets: 3, kmsg.InitProducerID: 1, kmsg.OffsetFetch: 4, kmsg.CreateTopics: 3, kmsg.DeleteTopics: 2}
	for _, key := range slices.Sorted(maps.Keys(kafka20)) {
		b.MaxVersions = append(b.MaxVersions, client.VersionCap{Key: int16(key), Max: kafka20[key]})
	}
	r := b.verdict(b.awaitAcks, check.Pass)
	if r.Commits <= 3 {
		t.Errorf("the group has stopped after its first records:\n%s", r.Text())
	}
	if !slices.Equal(r.Workloads, []string{plainRecords, "idempotence", "groups"}) || !strings.Contains(r.Text(), "transactions (T1 to T8, P4): the brokers lack OffsetFetch v7 and InitProducerID v3") {
		t.Error(r.Text())
	}
}

func TestWrongAccessIsExplained(t *testing.T) {
	dir := t.TempDir()
	cfg := serve.Config{TLS: dir, ACLs: []string{
		"allow all create,write,read,delete,describeconfigs topic c-*", "allow all read,delete group c-*", "allow all write transactional-id c-*",
		"allow keeper create,write,read,describeconfigs topic c-*", "allow topics create,write,read,delete,describeconfigs topic c-*",
		"allow user write,read,delete,describeconfigs topic c-*",
	}}
	for _, name := range []string{"all", "keeper", "topics", "user", "nobody"} {
		cfg.Users = append(cfg.Users, serve.User{Name: name, Password: "s3cret"})
	}
	b := newChecked(t, cfg)
	trust := "ssl.ca.location=" + filepath.ToSlash(filepath.Join(dir, "ca.pem")) + "\n"
	login := func(user, password string) string {
		return trust + "security.protocol=sasl_ssl\nsasl.mechanisms=PLAIN\nsasl.username=" + user + "\nsasl.password=" + password
	}
	java, err := os.ReadFile(filepath.Join(dir, "client.properties"))
	b.must(err)
	for _, c := range []struct{ properties, workloads, want string }{
		{"security.protocol=PLAINTEXT", "records", "set security.protocol to SSL or SASL_SSL"},
		{"security.protocol=SSL", "records", "ssl.truststore.location or ssl.ca.location"},
		{trust + "security.protocol=SSL", "records", "needs a login: set security.protocol=SASL_SSL"},
		{login("all", "s3cre"), "records", "rejected the login of user all"},
		{login("nobody", "s3cret"), "records", "Create, Write, Read, DescribeConfigs and Delete on topics with the prefix c-"},
		{login("keeper", "s3cret"), "records", "permission denied for DELETE on topics"},
		{login("user", "s3cret"), "records", "permission denied for topic c-"},
		{login("topics", "s3cret"), "records groups", "permission denied for groups"},
		{login("topics", "s3cret"), "records transactions", "permission denied for transactions"},
		{string(java), "records groups transactions", ""},
	} {
		file := filepath.Join(t.TempDir(), "client.properties")
		b.must(os.WriteFile(file, []byte(c.properties), 0o600))
		b.Properties, err = clients.ReadProperties(file)
		b.must(err)
		if b.Workloads = strings.Fields(c.workloads); c.want == "" {
			b.verdict(func() {}, check.Pass)
		} else if _, left, err := b.run(func() {}); !errors.As(err, new(input.Error)) || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "s3cre") || len(left) > 0 {
			t.Errorf("%s: error %v, leftovers %q; want %q", c.properties, err, left, c.want)
		}
	}
}

func TestTopicsAreRemovedAfterAnError(t *testing.T) {
	b := newChecked(t, serve.Config{})
	b.TopicConfigs = map[string]string{"retention.ms": "1000"}
	if _, left, err := b.run(func() {}); err == nil || !strings.Contains(err.Error(), "it has retention.ms=1000") || len(left) > 0 || len(b.names()) > 0 {
		t.Errorf("error %v, leftovers %q, the cluster has %q", err, left, b.names())
	}
}

func TestAMissingCoordinatorLeavesItsWorkloadOut(t *testing.T) {
	b := newChecked(t, serve.Config{}, "transaction.state.log.replication.factor=3")
	b.Options.Wait = 10 * time.Second
	if r := b.verdict(func() {}, check.Pass); slices.Contains(r.Workloads, transactions) || !strings.Contains(r.Text(), "transaction.state.log.replication.factor") {
		t.Error(r.Text())
	}
}
