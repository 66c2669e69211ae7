// Package clients shows that unmodified client libraries and Kafka's tools work with Trial's real brokers: with right and
// wrong credentials, and in transactions. pip and npm install the libraries into the user's cache.
// Run ".ci/full kafka" after a change of TLS, SASL, ACLs or transactions.
//
// Not here: franz-go (tests/e2e/serve).
package clients

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"trial/sim/testkit/servetest"
	"trial/tests/internal/secure"
	"trial/tests/internal/suite"
)

// The programs in testdata read a list of trips from standard input, and write the results as one object, both in JSON.
var clients = []struct {
	name       string
	delegation bool // it can log in with delegation tokens
	run        func(*testing.T, []secure.Trip) map[string]string
}{
	{"sarama", false, func(t *testing.T, list []secure.Trip) map[string]string {
		return results(t, list, []string{"GOWORK=off"}, "go", "run", "-C", "testdata/sarama", ".")
	}},
	{"java", true, func(t *testing.T, list []secure.Trip) map[string]string {
		return results(t, list, nil, append(java(t), "testdata/Trips.java")...)
	}},
	{"confluent-kafka", false, python("confluent-kafka==2.16.2", "confluent_trips.py")},
	{"kafka-python", false, python("kafka-python==3.0.13", "kafka_python_trips.py")},
	{"kafkajs", false, node("kafkajs", "2.2.4", "kafkajs_trips.js")},
	{"kafka-javascript", false, node("@confluentinc/kafka-javascript", "1.10.1", "confluent_trips.js")},
}

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestClients(t *testing.T) {
	for _, cl := range clients {
		t.Run(cl.name, func(t *testing.T) { secure.CheckClient(t, cl.delegation, cl.run) })
	}
}

// command runs a program, and returns its standard output and the error output.
func command(t *testing.T, input string, env []string, args ...string) (out, log string, err error) {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Minute) // npm may compile librdkafka
	defer cancel()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Env, cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = append(os.Environ(), env...), strings.NewReader(input), &stdout, &stderr, time.Second
	err = cmd.Run()
	return stdout.String(), stderr.String(), err
}

func output(t *testing.T, input string, env []string, args ...string) string {
	t.Helper()
	out, log, err := command(t, input, env, args...)
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", args, err, out, log)
	}
	return out
}

func results(t *testing.T, list []secure.Trip, env []string, args ...string) (byName map[string]string) {
	out := output(t, string(servetest.Must(json.Marshal(list))), env, args...)
	if err := json.Unmarshal([]byte(out), &byName); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return byName
}

func java(t *testing.T) []string { return suite.Java(t, "-Xmx300m").Args }

// packages returns the directory for the packages of a language.
func packages(language string) string {
	return filepath.Join(servetest.Must(os.UserCacheDir()), "trial", "clients", language)
}

func python(requirement, program string) func(*testing.T, []secure.Trip) map[string]string {
	return func(t *testing.T, list []secure.Trip) map[string]string {
		env := packages("python")
		interpreter := filepath.Join(env, "bin", "python")
		if _, err := os.Stat(interpreter); err != nil {
			output(t, "", nil, "python3", "-m", "venv", env)
		}
		output(t, "", nil, interpreter, "-m", "pip", "install", "--quiet", requirement)
		return results(t, list, nil, interpreter, "-B", filepath.Join("testdata", program))
	}
}

// fromSource lets npm compile librdkafka with the libraries of this machine. Otherwise its package downloads binaries or
// sources from other hosts than the registry.
var fromSource = []string{"npm_config_build_from_source=true", "CKJS_LINKING=dynamic"}

func node(name, version, program string) func(*testing.T, []secure.Trip) map[string]string {
	return func(t *testing.T, list []secure.Trip) map[string]string {
		modules := filepath.Join(packages("node"), "node_modules")
		if _, err := os.Stat(filepath.Join(modules, name)); err != nil {
			output(t, "", fromSource, "npm", "install", "--no-audit", "--no-fund", "--prefix", packages("node"), name+"@"+version)
		}
		return results(t, list, []string{"NODE_PATH=" + modules}, "node", filepath.Join("testdata", program))
	}
}
