package simruntest

import (
	"strings"
	"testing"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

const enginePlan = `plan 2
for 6s
brokers 3
elr true
txn 2
net latency=0.0005s bytes.per.ms=1000000 tcp.timeout=15s
disk latency=0.00005s sync=0.001s bytes.per.ms=1000000
set broker.heartbeat.interval.ms=250
set broker.session.timeout.ms=1000
set min.insync.replicas=2
topic t partitions=1 replicas=3
client c1 producer partitions=1 rate=10
client c2 consumer partitions=1
faults
  1s kill leader of t-0 for 1500ms
  after 4s, after 1 ack of t-0: power leader of t-0 for 1s
`

// WithEngines returns a folder with plans, and with descriptions of correct and faulty engines. Their nodes run simrun serve.
func WithEngines(t *testing.T, simrun string) *Folder {
	trytest.NeedVirtualTime(t)
	f := NewFolder(t, simrun)
	serve := f.Read(suite.Path("examples/engines/serve.yaml"))
	polled := strings.NewReplacer("metadata: kraft", "metadata: requests", "logs: kafka", "logs: own").Replace(serve)
	for name, text := range map[string]string{
		"serve.yaml": serve, "polled.yaml": polled, "kfake.yaml": f.Read(suite.Path("examples/engines/kfake.yaml")),
		"forgets.yaml": strings.Replace(polled, "start: ", "start: rm -f {{.Data}}/t-0/*; exec ", 1),
		"empty.yaml":   strings.Replace(polled, "start: ", "start: rm -rf {{.Data}}/*; exec ", 1),
		"ends.yaml":    "max_brokers: 1\nnode: {start: echo no license; exit 3}",
		"single.yaml":  "max_brokers: 1\n" + polled,
		"loses.yaml":   "max_brokers: 1\n" + strings.Replace(polled, "start: ", "start: rm -f {{.Data}}/t-*/*; exec ", 1),
		"three.plan":   enginePlan,
		"one.plan":     strings.NewReplacer("brokers 3", "brokers 1\nmode unbounded", "replicas=3", "replicas=1", "replicas=2", "replicas=1", "power", "pause").Replace(enginePlan),
	} {
		f.Write(name, text)
	}
	return f
}

// AddService adds the trial of a service that commits too early.
func (f *Folder) AddService() {
	f.Write("trial.yaml", "kafka: {brokers: 1, engine: serve.yaml}\nservices: {app: {command: "+trials.App(f.t)+" -service commit-first}}\n"+
		"load: [{topic: orders}]\nfaults: [2s kill app-1 after commit for 1s]\npromises: [at-least-once: {topic: invoices}]")
}
