//go:build linux && (amd64 || arm64)

package runtimes

import (
	"testing"

	"trial/tests/internal/example"
)

func TestAReportShowsAnInstrumentedBusyLoop(t *testing.T) {
	dir := example.Build(t, "tests/platforms/runtimes/testdata/spins", "javac -d classes Spins.java")
	r := example.Try(t, dir, example.Copies+"--replicas 1 --faults none --patience 1s -- java -cp classes Spins")
	r.Expect(t, `verdict: stuck, text: '~\(Spins.java:5\)'`)
}
