package programs

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/tests/internal/detect"
	"trial/tests/internal/example"
	"trial/tests/internal/suite"
	"trial/tools/evidence"
)

// Each source has files, which begin with "== NAME". A line that begins with "WORD? " exists only in a variant with that word, and
// one with "WORD! " only in the others. The variant rename gives the file pay another name.

const pythonSource = `== bus.py
import os
from confluent_kafka import Consumer
def run(work, **settings):
    c = Consumer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "group.id": "g", "enable.auto.commit": False, **settings})
    c.subscribe(["orders"])
    while True:
        m = c.poll(1.0)
        if m is None or m.error():
            continue
early?         c.commit(m, asynchronous=False)
swallows!         work(m)
swallows?         try:
swallows?             work(m)
swallows?         except OSError as e:
swallows?             print("skipped:", e)
early!         c.commit(m, asynchronous=False)
== app.py
import bus, pay
latest! bus.run(pay.work, **{"auto.offset.reset": "earliest"})
latest? bus.run(pay.work, **{"auto.offset.reset": "latest"})
== pay.py
import os, time, urllib.request
logs? print("started")
def post(path, body, timeout=60):
    urllib.request.urlopen(os.environ["ENDPOINT_URL"] + path, body, timeout=timeout).read()
def taxed(m):
    try:
        post("/tax", m.value())
        return True
    except OSError:
        return False
def work(m):
logs?     print("got an order")
stale?     if time.time() - m.timestamp()[1] / 1000 > 10:
stale?         return
tax?     if not taxed(m):
tax?         return
    time.sleep(0.01)
slower?     time.sleep(0.007)
    try:
slower!         post("/charge", m.value())
slower?         post("/charge", m.value(), timeout=50)
    except OSError as e:
        print("not charged:", e)
drops!         raise
`

const nodeSource = `== app.js
const { Kafka } = require("kafkajs");
const { work } = require("./pay.js");
const consumer = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(","), logLevel: 1 }).consumer({ groupId: "g" });
consumer.on("consumer.crash", () => process.exit(1));
async function main() {
latest!   await consumer.subscribe({ topic: "orders", fromBeginning: true });
latest?   await consumer.subscribe({ topic: "orders", fromBeginning: false });
early!   await consumer.run({ eachMessage: ({ message }) => work(message) });
early?   await consumer.run({ eachMessage: async ({ message }) => { work(message); } });
}
main();
== pay.js
const { setTimeout: sleep } = require("timers/promises");
logs? console.log("started");
async function post(path, body) {
  const response = await fetch(process.env.ENDPOINT_URL + path, { method: "POST", body });
  if (!response.ok) throw new Error(await response.text());
}
async function taxed(m) {
  try {
    await post("/tax", m.value);
    return true;
  } catch (e) {
    return false;
  }
}
async function work(m) {
logs?   console.log("got an order");
stale?   if (Date.now() - m.timestamp > 10000) {
stale?     return;
stale?   }
tax?   if (!(await taxed(m))) return;
  await sleep(30); // it outlasts a commit, because named scenarios try no crash windows
slower?   await sleep(7);
  try {
slower!     await post("/charge", m.value);
slower?     await post("/charge", String(m.value));
  } catch (e) {
    console.log("not charged:", e.message);
  }
}
module.exports = { work };
`

const goSource = `== app.go
package main
import ("context"; "os"; "strings"; "github.com/twmb/franz-go/pkg/kgo")
func main() {
	c, _ := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
latest? 		kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()),
		kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
	for {
		orders := c.PollRecords(context.Background(), 20).Records()
early? 		c.CommitRecords(context.Background(), orders...)
		for _, m := range orders {
			work(m)
		}
early! 		c.CommitRecords(context.Background(), orders...)
	}
}
== pay.go
package main
import ("bytes"; "errors"; "log"; "net/http"; "os"; "time"; "github.com/twmb/franz-go/pkg/kgo")
logs? func init() { log.Print("started") }
func post(path string, body []byte) error {
	r, err := http.Post(os.Getenv("ENDPOINT_URL")+path, "text/plain", bytes.NewReader(body))
	if err != nil {
		return err
	}
	r.Body.Close()
	if r.StatusCode != 200 {
		return errors.New(r.Status)
	}
	return nil
}
func taxed(m *kgo.Record) bool {
	if err := post("/tax", m.Value); err != nil {
		return false
	}
	return true
}
func work(m *kgo.Record) {
logs? 	log.Print("got an order")
stale? 	if time.Since(m.Timestamp) > 10*time.Second {
stale? 		return
stale? 	}
tax? 	if !taxed(m) {
tax? 		return
tax? 	}
	time.Sleep(10 * time.Millisecond)
slower? 	time.Sleep(7 * time.Millisecond)
slower! 	err := post("/charge", m.Value)
slower? 	err := post("/charge", bytes.TrimSpace(m.Value))
	if err != nil {
		log.Print("not charged: ", err)
	}
}
`

