package try

import (
	"os"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// The job seed fails unless the names and ports are as in Docker.
const shopProject = `
services:
  events:
    image: confluentinc/cp-kafka:7.6.1
    ports: ["39092:39092"]
    environment:
      KAFKA_ADVERTISED_LISTENERS: IN://kafka1:19091,OUT://localhost:39092
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
  topics:
    image: confluentinc/cp-kafka:7.6.1
    command: sh -c 'for t in orders invoices; do kafka-topics --create --topic $$t --partitions 2 --replication-factor 1; done'
  schemas: {image: confluentinc/cp-schema-registry, container_name: sr, ports: ["18085:8085"]}
  ui: {image: provectuslabs/kafka-ui}
  seed:
    build: .
    x-trial:
      command: [bash, -ec, 'for a in events{,.project_default}/9092 sr/8085 host.docker.internal/{18085,39092}; do : </dev/tcp/$$a; done; ! : </dev/tcp/localhost/39092']
  billing:
    build: .
    environment: {KAFKA_BOOTSTRAP_SERVERS: "kafka1:19091"}
    depends_on: {topics: {condition: service_completed_successfully}}
    x-trial: {command: SERVICE commit-first}
`

func TestTryDraftsAndRunsAProject(t *testing.T) {
	trytest.NeedVirtualTime(t)
	project := strings.ReplaceAll(shopProject, "SERVICE", trials.App(t)+" "+testapp.Service)
	t.Chdir(t.TempDir())
	try := func(wantCode int, flag string, patterns ...string) {
		t.Helper()
		code, output := trials.JSON(t, "try", "--artifacts=", "--shrink-runs=0", "--jobs=1", flag)
		expectReportOrUsage(t, code, output, wantCode, patterns...)
	}
	initialize := func(wantCode int, patterns ...string) {
		t.Helper()
		code, stdout, stderr := trials.Simrun(t, "try", "--init")
		trytest.Expect(t, code, stdout+stderr, wantCode, patterns...)
	}
	initialize(cli.ExitUsage, "needs a Compose file")
	trytest.Must(0, os.WriteFile("compose.yaml", []byte(project), 0o666))
	try(cli.ExitUsage, "--faults=none", "no workload")
	initialize(0, "simulated cluster: events, topics\n", "topics: invoices, orders\n", "registry: schemas\n", "interfaces: ui\n", "--engine kafka:3.6.0 ", "\nwrote trial.yaml")
	initialize(cli.ExitUsage, "already exists")

	draft := trytest.ReadText(t, "trial.yaml")
	trytest.Expect(t, 0, draft, 0, `include: \[compose.yaml\]`, "billing:\n    # It reads orders.")
	draft = strings.Replace(draft, "# - {topic: orders", "- {topic: orders", 1) + "promises: [at-least-once: {topic: invoices}]"
	trytest.Must(0, os.WriteFile("trial.yaml", []byte(draft), 0o666))
	try(0, "--faults=none", "remarks: [{code: treated-as-job, text: '~^seed '}]")
	try(cli.ExitFail, "--faults=crashes", "broken: {events: [{kind: fault, fault: '~^kill billing '}]}")
	try(cli.ExitUsage, "--real-time", "only in virtual time")
}
