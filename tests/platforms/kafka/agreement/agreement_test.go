// Package agreement measures how often Trial's brokers and Apache Kafka agree on random plans of the scenario
// comparable. Package sim/cluster/compare has the method.
//
// A run on Kafka takes about 35 CPU seconds, and one on Trial 0.05. So Kafka's runs are recorded in testdata, and the
// test runs only Trial's side. To measure on fresh plans, delete a recording, choose another firstSeed, and run:
//
//	go test -C tests -timeout 2h -bench Record/groups -benchtime 100x -run NONE ./platforms/kafka/agreement
package agreement

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"testing"

	"trial/internal/data/xslices"
	"trial/internal/file/atomicfile"
	"trial/internal/machine/lessgc"
	"trial/sim/brokers"
	"trial/sim/cluster/compare"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/tests/internal/suite"
	"trial/tools/evidence"
)

func init() { lessgc.Set() }

const kafka = "kafka:4.4.0"

// family is one of the scenario's two kinds of plans.
type family struct {
	name      string
	firstSeed uint64 // every second seed follows
	// leastPercent is below the published rate, because a change of timing can tip the few races that remain.
	leastPercent int
}

var replicas, groups = family{"replicas", 10_001, 90}, family{"groups", 20_002, 90}

func (f family) path() string { return "testdata/" + f.name + "-kafka-4.4.0.json.gz" }

// outcome is a run of a plan on one engine.
type outcome struct {
	Plan     string           `json:"plan"`    // without an engine
	Verdict  string           `json:"verdict"` // or the first violated rule
	Metadata compare.Observed `json:"metadata"`
}

func runOn(p plan.Plan, e *plan.Engine) outcome {
	o := outcome{Plan: p.String()}
	p.FileSystem = plan.Ext4
	p.SetEngine(e)
	r := run.Run(p, o.Metadata.Watch(&p))
	o.Verdict = r.First()
	return o
}

