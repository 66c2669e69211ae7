package try

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// lookAround returns the output of a script shortly before and after the first fault. Each has two lines, which must be equal.
func lookAround(t *testing.T, trial, fault, subject, meanwhile string) (before, after string) {
	t.Helper()
	dir := t.TempDir()
	trials.File(t, trial, nil, "--faults", fault, "--artifacts", dir, "--keep-output")
	found := regexp.MustCompile(`([\d.]+)s app-1 \* is paused`).FindStringSubmatch(trytest.ReadText(t, dir, "output.log"))
	at := trytest.Must(strconv.ParseFloat(found[1], 64))
	show := strings.Join([]string{trials.App(t), testapp.Inspect, subject}, " ")
	code, output := trials.File(t, trial, nil, "--faults", fault, "--json", "--at", fmt.Sprintf("%.3fs,%.3fs", at-0.001, at+1),
		"--exec-timeout", "5m", "--exec", strings.Join([]string{show, meanwhile, show}, "; "))
	var states []string
	for _, a := range answersIn(t, output) {
		if lines := strings.Split(a.Stdout, "\n"); len(lines) == 3 && lines[0] == lines[1] {
			states = append(states, lines[0])
		}
	}
	if code != 0 || len(states) != 2 {
		t.Fatalf("exit code %d; the state must not change during a command:\n%s", code, output)
	}
	return states[0], states[1]
}

const copyTrial = `
services: {app: {command: SERVICE, replicas: 1}}
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]`

func TestALookChangesNothingInTheCluster(t *testing.T) {
	cases{
		"a paused program neither commits nor loses its session": func(t *testing.T) {
			before, after := lookAround(t, copyTrial, "brief: 1s pause app-1 before commit for 3s", "group", "sleep 60")
			if before != after || !strings.HasPrefix(after, "members 1,") {
				t.Errorf("before the pause: %s; during it: %s", before, after)
			}
		},
		"a broker is neither fenced nor started": func(t *testing.T) {
			before, after := lookAround(t, copyTrial, "brief: 1s pause app-1 for 3s; 1.5s kill n1 for 20s", "brokers", "sleep 60")
			if before != "brokers 3, the first responds: true" || after != "brokers 3, the first responds: false" {
				t.Errorf("before the kill: %s; after it: %s", before, after)
			}
		},
		"a program that it wakes reaches no broker": func(t *testing.T) {
			lookAround(t, `
services: {app: {command: SERVICE api, port: 8080, replicas: 1}}
load: {request: POST /orders}
promises: [at-least-once: {topic: orders}]`, "brief: 1s pause app-1 for 3s", "orders", "curl -s -m 100 localhost:8080 -d order")
		},
	}.run(t)
}
