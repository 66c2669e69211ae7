package clientscripts

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"trial/client"
)

// Random returns the script of a seed, without results. Its times and timeouts are chosen so that they rarely end
// within a second of each other, where latency would decide the result.
func Random(seed uint64) Script {
	g := generator{Rand: rand.New(rand.NewPCG(seed, 0))}
	kinds := []func(){g.consuming, g.rebalancing, g.producing, g.transacting, g.seeking, g.batching}
	kinds[seed%uint64(len(kinds))]()
	protocol := client.Protocol(g.IntN(2))
	s, _ := parse(fmt.Sprint("random/", seed, "@", protocol), strings.Join(g.steps, ";"), protocol)
	return s
}

type generator struct {
	*rand.Rand
	steps []string
}

func (g *generator) add(format string, args ...any) {
	for step := range strings.SplitSeq(fmt.Sprintf(format, args...), "; ") {
		if isForTest(step) && len(g.steps) > 0 && !isForTest(g.steps[len(g.steps)-1]) {
			g.steps = append(g.steps, "sleep 1") // or latency decides whether it meets the client's requests in flight
		}
		g.steps = append(g.steps, step)
	}
}

func isForTest(step string) bool { return slices.Contains(testVerbs, parseCall(step).verb) }

func pick[T any](g *generator, values ...T) T { return values[g.IntN(len(values))] }

// some returns about a third of the settings. Each is a list of alternatives, separated by "|".
func (g *generator) some(settings ...string) (text string) {
	for _, s := range settings {
		if g.IntN(3) == 0 {
			text += " " + pick(g, strings.Split(s, "|")...)
		}
	}
	return text
}

// do takes n steps, chosen from a list.
func (g *generator) do(n int, steps ...func()) {
	for range n {
		pick(g, steps...)()
	}
}

func (g *generator) step(text ...string) func() { return func() { g.add("%s", pick(g, text...)) } }

// consuming reads one partition, where the size of each poll is determined.
func (g *generator) consuming() {
	consumer := "consumer" + g.some(
		"max.poll.records=3|max.poll.records=7|max.poll.records=20|max.poll.records=40", "max.partition.fetch.bytes=5000|max.partition.fetch.bytes=40000",
		"fetch.max.bytes=25000", "fetch.min.bytes=20000", "enable.auto.commit=true|enable.auto.commit=true auto.commit.interval.ms=1500",
		"max.poll.interval.ms=15500", "isolation.level=read_uncommitted", "auto.offset.reset=latest", "group.instance.id=app",
	)
	load := func() { g.add("load %d %d", pick(g, 3, 20, 150), pick(g, 50, 1000, 10_000)) }
	load()
	g.add("%s; polls 10", consumer)
	g.do(14,
		load, load,
		func() { g.add("load-txn %d 100 end=%s", pick(g, 3, 20), pick(g, "commit", "abort")) },
		g.step("poll 3; first"), g.step("poll 3; first"), g.step("polls 10"),
		g.step("sleep 1", "sleep 7", "sleep 20"), g.step("commit"), g.step("seek"), g.step("has; events"),
		g.step("close; "+consumer+"; polls 10"),
	)
	g.add("polls 10")
}

// rebalancing shares four partitions with another member. With an odd number, random member ids would decide who gets more.
func (g *generator) rebalancing() {
	group := "topics=even" + g.some("assignor=Range|assignor=RoundRobin|assignor=CooperativeSticky|assignor=CooperativeSticky|assignor=Sticky")
	consumer := "consumer " + group + g.some(
		"enable.auto.commit=true", "max.poll.interval.ms=15500", "session.timeout.ms=10000 heartbeat.interval.ms=1000", "group.instance.id=app",
	)
	g.add("load 8 topic=even; %s; count 15", consumer)
	hasPeer := false
	peer := func() {
		if hasPeer = !hasPeer; hasPeer {
			g.add("peer %s", group)
		} else {
			g.add("peer-has; peer-close")
		}
	}
	observe := func() {
		if g.add("has; events"); hasPeer {
			g.add("peer-has")
		}
	}
	g.do(10,
		peer, peer, observe, observe,
		g.step("load 8 topic=even"), g.step("count 20"), g.step("count 20"), g.step("sleep 9", "sleep 25"), g.step("commit"),
		g.step("close; "+consumer+"; count 20"),
		g.step("fault cut app-1 | rest for 60s; sleep 70", "fault cut app-1 | rest for 4s; sleep 9"),
	)
	g.add("count 20")
	observe()
}

