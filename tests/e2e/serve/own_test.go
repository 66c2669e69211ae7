package serve_test

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// stock has configuration files as in Apache Kafka's distribution, with free ports.
var stock = map[string]string{
	"server": `############################# Server Basics #############################

# The role of this server. Setting this puts us in KRaft mode
process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=localhost:9093
listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0
inter.broker.listener.name=PLAINTEXT
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
num.network.threads=3
num.io.threads=8
socket.request.max.bytes=104857600
log.dirs=DIR/combined
num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
`,
	"controller": `process.roles=controller
node.id=1
controller.quorum.bootstrap.servers=localhost:9093
listeners=CONTROLLER://127.0.0.1:0
controller.listener.names=CONTROLLER
log.dirs=DIR/controller
`,
	"broker": `process.roles=broker
node.id=2
controller.quorum.bootstrap.servers=CONTROLLERS
listeners=PLAINTEXT://localhost:0
controller.listener.names=CONTROLLER
log.dirs=DIR/broker
offsets.topic.replication.factor=1
`,
}

func properties(t *testing.T, text string) map[string]string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "server.properties")
	write(t, path, text)
	set, err := serve.ReadProperties(path)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// A node starts with a server.properties, even if an editor of another system has saved it, and its
// data is available after a restart. Its log directory has Kafka's layout.
func TestAServerPropertiesStarts(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	text := strings.ReplaceAll(stock["server"], "DIR", dir)
	var log bytes.Buffer
	for i, text := range []string{text, "\ufeff" + strings.ReplaceAll(strings.Replace(text, "num.partitions=1", "num.partitions : \\\n  1 ", 1), "\n", "\r\n")} {
		log.Reset()
		c := start(t, serve.Config{Own: properties(t, text), Logger: slog.New(slog.NewTextHandler(&log, nil))})
		cl := client(t, c, kgo.DefaultProduceTopic("t"), kgo.AllowAutoTopicCreation())
		if err := cl.ProduceSync(t.Context(), &kgo.Record{Value: numbered(nil, uint64(i))}).FirstErr(); err != nil {
			t.Fatal(err)
		}
		cl.Close()
		stop(t, c)
		if want := "configs without effect in this broker: num.io.threads, num.network.threads"; !strings.Contains(log.String(), want) {
			t.Errorf("the log has no %q:\n%s", want, log.String())
		}
	}
	c := start(t, serve.Config{Own: properties(t, text)})
	readBack(t, c, "t", 2)
	stop(t, c)
	if _, err := os.Stat(filepath.Join(dir, "combined", "t-0")); err != nil {
		t.Error(err)
	}
}

// A controller and a broker run as separate processes.
func TestABrokerFindsItsController(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	fill := strings.NewReplacer("DIR", dir)
	controller := start(t, serve.Config{ClusterID: "AAAAAAAAAAAAAAAAAAAAAQ", Own: properties(t, fill.Replace(stock["controller"]))})
	fill = strings.NewReplacer("DIR", dir, "CONTROLLERS", controller.Addrs()[0])
	broker := start(t, serve.Config{ClusterID: "AAAAAAAAAAAAAAAAAAAAAQ", Own: properties(t, fill.Replace(stock["broker"]))})
	cl := client(t, broker, kgo.DefaultProduceTopic("t"), kgo.AllowAutoTopicCreation())
	if err := cl.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	cl.Close()
	stop(t, broker)
	stop(t, controller)
}

// Flags override the file. With a number of brokers, the file has the settings for all of them.
func TestFlagsOverrideAServerProperties(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := properties(t, strings.ReplaceAll(stock["server"], "DIR", dir)+"broker.rack=a\n")
	one := serve.Config{Settings: map[string]string{"node.id": "7", "num.partitions": "5"}, Data: filepath.Join(dir, "own"), Listen: "localhost:0"}
	one.UseProperties(file)
	c := start(t, one)
	if ids := c.IDs(); len(ids) != 1 || ids[0] != 7 || !strings.HasPrefix(c.Addrs()[0], "localhost:") || !strings.HasSuffix(c.Dirs(7)[0], "own") {
		t.Errorf("nodes %v at %v in %v", ids, c.Addrs(), c.Dirs(7))
	}
	stop(t, c)
	three := serve.Config{Brokers: 3, Settings: map[string]string{"num.partitions": "5"}}
	three.UseProperties(file)
	if three.Own != nil || three.Settings["num.partitions"] != "5" || three.Settings["offsets.topic.replication.factor"] != "1" || three.Settings["node.id"] != "" {
		t.Errorf("%+v", three)
	}
	if !slices.Equal(three.Racks, []string{"a", "a", "a"}) || three.Data != file["log.dirs"] {
		t.Errorf("racks %v, data %q", three.Racks, three.Data)
	}
	file["num.partition"] = "2"
	named := serve.Config{Brokers: 1}
	named.UseProperties(file)
	log, err := startLog(t, named)
	if err != nil || !strings.Contains(log, "node.id, process.roles") || !strings.Contains(log, "does not have: num.partition") {
		t.Errorf("%v; the log is\n%s", err, log)
	}
}

