package serve_test

import (
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// The process has fewer descriptors than the brokers have logs. All partitions work, also after a
// restart, and the log describes how to raise the limit. The test runs as a process of its own,
// because the limit applies to all tests of a process.
func TestMoreLogsThanDescriptors(t *testing.T) {
	t.Parallel()
	const partitions, own = 120, "TRIAL_TEST_DESCRIPTORS"
	if os.Getenv(own) == "" {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=3m")
		cmd.Env = append(os.Environ(), own+"=1")
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "PASS") {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}
	var few syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &few); err != nil {
		t.Fatal(err)
	}
	open, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		t.Fatal(err)
	}
	few.Cur = uint64(len(open) + 330)
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &few); err != nil {
		t.Fatal(err)
	}
	said := &lines{}
	cfg := serve.Config{Brokers: 3, Data: t.TempDir(), Settings: quick, Logger: said.logger()}
	c := start(t, cfg)
	cl := client(t, c, kgo.DefaultProduceTopic("t"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	create(t, cl, "t", partitions, 3)
	for i := range partitions {
		cl.Produce(t.Context(), &kgo.Record{Partition: int32(i), Value: numbered(nil, uint64(i))}, func(_ *kgo.Record, err error) {
			if err != nil {
				t.Error(err)
			}
		})
	}
	if err := cl.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
	cl.Close()
	stop(t, c)
	c = start(t, cfg)
	readBack(t, c, "t", partitions)
	stop(t, c)
	if !strings.Contains(said.String(), "ulimit -n") || strings.Contains(said.String(), "offline") {
		t.Errorf("operators read:\n%s", said)
	}
}
