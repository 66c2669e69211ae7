package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/cmd/simrun/bench"
	"trial/internal/cli"
	"trial/internal/file/atomicfile"
	"trial/internal/text/amount"
)

type benchCommand struct {
	bench.Options
	config, disk, artifacts string
	topicConfigs, floor     []string
	json                    bool
}

func newBench() *cobra.Command {
	b := &benchCommand{Options: bench.DefaultOptions()}
	var workloads strings.Builder
	for _, w := range bench.Workloads() {
		fmt.Fprintf(&workloads, "\n  %-19s %s", w.Name, w.Does)
	}
	cmd := &cobra.Command{
		Use:   "bench [flags] [RESULT]",
		Short: "Measure throughput, latency, CPU time and memory of clusters",
		Long: `bench measures clusters in real time, then reads back and verifies every record.
It starts three local brokers for each --engine, or uses the running cluster at
--bootstrap. Each workload runs on every target in turn, and ratios are relative
to the first target. The default targets are trial and floor.

floor is a baseline, not a broker. It only receives, checks, appends and
forwards the bytes of the raw workloads, so it shows this machine's upper limit.

The clients are Trial's own, with linger.ms=5. Latency is measured from the time
a record was due, so a stall counts for every record it delays. Consumers read
from the page cache. Broker CPU time includes the followers. CPU time and memory
are measured only on Linux with --engine. A measurement that gets an error or a
wrong record reports no figures.

Started brokers use their default configs, but delete files after 100 ms. Apache
Kafka must be 3.3 or later, and gets the JVM options of its start script unless
KAFKA_HEAP_OPTS or KAFKA_JVM_PERFORMANCE_OPTS is set.

Each measurement creates and deletes its own topic. A running cluster keeps the
files for log.segment.delete.delay.ms, so it needs disk space for a minute of
writes. The user must be allowed to create, write, read and delete topics, and
to use a transactional id, all under --prefix.

bench saves the result as an HTML page with plots, and as JSON: "samples" lists
each measurement, "rows" holds the table, and field names include their unit.
Pass that JSON file as the argument to print the result again. The exit status
is 1 if a measurement failed.

Unless stated otherwise, a workload uses 6 partitions with 3 replicas, acks=1,
100-byte records and 16 KiB batches:
` + workloads.String(),
		Example: `  simrun bench
  simrun bench --engine kafka:4.4.0 --engine trial --engine trial,processes=3
  simrun bench --engine ./old-simrun --engine trial --workloads acks-all
  simrun bench --bootstrap kafka:9093 --command-config client.properties`,
		RunE: b.run,
	}
	f := cmd.Flags()
	f.SortFlags = false
	f.StringArrayVar(&b.Engines, "engine", nil, "start and measure `ENGINE`: trial, floor, kafka:VERSION, a folder with Apache Kafka, or the path of another simrun; add ,processes=3 or ,name=NAME; repeatable")
	f.StringSliceVar(&b.Bootstrap, "bootstrap", nil, "measure the running cluster with these brokers, as `HOST:PORT`")
	f.StringVar(&b.config, "command-config", "", "Java or librdkafka client properties `FILE`, for TLS and SASL")
	f.StringSliceVar(&b.Workloads, "workloads", nil, "workload `names` (default: all)")
	f.Var(cli.TimeFlag(&b.For), "for", "how long a measurement runs; latency runs twice and growth four times as long")
	f.IntVar(&b.Rounds, "rounds", b.Rounds, "measurements of each workload on each target")
	f.Var(cli.TimeFlag(&b.Warm), "warm", "how long each target runs workloads before the first measurement (default 3m for Apache Kafka, else 2s or less)")
	f.Lookup("warm").DefValue = ""
	f.IntVar(&b.Rate, "rate", b.Rate, "records per second in the latency workload")
	f.IntVar(&b.Partitions, "partitions", b.Partitions, "partition count in the partitions workload")
	f.StringVar(&b.disk, "disk", "2GB", "stop a measurement early after it writes this `size`, counting all replicas")
	f.StringVar(&b.Data, "data", "", "`folder` for the brokers' data (default: the temporary directory)")
	f.StringArrayVar(&b.Set, "set", nil, "broker config for --engine as `NAME=VALUE`; repeatable")
	f.StringArrayVar(&b.topicConfigs, "topic-config", nil, "topic config as `NAME=VALUE`, such as min.insync.replicas=2; repeatable")
	f.StringVar(&b.Prefix, "prefix", b.Prefix, "`prefix` of the topic names; a random suffix is added")
	f.Var(cli.TimeFlag(&b.Wait), "wait", "how long to wait for a cluster that does not respond")
	f.StringVar(&b.artifacts, "artifacts", "simrun-bench", "the `folder` for the JSON and the page; \"\" for none")
	f.BoolVar(&b.json, "json", false, "print the result as JSON")
	f.StringArrayVar(&b.floor, bench.FloorFlag, nil, "run a node of the floor")
	f.Lookup(bench.FloorFlag).Hidden = true
	return cmd
}