func TestErrorsOfAServerPropertiesNameTheConfig(t *testing.T) {
	t.Parallel()
	for _, x := range []struct{ from, to, want string }{
		{"PLAINTEXT:PLAINTEXT,", "PLAINTEXT:SSL,", "listener PLAINTEXT: ssl.keystore.location is missing"},
		{"CONTROLLER:PLAINTEXT", "CONTROLLER:SSL", "listener CONTROLLER: ssl.keystore.location is missing"},
		{"process.roles=broker,controller", "zookeeper.connect=localhost:2181", "Kafka 4 has no ZooKeeper"},
		{"node.id=1", "node.id=one", "node.id = \"one\""},
		{"listeners=PLAINTEXT://127.0.0.1:0", "listeners=PLAINTEXT://0.0.0.0:0", "advertised.listeners cannot use 0.0.0.0"},
		{"listeners=PLAINTEXT://127.0.0.1:0", "listeners=127.0.0.1:0", "write NAME://host:port"},
		{"CONTROLLER://127.0.0.1:0", "PLAINTEXT://127.0.0.1:0", "listeners has no CONTROLLER"},
		{"controller.quorum.bootstrap.servers=localhost:9093", "controller.quorum.voters=2@localhost:9093", "node 1 must be in controller.quorum.voters"},
		{"controller.quorum.bootstrap.servers=localhost:9093", "", "controller.quorum.bootstrap.servers is missing"},
		{"roles=broker,controller", "roles=brokers,controllers", `process.roles = "brokers,controllers"`},
		{"roles=broker,controller", "roles=broker,controllers", `process.roles = "broker,controllers"`},
		{"roles=broker,controller", `roles="broker,controller"`, `process.roles = "\"broker,controller\""`},
		{"process.roles=broker,controller", "", "process.roles is missing"},
		{"inter.broker.listener.name=PLAINTEXT", "security.inter.broker.protocol=PLAINTXT", `security.inter.broker.protocol = "PLAINTXT"`},
		{"PLAINTEXT:PLAINTEXT,", "PLAINTEXT=PLAINTEXT,", `"PLAINTEXT=PLAINTEXT"`},
		{"names=CONTROLLER\nlistener.security.protocol.map", "names='CONTROLLER'\n#", `controller.listener.names has "'CONTROLLER'"`},
		{"num.partitions=1", "num.partitions=0", "num.partitions = \"0\""},
	} {
		text := strings.Replace(strings.ReplaceAll(stock["server"], "DIR", t.TempDir()), x.from, x.to, 1)
		c, err := serve.Start(t.Context(), serve.Config{Own: properties(t, text)})
		if err == nil {
			c.KillAll()
		}
		if err == nil || !strings.Contains(err.Error(), x.want) {
			t.Errorf("%s: %v, want %q", x.to, err, x.want)
		}
	}
}

// ReadProperties returns the same values as java.util.Properties.
func TestPropertiesAreReadAsByJava(t *testing.T) {
	got := properties(t, "a=1\r\nb : 2 \n c\t3\n  # z=3\nd=a\\\r\n   b\\\n\tc\ne=\nh\\ i=j\\=k\nm=\\u0041\\t\\q\nn==x\np=${env:X}\na=9\nr=x\\\\\nu=end\\")
	for name, want := range map[string]string{"a": "9", "b": "2 ", "c": "3", "d": "abc", "e": "", "h i": "j=k", "m": "A\tq", "n": "=x", "p": "${env:X}", "r": `x\`, "u": "end"} {
		if got[name] != want {
			t.Errorf("%s=%q, want %q", name, got[name], want)
		}
	}
}

// The only voter and a broker derive the same secret from their users.
func TestABrokerWithUsersJoinsTheOnlyVoter(t *testing.T) {
	t.Parallel()
	voter := peersOn(t, 1)[0].Controller()
	fill := strings.NewReplacer("DIR", t.TempDir(), "CONTROLLERS", voter, "localhost:9093", voter, "CONTROLLER://127.0.0.1:0", "CONTROLLER://"+voter)
	cfg := serve.Config{Users: []serve.User{{Name: "alice", Password: "a"}}, Own: properties(t, fill.Replace(stock["server"]))}
	first := start(t, cfg)
	cfg.Own, cfg.Topics = properties(t, fill.Replace(stock["broker"])), []serve.Topic{{Name: "t", Replicas: 2, Configs: map[string]string{"min.insync.replicas": "2"}}}
	second := start(t, cfg)
	if err := produceAs(t, second.Addrs(), "t", as("alice", "a")); err != nil {
		t.Error(err)
	}
	stop(t, second)
	stop(t, first)
}
