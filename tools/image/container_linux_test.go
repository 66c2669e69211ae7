package main

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// builtImage is the image of the working tree, or the one in the file that SIM_IMAGE names.
var builtImage = sync.OnceValues(func() (v1.Image, error) {
	if file := os.Getenv("SIM_IMAGE"); file != "" {
		return tarball.ImageFromPath(file, nil)
	}
	p, err := buildPrograms(runtime.GOARCH)
	if err != nil {
		return nil, err
	}
	return newImage(p, runtime.GOARCH)
})

func newContainer(t *testing.T, env ...string) *sandbox {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skip("it needs root for chroot")
	}
	img, err := builtImage()
	check(t, err)
	return newSandbox(t, img, env...)
}

// produce writes a record to the topic orders.
func produce(t *testing.T, addr, value string, options ...kgo.Opt) error {
	t.Helper()
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(addr), kgo.AllowAutoTopicCreation())...)
	check(t, err)
	defer client.Close()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := client.Ping(ctx); err != nil {
		return err
	}
	return client.ProduceSync(ctx, &kgo.Record{Topic: "orders", Value: []byte(value)}).FirstErr()
}

// consume reads the topic orders in a new group, and expects one record.
func consume(t *testing.T, addr, want string, options ...kgo.Opt) {
	t.Helper()
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(addr), kgo.ConsumerGroup("audit"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())...)
	check(t, err)
	defer client.Close()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	fetched := client.PollFetches(ctx)
	check(t, fetched.Err())
	if r := fetched.Records(); len(r) != 1 || string(r[0].Value) != want {
		t.Fatalf("consumed %v, want %q", r, want)
	}
}

func stopsCleanly(t *testing.T, s *sandbox) {
	t.Helper()
	if code := s.stop(); code != 0 {
		t.Errorf("the exit code after SIGTERM is %d", code)
	}
	if _, err := os.Stat(filepath.Join(s.root, dataDir, ".kafka_cleanshutdown")); err != nil {
		t.Errorf("the broker did not shut down cleanly: %v", err)
	}
}

// module is how a Testcontainers module starts Kafka. In its script, ADDR is the published address.
type module struct {
	name    string
	env     string // separated by spaces
	port    int
	command []string
	file    string
	mode    os.FileMode // 0: a command in the container writes the script
	script  string
	log     string   // for which the module waits
	ports   []string // for which it waits instead
}

const (
	common    = "KAFKA_INTER_BROKER_LISTENER_NAME=BROKER KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1 "
	tuned     = common + "KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS=1 KAFKA_LOG_FLUSH_INTERVAL_MESSAGES=9223372036854775807 KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0 "
	mapped    = "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT"
	quorum    = mapped + ",CONTROLLER:PLAINTEXT KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9094 "
	kraft     = quorum + "KAFKA_PROCESS_ROLES=broker,controller KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER "
	withIDs   = "CLUSTER_ID=4L6g3nShT-eMCtK--X86sw KAFKA_BROKER_ID=1 KAFKA_NODE_ID=1 "
	on9092    = "KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9092,BROKER://0.0.0.0:9093,CONTROLLER://0.0.0.0:9094 "
	on9093    = "KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092"
	onAnyHost = "KAFKA_LISTENERS=PLAINTEXT://:9092,BROKER://:9093,CONTROLLER://:9094 "
	with9094  = ",CONTROLLER://0.0.0.0:9094 "
	withZK    = tuned + mapped + " KAFKA_BROKER_ID=1 " + on9093

	starter     = "/tmp/testcontainers_start.sh"
	advertise   = "export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://ADDR,BROKER://"
	noEnsure    = "echo '' > /etc/confluent/docker/ensure \n"
	zooKeeper   = "echo 'clientPort=2181' > zookeeper.properties\necho 'dataDir=/var/lib/zookeeper/data' >> zookeeper.properties\nzookeeper-server-start zookeeper.properties &\n"
	noZooKeeper = "sed -i '/KAFKA_ZOOKEEPER_CONNECT/d' /etc/confluent/docker/configure\n"
	bySteps     = "/etc/confluent/docker/configure\n/etc/confluent/docker/launch"

	running   = "Transitioning from RECOVERY to RUNNING.*\n"
	started   = "Kafka Server started"
	startedZK = `\[KafkaServer id=\d+\] started`
)

