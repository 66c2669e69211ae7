package files

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v3"

	"trial/sim/service/project"
)

// load reads the project of a directory with some files.
func load(t *testing.T, o project.Options, files map[string]string) (*project.Project, error) {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range project.Find(dir, nil) {
		var doc yaml.Node
		if err := yaml.Unmarshal([]byte(files[filepath.Base(name)]), &doc); err != nil {
			t.Fatal(err)
		}
		o.Files = append(o.Files, project.File{Name: name, Content: doc.Content[0]})
	}
	return project.Load(o)
}

func loadServices(t *testing.T, services string) *project.Project {
	t.Helper()
	p, err := load(t, project.Options{}, map[string]string{"compose.yaml": "services:\n  " + services})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestRoles(t *testing.T) {
	const listens = "environment: {KAFKA_LISTENERS: 'A://:9092'}"
	for service, want := range map[string]project.Role{
		"x: {build: .}":                                                         project.Own,
		"x: {image: shop/prometheus-bridge}":                                    project.Own,
		"x: {image: confluentinc/cp-kafka-connect}":                             project.Own,
		"x: {build: ., " + listens + "}":                                        project.Own,
		"x: {image: postgres, command: psql -f a}":                              project.Own,
		"x: {image: 'localhost:5000/postgres:17'}":                              project.Database,
		"x: {image: postgres, tmpfs: [/tmp, /var/run/postgresql]}":              project.Database,
		"x: {image: postgres, tmpfs: /var/lib/postgresql/data}":                 project.Server,
		"mysql: {build: .}":                                                     project.Database,
		"x: {image: 'redis:7@sha256:0a'}":                                       project.Server,
		"x: {image: apache/kafka}":                                              project.Broker,
		"kafka-1: {build: ., " + listens + "}":                                  project.Broker,
		"x: {image: redpandadata/redpanda}":                                     project.Broker,
		"x: {image: 'zookeeper:3.9'}":                                           project.Controller,
		"x: {image: confluentinc/cp-schema-registry}":                           project.Registry,
		"x: {image: ghcr.io/kafbat/kafka-ui}":                                   project.Interface,
		"x: {image: grafana/tempo}":                                             project.Telemetry,
		"x: {image: apache/kafka, command: sleep infinity}":                     project.Interface,
		"x: {image: apache/kafka, command: kafka-console-producer.sh}":          project.Own,
		"x: {image: apache/kafka, command: kafka-topics.sh --create --topic a}": project.TopicMaker,
		"x: {image: redpandadata/redpanda, command: topic create a b -p 2}":     project.TopicMaker,
	} {
		if got := loadServices(t, service).Services[0].Role; got != want {
			t.Errorf("%s has role %d, want %d", service, got, want)
		}
	}
}

func TestFilesAreReadAsComposeDoes(t *testing.T) {
	p, err := load(t, project.Options{Env: map[string]string{"COMPOSE_PROFILES": "full", "TAG": "2"}, LeaveOut: []string{"web"}}, map[string]string{
		"docker-compose.yml": `
include: [kafka.yaml]
services:
  app:
    extends: {file: base.yaml, service: base}
    container_name: shop
    hostname: api
    networks: {default: {aliases: [api.example]}}
    ports: ["1:1"]
    profiles: [full]
    x-trial: {command: "${"}
  debug: {image: x, profiles: [debug]}
  web: {image: x, env_file: absent, links: ["app:back"]}`,
		"docker-compose.override.yml": `services: {app: {ports: !override ["8000:80"], environment: {A: $UNSET, B: "${OTHER:-b}", TAG: }}}`,
		"base.yaml":                   `services: {base: {image: "app:${TAG}", privileged: true, deploy: {resources: {limits: {memory: 1G, cpus: 2}}}}}`,
		"kafka.yaml": `
services:
  kafka:
    image: confluentinc/cp-kafka
    environment:
      KAFKA_ADVERTISED_LISTENERS: A://inner:19091,B://localhost:9094
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
      KAFKA_LOG_SEGMENT_BYTES: 1000
      KAFKA_SSL_KEY_PASSWORD: secret`,
	})
	if err != nil {
		t.Fatal(err)
	}
	app := p.Services[0]
	got := []string{fmt.Sprint(app.Image, app.Names, app.Published, app.Env()), fmt.Sprint(p.Cluster.Hosts, p.Cluster.LocalPorts)}
	for _, l := range p.Summary() {
		if len(l.Items) > 0 {
			got = append(got, l.Label+": "+strings.Join(l.Items, ", "))
		}
	}
	want := []string{
		"app:2[api api.example app back shop] map[8000:80] map[A: B:b TAG:2]", "[inner] [9094]",
		"replaced by the simulated cluster: kafka", "with the configs: auto.create.topics.enable=false", "without: log.segment.bytes=1000 (not valid in Kafka 4), ssl.key.password",
		"left out by leave_out: web", "left out by their profiles: debug", "not simulated: deploy.resources.limits.cpus (app), privileged (app)",
		"variables that are not set: UNSET",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestOnlyARealClusterKeepsItsReplication(t *testing.T) {
	for brokers, want := range map[int]string{1: "0", 3: "21"} {
		c := loadServices(t, fmt.Sprintf("k: {image: wurstmeister/kafka, scale: %d, environment: {KAFKA_CREATE_TOPICS: 'a:4:2', KAFKA_MIN_INSYNC_REPLICAS: 1}}", brokers)).Cluster
		if got := fmt.Sprint(c.Topics[0].Replicas, c.Configs["min.insync.replicas"]); got != want {
			t.Errorf("%d brokers: %+v", brokers, c)
		}
	}
}

func TestScriptsThatCreateTopics(t *testing.T) {
	written := filepath.ToSlash(filepath.Join(t.TempDir(), "written"))
	const create = "/opt/bin/kafka-topics.sh --bootstrap-server k:1 --create --topic "
	for script, want := range map[string][]string{
		"set -e; until kafka-topics --list >/dev/null 2>&1; do sleep 1; done\n" + create + "a --partitions=3 --config x=y --config segment.ms=9": {"a3 map[segment.ms:9]"},
		`all=(b $NAME); add() { ` + create + `"$1"; }; for t in "${all[@]}"; do add $t & done; wait`:                                             {"b0 map[]", "own0 map[]"},
		"for i in $(seq 2); do kafka-topics --list | grep -qx t1 || " + create + "t$i; done":                                                     {"t10 map[]"},
		create + "a >" + written + "; touch " + written:                                                                                          {"a0 map[]"},
		create + "a; mkdir " + written:               nil,
		create + "a; kafka-topics --alter --topic a": nil,
		"while true; do :; done":                     nil,
		"sh /s/init.sh":                              nil,
	} {
		p, err := load(t, project.Options{}, map[string]string{"init.sh": script,
			"compose.yaml": "services: {init: {image: apache/kafka, volumes: ['.:/s'], environment: [NAME=own], command: bash -ec /s/init.sh}}"})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, topic := range p.Cluster.Topics {
			got = append(got, fmt.Sprint(topic.Name, topic.Partitions, topic.Configs))
		}
		if runs := len(p.Running()) == 1; !slices.Equal(got, want) || runs != (want == nil) {
			t.Errorf("%s: topics %q, it runs: %v", script, got, runs)
		}
	}
	if _, err := os.Stat(written); err == nil {
		t.Error("a script has changed the host")
	}
}

func TestWrongFiles(t *testing.T) {
	broker := func(zooKeeper string) string {
		return "{image: apache/kafka, environment: {KAFKA_ZOOKEEPER_CONNECT: " + zooKeeper + "}}"
	}
	for text, want := range map[string]string{
		"services: {a: {image: x, port: 1}}":                         "port",
		"services: {a: {image: '${TAG:?set it}'}}":                   "set it",
		"services: {a: {image: x, depends_on: [b]}}":                 `"b"`,
		"services: {a: {image: x, profiles: [dev]}}":                 "COMPOSE_PROFILES to dev",
		"services: {a: {image: x, tmpfs: [cache]}}":                  "absolute path",
		"services: {a: {image: x, tmpfs: ['/a:mode=rw']}}":           "mode=1777",
		"include: [compose.yaml]":                                    "cycle",
		"services: {a: " + broker("x") + ", b: " + broker("y") + "}": "second cluster",
	} {
		_, err := load(t, project.Options{}, map[string]string{"compose.yaml": text})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}
