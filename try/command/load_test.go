package command

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

// shop registers each user once, and takes orders with the user's token. It makes the ids of the orders itself.
func (s testService) shop(cl *kgo.Client) {
	var users, orders sync.Map
	http.HandleFunc("POST /users/{name}", func(w http.ResponseWriter, q *http.Request) {
		_, known := users.LoadOrStore(q.PathValue("name"), true)
		if known {
			w.WriteHeader(http.StatusConflict)
			return
		}
		http.SetCookie(w, &http.Cookie{Name: "session", Value: "s"})
		fmt.Fprintf(w, `{"token":"t-%s"}`, q.PathValue("name"))
	})
	http.HandleFunc("POST /orders", func(w http.ResponseWriter, q *http.Request) {
		if !strings.Contains(q.Header.Get("Authorization"), "t-") && q.Header.Get("Cookie") != "session=s" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		id := fmt.Sprint("o", time.Now().UnixNano())
		r := &kgo.Record{Topic: "orders", Key: []byte(id), Value: fatal(io.ReadAll(q.Body))}
		if s.is("early") {
			cl.Produce(context.Background(), r, nil)
		} else if cl.ProduceSync(context.Background(), r).FirstErr() != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		time.AfterFunc(time.Second, func() { orders.Store(id, true) })
		fmt.Fprintf(w, `{"id":%q}`, id)
	})
	http.HandleFunc("GET /orders/{id}", func(w http.ResponseWriter, q *http.Request) {
		_, paid := orders.Load(q.PathValue("id"))
		fmt.Fprintf(w, `{"paid":%t}`, paid)
	})
	log.Fatal(http.ListenAndServe(":"+os.Getenv("PORT"), nil))
}

// smokeTest is a test of the shop, in which USER stands for the name of its user.
const smokeTest = `#!/bin/sh
set -e
sleep 2
token=$(curl -fsS -X POST localhost:8080/users/USER)
curl -fsS localhost:8080/orders -H "Authorization: $token" -d '{}' > order
id=$(cut -d '"' -f 4 order)
echo "acked $id"
sleep 2
curl -fsS localhost:8080/orders/$id | grep true
`

// lossOfShop loses what the shop has accepted and not sent.
const lossOfShop = "brief: 0s kill app-1 before send for 1s"

func TestTryWithALoadCommand(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Long, "it runs many programs")
	fresh, fixed := strings.Replace(smokeTest, "USER", "u$$", 1), strings.Replace(smokeTest, "USER", "ann", 1)
	for name, c := range map[string]struct {
		script, service, faults string
		code                    int
		want                    []string
	}{
		"a loss":                      {fresh, "early", lossOfShop, cli.ExitFail, []string{"not in orders", `load-command-\d reported that request \d+ was acknowledged`}},
		"failed assertions":           {fresh, "", lossOfShop, cli.ExitPass, []string{"breaks no promise"}},
		"a test that works only once": {fixed, "early", lossOfShop, cli.ExitFail, []string{"request 1 .* not in orders", "runs only once"}},
		"the same without faults":     {fixed, "", "none", cli.ExitPass, []string{"runs only once"}},
		"another port":                {strings.ReplaceAll(fresh, "8080", "8090"), "", "none", cli.ExitFail, []string{"exit status 7, and has sent nothing", "curl: "}},
		"no ids":                      {strings.Replace(fixed, "acked", "made", 1), "", "none", cli.ExitFail, []string{"has printed no line that matches"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			script := filepath.Join(t.TempDir(), "smoke.sh")
			fatal(0, os.WriteFile(script, []byte(c.script), 0o666))
			flags := []string{"try", "--load-command", "sh " + script, "--port", "8080", "--out", "orders", "--replicas", "1", "--faults", c.faults, "--artifacts", "", "--shrink-runs", "0"}
			code, stdout, stderr := simrun(t, slices.Concat(flags, []string{"--", testBinary(), serviceFlag, "api", "shop", c.service})...)
			expect(t, code, stdout+stderr, c.code, c.want...)
		})
	}
}

func TestTryEndsALoadCommandThatHangs(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	code, output := tryFile(t, `
services: {app: {command: SERVICE api shop, port: 8080, replicas: 1}}
load: {command: sleep 1000, timeout: 3s}
promises: [at-least-once: {topic: orders}]`, nil, "--faults", "none")
	expect(t, code, output, cli.ExitFail, "has not ended within 3s")
}

func TestTryDecodesTheRecordsOfALoadWithASchema(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	files := map[string]string{"key.avsc": `"string"`, "order.proto": `syntax = "proto3"; message Order { int64 id = 1; }`}
	code, output := tryFile(t, `
services: {app: {command: SERVICE registry commit-first, replicas: 1}}
load: {topic: orders, schema: order.proto, key_schema: key.avsc}
promises: [at-least-once: {topic: invoices, by: field id}]`, files, "--faults", "brief: 0s power app-1 after commit for 1s", "--shrink-runs", "0")
	expect(t, code, output, cli.ExitFail, `key "rec-\d+", value .{"id":\d+}`, "committed offset")
}

