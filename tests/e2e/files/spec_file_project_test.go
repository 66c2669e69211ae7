package files

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/sim/linux"
	"trial/sim/service/spec"
)

const shopFile = `
x-app: &app
  build: {context: app, args: {V: "1"}}
  depends_on: {kafka: {condition: service_healthy}, db: {condition: service_healthy}}
services:
  kafka:
    image: wurstmeister/kafka:2.13-2.8.1
    environment: {KAFKA_CREATE_TOPICS: "orders:2:1", KAFKA_NUM_PARTITIONS: 3}
  db: {image: "postgres:17", healthcheck: {test: pg_isready, retries: 7}, volumes: ["/data", "./init:/init:ro"]}
  cache: {image: redis}
  migrate: {<<: *app, command: migrate up}
  shop.api:
    <<: *app
    ports: ["5005:5005", "8000:80"]
    environment: {FORMAT: "{{level}}", MODE: $SHOP_MODE}
  worker:
    image: shop/worker
    deploy: {replicas: 2}
    restart: unless-stopped
    depends_on: {migrate: {condition: service_completed_successfully}, shop.api: {condition: service_started}}
    x-trial: {environment: {A: b}}
x-trial:
  load: {topic: orders, value: {id: {{id}}, price: $5}}
  promises: [at-least-once: {topic: invoices}]
`

func enterShop(t *testing.T, trial string) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"compose.yaml": shopFile, ".env": "SHOP_MODE=fast", "trial.yaml": "include: compose.yaml\n" + trial} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestProjectBecomesASpec(t *testing.T) {
	enterShop(t, "")
	s, err := spec.ReadFile("compose.yaml")
	if err != nil {
		t.Fatal(err)
	}
	db, api, worker, migrate := s.Service("db"), s.Service("shop-api"), s.Service("worker"), s.Service("migrate")
	for what, holds := range map[string]bool{
		"the broker is no service": len(s.Services) == 5,
		"the image":                db.Container.Image == "postgres:17" && db.Port == 5432 && db.Volumes[0] == "/data" && db.Container.Mounts[0].Target == "/init",
		"the health check":         db.Health.Retries == 7 && slices.Equal(db.HealthCommand, []string{"/bin/sh", "-c", "pg_isready"}),
		"the build":                api.Container.Build.Context == filepath.Join(s.Dir, "app") && api.Container.Build.Args[0] == "V=1",
		"the port and variables":   api.Port == 80 && slices.Equal(api.Env, []string{"FORMAT={{level}}", "MODE=fast"}),
		"x-trial of a service":     slices.Equal(worker.Env, []string{"A=b"}) && worker.Container != nil,
		"the restarts":             api.MayComplete && worker.Restart == linux.Always && migrate.Restart == linux.Never,
	} {
		if !holds {
			t.Error("wrong:", what)
		}
	}
}

func TestProjectWithCommandsOfTheHost(t *testing.T) {
	enterShop(t, `
load: {topic: orders}
x-host: &host {command: ['`+os.Args[0]+`']}
services: {db: {<<: *host, volumes: [data]}, cache: *host, migrate: *host, shop.api: *host, worker: *host, audit: *host}`)
	s, err := spec.ReadFile("trial.yaml")
	if err == nil {
		err = s.Complete()
	}
	if err != nil {
		t.Fatal(err)
	}
	if len(s.Loads) != 1 {
		t.Error("the load of trial.yaml does not replace that of x-trial")
	}
	x := s.Setting(false)
	if got := strings.Join(x.Machines, " ") + "; " + strings.Join(x.Dependencies, " "); got != "shop-api worker-1 worker-2 audit-1 audit-2; db" {
		t.Errorf("faults crash %s", got)
	}
	if orders, invoices := s.Topics[0], s.Topics[1]; s.Brokers != 3 || orders.Partitions != 2 || orders.Replicas != 3 || invoices.Partitions != 3 {
		t.Errorf("%d brokers have %+v", s.Brokers, s.Topics)
	}
	for _, want := range []string{"under test: shop-api, worker, audit\n", "no crashes: cache\n", "jobs: migrate\n", "simulated cluster: kafka\n", "--engine kafka:2.8.1 "} {
		if got := s.DescribeProject(); !strings.Contains(got, want) {
			t.Errorf("%q is not in\n%s", want, got)
		}
	}
}

func TestProjectNeedsItsFile(t *testing.T) {
	_, err := spec.ReadProject("absent.yaml")
	if err == nil || !strings.Contains(err.Error(), "absent.yaml") {
		t.Error(err)
	}
}

func TestProjectRefusesWrongKeys(t *testing.T) {
	for trial, want := range map[string]string{
		"leave_out: [dbb]":                 `no service "dbb" to leave out`,
		"services: {kafka: {replicas: 2}}": "trial.yaml:2: Trial replaces the service kafka",
		"services: {db: {replica: 2}}":     "trial.yaml:2: a service has no field replica",
		"services: {db: {working_dir: x}}": "working_dir needs a command",
		"leave_out:\u00a0[db]":             "trial.yaml:2: there is a no-break space",
	} {
		enterShop(t, trial)
		_, err := spec.ReadFile("trial.yaml")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", trial, err)
		}
	}
}
