package trialtest

import (
	"encoding/binary"
	"testing"

	"trial/engine"
	"trial/internal/machine/lessgc"
	"trial/internal/text/escape"
	"trial/sim/internal/gotest"
	"trial/sim/trialrun"
	"trial/sim/trialtest/internal/guided"
)

// Fuzz lets Go's fuzzer choose the seed and up to eight faults, guided by the coverage of your code:
//
//	func FuzzStore(f *testing.F) { trialtest.Fuzz(f, trialtest.Config{}, system) }
//
// Every fuzz input is a valid run. Failures are shrunk and saved as in [Run]. Without -fuzz, go test runs the saved failures,
// Config.Seeds built-in inputs, and the inputs in testdata/fuzz. Config.RandomSeeds is ignored.
func Fuzz(f *testing.F, cfg Config, sys *trialrun.System) {
	f.Helper()
	if err := guided.Check(cfg.WantFailure, cfg.SeedsFor); err != nil {
		f.Fatal(err)
	}
	defer lessgc.Borrow()()
	x := newTest(f, cfg, sys, 1)
	for i := range x.cfg.Seeds {
		draw := engine.NewStream(uint64(i), "fuzz")
		f.Add(uint64(i), binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, draw.Uint64()), draw.Uint64()))
	}
	startsWorkers := gotest.PrepareFuzzer(f)
	if gotest.IsFuzzWorker() {
		f.Fuzz(x.fuzzInWorker)
		return
	}
	first, replays := x.firstInputs(f)
	for _, in := range first {
		if x.mayGoOn() {
			x.run(f, in)
		}
	}
	f.Fuzz(func(t *testing.T, seed uint64, choices []byte) {
		t.Helper()
		gotest.HideFuzzCallers(t)
		if replays || !x.mayGoOn() {
			t.Skip("an earlier run ended the test")
		}
		x.run(t, x.decode(seed, choices))
	})
	if startsWorkers {
		x.reportFound(f)
	}
	x.conclude(f)
}

func (x *test) decode(seed uint64, choices []byte) input {
	p, err := guided.Plan(x.sys, x.cfg.Options, seed, choices)
	return input{plan: p, err: err, twice: gotest.IsSampled(x.passes)}
}

func (x *test) fuzzInWorker(t *testing.T, seed uint64, choices []byte) {
	t.Helper()
	in := x.decode(seed, choices)
	if in.err != nil {
		t.Fatal(escape.Text(in.err.Error()))
	}
	if r := x.execute(in); r.Failed() {
		gotest.Leave(t, in.plan.String(), gotest.PlanSuffix)
		t.Error("a run failed; its report follows")
	}
	x.passes++
}

// reportFound repeats a run that a worker has left, and shrinks and stores its failure.
func (x *test) reportFound(f *testing.F) {
	f.Helper()
	files := gotest.Left(gotest.PlanSuffix)
	if len(files) == 0 {
		return
	}
	p, err := x.readPlan(files[0])
	if x.run(f, input{plan: p, err: err, twice: true}); !x.facts.Failed {
		f.Errorf("cannot reproduce the failure of this plan:\n%v", p)
	}
}
