package simtest

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/report/recording"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/testkit/sweep"
)

// runEvent is something that happened in a run, by its values.
type runEvent struct {
	ms         int64
	node, kind string
	partition  string
	from, to   int64 // offsets; to is exclusive
	peer       string
	done       int64 // of a request: when its response arrived, or -1
}

func (e runEvent) has(offset int64) bool { return e.from <= offset && offset < e.to }

// evidence has the events of a second run with the same seed: those of brokers and faults from its trace, and those of clients from
// its frames. It shares no code with the stories of checks.
type evidence []runEvent

func gatherEvidence(t *testing.T, cfg Config, seed uint64, program func(*Cluster)) evidence {
	t.Helper()
	r := newRunner(t.Name(), cfg, program)
	p, err := r.Config.PlanOf(seed)
	if err != nil {
		t.Fatal(err)
	}
	var trace strings.Builder
	rec, done := &recording.Recording{Plan: p}, make(chan struct{})
	go func() { // a failed check may end its goroutine
		c, opts := newStepper(newCluster(r.Test, testrun.Attempt{Plan: p}, testrun.Hooks{})), rec.Options()
		opts.Trace = &trace
		c.open(testrun.Attempt{Plan: p}, opts)
		defer func() {
			c.ending()
			c.finish()
			promise.AddNames(rec, c.stage)
			c.endThreads()
			close(done)
		}()
		c.playStepped(r.Function.(steppedFunction))
	}()
	<-done
	return append(traceEvents(trace.String(), rec), requestEvents(rec)...)
}

var (
	tracePartition = regexp.MustCompile(`^\{TP:\{Topic:(\S+) ID:\[[^]]*\] Partition:(\d+)\}`)
	traceFault     = regexp.MustCompile(`^fault( ends)?: (.*) on \[(.*?)\]`)
)

// traceOffsets names the fields of a fact that hold the offsets of its event.
var traceOffsets = map[string][2]string{"lead": {"Start", "Start"}, "opened": {"End", "End"}, "truncate": {"To", "End"}, "hw": {"To", "To"}, "append": {"Base", "Last"}}

func traceEvents(trace string, rec *recording.Recording) (all evidence) {
	for line := range strings.Lines(trace) {
		when, rest, _ := strings.Cut(line, " ")
		at, err := time.ParseDuration(when)
		if err != nil {
			continue
		}
		e := runEvent{ms: at.Milliseconds()}
		if m := traceFault.FindStringSubmatch(rest); m != nil {
			for node := range strings.FieldsSeq(m[3]) {
				e.node, e.kind, e.peer = node, "fault"+m[1]+" "+strings.Fields(m[2])[0], m[3]
				all = append(all, e)
			}
			continue
		}
		words := strings.SplitN(strings.TrimSpace(rest), " ", 4)
		id, err := strconv.ParseInt(strings.TrimPrefix(words[0], "n"), 10, 32)
		if err != nil || len(words) < 3 {
			continue
		}
		e.node, e.kind = rec.Name(int32(id)), words[1]
		if e.kind == "fact" || e.kind == "fault" {
			e.kind = words[2]
		}
		if fields, ok := traceOffsets[e.kind]; ok && words[1] == "fact" {
			m := tracePartition.FindStringSubmatch(words[3])
			e.partition, e.from, e.to = m[1]+"-"+m[2], traceField(words[3], fields[0]), traceField(words[3], fields[1])
			if e.kind == "append" {
				e.to++
			}
		}
		all = append(all, e)
	}
	return all
}

func traceField(fact, name string) int64 {
	text := fact[max(strings.Index(fact, " "+name+":"), strings.Index(fact, "Batch:{"+name+":")):]
	_, text, _ = strings.Cut(text, name+":")
	return toInt(text[:strings.IndexAny(text, " }")])
}

