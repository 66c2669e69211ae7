package kafkaenv

import (
	"io/fs"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const absent = "(absent)"

type table = map[string]string

func container(files table, env ...string) Container {
	return Container{Env: env, Hostname: "box", ControllerPort: 40000, ReadFile: func(path string) ([]byte, error) {
		if text, ok := files[path]; ok {
			return []byte(text), nil
		}
		return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrNotExist}
	}}
}

// wantConfigs translates the container and compares the configs that want has.
func wantConfigs(t *testing.T, c Container, want table) *Node {
	t.Helper()
	n, err := Translate(c)
	if err != nil {
		t.Fatal(err)
	}
	got := table{}
	for name := range want {
		got[name] = absent
		if v, ok := n.Configs[name]; ok {
			got[name] = v
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%q (-want +got):\n%s", c.Env, diff)
	}
	return n
}

func TestNamesOfVariablesBecomeConfigs(t *testing.T) {
	c := container(nil, "KAFKA_NUM_PARTITIONS=3", "KAFKA_ABC_DEF=1", "KAFKA_ABC__DEF=2", "KAFKA_ABC___DEF=3", "KAFKA_A_SCRAM-SHA-512_B=4",
		"KAFKA_LOG_RETENTION_MS=1", "KAFKA_CFG_LOG_RETENTION_MS=2", "KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM=",
		"KAFKA_HEAP_OPTS=-Xmx1g", "KAFKA_JMX_PORT=9101", "KAFKA_PORT=tcp://10.0.0.1:9092", "KAFKA_=x", "SIMRUN_DATA=/default", "KAFKA_KRAFT_CLUSTER_ID=id")
	c.Mounted = table{"num.partitions": "9", "log.dir": "/mounted"}
	n := wantConfigs(t, c, table{
		"num.partitions": "3", "abc.def": "1", "abc_def": "2", "abc-def": "3", "a.scram-sha-512.b": "4", "log.retention.ms": "2",
		"ssl.endpoint.identification.algorithm": "", "log.dir": "/mounted",
		"log.dirs": absent, "cfg.log.retention.ms": absent, "heap.opts": absent, "jmx.port": absent, "port": absent, "": absent, "kraft.cluster.id": absent,
	})
	if n.ClusterID != "id" {
		t.Errorf("the cluster id is %q", n.ClusterID)
	}
}

func TestValuesAreReadAsInAPropertiesFile(t *testing.T) {
	for text, want := range (table{
		"  a=b #c ":                        "a=b #c ",
		"M required \\\r\n   a=\"b\";\n":   `M required a="b";`,
		`one\ntwo\\three\:`:                "one\ntwo\\three:",
		"one\ntwo":                         "one\ntwo",
		`\u00e4 \ud83d\ude00\u0021 ü end\`: "ä 😀! ü end",
	}) {
		if got, err := configValue("V", text); got != want || err != nil {
			t.Errorf("%q: %q, %v, want %q", text, got, err, want)
		}
	}
	for _, text := range []string{`secret\u`, `secret\u12`, `secret\u0041\user`} {
		if _, err := configValue("V", text); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestANodeWithoutAQuorumIsAClusterOfItsOwn(t *testing.T) {
	wantConfigs(t, container(nil, "SIMRUN_DATA=/data"), table{
		"process.roles": "broker,controller", "node.id": "1", voters: "1@127.0.0.1:40000", "log.dirs": "/data",
		listeners: "PLAINTEXT://0.0.0.0:9092,CONTROLLER://127.0.0.1:40000", advertised: "PLAINTEXT://localhost:9092",
		"offsets.topic.replication.factor": "1",
	})
	wantConfigs(t, container(nil, "KAFKA_ADVERTISED_LISTENERS=A://kafka:29092,PLAINTEXT_HOST://[::1]:9092,", "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=A:SSL",
		"KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=5"), table{
		listeners:   "A://0.0.0.0:29092,PLAINTEXT_HOST://0.0.0.0:9092,CONTROLLER://127.0.0.1:40000",
		protocolMap: "A:SSL,CONTROLLER:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT", "group.initial.rebalance.delay.ms": "5",
	})
	n := wantConfigs(t, container(nil, "KAFKA_ZOOKEEPER_CONNECT=localhost:2181", "KAFKA_BROKER_ID=7", "KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9094"), table{
		"node.id": "7", voters: "7@localhost:9094", "zookeeper.connect": absent, advertised: "PLAINTEXT://box:9092",
	})
	if !n.ZooKeeper || len(n.Warnings) != 1 {
		t.Errorf("ZooKeeper: %v, warnings %q", n.ZooKeeper, n.Warnings)
	}
}

func TestANodeOfAClusterKeepsKafkasDefaults(t *testing.T) {
	env := []string{"KAFKA_NODE_ID=2", "KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093,2@b:9093", "KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER"}
	wantConfigs(t, container(nil, append(env, "KAFKA_PROCESS_ROLES=broker,controller", "KAFKA_LISTENERS=A://:1,B://:2,CONTROLLER://:9093", "KAFKA_ADVERTISED_LISTENERS=A://x:5,B://:6")...),
		table{"offsets.topic.replication.factor": absent, protocolMap: absent, advertised: "A://x:5,B://box:6", voters: "1@a:9093,2@b:9093"})
	wantConfigs(t, container(nil, append(env, "KAFKA_PROCESS_ROLES=controller", "KAFKA_LISTENERS=CONTROLLER://:9093", "KAFKA_ADVERTISED_LISTENERS=")...),
		table{listeners: "CONTROLLER://:9093", advertised: absent})
	wantConfigs(t, container(nil, append(env, "KAFKA_CFG_PROCESS_ROLES=controller,broker")...), table{"offsets.topic.replication.factor": "1"})
	wantConfigs(t, container(nil, "KAFKA_PROCESS_ROLES=broker"), table{voters: absent})
}

func TestZooKeepersAuthorizerIsReplaced(t *testing.T) {
	for _, class := range zooKeeperAuthorizers {
		n := wantConfigs(t, container(nil, "KAFKA_ZOOKEEPER_CONNECT=z:2181", "KAFKA_AUTHORIZER_CLASS_NAME="+class), table{authorizerClass: standardAuthorizer})
		if !n.Standalone || len(n.Warnings) != 2 {
			t.Errorf("standalone: %v, warnings %q", n.Standalone, n.Warnings)
		}
	}
	wantConfigs(t, container(nil, "KAFKA_ZOOKEEPER_CONNECT=z:2181", "KAFKA_AUTHORIZER_CLASS_NAME=my.Own"), table{authorizerClass: "my.Own"})
}

func TestDefaultsFollowTheValuesOfProviders(t *testing.T) {
	wantConfigs(t, container(nil, "KAFKA_CONFIG_PROVIDERS=env", "KAFKA_CONFIG_PROVIDERS_ENV_CLASS=org.apache.kafka.common.config.provider.EnvVarConfigProvider",
		"KAFKA_ADVERTISED_LISTENERS=${env:ADDRESSES}", "ADDRESSES=PLAINTEXT://kafka:7"), table{listeners: "PLAINTEXT://0.0.0.0:7,CONTROLLER://127.0.0.1:40000"})
}

const ssl = "KAFKA_ADVERTISED_LISTENERS=SSL://kafka:9093"

func TestLeftOverVariablesOfStoresDoNoHarm(t *testing.T) {
	files := table{"/etc/kafka/secrets/creds": "p", "/etc/kafka/secrets/t.jks": ""}
	const location, password = "ssl.truststore.location", "ssl.truststore.password"
	const file, credentials = "KAFKA_SSL_TRUSTSTORE_FILENAME=", "KAFKA_SSL_TRUSTSTORE_CREDENTIALS="
	wantConfigs(t, container(files, "KAFKA_SSL_KEYSTORE_CREDENTIALS=gone", credentials+"gone"), table{"ssl.keystore.password": absent, password: absent})
	wantConfigs(t, container(files, ssl, file+"gone", credentials+"creds"), table{location: absent, password: absent})
	wantConfigs(t, container(files, file+"t.jks", credentials+"creds", "KAFKA_SSL_TRUSTSTORE_LOCATION=/own"), table{location: "/own", password: "p"})
	if _, err := Translate(container(files, ssl, "KAFKA_SSL_CLIENT_AUTH=required", credentials+"gone")); err == nil {
		t.Error("a missing file that the images need was accepted")
	}
}

func TestAJAASFileIsNeededOnlyByMechanismsWithoutAConfig(t *testing.T) {
	env := []string{jaasEnv[0], "KAFKA_LISTENERS=C://:3", jaasEnv[2], jaasEnv[3]}
	for _, files := range []table{nil, {"/jaas.conf": "{ invalid"}} {
		wantConfigs(t, container(files, append(env, "KAFKA_SASL_ENABLED_MECHANISMS=PLAIN")...), table{"listener.name.c.plain.sasl.jaas.config": "own"})
		if _, err := Translate(container(files, append(env, "KAFKA_SASL_ENABLED_MECHANISMS=PLAIN,SCRAM-SHA-256")...)); err == nil {
			t.Errorf("%v: SCRAM has no login module", files)
		}
	}
}

func TestPasswordsAreReadFromSecrets(t *testing.T) {
	files := table{"/etc/kafka/secrets/creds": "\ufeffpass word\r\n"}
	wantConfigs(t, container(files, ssl, "KAFKA_SSL_KEYSTORE_FILENAME=k.jks", "KAFKA_SSL_KEY_CREDENTIALS=creds"),
		table{"ssl.keystore.location": "/etc/kafka/secrets/k.jks", "ssl.key.password": "pass word", "ssl.keystore.filename": absent})
	_, err := Translate(container(files, ssl, "KAFKA_SSL_KEY_CREDENTIALS=hunter2"))
	if err == nil || strings.Contains(err.Error(), "hunter2") || !strings.Contains(err.Error(), "KAFKA_SSL_KEY_CREDENTIALS") {
		t.Errorf("a missing file: %v", err)
	}
}

const jaasFile = `// users
KafkaServer {
  ` + plainModule + ` required /* two
  lines */ username = "admin"
  user_admin="a;b//}\"";
  ` + scramModule + ` required;
};
b.KafkaServer { ` + plainModule + ` required user_bob=b; };
Client {};
`

var jaasEnv = []string{
	"KAFKA_OPTS=-Xmx1g -Djava.security.auth.login.config=/jaas.conf -Dx=y", "KAFKA_LISTENERS=A://:1,B://:2,C://:3,D://:4",
	"KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=A:SASL_SSL,B:SASL_PLAINTEXT,C:SASL_PLAINTEXT,D:PLAINTEXT", "KAFKA_LISTENER_NAME_C_PLAIN_SASL_JAAS_CONFIG=own",
}

func TestAJAASFileConfiguresTheListeners(t *testing.T) {
	wantConfigs(t, container(table{"/jaas.conf": strings.ReplaceAll(jaasFile, "\n", "\r\n")}, jaasEnv...), table{
		"listener.name.a.plain.sasl.jaas.config":         plainModule + ` required username="admin" user_admin="a;b//}\"";`,
		"listener.name.a.scram-sha-512.sasl.jaas.config": scramModule + " required;",
		"listener.name.b.plain.sasl.jaas.config":         plainModule + " required user_bob=b;",
		"listener.name.b.scram-sha-512.sasl.jaas.config": absent,
		"listener.name.c.plain.sasl.jaas.config":         "own",
		"listener.name.d.plain.sasl.jaas.config":         absent,
	})
	wantConfigs(t, container(nil, jaasEnv[0]), table{}) // without SASL the file is not read
	for text, want := range (table{
		"KafkaServer {\nM required a=\"secret;\n};": "/jaas.conf:2: a quoted value",
		"KafkaServer {\nM required a=secret\n};":    "/jaas.conf:3: write sections",
		"KafkaServer { M required secret=; };":      "/jaas.conf:1: an option has no value",
		"KafkaServer { M required a=secret;":        "/jaas.conf:1: the last section",
	}) {
		_, err := Translate(container(table{"/jaas.conf": text}, jaasEnv...))
		if err == nil || !strings.HasPrefix(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestVariablesSetFlags(t *testing.T) {
	n := wantConfigs(t, container(nil, "KAFKA_CREATE_TOPICS=a:1:1,b:2:1:compact", "SIMRUN_TOPICS=c, d:3; e:1:1:cleanup.policy=compact,delete",
		"SIMRUN_USERS=alice:a,b;c\n", "SIMRUN_ACLS=allow alice read,write topic a; deny * all cluster;", "SIMRUN_METRICS=:9404",
		"KAFKA_LOG4J_ROOT_LOGLEVEL=OFF", "SIMRUN_TOPIC=typo"), table{})
	var got []string
	for _, f := range n.Flags {
		got = append(got, f.Name+" "+f.Value)
	}
	want := []string{
		"topic a:1:1", "topic b:2:1:cleanup.policy=compact", "topic c", "topic d:3", "topic e:1:1:cleanup.policy=compact,delete",
		"user alice:a,b;c", "acl allow alice read,write topic a", "acl deny * all cluster", "metrics :9404", "log-level error",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	if len(n.Warnings) != 1 || !strings.HasPrefix(n.Warnings[0], "SIMRUN_TOPIC has no effect") {
		t.Errorf("warnings: %q", n.Warnings)
	}
}

// The variables are separated by zero bytes. Every file has the same content.
func FuzzTranslate(f *testing.F) {
	f.Add(strings.Join(jaasEnv, "\x00"), jaasFile)
	f.Add("KAFKA_ZOOKEEPER_CONNECT=z\x00KAFKA_ADVERTISED_LISTENERS=A://[::1]:1,\x00KAFKA_X=\\u0041\\\n b\x00SIMRUN_TOPICS=a,b", "")
	f.Add("KAFKA_CONTROLLER_LISTENER_NAMES=,c\x00KAFKA_SSL_KEY_CREDENTIALS=f\x00KAFKA_CFG_BROKER_ID=-1\x00KAFKA_CREATE_TOPICS=a:1:1:b", "\xff\xfep")
	f.Add(strings.Join(bitnamiEnv, "\x00")+"\x00KAFKA_CLIENT_USERS_FILE=f\x00KAFKA_TLS_TYPE=PEM\x00KAFKA_INITIAL_CONTROLLERS=1@a:1:x,2", "a")
	f.Fuzz(func(t *testing.T, env, file string) {
		c := container(nil, strings.Split(env, "\x00")...)
		c.ReadFile = func(string) ([]byte, error) { return []byte(file), nil }
		n, err := Translate(c)
		if err != nil {
			return
		}
		slices.Reverse(c.Env)
		if len(variables(c.Env)) < len(c.Env) {
			return // the order decides between variables of one name
		}
		if again, err := Translate(c); err != nil || !maps.Equal(n.Configs, again.Configs) {
			t.Fatalf("the result depends on the order of the variables: %v", err)
		}
	})
}
