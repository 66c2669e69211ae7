// Package programs shows that the default trial finds the mistake of each service in examples/programs, and passes its correction.
// It also shows that a baseline hides no new mistake. It writes the tables programs and baseline of the evidence.
//
// # Methods and further figures for docs/inside/evidence.md
//
// Times are CPU seconds of simrun try --jobs 1 on two shared AMD EPYC cores, unless a figure says otherwise.
//
//   - Table programs: a pass tries all likely fault scenarios. Two services run at a time, and builds don't count.
//   - Table baseline: six variants of three Python, Node and Go programs have two bugs each. The new bugs skip old
//     records, drop records in a second handler, commit early or start at the log end. The harmless edits rename a
//     file, add log lines or slow the work down. The strict check has four fault scenarios; a longer list gives an edit
//     more chances to expose an old bug.
//   - Recording a baseline (--keep-going) and checking it (--strict) with --situations quick take 26 and 14 s for
//     florimondmanca/kafka-fraud-detector, and 61 and 26 s for this test's Python service (one run each, 26b356bf). A
//     model that read only the manual got the former to a passing check, but its first run hit a seven-minute limit
//     (9c72be7b).
//   - Regression cases found their bug again after all 15 edits that left it in place, but only 13 on the first run
//     (4467ed14).
//   - With --real-time, finding the Python example's bug takes 380 s, 300 of them waiting for max.poll.interval.ms
//     (7f1bf536).
//   - The Python, Node and Java examples gave one hash per seed in five processes on one computer (7f1bf536). Without
//     the rdtsc trap, ten runs of gosu give one hash if Trial rewrites that instruction, and five otherwise (2b51aeec).
//   - Instrumentation costs 2 % in Python, Java and Node, and 10 % in Go, which is within the noise (--code off,
//     df8de47c).
//   - Finding the bug in examples/projects takes 94 s with Flink 1.20.1 (6c628e3f) and 187 s with Debezium 3.1.3 (Xeon,
//     76cf0805). The saga passes only with a loop that restarts failed tasks: Debezium never recovers if it starts
//     without its database, or if Kafka rejects its writes.
//   - Finding and shrinking a bug through the packages takes 5 s of wall time with pytest, 8 with node:test and 55 with
//     Maven (GOMAXPROCS=1 go test -C tests -v -run WithThePackages ./platforms/packages, a425f8ba).
//
// Explanations (model-labelled): one model read twenty reports and named each cause, and another graded it against the
// libraries' fixes (bc32e152). Ten of the reports had guided the wording, two answers were close calls, and one report
// hinted at a wrong cause. Of twelve unseen services, four reports named no line, and one was off by a line (ee50affb);
// most of those bugs are in a setting, or in lines that also run for healthy records.
//
// These programs pass 3 to 10 random rounds unchanged (cc2fd07f). Only the first group is in the repository (.ci/full
// runtimes databases):
//
//   - WordCountDemo, VerifiableConsumer, Kafka Connect with file connectors, Quix Streams, kcat, Rust on rdkafka,
//     Redis, SQLite
//   - PHP (also behind nginx), Ruby in Puma, Elixir, .NET, Bun, Deno
//   - aiokafka, kafka-python, multiprocessing, Gunicorn, Uvicorn, FastStream, Bytewax, gRPC, NestJS, uv run, npm start
//   - etcd, Valkey, DuckDB, MariaDB, MySQL, MongoDB, SeaweedFS, ClickHouse
//
// Platforms: .ci/full containers uses Debian's Docker 26.1 on emulated amd64 (249d370c), with stand-in images built
// from Debian 12 packages. Kubernetes 1.34.3 accepts the manifests of hunt --manifest at level restricted (d3fe494c).
// The 21 failures of .ci/full linux need terminals, namespaces, clone3, MPTCP, dnotify, a /proc directory as a pidfd,
// or thread preemption (Go 1.26.8, CPython 3.11.2, 8fa44cf7). .ci/full arm64 uses QEMU 7.2 with a Neoverse N1, where
// the supervisor's tests pass and the Go and Python examples replay exactly.
package programs

import (
	"fmt"
	"slices"
	"testing"

	"trial/internal/xslices"
	"trial/tests/internal/detect"
	"trial/tests/internal/example"
	"trial/tools/evidence"
)

// cost has the CPU seconds of the two default trials of an example.
type cost struct{ Finding, Pass float64 }

func TestEachMistakeIsFoundAndItsCorrectionPasses(t *testing.T) {
	names := xslices.Map(example.Services, func(x example.Service) string { return x.Name })
	rows, whole := detect.Rows(t, names, func(t *testing.T, i int) cost { return tryBoth(t, example.Services[i]) })
	if !whole {
		return
	}
	table := evidence.Table{Name: "programs"}
	table.Add("service", "bug found and shrunk", "fix passes")
	for i, row := range rows {
		table.Add(names[i], fmt.Sprintf("%.0f", row.Finding), fmt.Sprintf("%.0f", row.Pass))
	}
	detect.Publish(t, table)
}

func tryBoth(t *testing.T, x example.Service) cost {
	dir, artifacts := x.Build(t), func() string { return fmt.Sprintf("--artifacts %q ", t.TempDir()) }
	if x.IsGo() { // the compiler must not count
		example.Try(t, dir, artifacts()+"--faults none "+x.Faulty)
		example.Try(t, dir, artifacts()+"--faults none "+x.Fixed)
	}
	ofFailure := artifacts()
	faulty := example.Try(t, dir, ofFailure+x.Faulty)
	faulty.Expect(t, "verdict: fail", x.Failure)
	if t.Failed() || len(faulty.Faults) < 1 || len(faulty.Faults) > 3 {
		t.Fatalf("the mistake must give %q with up to three faults", x.Failure)
	}
	fixed := example.Try(t, dir, artifacts()+x.Fixed)
	if fixed.Verdict != "pass" {
		t.Fatalf("the corrected service must pass the default trial: %s", fixed.Failure)
	}
	if !slices.Contains(fixed.Occurred(), faulty.FoundBy()) {
		example.MustPassIn(t, dir, faulty.FoundBy(), ofFailure+x.Fixed)
	}
	return cost{faulty.Seconds, fixed.Seconds}
}

// The whole lists take hours. A late shard has few of the likely situations, which the test above has tried.
func TestCorrectionsPassAShardOfAllSituations(t *testing.T) {
	for i, x := range example.Services {
		t.Run(x.Name, func(t *testing.T) {
			t.Parallel()
			detect.Resume(t)
			r := example.Try(t, x.Build(t), fmt.Sprintf("--artifacts %q --situations all --shard %d/100 %s", t.TempDir(), 90+i, x.Fixed))
			if r.Verdict != "pass" || len(r.Occurred()) == 0 {
				t.Errorf("want a pass of situations that have occurred, got %s %s", r.Verdict, r.Failure)
			}
		})
	}
}
