// Package simrun runs commands of simrun with other people's brokers and clients: Apache Kafka, ZooKeeper, kfake and kcat. Run it
// after a change of simrun bench, of the stories about ZooKeeper, of --cluster with --engine, or of such commands in the manual.
package simrun

import (
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/tests/internal/reader"
	"trial/tests/internal/simruntest"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

func TestDocumentedCommandsPrintTheQuotedOutput(t *testing.T) {
	reader.RunCommands(t, reader.Kafka, suite.Simrun(t))
}

func TestBenchRunsOnApacheKafka(t *testing.T) {
	code, out, errs := trials.Simrun(t, "bench", "--engine", "kafka:4.4.0", "--workloads", "acks-all,raw-fetch,transactions-100,latency",
		"--for", "200ms", "--rounds", "1", "--warm", "0s", "--artifacts", "")
	if code != cli.ExitPass || strings.Count(out, "\n  kafka:4.4.0 ") != 7 {
		t.Fatalf("exit %d\n%s%s", code, out, errs)
	}
}

func TestEngineKfake(t *testing.T) {
	t.Parallel()
	f := simruntest.WithEngines(t, suite.Simrun(t))
	f.Link(filepath.Join(f.Bin, "kfake"), suite.Build(t, "examples/engines/kfake"))
	f.Expect("compare one.plan --engine kfake.yaml", cli.ExitPass, "faults injected 2 2", "agree")
	f.Expect("try --in orders --out invoices --engine kfake.yaml --faults crashes --rounds 2 -- "+trials.App(t)+" -service", cli.ExitPass, "1 broker of kfake.yaml", "2 rounds", "PASS")
}