func toInt(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

// millis parses a time of a report, such as 1.250s.
func millis(text string) int64 {
	d, _ := time.ParseDuration(text)
	return d.Milliseconds()
}

func requestEvents(rec *recording.Recording) (all evidence) {
	for _, q := range rec.Requests(0, 1<<62, kmsg.Produce, kmsg.Fetch, kmsg.OffsetCommit, kmsg.TxnOffsetCommit, kmsg.EndTxn) {
		e := runEvent{ms: q.At.Ms(), node: rec.Name(q.From), kind: q.API, partition: q.Partition, from: q.Offset, to: q.Offset + 1, peer: rec.Name(q.To), done: -1}
		if q.Answered != clock.Instant(0) {
			e.done = q.Answered.Ms()
		}
		switch q.API {
		case "Produce":
			e.to = e.from + int64(max(len(q.Records), 1))
		case "Fetch":
			all = append(all, runEvent{ms: e.done, node: e.node, kind: "delivery", partition: e.partition, from: max(q.Returned.From, q.Offset), to: q.Returned.To})
		case "TxnOffsetCommit":
			e.kind = "OffsetCommit"
		}
		all = append(all, e)
	}
	return all
}

// storyLine is a line of a story, with the record that "it" stands for.
type storyLine struct {
	evidence
	ms        int64
	partition string
	offset    int64
}

// now reports whether a node has an event of a kind at the time of the line that satisfies ok, which may be nil.
func (l storyLine) now(node, kind string, ok func(runEvent) bool) bool {
	return l.ever(node, kind, func(e runEvent) bool { return e.ms == l.ms && (ok == nil || ok(e)) })
}

// ever is now for any time. An empty node or kind matches all.
func (l storyLine) ever(node, kind string, ok func(runEvent) bool) bool {
	return slices.ContainsFunc(l.evidence, func(e runEvent) bool {
		return (node == "" || e.node == node) && (kind == "" || e.kind == kind) && ok(e)
	})
}

func (l storyLine) isRecord(e runEvent) bool { return e.partition == l.partition && e.has(l.offset) }

// receives reports whether a client got a record at the time of the line. The application may consume it later, which no trace shows.
func (l storyLine) receives(node, verb string, ok func(runEvent) bool) bool {
	return l.ever(node, "delivery", func(e runEvent) bool { return ok(e) && (e.ms == l.ms || verb == "consumed" && e.ms < l.ms) })
}

// sends reports whether a client was active at the time of the line, and a broker then read a request of it that satisfies ok.
func (l storyLine) sends(node, api string, ok func(runEvent) bool) bool {
	return l.now(node, "", nil) && l.ever(node, api, func(e runEvent) bool { return e.ms >= l.ms && ok(e) })
}

func atOffset(partition, offset string) func(runEvent) bool {
	return func(e runEvent) bool { return e.partition == partition && e.from == toInt(offset) }
}

func holding(partition, offset string) func(runEvent) bool {
	return func(e runEvent) bool { return e.partition == partition && e.has(toInt(offset)) }
}

// storyClaims says which event each sentence claims. The first pattern that matches decides.
var storyClaims = []struct {
	pattern *regexp.Regexp
	holds   func(l storyLine, m []string) bool
}{
	{claimed(`(\S+) (fetched|consumed) it again`), func(l storyLine, m []string) bool {
		times := xslices.Count(l.evidence, func(e runEvent) bool {
			return e.kind == "delivery" && e.ms <= l.ms && l.isRecord(e) && promise.ServiceOf(e.node) == promise.ServiceOf(m[1])
		})
		return times > 1 && l.receives(m[1], m[2], l.isRecord)
	}},
	{claimed(`(\S+) (fetched|consumed) it\b`), func(l storyLine, m []string) bool { return l.receives(m[1], m[2], l.isRecord) }},
	{claimed(`(\S+) (fetched|consumed|received) (\S+)@(\d+)`), func(l storyLine, m []string) bool { return l.receives(m[1], m[2], holding(m[3], m[4])) }},
	{claimed(`broker (n\d) stored (\S+)@(\d+)`), func(l storyLine, m []string) bool { return l.now(m[1], "append", holding(m[2], m[3])) }},
	{claimed(`(\S+) sent (\S+)@(\d+) .*to (n\d).* appended it at offset (\d+)`), func(l storyLine, m []string) bool {
		return m[3] == m[5] && l.now(m[4], "append", holding(m[2], m[3])) && l.ever(m[1], "Produce", func(e runEvent) bool { return e.ms <= l.ms && e.peer == m[4] })
	}},
	{claimed(`(\S+) (?:produced|sent) record (\S+)@(\d+) \(acked by broker (n\d) at (\S+s)`), func(l storyLine, m []string) bool {
		return l.sends(m[1], "Produce", func(e runEvent) bool { return holding(m[2], m[3])(e) && e.peer == m[4] && e.done == millis(m[5]) })
	}},
	{claimed(`(\S+) (?:produced|sent) record (\S+)@(\d+)(?: to broker (n\d))?,? in a transaction`), func(l storyLine, m []string) bool {
		return l.sends(m[1], "Produce", func(e runEvent) bool { return holding(m[2], m[3])(e) && (m[4] == "" || e.peer == m[4]) })
	}},
	{claimed(`(\S+) sent \S+ \(.*\) to (n\d) \(acks`), func(l storyLine, m []string) bool {
		return l.now(m[1], "Produce", func(e runEvent) bool { return e.peer == m[2] && e.partition == l.partition })
	}},
	{claimed(`(\S+) got the acknowledgement from (n\d)`), func(l storyLine, m []string) bool {
		return l.ever(m[1], "Produce", func(e runEvent) bool { return e.done == l.ms && e.peer == m[2] && l.isRecord(e) })
	}},
	{claimed(`(\S+) (?:committed|tried to commit) offset (\d+)`), func(l storyLine, m []string) bool {
		return l.sends(m[1], "OffsetCommit", atOffset(l.partition, m[2]))
	}},
	{claimed(`(\S+) committed the transaction`), func(l storyLine, m []string) bool {
		return l.ever(m[1], "EndTxn", func(e runEvent) bool { return e.done == l.ms })
	}},
	{claimed(`(\S+) (?:resumed at|started reading at|went back to) offset (\d+)`), func(l storyLine, m []string) bool {
		return l.sends(m[1], "Fetch", atOffset(l.partition, m[2]))
	}},
	{claimed(`no member has committed an offset above (\d+) since`), func(l storyLine, m []string) bool {
		return !l.ever("", "OffsetCommit", func(e runEvent) bool {
			return e.ms > l.ms && e.partition == l.partition && e.from > toInt(m[1]) && l.ever(e.peer, "group-offsets", func(x runEvent) bool { return x.ms == e.ms })
		})
	}},
	{claimed(`(n\d) became (?:the )?leader of (?:partition )?(\S+)\. Its log ended at offset (\d+)`), func(l storyLine, m []string) bool { return l.now(m[1], "lead", atOffset(m[2], m[3])) }},
	{claimed(`(n\d) became (?:the )?leader of (?:partition )?([\w-]+)`), func(l storyLine, m []string) bool {
		return l.now(m[1], "lead", func(e runEvent) bool { return e.partition == m[2] })
	}},
	{claimed(`(n\d) truncated its log to offset (\d+)`), func(l storyLine, m []string) bool {
		return l.now(m[1], "truncate", func(e runEvent) bool { return e.from == toInt(m[2]) && e.has(l.offset) })
	}},
	{claimed(`(n\d) recovered its log of (\S+)\. It ended at offset (\d+)`), func(l storyLine, m []string) bool { return l.now(m[1], "opened", atOffset(m[2], m[3])) }},
	{claimed(`The high watermark of (\S+) reached (\d+)`), func(l storyLine, m []string) bool { return l.now("", "hw", atOffset(m[1], m[2])) }},
	{claimed(`The ISR of `), func(l storyLine, _ []string) bool { return l.now("", "partition", nil) }},
	{claimed(`Kafka allows this loss`), func(l storyLine, _ []string) bool { return l.now("", "lead", nil) }},
	{claimed(`group \S+ removed |.* left group `), func(l storyLine, _ []string) bool { return l.now("", "group-gone", nil) }},
	{claimed(`((?:worker|billing)-\d) (is killed|loses power|is told to shut down)`), func(l storyLine, m []string) bool {
		return l.now(m[1], "fault "+map[string]string{"is killed": "kill", "loses power": "power", "is told to shut down": "stop"}[m[2]], nil)
	}},
	{claimed(`(\S+) los(?:es|t) power`), func(l storyLine, m []string) bool { return l.now(m[1], "power-fail", nil) }},
	{claimed(`(\S+) (?:is|was) killed`), func(l storyLine, m []string) bool { return l.now(m[1], "kill", nil) }},
	{claimed(`(\S+) (?:begins a clean shutdown|was shut down)`), func(l storyLine, m []string) bool { return l.now(m[1], "stop", nil) }},
	{claimed(`(\S+) restarts$`), func(l storyLine, m []string) bool { return l.now(m[1], "start", nil) }},
	{claimed(`(\S+)'s .* to (\S+) (?:is|was) (held|released)`), func(l storyLine, m []string) bool {
		kind := map[string]string{"held": "fault late", "released": "fault ends late"}[m[3]]
		return l.now(m[1], kind, func(e runEvent) bool { return e.peer == m[1]+" "+m[2] })
	}},
	{claimed(`((?:worker|billing)-\d) is frozen`), func(l storyLine, m []string) bool { return l.now(m[1], "fault pause", nil) }},
	// Any other sentence needs an event at its time, of its node if it begins with one.
	{claimed(`(n\d|shop|(?:worker|billing)-\d) `), func(l storyLine, m []string) bool {
		return l.now(m[1], "", nil) || l.now("", "", func(e runEvent) bool { return strings.HasPrefix(e.kind, "fault") })
	}},
	{claimed(``), func(l storyLine, _ []string) bool { return l.now("", "", nil) }},
}

func claimed(pattern string) *regexp.Regexp {
	return regexp.MustCompile(`^(?:FAULT: )?(?:broker )?(?:` + pattern + `)`)
}

var (
	timedLine   = regexp.MustCompile(`(?m)^ +(\d+\.\d{3}s)  (.*)$`)
	firstRecord = regexp.MustCompile(`(\w+-\d+)@(\d+)`)
)

// unfounded returns the lines of a story for which the run has no event. The story is about the first record that it names.
func (all evidence) unfounded(story string) (lines []string) {
	l := storyLine{evidence: all}
	if m := firstRecord.FindStringSubmatch(story); m != nil {
		l.partition, l.offset = m[1], toInt(m[2])
	}
	for _, line := range timedLine.FindAllStringSubmatch(story, -1) {
		l.ms = millis(line[1])
		for _, c := range storyClaims {
			if m := c.pattern.FindStringSubmatch(line[2]); m != nil {
				if !c.holds(l, m) {
					lines = append(lines, line[0])
				}
				break
			}
		}
	}
	return lines
}

// crashAtFirstAck makes the first leader that acknowledges a record lose power while its response is on the way.
func crashAtFirstAck(program func(*Cluster)) func(*Cluster) {
	return func(c *Cluster) {
		c.Fault("late produce-answer from rest after power of sender by 0.003s for 8s")
		program(c)
	}
}

func TestEveryLineOfAStoryIsAnEventOfItsRun(t *testing.T) {
	for name, row := range map[string]struct {
		cfg     Config
		program func(*Cluster)
		first   uint64 // a seed that fails, which saves the search for one
	}{
		"acks=1":         {storyConfig(Unbounded, "1"), crashAtFirstAck(effectWorker("1", false)), 1},
		"early commit":   {storyConfig(Everywhere, "2"), effectWorker("all", true), 9},
		"offsets after":  {storyConfig(Everywhere, "2"), txnProcessor(afterTxn, ""), 7},
		"offsets before": {storyConfig(Everywhere, "2"), txnProcessor(beforeTxn, "", NewProtocol), 2},
	} {
		t.Run(name, func(t *testing.T) {
			want, found := sweep.Runs(t, 1), 0
			for seed := row.first; found < want; seed++ {
				if seed-row.first == uint64(20*want) {
					t.Fatalf("only %d of %d seeds fail", found, 20*want)
				}
				o, _ := runTold(t, row.cfg, seed, row.program)
				if o.Key() == "" {
					continue
				}
				found++
				all := gatherEvidence(t, row.cfg, seed, row.program)
				for _, story := range []string{o.Fails[0].Text, o.Story} {
					if lines := all.unfounded(story); lines != nil {
						t.Errorf("seed %d: the run has no event for\n%s\nin\n%s", seed, strings.Join(lines, "\n"), story)
					}
				}
			}
		})
	}
}

func TestAPlantedStepIsNoEventOfTheRun(t *testing.T) {
	cfg := storyConfig(NoFaults, "2")
	for _, row := range []struct {
		program func(*Cluster)
		plants  [][2]string // a pattern, and its replacement
	}{
		{crashAtFirstAck(effectWorker("1", false)), [][2]string{
			{`n\d loses power`, "n9 loses power"}, {`n\d lost power`, "shop lost power"}, {`ended at offset 0`, "ended at offset 7"},
			{`\d\.\d{3}s(  shop got)`, "9.999s$1"}, {`appended it at offset 0`, "appended it at offset 1"},
		}},
		{txnProcessor(afterTxn, "kill billing-1 after commit for 1s"), [][2]string{
			{`consumed it \(group billing\)`, "consumed it again"}, {`billing-\d consumed it again`, "billing-9 consumed it again"}, {`record bills-(\d)@`, "record bills-$1@9"},
			{`acked by broker n\d`, "acked by broker n9"}, {`resumed at offset `, "resumed at offset 9"}, {`billing-\d consumed it`, "shop consumed it"},
		}},
	} {
		o, _ := runTold(t, cfg, 1, row.program)
		all, story := gatherEvidence(t, cfg, 1, row.program), reportOf(o)
		if lines := all.unfounded(story); lines != nil {
			t.Fatalf("without a planted step: %q in\n%s", lines, story)
		}
		for _, plant := range row.plants {
			if all.unfounded(regexp.MustCompile(plant[0]).ReplaceAllString(story, plant[1])) == nil {
				t.Errorf("%q passes in place of %q in\n%s", plant[1], plant[0], story)
			}
		}
	}
}
