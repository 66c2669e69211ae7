package command

import (
	"context"
	"fmt"
	"net"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// With this argument and a subject, the test binary prints a line about the cluster.
const inspectFlag = "-inspect"

func init() {
	if len(os.Args) == 3 && os.Args[1] == inspectFlag {
		fmt.Println(inspect(os.Args[2]))
		os.Exit(0)
	}
}

func inspect(subject string) string {
	ctx, brokers := context.Background(), strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	cl := fatal(kgo.NewClient(kgo.SeedBrokers(brokers[1])))
	admin, sum := kadm.NewClient(cl), int64(0)
	switch subject {
	case "group":
		fatal(admin.FetchOffsets(ctx, "g")).Each(func(o kadm.OffsetResponse) { sum += o.At })
		return fmt.Sprint("members ", len(fatal(admin.DescribeGroups(ctx, "g"))["g"].Members), ", committed ", sum)
	case "orders":
		fatal(admin.ListEndOffsets(ctx, "orders")).Each(func(o kadm.ListedOffset) { sum += o.Offset })
		return fmt.Sprint("records ", sum)
	}
	_, err := net.DialTimeout("tcp", brokers[0], time.Second)
	metadata := fatal(cl.SeedBrokers()[0].Request(ctx, kmsg.NewPtrMetadataRequest())).(*kmsg.MetadataResponse)
	return fmt.Sprint("brokers ", len(metadata.Brokers), ", the first responds: ", err == nil)
}

// lookAround returns the output of a script shortly before and after the first fault. Each has two lines, which must be equal.
func lookAround(t *testing.T, trial, fault, subject, meanwhile string) (before, after string) {
	t.Helper()
	needVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	tryFile(t, trial, nil, "--faults", fault, "--artifacts", dir, "--keep-output")
	found := regexp.MustCompile(`([\d.]+)s app-1 \* is paused`).FindStringSubmatch(readText(t, dir, "output.log"))
	at := fatal(strconv.ParseFloat(found[1], 64))
	show := strings.Join([]string{testBinary(), inspectFlag, subject}, " ")
	code, output := tryFile(t, trial, nil, "--faults", fault, "--json", "--at", fmt.Sprintf("%.3fs,%.3fs", at-0.001, at+1),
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

func TestALookNeitherSendsTheCommitOfAPausedProgramNorEndsItsSession(t *testing.T) {
	before, after := lookAround(t, copyTrial, "brief: 1s pause app-1 before commit for 3s", "group", "sleep 60")
	if before != after || !strings.HasPrefix(after, "members 1,") {
		t.Errorf("before the pause: %s; during it: %s", before, after)
	}
}

func TestDuringALookABrokerIsNeitherFencedNorStarted(t *testing.T) {
	before, after := lookAround(t, copyTrial, "brief: 1s pause app-1 for 3s; 1.5s kill n1 for 20s", "brokers", "sleep 60")
	if before != "brokers 3, the first responds: true" || after != "brokers 3, the first responds: false" {
		t.Errorf("before the kill: %s; after it: %s", before, after)
	}
}

func TestAProgramThatALookWakesReachesNoBroker(t *testing.T) {
	lookAround(t, `
services: {app: {command: SERVICE api, port: 8080, replicas: 1}}
load: {request: POST /orders}
promises: [at-least-once: {topic: orders}]`, "brief: 1s pause app-1 for 3s", "orders", "curl -s -m 100 localhost:8080 -d order")
}
