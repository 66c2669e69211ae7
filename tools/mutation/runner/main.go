// Command runner is the binary into which command mutation plants its mutants. It runs a seed as simrun hunt does, or
// replays a recording of Apache Kafka.
//
// # Invariants
//
//   - every verdict but pass is a failure
//
// Not here: flags and reports, which would be compiled again for each sample.
package main

import (
	"cmp"

	"trial/internal/machine/lessgc"
	"trial/sim/brokers/oracle"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/tools/mutation/planted"
)

func main() {
	lessgc.Set()
	planted.Serve(2<<30, runSeed)
}

func runSeed(seed uint64) planted.Outcome {
	if seed >= planted.FirstRecording {
		return planted.Outcome{Failure: replay(oracle.Sample()[seed-planted.FirstRecording]), Replay: "go test ./sim/brokers/oracle"}
	}
	o := scenario.Options{Scenario: plan.All, Mode: scenario.GenericMode(seed)}
	out := planted.Outcome{Replay: scenario.ReplayLine("replay", seed, o)}
	p, err := scenario.Draw(seed, o)
	if err != nil {
		out.Failure = "plan: " + err.Error()
		return out
	}
	r := run.Run(p, run.RunOptions{})
	out.Cost = r.Events
	switch {
	case len(r.Violations) > 0:
		out.Failure = r.Violations[0].Rule + ": " + r.Violations[0].Reason
	case r.Failed():
		out.Failure = string(r.Verdict) + ": " + cmp.Or(r.Note, "no rule")
	}
	return out
}

// replay returns the first difference from a recording, or "".
func replay(file []byte) string {
	rec, err := oracle.Decode(file)
	if err != nil {
		return err.Error()
	}
	switch res, err := oracle.Replay(rec); {
	case err != nil:
		return err.Error()
	case len(res.Differences) > 0:
		return res.Differences[0].String()
	}
	return ""
}
