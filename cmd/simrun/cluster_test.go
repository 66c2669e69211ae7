package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

// tiny writes a file for a cluster with one node, which has both roles and the given storage.
func tiny(t *testing.T, storage string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "tiny.yaml")
	text := `apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: tiny}
spec: {kafka: {version: 4.3.0}, entityOperator: {}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: all, labels: {strimzi.io/cluster: tiny}}
spec:
  replicas: 1
  roles: [controller, broker]
  storage: ` + storage + "\n"
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

const persistentClaim = "{type: persistent-claim, size: 1Gi}"

func TestClusterVerdictsAndExitCodes(t *testing.T) {
	file := tiny(t, persistentClaim)
	code, out, errs := simrun(t, "run", "--cluster", file, "--only", "pod-restart-leader", "--seeds", "1")
	if code != cli.ExitPass {
		t.Errorf("a cluster that only blocks exits %d, want %d\n%s%s", code, cli.ExitPass, out, errs)
	}
	for _, want := range []string{
		"n1 is tiny-all-0: broker and controller, 1 volume, persistent", "ignored, no effect on a verdict: spec.entityOperator",
		"pod restart, a leader blocks", "has one replica: while its node is down it has no leader",
	} {
		if !strings.Contains(trytest.Unbroken(out), want) {
			t.Errorf("the output lacks %q:\n%s", want, out)
		}
	}
	file = tiny(t, "{type: ephemeral}")
	code, out, _ = simrun(t, "run", "--cluster", file, "--only", "pod-restart-leader", "--seeds", "1")
	if code != cli.ExitFail || !strings.Contains(out, "pod restart, a leader  loses") || !strings.Contains(out, "the cluster lost the metadata of its topics") {
		t.Errorf("the same on an ephemeral volume exits %d, want %d\n%s", code, cli.ExitFail, out)
	}
}

// The replay command must work when a user pastes it, with and without -o.
func TestClusterReplayLinesWork(t *testing.T) {
	file := tiny(t, "{type: ephemeral}")
	dir := filepath.Join(t.TempDir(), "plans")
	args := []string{"run", "--cluster", file, "--topics", "a:2:1", "--only", "pod-restart-leader,node-restart-controller", "--seeds", "2", "--json"}
	answers := func(args ...string) []answerJSON {
		t.Helper()
		_, out, errs := simrun(t, args...)
		var list []answerJSON
		for _, line := range strings.Split(strings.TrimSpace(out), "\n") {
			var a answerJSON
			if err := json.Unmarshal([]byte(line), &a); err != nil {
				t.Fatalf("%q: %v\n%s", line, err, errs)
			}
			list = append(list, a)
		}
		return list
	}
	list := answers(args...)
	if len(list) != 2 || list[1].Question != "pod-restart-leader" || list[1].Verdict != "loses" || list[1].Lost == 0 || list[1].Runs != 2 {
		t.Fatalf("%+v", list)
	}
	for _, a := range list {
		words := strings.Fields(a.Replay)
		again := answers(append(words[1:], "--json")...)
		again[0].Runs, again[0].Replay = a.Runs, a.Replay
		if len(again) != 1 || !cmp.Equal(again[0], a, cmp.AllowUnexported(answerJSON{})) {
			t.Errorf("%s\ngives %+v, want %+v", a.Replay, again, a)
		}
	}
	for _, a := range answers(append(args, "-o", dir)...) {
		words := strings.Fields(a.Replay)
		if words[1] != "replay" {
			t.Fatalf("with -o the line is %q", a.Replay)
		}
		code, out, errs := simrun(t, words[1:]...)
		if code != cli.ExitPass || a.Lost > 0 && !strings.Contains(out, " lost") {
			t.Errorf("%s: exit %d\n%s%s", a.Replay, code, out, errs)
		}
	}
}

