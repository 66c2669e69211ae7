// Package clusters tests the examples of docs/guide/distributed-systems.md: unmodified etcd and NATS servers.
package clusters

import (
	"strings"
	"testing"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/example"
	"trial/tests/internal/suite"
)

// build runs the guide's build command for an example.
func build(t *testing.T, name, command string) string {
	t.Helper()
	if !strings.Contains(trytest.ReadText(t, suite.Path("docs/guide/distributed-systems.md")), "$ "+command+"\n") {
		t.Errorf("the guide lacks the command %s", command)
	}
	return example.Build(t, "examples/clusters/"+name, command)
}

func TestEtcdIsLinearizableUnlessItsReadsAreSerializable(t *testing.T) {
	dir := build(t, "etcd", "go build -o bin/etcd go.etcd.io/etcd/server/v3 && go build -o bin/ ./client")
	example.Try(t, dir, "--strict").Expect(t, "verdict: pass")
	t.Setenv("SERIALIZABLE", "true")
	example.Try(t, dir, "").Expect(t, "broken: {kind: not-linearizable}")
}

func TestNATSLosesWritesUnlessItAlwaysSyncs(t *testing.T) {
	dir := build(t, "nats", "go build -o bin/ github.com/nats-io/nats-server/v2 ./client")
	example.Try(t, dir, "").Expect(t, "broken: {kind: lost}")
	t.Setenv("CONFIG", "always.conf")
	example.Try(t, dir, "--strict").Expect(t, "verdict: pass")
}
