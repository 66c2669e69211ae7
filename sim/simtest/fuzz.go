package simtest

import (
	"flag"
	"testing"

	"trial/internal/escape"
	"trial/sim/cluster"
	"trial/sim/service"
)

// Fuzz makes the function of a test a target of Go's fuzzer, which then chooses the seed and the faults:
//
//	func FuzzPayments(f *testing.F) { simtest.Fuzz(f, cfg, payments) }
//
// Every input is a valid run. Its number is the seed, for latencies and Cluster.Rand. Each of its bytes adds a fault of the kind
// that Config.Faults names, or changes one part of a fault. Without -fuzz, go test runs Config.Seeds inputs of its own and those in
// testdata/fuzz, and shrinks the first one that fails.
func Fuzz[F Function](f *testing.F, cfg Config, fn F) {
	f.Helper()
	r := newRunner(f.Name(), cfg, fn)
	r.fn, r.fuzzing = withError(fn), true
	first, err := r.cfg.plan(0)
	if err == nil {
		err = r.cfg.checkGuided("the fuzzer", "-fuzztime")
	}
	if err != nil {
		f.Fatal(escape.Text(err.Error()))
	}
	if r.cfg.realBrokers() {
		f.Fatal("Config.Engine: the fuzzer gives a run ten seconds, which is too short for real brokers; use simtest.Run")
	}
	for i, input := range r.cfg.choices(&first).FirstInputs(r.cfg.Seeds) {
		f.Add(uint64(i), input)
	}
	skipMinimizing()
	f.Fuzz(func(t *testing.T, seed uint64, faults []byte) {
		r.name = t.Name()
		r.fuzzed(t, seed, faults)
	})
}

func (r *runner) fuzzed(t *testing.T, seed uint64, faults []byte) {
	t.Helper()
	if r.over {
		t.Skip("an earlier input has failed")
	}
	p, err := r.cfg.planWith(seed, func(p *cluster.Plan) { p.Faults = r.cfg.choices(p).Decode(faults) })
	in := input{attempt: attempt{plan: p}, err: err}
	in.must(t)
	if flagValue("test.fuzzworker") != "true" {
		r.trial(t, in)
		return
	}
	o := r.run(in.attempt, nil, "")
	if o.key() != "" { // the fuzzer gives an input ten seconds, which may be too short for shrinking
		t.Error(escape.Text(r.describe(in.attempt, &o, &o, shrinking{}) + "go test without -fuzz shrinks this failure"))
	}
}

// skipMinimizing changes the default of -fuzzminimizetime. Nearly every run covers something new, and the fuzzer would spend a
// minute on each of them.
func skipMinimizing() {
	const name = "test.fuzzminimizetime"
	chosen := false
	flag.Visit(func(f *flag.Flag) { chosen = chosen || f.Name == name })
	if !chosen {
		_ = flag.Set(name, "0x") // the flag exists in every test
	}
}

func (c Config) choices(p *cluster.Plan) service.Choices {
	return service.ChoicesOf(p, c.Faults.kind())
}