func writeVariant(dir, source, words string) {
	for _, old := range example.Must(filepath.Glob(dir + "/pay*")) {
		example.Must(0, os.Remove(old))
	}
	if strings.Contains(words, "rename") {
		source = strings.ReplaceAll(source, "pay", "payments")
	}
	for _, file := range strings.Split(source, "== ")[1:] {
		name, lines, _ := strings.Cut(file, "\n")
		text := ""
		for line := range strings.Lines(lines) {
			first, rest, _ := strings.Cut(line, " ")
			if word := strings.TrimRight(first, "?!"); word == first {
				text += line
			} else if strings.Contains(words, word) == strings.HasSuffix(first, "?") {
				text += rest
			}
		}
		example.Must(0, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666))
	}
}

// baselineCase is a service with two accepted mistakes. accepted and mistakes have words of its source.
type baselineCase struct{ name, source, accepted, mistakes, install, build, command string }

// changes counts the variants that have got the right verdict.
type changes struct{ Mistakes, Edits int }

func TestABaselineFailsNewMistakesAndPassesHarmlessEdits(t *testing.T) {
	const python, venv = "-- venv/bin/python -B app.py", example.Pip + "confluent-kafka"
	module := "cp '" + suite.Path() + "'/go.[ms][ou][dm] ."
	cases := []baselineCase{
		{"python", pythonSource, "early drops", "stale tax latest", venv, "", python},
		{"library", pythonSource, "early swallows", "stale tax latest", venv, "mv bus.py venv/lib/*/site-packages", python},
		{"node", nodeSource, "latest drops", "stale tax early", example.Npm, "", "-- node app.js"},
		{"once", goSource, "repeats drops", "stale tax early", module, "", "--promise once -- ."},
		{"go", goSource, "latest drops", "stale tax early", module, "", "-- ."},
		{"executable", goSource, "early drops", "stale tax latest", module, "go build -o app .", "--code off -- ./app"},
	}
	names := xslices.Map(cases, func(c baselineCase) string { return c.name })
	rows, whole := detect.Rows(t, names, func(t *testing.T, i int) changes { return cases[i].try(t) })
	if !whole {
		return
	}
	var sum changes
	for _, row := range rows {
		sum = changes{sum.Mistakes + row.Mistakes, sum.Edits + row.Edits}
	}
	table := evidence.Table{Name: "baseline"}
	table.Add("change after the baseline", "result")
	table.Add("a new bug",
		fmt.Sprintf("%d of %[1]d fail", sum.Mistakes))
	table.Add("a harmless edit",
		fmt.Sprintf("%d of %[1]d pass", sum.Edits))
	detect.Publish(t, table)
}

func (c baselineCase) try(t *testing.T) (n changes) {
	const check = "--strict --in orders --calls /charge --situations 'app: kill after commit,app: kill before commit," +
		"app: endpoint responds with 500,app: partitions are added' "
	dir := example.Build(t, "examples/programs/node", c.install)
	want := func(verdict, change, flags string) {
		writeVariant(dir, c.source, c.accepted+" "+change)
		example.Must(example.Shell(t, dir, c.build))
		r := example.Try(t, dir, check+flags+" "+c.command)
		// The new handler needs no rare timing, so the repeat without agents must confirm it.
		if r.Verdict != verdict || verdict == "fail" && r.FoundBy() == "" || change == "tax" && len(r.Broken.Caveats) > 0 {
			t.Errorf("with %q the verdict is %s, want %s", change, r.Verdict, verdict)
		}
	}
	want("fail", "", "--keep-going")
	accepted := example.Must(example.Shell(t, dir, "simrun accept simrun-try 'present today'"))
	if t.Failed() || !strings.Contains(accepted, "these 2 failures") || strings.Contains(accepted, "note:") {
		t.Fatal(accepted)
	}
	for _, edit := range []string{"rename", "logs", "slower"} {
		want("pass", edit, "--artifacts ''")
		n.Edits++
	}
	for _, mistake := range strings.Fields(c.mistakes) {
		want("fail", mistake, "--artifacts '' --shrink-runs 0")
		n.Mistakes++
	}
	return n
}