// A folder may contain several clusters. Each cluster is simulated, and the replay command of a row
// names its cluster.
func TestAFolderWithSeveralClusters(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "my clusters")
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"one", "two"} {
		text, err := os.ReadFile(tiny(t, persistentClaim))
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name+".yaml"), bytes.ReplaceAll(text, []byte("tiny"), []byte(name)), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	code, out, errs := simrun(t, "run", "--cluster", dir, "--only", "pod-restart-leader", "--seeds", "1")
	for _, want := range []string{"cluster one\n", "cluster two\n", "--cluster '" + dir + "' --only two/pod-restart-leader --seeds 1"} {
		if code != cli.ExitPass || !strings.Contains(out, want) {
			t.Errorf("exit %d, and the output lacks %q:\n%s%s", code, want, out, errs)
		}
	}
	if _, out, _ = simrun(t, "run", "--cluster", dir, "--only", "two/pod-restart-leader", "--seeds", "1", "--json"); strings.Count(out, "\n") != 1 || !strings.Contains(out, `"cluster":"two"`) {
		t.Errorf("one row of one cluster:\n%s", out)
	}
}

func TestWrongClusterFilesExitTwo(t *testing.T) {
	good := tiny(t, persistentClaim)
	bad := tiny(t, "{type: tape}")
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"--cluster", "no-such-file.yaml"}, "no-such-file.yaml"},
		{[]string{"--cluster", t.TempDir()}, "no file there ends with .yaml, .yml or .json"},
		{[]string{"--cluster", bad}, bad + `:12: spec.storage.type is "tape"; it must be ephemeral, persistent-claim or jbod`},
		{[]string{"--cluster", good, "--brokers", "3"}, "--brokers has no effect with --cluster"},
		{[]string{"--cluster", good, "--only", "flood"}, "choose from node-restart-leader"},
		{[]string{"--cluster", good, "--topics", "big:1000000:1"}, "1 to 10000 are possible"},
		{[]string{"--cluster", good, "--topics", "a"}, "name:partitions:replicas"},
		{[]string{"--cluster", good, "--topics", "a:1:2"}, "with 1 brokers 1 to 1 are possible"},
		{[]string{"--cluster", good, "--set", "num.partitions=x"}, "num.partitions"},
		{[]string{"--cluster", good, "--zones", "0"}, "1 to 26"},
		{[]string{"--cluster", good, "--seeds", "0"}, "at least one seed"},
		{[]string{"--zones", "2"}, "--zones needs --cluster"},
		{[]string{"--update", good}, "--update needs --cluster"},
		{[]string{"--cluster", good, "--update", "no-such-file.yaml"}, "--update: open no-such-file.yaml"},
		{[]string{"--cluster", good, "--update", good}, "the files contain no change"},
		{[]string{"--cluster", good, "--update", tiny(t, "{type: ephemeral}")}, "the operator does not change the type of volumes"},
	} {
		code, out, errs := simrun(t, append([]string{"run"}, c.args...)...)
		if code != cli.ExitUsage || !strings.Contains(trytest.Unbroken(errs), c.want) {
			t.Errorf("simrun run %s: exit %d, want %d with %q; it said %s%s", strings.Join(c.args, " "), code, cli.ExitUsage, c.want, out, errs)
		}
	}
}

func TestAssumptionsAndDisksAreInTextAndJSON(t *testing.T) {
	args := []string{"run", "--cluster", tiny(t, persistentClaim), "--only", "node-loss-leader,disk-space", "--seeds", "1"}
	_, out, errs := simrun(t, args...)
	for _, want := range []string{"Assumed: All topics have the defaults", "Persistent volumes outlive", "Assumed (1):", "disk space depends: volume 0 of tiny-all-0 (1.07 GB)"} {
		if !strings.Contains(trytest.Unbroken(out), want) {
			t.Errorf("the output lacks %q:\n%s%s", want, out, errs)
		}
	}
	code, out, _ := simrun(t, "run", "--cluster", args[2], "--only", "disk-space", "--write", "1MB/s", "--elr=false", "--json")
	var a answerJSON
	if err := json.Unmarshal([]byte(out), &a); err != nil || code != cli.ExitFail || a.Verdict != "fills" || len(a.Assumptions) == 0 ||
		!strings.HasSuffix(a.Replay, "--elr=false --write 1MB/s --only disk-space") {
		t.Errorf("exit %d, %v\n%s", code, err, out)
	}
	if code, _, errs := simrun(t, append(args, "--write", "orders=1MB/s")...); code != cli.ExitUsage || !strings.Contains(errs, "no such topic") {
		t.Errorf("exit %d: %s", code, errs)
	}
}
