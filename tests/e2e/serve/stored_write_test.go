package serve_test

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/testkit/servetest"
)

// TestWriteStoredData writes the archives of the last of releases. Those of earlier ones are never written again.
func TestWriteStoredData(t *testing.T) {
	simrun := os.Getenv("STORED_SIMRUN")
	if simrun == "" {
		t.Skip("set STORED_SIMRUN to the command of the last release to write its archives")
	}
	const addr = "127.0.0.1:26500"
	for i, signal := range []os.Signal{os.Interrupt, os.Kill} {
		dir := t.TempDir()
		cmd := exec.CommandContext(t.Context(), simrun, "serve", "--brokers", "3", "--data", dir, "--listen", addr,
			"--set", "offsets.topic.num.partitions=1", "--set", "transaction.state.log.num.partitions=1", "--set", "log.index.size.max.bytes=1024",
			"--set", "share.coordinator.state.topic.num.partitions=1", "--set", "group.streams.initial.rebalance.delay.ms=0")
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		writeStoredData(t, kgo.SeedBrokers(addr))
		_ = cmd.Process.Signal(signal)
		if err := cmd.Wait(); err != nil && signal != os.Kill {
			t.Fatal(err)
		}
		var packed bytes.Buffer
		z := servetest.Must(zstd.NewWriter(&packed, zstd.WithEncoderLevel(zstd.SpeedBestCompression)))
		w := tar.NewWriter(z)
		if err := errors.Join(w.AddFS(os.DirFS(dir)), w.Close(), z.Close(), os.WriteFile(releases[len(releases)-1].archive(storedEnds[i]), packed.Bytes(), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
}

func writeStoredData(t *testing.T, brokers kgo.Opt) {
	ctx, cl := t.Context(), servetest.Must(kgo.NewClient(brokers, kgo.RecordPartitioner(kgo.ManualPartitioner())))
	defer cl.Close()
	for end := time.Now().Add(time.Minute); cl.Ping(ctx) != nil && time.Now().Before(end); {
		time.Sleep(100 * time.Millisecond)
	}
	admin, forever := kadm.NewClient(cl), map[string]*string{"retention.ms": kadm.StringPtr("-1")}
	servetest.Must(admin.CreateTopic(ctx, 3, 3, forever, "orders"))
	servetest.Must(admin.CreateTopic(ctx, 1, 3, forever, "payments"))
	servetest.Must(admin.CreateTopic(ctx, 1, 3, nil, "deleted"))
	servetest.Must(admin.DeleteTopic(ctx, "deleted"))
	produce := func(from, to int32) {
		for i := from; i < to; i++ {
			servetest.Must(cl.ProduceSync(ctx, &kgo.Record{Topic: "orders", Partition: i % 3, Value: fmt.Append(nil, i)}).First())
		}
	}
	produce(0, 6)
	member := servetest.Must(kgo.NewClient(brokers, kgo.ConsumerGroup("readers"), kgo.ConsumeTopics("orders")))
	for n := 0; n < 6; {
		n += member.PollFetches(ctx).NumRecords()
	}
	if err := member.CommitUncommittedOffsets(ctx); err != nil {
		t.Fatal(err)
	}
	member.Close()
	produce(6, 9)
	writeStoredShareGroup(t, cl, brokers)
	writeStoredStreamsGroup(t, cl)
	closed, open := servetest.Must(kgo.NewClient(brokers, kgo.TransactionalID("closed"))), servetest.Must(kgo.NewClient(brokers, kgo.TransactionalID("open"), kgo.TransactionTimeout(5*time.Second)))
	defer closed.Close()
	defer open.Close()
	pay(t, closed, "committed", kgo.TryCommit)
	pay(t, closed, "aborted", kgo.TryAbort)
	pay(t, open, "open")
}
