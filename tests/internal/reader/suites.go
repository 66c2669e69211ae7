package reader

import (
	"cmp"
	"regexp"
	"strings"
)

// Suite is the folder whose test runs a command.
type Suite string

// The folders that call RunCommands.
const (
	EndToEnd  Suite = "tests/e2e/simrun"
	Detection Suite = "tests/detection/commands"     // commands with mutants, benchmarks, and others that take minutes
	Kafka     Suite = "tests/platforms/kafka/simrun" // kcat, and the scripts of Apache Kafka
)

// notRun lists commands that no suite runs as written, with the reason.
var notRun = map[string]string{
	"simrun try --in orders --out invoices -- java -jar billing.jar":                      "the example in Java has a test",
	"simrun try --strict --budget 3m --in orders --out invoices -- python billing.py":     "it needs the reader's service",
	"simrun try --in orders --out invoices --junit trial.xml -- python3.9 billing.py":     "it needs the reader's service",
	"simrun serve --brokers 3 --topic orders:3:3 --metrics 127.0.0.1:9404":                "the port may be in use",
	"simrun ctl fail Produce --topic orders --error NOT_LEADER_OR_FOLLOWER --times 2":     "TestCtlControlsARunningCluster has a cluster",
	"simrun ctl kill leader of orders-0 for 5s":                                           "TestCtlControlsARunningCluster has a cluster",
	"simrun check --bootstrap localhost:9092 --for 5m --command-config client.properties": "package check starts its clusters",
	"simrun run --cluster my-strimzi.yaml --engine kafka:3.9.0 --only rolling-update":     "TestFilesWithZooKeeperRunOnApacheKafka has such a file",
	"simrun run --cluster docker-compose.yml --engine kafka:2.8.2":                        "TestFilesWithZooKeeperRunOnApacheKafka has such a file",
	"simrun ctl list":  "TestCtlControlsARunningCluster has a cluster",
	"simrun ctl clear": "TestCtlControlsARunningCluster has a cluster",
	"cd examples/raftkv && go run example.com/raftkv/cmd/raftkv -bug send-before-sync": "the command has a test of its own",
	"go run ./tools/site -o site":                               "compiles everything for WebAssembly; TestPlayInABrowser does it",
	"simrun play":                                               "it ends with Ctrl-C; the page has tests of its own",
	"cd examples/services/payments && go test":                  "the example is a test itself",
	"simrun serve --config /opt/kafka/config/server.properties": "it needs an installation of Kafka; package host/serve tests such files",

	"go run ./tools/release -local": "a step of .ci/run",

	"simrun accept target/surefire-reports/trial 'present when we added the check'": "it needs the reader's project",

	"simrun bench": "takes minutes; bench_test.go has a short one",
	"simrun bench --engine kafka:4.4.0 --engine trial --engine trial,processes=3 --engine floor": "takes a quarter of an hour",
	"simrun bench --bootstrap kafka:9093 --command-config client.properties":                     "package bench starts its clusters",
}

// benchmarks lists the commands without mutants that belong to Detection.
var benchmarks = map[string]string{
	"SIM_SEED=random SIM_RUNS=1000 go test ./examples/cluster -run AtLeastOnce$": "a thousand seeds",

	"simrun why --in orders --out invoices --seed 1 --faults '4.539s kill app-1 after commit for 0.9s' -- ./billing": "dozens of replays; tests/e2e/try has a short search",
	"simrun try --in orders --out labels -- ./shipping":                                                              "it searches for the bug of an example, and shrinks it",
}

var (
	ofSuites  = regexp.MustCompile(`go test -C tests |\.ci/full`)
	ofMutants = regexp.MustCompile(`mutant|rep-01`)
)

// whyNotRun returns "" for a command that a suite runs.
func (c quoted) whyNotRun() string {
	switch {
	case ofSuites.MatchString(c.cmd):
		return "it runs a suite"
	case strings.Contains(c.cmd, " --engine "):
		return cmp.Or(notRun[c.cmd], "it takes minutes, and tests/platforms/kafka has the tests on Apache Kafka")
	}
	return notRun[c.cmd]
}

func (c quoted) suite() Suite {
	switch {
	case strings.HasPrefix(c.cmd, "kcat "), strings.HasPrefix(c.cmd, "kafka-"):
		return Kafka
	case ofMutants.MatchString(c.cmd), benchmarks[c.cmd] != "":
		return Detection
	}
	return EndToEnd
}

// runsIn reports whether a suite runs the command. The clients of Kafka also need the brokers of their page, and searches its programs.
func (c quoted) runsIn(s Suite) bool {
	return c.whyNotRun() == "" && (c.suite() == s || s == Kafka && c.serves() || s == Detection && goBuild.MatchString(c.cmd))
}

func (c quoted) serves() bool { return strings.HasPrefix(c.cmd, "simrun serve") }