func (f family) recorded(t testing.TB) (list []outcome) {
	data, err := os.ReadFile(f.path())
	if os.IsNotExist(err) {
		return nil
	}
	text, err := gzip.NewReader(bytes.NewReader(data))
	if err == nil {
		err = json.NewDecoder(text).Decode(&list)
	}
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// BenchmarkRecord adds Kafka's runs of the next seeds to a recording.
func BenchmarkRecord(b *testing.B) {
	b.Run(replicas.name, replicas.record)
	b.Run(groups.name, groups.record)
}

func (f family) record(b *testing.B) {
	e, err := brokers.Load(kafka, io.Discard)
	if err != nil {
		b.Fatal(err)
	}
	for list := f.recorded(b); b.Loop(); {
		p, err := scenario.Draw(f.firstSeed+2*uint64(len(list)), scenario.Options{Scenario: plan.Comparable, For: scenario.Rounds(3)})
		if err != nil {
			b.Fatal(err)
		}
		list = append(list, runOn(p, e))
		var data bytes.Buffer
		text := gzip.NewWriter(&data)
		if err := errors.Join(json.NewEncoder(text).Encode(list), text.Close(), atomicfile.Save(f.path(), data.Bytes())); err != nil {
			b.Fatal(err)
		}
	}
}

// verdicts is the kind of difference that package compare leaves to its caller.
const verdicts compare.Kind = "verdict"

// measurement sums up the runs of a family on both engines.
type measurement struct {
	differences            [][]compare.Difference // of each plan
	ourErrors, theirErrors map[string]int

	faults, elections, generations, evictions, commits, fencings int // on Kafka
}

func (f family) measure(t *testing.T) *measurement {
	m := &measurement{ourErrors: map[string]int{}, theirErrors: map[string]int{}}
	for _, theirs := range f.recorded(t) {
		p, err := plan.ParsePlan(theirs.Plan)
		if err != nil {
			t.Fatal(err)
		}
		ours := runOn(p, nil)
		list := compare.Differences(&p, compare.Run{Engine: brokers.Own, Observed: &ours.Metadata}, compare.Run{Engine: kafka, Observed: &theirs.Metadata})
		list = xslices.Filter(list, func(d compare.Difference) bool { return d.Decides(&p) })
		if ours.Verdict != theirs.Verdict {
			list = append(list, compare.Difference{Kind: verdicts, Text: ours.Verdict + ", but " + theirs.Verdict + " on " + kafka})
		}
		for _, d := range list {
			t.Logf("seed %d: %s %v", p.Seed, d.Kind, d)
		}
		m.differences = append(m.differences, list)
		maps.Copy(m.ourErrors, ours.Metadata.Errors)
		m.count(&p, &theirs.Metadata)
	}
	if all, agree := len(m.differences), m.agree(); all == 0 || 100*agree < f.leastPercent*all {
		t.Fatalf("%s: only %d of %d plans agree", f.name, agree, all)
	}
	return m
}

func (m *measurement) count(p *plan.Plan, onKafka *compare.Observed) {
	elections, _ := onKafka.Elections(p)
	m.faults, m.elections = m.faults+len(p.Faults), m.elections+elections
	for _, g := range onKafka.Groups {
		m.generations += len(xslices.DistinctBy(g.Generations, func(g compare.Generation) int32 { return g.Number }))
		m.evictions += len(g.Evicted)
	}
	for _, x := range onKafka.Transactors {
		m.commits, m.fencings = m.commits+x.Committed.Transactions, m.fencings+len(x.Fenced)
	}
	maps.Copy(m.theirErrors, onKafka.Errors)
}

// agree counts the plans without a difference of these kinds, or of any kind.
func (m *measurement) agree(kinds ...compare.Kind) int {
	return xslices.Count(m.differences, func(list []compare.Difference) bool {
		return !slices.ContainsFunc(list, func(d compare.Difference) bool { return kinds == nil || slices.Contains(kinds, d.Kind) })
	})
}

func (m *measurement) rate(kinds ...compare.Kind) string {
	all, agree := len(m.differences), m.agree(kinds...)
	return fmt.Sprintf("%d of %d (%.1f %%)", agree, all, 100*float64(agree)/float64(all))
}

func TestAgreement(t *testing.T) {
	odd, even := replicas.measure(t), groups.measure(t)
	table := evidence.Table{Name: "agreement", Command: "go test -C tests -run Agreement ./platforms/kafka/agreement"}
	table.Add("what is compared", "plans that agree", "on Kafka")
	table.Add("**odd seeds:** leaders, ISR, ELR, records at risk, verdict", odd.rate(), fmt.Sprintf("%d faults, %d elections", odd.faults, odd.elections))
	table.Add("**even seeds:** those, and the next two rows", even.rate(), fmt.Sprintf("%d faults, %d elections", even.faults, even.elections))
	table.Add("generations, members, evictions, time without an owner, final offsets",
		even.rate(compare.Generations, compare.Evictions, compare.Unowned, compare.Offsets), fmt.Sprintf("%d generations, %d evictions", even.generations, even.evictions))
	table.Add("fenced producers, what `read_committed` sees",
		even.rate(compare.Fencing, compare.Outcomes), fmt.Sprintf("%d commits, %d fencings", even.commits, even.fencings))
	onlyTheirs, onlyOurs := compare.OnlyErrors(even.theirErrors, even.ourErrors), compare.OnlyErrors(even.ourErrors, even.theirErrors)
	table.Add("errors by request type, over all even seeds", "",
		fmt.Sprintf("%d; Trial lacks %d and adds %d (see `-v`)", len(even.theirErrors), len(onlyTheirs), len(onlyOurs)))
	t.Logf("errors only on Kafka: %q; only on Trial: %q", onlyTheirs, onlyOurs)
	if err := table.Write(suite.Path()); err != nil {
		t.Error(err)
	}
}