func format(id string) string {
	return noZooKeeper + "echo 'kafka-storage format --ignore-formatted -t " + id + " -c /etc/kafka/kafka.properties' >> /etc/confluent/docker/configure\n"
}

func when(file, then string) string {
	return "while [ ! -f " + file + " ]; do sleep 0.1; done; " + then
}

var (
	javaCommand   = []string{"sh", "-c", when(starter, starter)}
	nodeCommand   = []string{"sh", "-c", "echo 'Waiting for script...'; " + when(starter, starter)}
	pythonCommand = []string{"sh", "-c", when("/tc-start.sh", "sh /tc-start.sh")}
	dotnetCommand = []string{"/bin/sh", "-c", when("/testcontainers.sh", "/testcontainers.sh")}
)

const goFile, rustFile = "/usr/sbin/testcontainers_start.sh", "/opt/kafka/testcontainers_start.sh"

var modules = []module{
	{name: "Java", env: tuned + kraft + withIDs + on9092, port: 9092, command: javaCommand, file: starter, mode: 0o777, log: running,
		script: advertise + boxName + ":9093\n/etc/kafka/docker/run \n"},
	{name: "Java, Confluent", env: tuned + kraft + withIDs + on9092, port: 9092, command: javaCommand, file: starter, mode: 0o777, log: running,
		script: advertise + boxName + ":9093\n/etc/confluent/docker/run \n"},
	{name: "Java, ZooKeeper", env: withZK + " KAFKA_ZOOKEEPER_CONNECT=localhost:2181", port: 9093, command: javaCommand, file: starter, mode: 0o777, log: startedZK,
		script: advertise + boxName + ":9092\n" + noEnsure + zooKeeper + "/etc/confluent/docker/run \n"},
	{name: "Go", env: tuned + kraft + "KAFKA_BROKER_ID=1 KAFKA_NODE_ID=1 KAFKA_REST_BOOTSTRAP_SERVERS=x " + on9093 + with9094, port: 9093,
		command: []string{"sh", "-c", when(goFile, "bash "+goFile)}, file: goFile, mode: 0o755, log: running,
		script: "source /etc/confluent/docker/bash-config\n" + advertise + boxName + ":9092\necho Starting Kafka KRaft mode\n" + format(`"$(kafka-storage random-uuid)"`) + noEnsure + bySteps},
	{name: "Python", env: withZK, port: 9093, command: pythonCommand, file: "/tc-start.sh", mode: 0o644, log: startedZK,
		script: zooKeeper + "export KAFKA_ZOOKEEPER_CONNECT='localhost:2181'\n" + advertise + "$(hostname -i):9092\n. /etc/confluent/docker/bash-config\n" + bySteps},
	{name: "Python, KRaft", env: tuned + kraft + withIDs + "CLUSTER_ID=MkU3OEVBNTcwNTJENDM2Qk " + on9093 + with9094, port: 9093, command: pythonCommand, file: "/tc-start.sh", mode: 0o644, log: started,
		script: format("MkU3OEVBNTcwNTJENDM2Qk") + advertise + "$(hostname -i | cut -d' ' -f1):9092\n. /etc/confluent/docker/bash-config\n" + bySteps},
	{name: "Node", env: withZK + " KAFKA_ZOOKEEPER_CONNECT=localhost:2181 KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE=false", port: 9093, command: nodeCommand, file: starter, mode: 0o777,
		ports: []string{"9093", "2181"}, script: advertise + boxName + ":9092\n" + noEnsure + zooKeeper + "/etc/confluent/docker/run \n"},
	{name: "Node, KRaft", env: tuned + kraft + withIDs + on9093 + with9094, port: 9093, command: nodeCommand, file: starter, mode: 0o777,
		ports: []string{"9093"}, script: advertise + boxName + ":9092\n" + noEnsure + format(`"4L6g3nShT-eMCtK--X86sw"`) + "/etc/confluent/docker/run \n"},
	{name: ".NET", env: tuned + kraft + withIDs + onAnyHost, port: 9092, command: dotnetCommand, file: "/testcontainers.sh", mode: 0o755, log: running,
		script: advertise + boxIP + ":9093,\nexec /etc/kafka/docker/run\n"},
	{name: ".NET, Confluent", env: tuned + quorum + withIDs + onAnyHost + "KAFKA_ZOOKEEPER_CONNECT=localhost:2181", port: 9092, command: dotnetCommand, file: "/testcontainers.sh", mode: 0o755, log: startedZK,
		script: noEnsure + zooKeeper + advertise + boxIP + ":9093,\nexec /etc/confluent/docker/run\n"},
	{name: "Rust", env: common + kraft + on9092 + "CLUSTER_ID=5L6g3nShT-eMCtK--X86sw KAFKA_BROKER_ID=1", port: 9092,
		command: []string{"bash", "-c", when(rustFile, "chmod 755 "+rustFile+" && "+rustFile)}, file: rustFile, log: started,
		script: advertise + "localhost:9093\n/etc/kafka/docker/run \n"},
}