// seeking moves and pauses a consumer of one partition, with or without a group.
func (g *generator) seeking() {
	settings := g.some(
		"max.poll.records=3|max.poll.records=7", "max.partition.fetch.bytes=5000", "isolation.level=read_uncommitted",
		"auto.offset.reset=latest|auto.offset.reset=none",
	)
	load := func() { g.add("load %d %d", pick(g, 3, 20), pick(g, 50, 1000)) }
	steps := []func(){
		load, g.step("load-txn 3 100 end=commit", "load-txn 3 100 end=abort"),
		g.step("poll 3; first"), g.step("poll 3; first"), g.step("polls 10"), g.step("sleep 7"),
		g.step("seek-to 0", "seek-to 2", "seek-to 15", "seek-to 900", "seek-to 1 topic=out"), g.step("seek-to-beginning", "seek-to-end"),
		g.step("position"), g.step("end-offset", "end-offset", "beginning-offset"), g.step("pause", "pause; paused", "pause topic=out"), g.step("resume"),
	}
	consumer := "standalone" + settings
	if g.IntN(3) > 0 {
		consumer = "consumer" + settings + g.some("on-assigned=seek-to,2|on-assigned=seek-to-end|on-assigned=pause|on-assigned=position")
		steps = append(steps, g.step("commit"), g.step("events"))
	}
	load()
	g.add("%s; polls 10", consumer)
	g.do(14, append(steps, g.step("close; "+consumer+"; polls 10"))...)
	g.add("resume; polls 10; position")
}

// batching works on short batches of a backlog, so that its polls return at once, while another member comes and goes.
func (g *generator) batching() {
	group := "topics=even " + pick(g, "assignor=CooperativeSticky", "assignor=CooperativeSticky", "assignor=Range")
	g.add("load 200 topic=even; consumer %s max.poll.records=%d%s; poll 20; batches 1 2", group, pick(g, 1, 2), g.some(
		"enable.auto.commit=true", "session.timeout.ms=10000 heartbeat.interval.ms=1000", "group.instance.id=app",
	))
	for _, change := range []string{"peer " + group, "peer-close"} {
		g.add("%s; sleep 9", change)
		g.do(4,
			func() { g.add("batches %d %d", pick(g, 6, 7), pick(g, 1, 3)) }, g.step("batches 6 2"), g.step("poll 10; sleep 7"),
			g.step("commit; sleep 7"), g.step("has; events"), g.step("pause all; poll 20; sleep 7; paused; resume all"),
		)
		g.add("has; events")
	}
}

var produceFaults = []string{
	"fault hold produce from app-1 for 9s", "fault hold produce-answer from rest for 9s", "fault hold produce from app-1 for 27s",
	"fault refuse produce from app-1 with NOT_ENOUGH_REPLICAS for 9s", "fault refuse one-produce from app-1 with NOT_ENOUGH_REPLICAS for 4s",
	"fault refuse one-produce from app-1 with UNKNOWN_SERVER_ERROR for 4s", "fault deny write to app-1 for 5s",
}

// producing sends to one partition.
func (g *generator) producing() {
	g.add("producer%s; send; await", g.some(
		"enable.idempotence=false|enable.idempotence=false acks=1|enable.idempotence=false retries=0|enable.idempotence=false retries=2|retries=2",
		"max.in.flight.requests.per.connection=1", "batch.size=0|batch.size=2000", "linger.ms=0|linger.ms=3000",
		"max.request.size=5000", "buffer.memory=40000", "max.block.ms=4000", "request.timeout.ms=12000 delivery.timeout.ms=16000",
	))
	for range 3 {
		if g.IntN(3) > 0 {
			g.add("%s", pick(g, produceFaults...))
		}
		g.add("send %d %d", pick(g, 1, 4, 12), pick(g, 50, 1500, 10_000))
		g.add("%s", pick(g, "took", "sleep 1; sent", "flush; took; sent"))
		g.add("await; sleep 30; log")
	}
}

// transacting consumes and produces in transactions.
func (g *generator) transacting() {
	producer := "txn-producer" + g.some("transaction.timeout.ms=8000", "max.request.size=5000", "linger.ms=3000", "batch.size=0")
	g.add("load 30; consumer max.poll.records=10%s; %s; poll 20", g.some("max.poll.interval.ms=15500"), producer)
	for range 3 {
		g.add("begin")
		g.do(3,
			func() { g.add("send %d %d", pick(g, 1, 4), pick(g, 50, 10_000)) },
			g.step("send 2", "send 2 topic=wide partition=1 headers=a,b,a", "send 2; flush"), g.step("send-offsets"),
			g.step("sleep 1", "sleep 25"), g.step("fault hold produce from app-1 for 4s", "fault refuse one-produce from app-1 with NOT_ENOUGH_REPLICAS for 3s"),
		)
		g.add("sleep 0.5; sent; %s; %s; seek; poll 20; first", pick(g, "commit-txn", "commit-txn", "abort-txn"), producer)
	}
}
