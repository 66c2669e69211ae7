package secure

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"trial/internal/testkit/tier"

	"github.com/twmb/franz-go/pkg/kgo"
	saslOAuth "github.com/twmb/franz-go/pkg/sasl/oauth"
	saslPlain "github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// The programs in testdata read a list of trips from standard input, and write the results as one object, both in JSON.
var clients = []client{
	{"franz-go", true, franzGo},
	{"sarama", false, func(t *testing.T, list []trip) map[string]string {
		return results(t, list, []string{"GOWORK=off"}, "go", "run", "-C", "testdata/sarama", ".")
	}},
	{"java", true, func(t *testing.T, list []trip) map[string]string {
		return results(t, list, nil, append(java(t), "testdata/Trips.java")...)
	}},
	{"confluent-kafka", false, python("confluent-kafka==2.16.2", "confluent_trips.py")},
	{"kafka-python", false, python("kafka-python==3.0.13", "kafka_python_trips.py")},
	{"kafkajs", false, node("kafkajs", "2.2.4", "kafkajs_trips.js")},
	{"kafka-javascript", false, node("@confluentinc/kafka-javascript", "1.10.1", "confluent_trips.js")},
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

func results(t *testing.T, list []trip, env []string, args ...string) (byName map[string]string) {
	out := output(t, string(must(json.Marshal(list))), env, args...)
	if err := json.Unmarshal([]byte(out), &byName); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return byName
}

func java(t *testing.T) []string { return tier.Java(t, "-Xmx300m").Args }

// packages returns the directory for the packages of a language.
func packages(language string) string {
	return filepath.Join(must(os.UserCacheDir()), "trial", "clients", language)
}

func python(requirement, program string) func(*testing.T, []trip) map[string]string {
	return func(t *testing.T, list []trip) map[string]string {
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

func node(name, version, program string) func(*testing.T, []trip) map[string]string {
	return func(t *testing.T, list []trip) map[string]string {
		modules := filepath.Join(packages("node"), "node_modules")
		if _, err := os.Stat(filepath.Join(modules, name)); err != nil {
			output(t, "", fromSource, "npm", "install", "--no-audit", "--no-fund", "--prefix", packages("node"), name+"@"+version)
		}
		return results(t, list, []string{"NODE_PATH=" + modules}, "node", filepath.Join("testdata", program))
	}
}

func franzGo(t *testing.T, list []trip) map[string]string {
	texts := make([]string, len(list))
	var all sync.WaitGroup
	for i, x := range list {
		all.Go(func() {
			texts[i] = "ok"
			if err := x.withFranzGo(t.Context()); err != nil {
				texts[i] = err.Error()
			}
		})
	}
	all.Wait()
	byName := map[string]string{}
	for i, x := range list {
		byName[x.Name] = texts[i]
	}
	return byName
}

func (x *trip) franzGoOptions() []kgo.Opt {
	opts := []kgo.Opt{kgo.SeedBrokers(x.Address), kgo.DefaultProduceTopic(x.Topic), kgo.RequestRetries(1), kgo.DisableClientMetrics()}
	if x.Authority != "" {
		conf := &tls.Config{RootCAs: x509.NewCertPool()}
		conf.RootCAs.AppendCertsFromPEM(must(os.ReadFile(x.Authority)))
		if x.Certificate != "" {
			conf.Certificates = []tls.Certificate{must(tls.LoadX509KeyPair(x.Certificate, x.Certificate))}
		}
		opts = append(opts, kgo.DialTLSConfig(conf))
	}
	switch auth := (scram.Auth{User: x.User, Pass: x.Password, IsToken: x.Delegated}); x.Mechanism {
	case plain:
		opts = append(opts, kgo.SASL(saslPlain.Auth{User: x.User, Pass: x.Password}.AsMechanism()))
	case scram256:
		opts = append(opts, kgo.SASL(auth.AsSha256Mechanism()))
	case scram512:
		opts = append(opts, kgo.SASL(auth.AsSha512Mechanism()))
	case bearer:
		opts = append(opts, kgo.SASL(saslOAuth.Auth{Token: x.Password}.AsMechanism()))
	}
	return opts
}

func (x *trip) withFranzGo(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	producer := must(kgo.NewClient(x.franzGoOptions()...))
	defer producer.Close()
	if err := producer.Ping(ctx); err != nil {
		return err
	}
	if err := producer.ProduceSync(ctx, kgo.StringRecord(x.Name)).FirstErr(); err != nil {
		return err
	}
	consumer := must(kgo.NewClient(append(x.franzGoOptions(), kgo.ConsumerGroup(x.Name), kgo.ConsumeTopics(x.Topic))...))
	defer consumer.Close()
	for {
		got := consumer.PollFetches(ctx)
		if err := got.Err(); err != nil {
			return err
		}
		if slices.ContainsFunc(got.Records(), func(r *kgo.Record) bool { return string(r.Value) == x.Name }) {
			return consumer.CommitUncommittedOffsets(ctx)
		}
	}
}