func TestTheImageStartsAsTestcontainersModulesStartIt(t *testing.T) {
	for _, m := range modules {
		t.Run(m.name, func(t *testing.T) {
			s := newContainer(t, strings.Fields(m.env)...)
			addr := s.publish(m.port)
			s.start(m.command...)
			if script := strings.ReplaceAll(m.script, "ADDR", addr); m.mode == 0 {
				s.mustExec("sh", "-c", "echo '#!/usr/bin/env bash\n"+script+"' > "+m.file)
			} else {
				s.write(m.file, m.mode, "#!/bin/bash\n"+script)
			}
			s.awaitLog(cmp.Or(m.log, "Waiting for script"))
			for _, port := range m.ports {
				for _, probe := range []string{"nc -vz -w 1 localhost " + port, "</dev/tcp/localhost/" + port} {
					s.await(probe, func() bool { _, err := s.exec("/bin/bash", "-c", probe); return err == nil })
				}
			}
			check(t, produce(t, addr, "first"))
			consume(t, addr, "first")
			stopsCleanly(t, s)

			s.start(m.command...) // docker start runs the script again
			s.awaitLog(started)
			consume(t, addr, "first")
			stopsCleanly(t, s)
		})
	}
}

func TestTheImageStartsWithoutVariables(t *testing.T) {
	s := newContainer(t)
	s.start()
	s.mustExec("simrun", "wait")
	const server = "--bootstrap-server=localhost:9092"
	create := []string{"/opt/kafka/bin/kafka-topics.sh", server, "--create", "--topic", "orders", "--partitions", "2", "--config", "retention.ms=60000"}
	s.mustExec(create...)
	s.mustExec(append(create, "--if-not-exists")...)
	if out, err := s.exec(create...); err == nil || !strings.Contains(out, "TOPIC_ALREADY_EXISTS") {
		t.Errorf("the second creation of a topic: %v, %s", err, out)
	}
	for command, want := range map[string]string{
		"kafka-topics --list " + server:            "orders\n",
		"kafka-cluster.sh cluster-id " + server:    "Cluster ID: 5L6g3nShT-eMCtK--X86sw\n",
		"kafka-broker-api-versions " + server:      "localhost:9092 (id: 1) -> (\n\tProduce(0): ",
		"ls /usr/share/doc/trial | grep -i notice": "NOTICE\n",
	} {
		if got := s.mustExec("sh", "-c", command); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want %q", command, got, want)
		}
	}
	samePort := kgo.Dialer(func(_ context.Context, _, addr string) (net.Conn, error) {
		if addr != "localhost:9092" {
			return nil, errors.New("only localhost:9092 is published, not " + addr)
		}
		return s.dial(9092)
	})
	check(t, produce(t, "localhost:9092", "first", samePort))
	consume(t, "localhost:9092", "first", samePort)
	stopsCleanly(t, s)
}