func (b *benchCommand) run(cmd *cobra.Command, args []string) (err error) {
	switch {
	case b.floor != nil:
		return bench.ServeFloor(b.floor, cmd.InOrStdin(), cmd.OutOrStdout())
	case len(args) > 1:
		return usagef("%s takes at most one argument, a saved result, got %d", cmd.CommandPath(), len(args))
	case len(args) == 1:
		return b.again(cmd, args[0])
	}
	if err := b.options(cmd); err != nil {
		return err
	}
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	defer cli.OutliveOutput()() // else its topics would stay
	var bar *cli.Progress
	b.Progress = func(done, total int, next string) {
		if bar == nil {
			bar = cli.StartProgress(cmd.ErrOrStderr(), total, "measurements")
		}
		bar.Set(done, "now "+next)
	}
	result, err := bench.Run(ctx, b.Options)
	if bar != nil {
		bar.End()
	}
	if errors.Is(err, context.Canceled) {
		err = cli.ErrInterrupted
	}
	if result == nil && errors.Is(err, cli.ErrInterrupted) && b.json {
		_ = json.NewEncoder(cmd.OutOrStdout()).Encode(bench.NotStarted()) // errors of the output are ignored, as in report
	}
	if result == nil {
		return err
	}
	return cmp.Or(err, b.report(cmd, result))
}

func (b *benchCommand) options(cmd *cobra.Command) (err error) {
	switch {
	case b.config != "" && len(b.Bootstrap) == 0:
		return usagef("--command-config needs --bootstrap: the brokers of --engine use neither TLS nor SASL")
	case cmd.Flags().Changed("bootstrap") && len(b.Bootstrap) == 0:
		return usagef("--bootstrap is empty; write HOST:PORT, as in localhost:9092")
	case len(b.Bootstrap) > 0 && len(b.Engines) == 0 && (b.Set != nil || b.Data != ""):
		return usagef("--set and --data are for the brokers of --engine; for a running cluster, use --topic-config")
	case cmd.Flags().Changed("warm") && b.Warm < 0:
		return usagef("--warm must not be negative")
	}
	if b.Disk, err = amount.ParseBytes(b.disk); err != nil {
		return usagef("--disk: %w", err)
	}
	if _, err := parseSet(b.Set); err != nil {
		return err
	}
	if b.TopicConfigs, err = parseTopicConfigs(b.topicConfigs); err != nil {
		return err
	}
	if b.Properties, err = readCommandConfig(cli.NewScreen(cmd.ErrOrStderr()), b.config); err != nil {
		return err
	}
	b.Log = cmd.ErrOrStderr()
	b.Simrun, err = os.Executable()
	return err
}

// again prints a saved result.
func (b *benchCommand) again(cmd *cobra.Command, file string) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if !slices.Contains([]string{"artifacts", "json"}, f.Name) {
			err = usagef("--%s applies to a new benchmark, but the argument %s asks to print a saved result: remove one of them", f.Name, file)
		}
	})
	if err != nil {
		return err
	}
	result, err := bench.Read(file)
	if err != nil {
		return usagef("%w; for a new benchmark write --workloads, --engine or --bootstrap", err)
	}
	if !cmd.Flags().Changed("artifacts") {
		b.artifacts = ""
	}
	return b.report(cmd, result)
}

// report prints the result before it saves it, so that a wrong folder does not cost the figures.
func (b *benchCommand) report(cmd *cobra.Command, r *bench.Result) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	text = append(text, '\n')
	out := cli.NewScreen(cmd.OutOrStdout())
	if b.json {
		_, _ = out.W.Write(text) // errors of the output are ignored, as in fmt.Println
		out = cli.NewScreen(cmd.ErrOrStderr())
	} else {
		printBenchmark(out, r)
	}
	for _, f := range r.Failures {
		out.Say(2, out.Verdict(fmt.Sprintf("FAIL: %s on %s: %s", f.Workload, f.Target, f.Error)))
	}
	if b.artifacts != "" {
		dir, err := newFolder(filepath.Join(b.artifacts, r.Started.Format("2006-01-02-150405")))
		if err != nil {
			return fmt.Errorf("--artifacts: the result is not saved: %w", err)
		}
		result, page := filepath.Join(dir, "result.json"), filepath.Join(dir, "result.html")
		var html strings.Builder
		if err := cmp.Or(r.WritePage(&html), atomicfile.Save(result, text), atomicfile.Save(page, []byte(html.String()))); err != nil {
			return fmt.Errorf("--artifacts: the result is not saved: %w", err)
		}
		fmt.Fprintf(out.W, "JSON: %s\npage: %s\n", result, page)
	}
	if len(r.Failures) > 0 {
		return cli.ErrVerdict
	}
	return nil
}

// newFolder creates a folder. It adds a number to a name that exists, because two benchmarks may start in the same second.
func newFolder(name string) (string, error) {
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		return "", err
	}
	for dir, n := name, 2; ; dir, n = fmt.Sprint(name, "-", n), n+1 {
		if err := os.Mkdir(dir, 0o777); !errors.Is(err, os.ErrExist) {
			return dir, err
		}
	}
}
