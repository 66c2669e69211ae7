package files

import (
	"os"
	"strings"
	"testing"

	"trial/sim/service/spec"
)

func TestMemoryLimitsMeanWhatTheyMeanInCompose(t *testing.T) {
	for keys, want := range map[string]int64{
		"mem_limit: 128m": 128 << 20, "mem_limit: 128MB": 128 << 20, "mem_limit: 128Mi": 128 << 20, "mem_limit: 1.5g": 3 << 29,
		"mem_limit: 134217728": 128 << 20, "mem_limit: 0": 0,
		"deploy: {resources: {limits: {memory: 1G, cpus: '0.5'}, reservations: {memory: 20M}}}": 1 << 30,
		"mem_limit: 1024m\ndeploy: {resources: {limits: {memory: 1g}}}":                         1 << 30,
	} {
		if v, _ := readService(t, "command: app\n"+keys); v.MemoryLimit != want {
			t.Errorf("%s: %d bytes, want %d", keys, v.MemoryLimit, want)
		}
	}
	for keys, want := range map[string]string{
		"mem_limit: 128": "such as 256m", "mem_limit: much": "such as 256m", "mem_limit: -1": "such as 256m",
		"mem_limit: 1g\ndeploy: {resources: {limits: {memory: 2g}}}": "differ",
	} {
		if _, err := readTrial(t, withService("command: app\n"+keys)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", keys, err, want)
		}
	}
}

func TestMemoryLimitsOfAComposeFile(t *testing.T) {
	t.Chdir(t.TempDir())
	err := os.WriteFile("compose.yaml", []byte(`
services:
  a: {image: a, mem_limit: 64m}
  b: {image: b, deploy: {resources: {limits: {memory: 1G}}}}
  c: {image: c, mem_limit: 64m, x-trial: {mem_limit: 96m}}
  d: {image: d, mem_limit: 64m, x-trial: {mem_limit: 0}}
x-trial: {load: {topic: orders}}`), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	s, err := spec.ReadFile("compose.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]int64{"a": 64 << 20, "b": 1 << 30, "c": 96 << 20, "d": 0} {
		if got := s.Service(name).MemoryLimit; got != want {
			t.Errorf("%s has %d bytes, want %d", name, got, want)
		}
	}
}
