// Package agreement measures how often Trial's brokers and Apache Kafka agree on random plans of the scenario
// comparable. Package sim/cluster/compare has the method.
//
// A run on Kafka takes about 35 CPU seconds, and one on Trial 0.05. So Kafka's runs are recorded in testdata, and the
// test runs only Trial's side. To measure on fresh plans, delete the recording, choose another firstSeed, and run:
//
//	go test -C tests -timeout 2h -bench Record -benchtime 100x -run NONE ./platforms/kafka/agreement
package agreement

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"testing"

	"trial/internal/atomicfile"
	"trial/internal/brokers"
	"trial/internal/lessgc"
	"trial/internal/xslices"
	"trial/sim/cluster/compare"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/tests/internal/suite"
	"trial/tools/evidence"
)

func init() { lessgc.Set() }

const (
	kafka     = "kafka:4.4.0"
	recording = "testdata/kafka-4.4.0.json.gz"
	firstSeed = 10_001
	// leastPercent is below the published rate, because a change of timing can tip the few races that remain.
	leastPercent = 90
)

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

func recorded(t testing.TB) (list []outcome) {
	data, err := os.ReadFile(recording)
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

// BenchmarkRecord adds Kafka's runs of the next seeds to the recording.
func BenchmarkRecord(b *testing.B) {
	e, err := brokers.Load(kafka, io.Discard)
	if err != nil {
		b.Fatal(err)
	}
	for list := recorded(b); b.Loop(); {
		p, err := scenario.Draw(firstSeed+uint64(len(list)), scenario.Options{Scenario: plan.Comparable, For: scenario.Rounds(3)})
		if err != nil {
			b.Fatal(err)
		}
		list = append(list, runOn(p, e))
		var data bytes.Buffer
		text := gzip.NewWriter(&data)
		if err := errors.Join(json.NewEncoder(text).Encode(list), text.Close(), atomicfile.Save(recording, data.Bytes())); err != nil {
			b.Fatal(err)
		}
	}
}

// verdicts is the kind of difference that package compare leaves to its caller.
const verdicts compare.Kind = "verdict"

func TestAgreement(t *testing.T) {
	var differences [][]compare.Difference // of each plan
	var faults, moves, elections, unclean, risky int
	for _, theirs := range recorded(t) {
		p, err := plan.ParsePlan(theirs.Plan)
		if err != nil {
			t.Fatal(err)
		}
		ours := runOn(p, nil)
		list := compare.Differences(&p, compare.Run{Engine: brokers.Own, Observed: &ours.Metadata}, compare.Run{Engine: kafka, Observed: &theirs.Metadata})
		if ours.Verdict != theirs.Verdict {
			list = append(list, compare.Difference{Kind: verdicts, Text: ours.Verdict + ", but " + theirs.Verdict + " on " + kafka})
		}
		for _, d := range list {
			t.Logf("seed %d: %s %s: %s", p.Seed, d.Kind, d.Partition, d.Text)
		}
		all, bad := theirs.Metadata.Elections(&p)
		differences, faults, moves, elections, unclean = append(differences, list), faults+len(p.Faults), moves+len(p.Actions), elections+all, unclean+bad
		risky += min(1, len(theirs.Metadata.AtRisk(&p)))
	}
	if len(differences) == 0 {
		t.Fatal("the recording is empty")
	}
	table := evidence.Table{Name: "agreement", Command: "go test -C tests -run Agreement ./platforms/kafka/agreement"}
	table.Add("what is compared", "plans that agree", "on Kafka")
	row := func(title, onKafka string, kinds ...compare.Kind) (percent int) {
		agree := xslices.Count(differences, func(list []compare.Difference) bool {
			return !slices.ContainsFunc(list, func(d compare.Difference) bool { return slices.Contains(kinds, d.Kind) })
		})
		table.Add(title, fmt.Sprintf("%d of %d (%.1f %%)", agree, len(differences), 100*float64(agree)/float64(len(differences))), onKafka)
		return 100 * agree / len(differences)
	}
	row("leader, replicas, ISR and ELR over time", fmt.Sprintf("%d faults, %d reassignment requests", faults, moves), compare.States)
	row("who was elected, and whether cleanly", fmt.Sprintf("%d elections, %d of them unclean", elections, unclean), compare.Elections)
	row("time without a leader", "", compare.Leaderless)
	row("acknowledged records at risk", fmt.Sprintf("in %d plans", risky), compare.AtRisk)
	row("verdict", "", verdicts)
	percent := row("**all of these**", "", compare.States, compare.Elections, compare.Leaderless, compare.AtRisk, verdicts)
	if err := table.Write(suite.Path()); err != nil {
		t.Error(err)
	}
	if percent < leastPercent {
		t.Errorf("only %d %% of the plans agree", percent)
	}
}