func TestTryWithSteps(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	const file = `
services: {app: {command: SERVICE api shop MODE, port: 8080, replicas: 1}}
load:
  key: "{{order}}"
  steps:
    - {request: POST /users/ann, once: true, take: {token: field token}}
    - {request: POST /orders, body: {user: {{token}}}, take: {order: field id}}
    - {request: "GET /orders/{{order}}", until: {field paid: true}, timeout: 2s}
promises: [at-least-once: {topic: orders}]`
	for name, c := range map[string]struct {
		old, new string
		code     int
		want     string
	}{
		"correct":         {"MODE", "", cli.ExitPass, "PASS"},
		"a loss":          {"MODE", "early", cli.ExitFail, `key "o\d+", value .{"user":"t-ann"}`},
		"a missing field": {"field id", "field number", cli.ExitFail, "trial.yaml:7: the response has no number for {{order}}"},
		"a late value":    {"/users/ann", "/users/ann, body: '{{order}}'", cli.ExitUsage, "no placeholder {{order}} here"},
		"polled writes":   {"GET /", "PUT /", cli.ExitUsage, "must be a GET request"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := tryFile(t, strings.Replace(file, c.old, c.new, 1), nil, "--faults", lossOfShop, "--shrink-runs", "0")
			expect(t, code, strings.Join(strings.Fields(output), " "), c.code, c.want) // errors are wrapped
		})
	}
}

// The service copies only orders, so a payment has an effect only if it has the id of an order. During the outage it has none.
func TestTryWithLoadsThatShareAnEntity(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	code, output := tryFile(t, `
services: {app: {command: SERVICE api, port: 8080, replicas: 1}}
load:
  - {request: POST /orders, body: "{{uuid}}", entity: order}
  - {topic: payments, key: "{{uuid}}", entity: order, after: 1s}
promises: [at-least-once: {from: payments, topic: orders}]`, nil, "--faults", "brief: 1s kill app-1 for 2s")
	expect(t, code, output, cli.ExitPass, "not accepted", "PASS")
}

// The effect is there long before the command prints its id.
func TestTryMatchesAnIDThatComesLate(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	code, output := tryFile(t, `
services: {app: {command: SERVICE api, port: 8080, replicas: 1}}
load: {command: 'curl -fs localhost:8080 -d "order $TRIAL_ID" && sleep 5 && echo made {{id}}', acked: 'made (.*)'}
promises: [once: {topic: orders}]`, nil, "--faults", "none")
	expect(t, code, output, cli.ExitPass, "PASS")
}

// A repetition would look like a repeated effect.
func TestTryDoesNotRepeatFixedIDs(t *testing.T) {
	needVirtualTime(t)
	t.Parallel()
	code, output := tryFile(t, `
services: {app: {command: SERVICE api, port: 8080, replicas: 1}}
load: {command: 'curl -fs localhost:8080 -d "order-1 $TRIAL_UUID" && echo acked order-1'}
promises: [once: {topic: orders}]`, nil, "--faults", "none")
	expect(t, code, output, cli.ExitPass, "runs only once")
}

// The relay deletes a row before it sends it.
func TestTryWithSQLForAnOutbox(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Full, "it needs PostgreSQL")
	postgres, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	t.Setenv("PATH", strings.Join(append(postgres, os.Getenv("PATH")), ":"))
	const relay = `sql() { psql -h db -U postgres -Atqc "$1"; }
sql 'create table if not exists outbox (n serial)'
while true; do
  rows=$(sql 'delete from outbox returning n')
  sleep 1
  for n in $rows; do echo "sent $n"; done
done`
	code, output := tryFile(t, `
services:
  db:
    command: initdb -D data -U postgres && echo 'host all all all trust' >> data/pg_hba.conf && postgres -D data -k '' -h db
    port: 5432
    volumes: [data]
  app: {command: sh relay.sh, depends_on: [db], replicas: 1}
load: {service: db, sql: insert into outbox default values returning n, take: {row: body}, key: "{{row}}", rate: 1}
promises: [at-least-once: {lines: 'sent (\d+)'}]`, map[string]string{"relay.sh": relay}, "--faults", "brief: 1.5s kill app-1 for 1s", "--shrink-runs", "0")
	expect(t, code, output, cli.ExitFail, "no effect", "db committed the SQL of request")
}

func TestTrySendsASingleExecutionToTheReplicaOfTheFault(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	t.Parallel()
	for _, replica := range []string{"app-1", "app-2"} {
		code, output := tryFile(t, `
services: {app: {command: SERVICE api early, port: 8080}}
load: {command: 'curl -fs localhost:8080 -d order-1 && echo acked order-1', repeat: false}
promises: [at-least-once: {topic: orders}]`, nil, "--faults", "brief: 0s kill "+replica+" before send for 1s", "--shrink-runs", "0")
		expect(t, code, output, cli.ExitFail, "not in orders")
	}
}
