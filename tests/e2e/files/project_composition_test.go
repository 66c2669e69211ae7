package files

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/service/project"
	"trial/sim/strimzi"
)

func TestAClusterHasTheFilesThatComposeReads(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"base.yaml":  "services: {base: {image: 'apache/kafka:${TAG}', volumes: ['data:/tmp/kafka-logs']}}",
		"kafka.yaml": "services: {k: {extends: {file: base.yaml, service: base}, env_file: k.env, scale: 3, profiles: [kafka]}}",
		"k.env":      "KAFKA_MIN_INSYNC_REPLICAS=2",
	} {
		err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)
		if err != nil {
			t.Fatal(err)
		}
	}
	f := strimzi.File{Name: filepath.Join(dir, "shop.yaml"), Data: []byte(`include: [kafka.yaml]
services:
  app: {image: x, volumes: ["${TOKEN}:/data"], env_file: absent, depends_on: [gone], environment: {TOKEN: "${TOKEN:?set it}"}}
  init: {image: apache/kafka, command: [bash, -c, "for t in b a; do kafka-topics.sh --create --topic $$t --partitions 5; done"]}`)}
	c, err := project.ReadCluster(f, map[string]string{"TAG": "3.9.0"})
	if err != nil || !project.IsCompose(f) {
		t.Fatal(err)
	}
	got := fmt.Sprintln(c.Name, c.Version, c.Pools[0].IDs, c.Pools[0].Storage, c.Topics[0].Name, c.Topics[1].Name, c.Topics[1].Partitions, c.Notes)
	if want := "shop 3.9.0 [0 1 2] [persistent] b a 5 [not set in the shell or in .env: TOKEN]\n"; got != want {
		t.Errorf("got %s want %s", got, want)
	}
	if !strings.Contains(fmt.Sprint(c.Settings), "min.insync.replicas") {
		t.Errorf("the env_file is not read: %v", c.Settings)
	}
}