func TestVariablesSetTopicsUsersAndTheControlPort(t *testing.T) {
	s := newContainer(t, "KAFKA_LISTENERS=PLAINTEXT://:9092", "SIMRUN_TOPICS=orders:3", "SIMRUN_USERS=alice:secret,bob:hunter2", "SIMRUN_SUPER_USERS=alice",
		"SIMRUN_ACLS=allow bob read topic orders; allow bob read group audit", "SIMRUN_METRICS=:9404", "SIMRUN_REMOTE_CTL=true", "KAFKA_AUTO_CREATE_TOPICS_ENABLE=false")
	addr, metrics := s.publish(9092), s.publish(9404)
	s.start("/etc/kafka/docker/run", "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://"+addr)
	s.awaitLog(started)
	bob := kgo.SASL(scram.Auth{User: "bob", Pass: "hunter2"}.AsSha512Mechanism())
	check(t, produce(t, addr, "first", kgo.SASL(plain.Auth{User: "alice", Pass: "secret"}.AsMechanism())))
	if err := produce(t, addr, "second", bob, kgo.DisableIdempotentWrite()); !errors.Is(err, kerr.TopicAuthorizationFailed) {
		t.Errorf("bob writes: %v", err)
	}
	consume(t, addr, "first", bob)
	r, err := http.Get("http://" + metrics + "/metrics")
	check(t, err)
	defer r.Body.Close()
	if body, _ := io.ReadAll(r.Body); !strings.Contains(string(body), `broker="1"`) {
		t.Errorf("metrics: %s", r.Status)
	}
	s.mustExec("simrun", "ctl", "list")
	stopsCleanly(t, s)
	if log := s.stdout.String() + s.stderr.String(); strings.Contains(log, "hunter2") {
		t.Error("the log has a password")
	}
}

func TestUsersComeFromAJAASFileAndFromKafkasScripts(t *testing.T) {
	s := newContainer(t, slices.Concat(strings.Fields(common), []string{
		"KAFKA_LISTENERS=SECURE://:9092,BROKER://:9093", "KAFKA_OPTS=-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf",
		"KAFKA_LISTENER_NAME_SECURE_SCRAM-SHA-512_SASL_JAAS_CONFIG=org.apache.kafka.common.security.scram.ScramLoginModule required;",
	})...)
	addr := s.publish(9092)
	s.write("/etc/kafka/secrets/jaas.conf", 0o644, "KafkaServer {\n org.apache.kafka.common.security.plain.PlainLoginModule required\n user_alice=\"secret\";\n};\n")
	s.write("/mnt/shared/config/server.properties", 0o644, "listener.security.protocol.map=SECURE:SASL_PLAINTEXT,BROKER:PLAINTEXT\n"+
		"sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512\nadvertised.listeners=SECURE://"+addr+"\n")
	s.start("sh", "-c", `kafka-storage format -t 4L6g3nShT-eMCtK--X86sw --add-scram 'SCRAM-SHA-512=[name=bob,password=a,b;$c]' && /etc/confluent/docker/run`)
	s.mustExec("kafka-configs", "--alter", "--zookeeper", "localhost:2181", "--entity-type", "users", "--entity-name", "carol", "--add-config", "SCRAM-SHA-512=[password=third]")
	check(t, produce(t, addr, "first", kgo.SASL(plain.Auth{User: "alice", Pass: "secret"}.AsMechanism())))
	consume(t, addr, "first", kgo.SASL(scram.Auth{User: "bob", Pass: "a,b;$c"}.AsSha512Mechanism()))
	consume(t, addr, "first", kgo.SASL(scram.Auth{User: "carol", Pass: "third"}.AsSha512Mechanism()))
	if err := produce(t, addr, "second", kgo.SASL(plain.Auth{User: "alice", Pass: "wrong"}.AsMechanism())); !errors.Is(err, kerr.SaslAuthenticationFailed) {
		t.Errorf("a wrong password: %v", err)
	}
	stopsCleanly(t, s)
}

func TestAWrongVariableEndsTheContainerWithTheReason(t *testing.T) {
	for variable, want := range map[string]string{
		"KAFKA_NUM_PARTITIONS=many":             `num.partitions = "many"`,
		"KAFKA_ADVERTISED_LISTENERS=kafka:9092": "write NAME://host:port",
		"SIMRUN_REMOTE_CTL=maybe":               "SIMRUN_REMOTE_CTL",
	} {
		if out, err := newContainer(t, variable).exec("/etc/kafka/docker/run"); err == nil || !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			t.Errorf("%s: %v\n%s", variable, err, out)
		}
	}
}
