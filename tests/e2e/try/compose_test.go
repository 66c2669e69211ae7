package try

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/report/timeline"
	"trial/sim/testkit/pagetest"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// Each trial ends with a verdict about its start, so it is quick in real time, too.
func TestTryStartsServicesAsComposeDoes(t *testing.T) {
	t.Parallel()
	const check = "healthcheck: {interval: 100ms, retries: 2, timeout: 20s, test: "
	const jobFailed = "verdict: broken, broken: {code: not-restarted, headline: '~job app '}"
	blocked := func(why string) string {
		return "verdict: broken, broken: {code: dependency-failed}, failure: '~^app-1 .*" + why + "'"
	}
	for name, c := range map[string]struct {
		services string
		want     []string
	}{
		"variables": {`
  app: {command: "sh -c 'echo $WHO $$WHO $HOSTNAME $PWD $$PWD $ENDPOINT_URL; exit 1'", restart: no, environment: {WHO: own}}`,
			[]string{jobFailed, `output: ['~app \| dot own app /\S+ /\S+ http://']`}},
		"a healthy dependency": {`
  db: {command: "sleep 0.3; touch up; sleep 600", healthcheck: {test: test -f up, interval: 100ms, retries: 500}}
  app: {command: "false", restart: no, depends_on: {db: {condition: service_healthy}}}`,
			[]string{jobFailed}},
		"an unhealthy one": {`
  db: {command: sleep 600, ` + check + `echo no answer; exit 7}}
  app: {command: "false", depends_on: {db: {condition: service_healthy}}}`,
			[]string{blocked(`db is unhealthy.*sh: exit status 7\n *no answer`)}},
		"a check that hangs": {`
  db: {command: sleep 600, healthcheck: {test: [CMD, sleep, "600"], interval: 100ms, timeout: 100ms}}
  app: {command: "false", depends_on: {db: {condition: service_healthy}}}`,
			[]string{blocked("db is unhealthy.* 100ms")}},
		"a failed migration": {`
  migrate: {command: "echo no table; exit 3", restart: "on-failure:1"}
  app: {command: "false", depends_on: {migrate: {condition: service_completed_successfully}}}`,
			[]string{blocked("migrate .*exit status 3 .*2 starts"), "output: ['~no table']"}},
		"an optional one": {`
  migrate: {command: "false"}
  app: {command: "false", restart: no, depends_on: {migrate: {condition: service_completed_successfully, required: false}}}`,
			[]string{jobFailed, "remarks: [{level: note, code: unhealthy, text: '~job migrate '}]"}},
	} {
		for _, realTime := range []bool{false, true} {
			t.Run(fmt.Sprint(name, "/real-time=", realTime), func(t *testing.T) {
				t.Parallel()
				code, output := trials.File(t, "services:"+c.services+trials.OrdersToInvoices, map[string]string{".env": "WHO=dot"}, "--faults", "none", fmt.Sprint("--real-time=", realTime))
				trytest.ExpectJSON(t, code, output, cli.ExitFail, c.want...)
			})
		}
	}
}

func TestTryRunsServicesAsComposeDoes(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for name, c := range map[string]struct {
		services, faults string
		want             []string // in the output of the programs
	}{
		"a variable and a pattern": {`
  app: {command: "SERVICE ${MODE:-a?b} $KAFKA_BROKERS", replicas: 1}`, "1s stop app-1 for 1s", []string{"gets SIGTERM", `app-1 \* has ended: exit status 0`}},
		"a script": {`
  app: {command: "cd . && SERVICE", replicas: 1}`, "1s stop app-1 for 1s", []string{"gets SIGTERM", `app-1 \* has ended: exit status 0`}},
		"another signal": {`
  app: {command: SERVICE, replicas: 1, stop_signal: SIGKILL}`, "1s stop app-1 for 1s", []string{"gets SIGKILL", "has ended: signal 9"}},
		"a consumer that does not restart": {`
  app: {command: SERVICE, restart: no}`, "calm", []string{`app \* starts`}},
		"restarts until the dependency is up": {`
  db: {command: "sleep 20; SERVICE api", port: 8080}
  app: {command: "test $(date +%s) -gt 1767225620 && SERVICE", replicas: 1, depends_on: {db: {condition: service_started}}}`, "calm",
			[]string{strings.Repeat(`app-1 \* has ended.*`, 5)}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			code, output := trials.File(t, "services:"+c.services+trials.OrdersToInvoices, nil, "--faults", c.faults, "--artifacts", dir, "--keep-output")
			trytest.ExpectJSON(t, code, output, cli.ExitPass, passed)
			trytest.Expect(t, 0, trytest.ReadText(t, dir+"/output.log"), 0, c.want...)
		})
	}
}

func TestTryKeepsSecretsOutOfItsFiles(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Setenv("INHERITED_TOKEN", "secret-two")
	dir := t.TempDir()
	args := func(variables ...string) []string {
		args := []string{"try", "--in", "orders", "--out", "invoices", "--replicas=1", "--faults", "none", "--artifacts", dir, "--junit", dir + "/junit.xml", "-e", "MODE=fast"}
		return append(append(args, variables...), "--", "sh", "-c", "echo $DB_PASSWORD $0; exit 1", "secret-two")
	}
	given := []string{"-e", "DB_PASSWORD=secret-one", "-e", "OTHER=maybe-private"}
	code, terminal, _ := trials.Simrun(t, args(given...)...)
	trytest.Expect(t, code, terminal, cli.ExitFail, `\| \[hidden DB_PASSWORD\] \[hidden INHERITED_TOKEN\]`, `\nnote: [^\n]*DB_PASSWORD`,
		`--env MODE=fast --env DB_PASSWORD --env OTHER=maybe-private .* "\$INHERITED_TOKEN"\n`)
	_, inJSON, _ := trials.Simrun(t, args(append(given, "--json")...)...)
	texts := map[string]string{"the JSON": inJSON, "the data of the page": string(trytest.Must(json.Marshal(pagetest.Read[timeline.Doc](t, dir+"/timeline.html"))))}
	for _, name := range []string{"junit.xml", "output.log", "run.json"} {
		texts[name] = trytest.ReadText(t, dir, name)
	}
	for name, text := range texts {
		if strings.Contains(text, "secret-one") || strings.Contains(text, "secret-two") || strings.Contains(text, "maybe-private") {
			t.Errorf("%s has a secret:\n%s", name, text)
		}
	}

	t.Setenv("DB_PASSWORD", "secret-one")
	t.Setenv("OTHER", "maybe-private")
	_, replayed, _ := trials.Simrun(t, args("-e", "DB_PASSWORD", "-e", "OTHER", "--json")...)
	var first, second trials.Report
	trytest.Must(0, json.Unmarshal([]byte(inJSON), &first))
	trytest.Must(0, json.Unmarshal([]byte(replayed), &second))
	if first.Hash != second.Hash || first.Replay != second.Replay {
		t.Errorf("with the variables in the environment it is another run:\n%s\n%s", inJSON, replayed)
	}
}
