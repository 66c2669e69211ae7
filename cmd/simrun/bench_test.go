package main

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

// A running cluster has no CPU times. These three brokers wrote 30 MB in a second, so each core of a broker adds 100 s for a GB.
func TestSizeCountsAllCoresOfARunningClusterAsBusy(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "result.json")
	if err := os.WriteFile(file, []byte(`{"format": 1, "targets": [{"name": "cluster", "kind": "cluster", "brokers": 3}], "samples": [
		{"workload": "acks-all", "target": "cluster", "replicas": 3, "seconds": 1, "batches": 3000, "storedBytes": 30000000},
		{"workload": "large-batches", "target": "cluster", "replicas": 3, "seconds": 1, "batches": 300, "storedBytes": 30000000}]}`), 0o600); err != nil {
		t.Fatal(err)
	}
	size := []string{"size", "--write", "1MB/s", "--no-simulation", "--cores", "8", "--costs", file}
	for flags, want := range map[string]string{"": "800 s for each GB", "--costs-cores 2": "200 s for each GB"} {
		_, out, errs := simrun(t, append(size, strings.Fields(flags)...)...)
		if text := trytest.Unbroken(out); !strings.Contains(text, want) || !strings.Contains(text, "The processor time is only an upper bound") {
			t.Errorf("with %q, want %q and the bound:\n%s%s", flags, want, out, errs)
		}
	}
	if code, _, errs := simrun(t, append(size, "--costs-cores", "-1")...); code != cli.ExitUsage || !strings.Contains(errs, "must be 1 or more") {
		t.Errorf("with negative cores: exit %d, %s", code, errs)
	}
}

func TestBenchExplainsWrongInput(t *testing.T) {
	t.Setenv(asCommand, "1")
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			c.Close()
		}
	}()
	for args, want := range map[string]string{
		"--workloads fast":                            "choose from one-replica, ",
		"--engine redpanda":                           "write trial, floor, kafka:VERSION",
		"--engine kafka:2.8":                          "Kafka 3.3 or later",
		"--engine trial,processes=2":                  "processes=1, processes=3",
		"--engine trial --engine trial":               "add ,name=NAME",
		"--engine floor --workloads latency":          "only the workloads raw-produce",
		"--rounds 0":                                  "--rounds must be from 1",
		"--for 0s":                                    "--for must be from 10ms",
		"--disk 5":                                    "--disk: ",
		"--bootstrap kafka":                           "write HOST:PORT",
		"--bootstrap " + l.Addr().String():            "does not respond as a Kafka listener",
		"--command-config c":                          "needs --bootstrap",
		"--data bench_test.go":                        "--data: ",
		"--engine trial --set log.segment.bytes=much": "log.segment.bytes",
		"bench_test.go":                               "is not a JSON result",
	} {
		if code, _, errs := simrun(t, append([]string{"bench"}, strings.Fields(args)...)...); code != cli.ExitUsage || !strings.Contains(trytest.Unbroken(errs), want) {
			t.Errorf("%s: exit %d, %s", args, code, errs)
		}
	}
}
