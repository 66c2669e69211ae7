package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/cmd/simrun/check"
	"trial/host/clients"
	"trial/internal/cli"
	"trial/internal/text/escape"
)

type checkCommand struct {
	check.Options
	config       string
	junit        cli.JUnitFile
	topicConfigs []string
	json         bool
}

func newCheck() *cobra.Command {
	c := &checkCommand{Options: check.Options{For: time.Minute, Wait: time.Minute}}
	cmd := &cobra.Command{
		Use:   "check [flags] {--bootstrap HOST:PORT | HISTORY}",
		Short: "Check a running cluster while you inject faults",
		Long: `check runs producers, consumer groups and transactions against a running
cluster while you inject faults. At the end it reads all records again, and
checks the clients' history against Kafka's guarantees. It measures progress,
but doesn't fail on it.

It creates its own topics and groups and deletes them, even after Ctrl-C. Its
transactional ids can't be deleted; they expire. It saves the history and a
timeline. Pass a saved history as the argument to check it without a cluster.

The brokers must support the requests of Kafka 0.11, or 2.5 for transactions.
The report lists any skipped workloads and rules. Topics get up to three
replicas and the cluster's default configs, and these configs decide which
losses are allowed. A check writes at most a million plain records.

--command-config supports TLS with PEM, JKS or PKCS12, and SASL with PLAIN or
SCRAM. The user needs these ACLs for --prefix: Create, Write, Read,
DescribeConfigs and Delete on topics, Read and Delete on groups, and Write on
transactional ids. --workloads records needs only the topic ACLs.

Exit status: 0 for a pass, 1 for a violated rule or lost records, 2 if the check
can't start, and 3 for no verdict, such as when the cluster is down at the end.`,
		Example: `  simrun check --bootstrap localhost:9092 --for 5m
  simrun check --bootstrap kafka:9093 --command-config client.properties
  simrun check simrun-check/5f3a9c1e/history.jsonl.gz`,
		RunE: c.run,
	}
	f := cmd.Flags()
	f.SortFlags = false
	f.StringSliceVar(&c.Bootstrap, "bootstrap", nil, "the `HOST:PORT` of one or more brokers")
	f.StringVar(&c.config, "command-config", "", "Java or librdkafka client properties `FILE`, for TLS and SASL")
	f.Var(cli.TimeFlag(&c.For), "for", "how long the workloads run")
	f.Var(cli.TimeFlag(&c.Wait), "wait", "how long to wait for the cluster, at the start and at the end")
	f.StringSliceVar(&c.Workloads, "workloads", check.Workloads, "workload `names`")
	f.StringVar(&c.Acks, "acks", "all", "acks of the plain producers: `all` or 1")
	f.IntVar(&c.Rate, "rate", 100, "plain records per second; the group and transaction workloads each copy these records")
	f.StringVar(&c.Prefix, "prefix", "simrun-check-", "`prefix` of topic names, group ids and transactional ids; a random suffix is added")
	f.IntVar(&c.Partitions, "partitions", 0, "partitions of each topic (default: one for each broker, from 3 to 12)")
	f.IntVar(&c.Replicas, "replicas", 0, "replication factor (default 3, or the number of brokers)")
	f.StringArrayVar(&c.topicConfigs, "topic-config", nil, "topic config as `NAME=VALUE`, such as min.insync.replicas=2; repeatable")
	f.StringVar(&c.Artifacts, "artifacts", "simrun-check", "the `folder` for the history and the timeline; \"\" for none")
	f.BoolVar(&c.json, "json", false, "print the result as JSON")
	c.junit.Add(cmd)
	return cmd
}

func (c *checkCommand) run(cmd *cobra.Command, args []string) error {
	if len(args) > 1 {
		return usagef("%s takes at most one argument, a saved history, got %d", cmd.CommandPath(), len(args))
	}
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	if len(args) == 1 {
		return c.again(ctx, cmd, args[0])
	}
	notes := cli.NewScreen(cmd.ErrOrStderr())
	if err := c.options(notes); err != nil {
		return err
	}
	defer cli.OutliveOutput()() // else its topics would stay
	var bar *cli.Progress       // while the workloads run
	endBar := func() {
		if bar != nil {
			bar.End()
			bar = nil
		}
	}
	c.Say = func(text string) {
		endBar()
		notes.Say(0, text)
	}
	c.Progress = func(after time.Duration, acked int64) {
		if bar == nil {
			bar = cli.StartProgress(cmd.ErrOrStderr(), int(c.For.Seconds()), "seconds")
		}
		bar.Set(int(after.Seconds()), fmt.Sprintf("%d records acknowledged", acked))
	}
	report, leftovers, err := check.Run(ctx, c.Options)
	endBar()
	if report != nil {
		err = cmp.Or(c.print(cmd, report), err)
	}
	for _, l := range leftovers {
		notes.Say(2, "simrun: could not remove "+l)
	}
	if ctx.Err() != nil && (err == nil || errors.Is(err, context.Canceled) || report != nil && report.Verdict == check.None) {
		return cli.ErrInterrupted
	}
	return err
}

func (c *checkCommand) options(notes *cli.Screen) (err error) {
	if c.TopicConfigs, err = parseTopicConfigs(c.topicConfigs); err == nil {
		c.Properties, err = readCommandConfig(notes, c.config)
	}
	return err
}

// parseTopicConfigs reads the values of --topic-config.
func parseTopicConfigs(flags []string) (map[string]string, error) {
	configs := map[string]string{}
	for _, text := range flags {
		name, value, ok := strings.Cut(text, "=")
		if !ok || name == "" {
			return nil, usagef("--topic-config %q: write NAME=VALUE, as in min.insync.replicas=2", text)
		}
		configs[name] = value
	}
	return configs, nil
}

// readCommandConfig reads the file of --command-config, if there is one.
func readCommandConfig(notes *cli.Screen, file string) (p clients.Properties, err error) {
	if file == "" {
		return p, nil
	}
	if p, err = clients.ReadProperties(file); err != nil {
		return p, usagef("--command-config: %v", err)
	}
	if len(p.Ignored) > 0 {
		notes.Say(2, fmt.Sprintf("simrun: ignored properties in %s: %s", file, strings.Join(p.Ignored, ", ")))
	}
	return p, nil
}

// again checks a saved history.
func (c *checkCommand) again(ctx context.Context, cmd *cobra.Command, file string) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if !slices.Contains([]string{"artifacts", "json", "junit"}, f.Name) {
			err = usagef("--%s applies to a running cluster, but the argument %s asks to recheck a saved history: remove one of them", f.Name, file)
		}
	})
	if err != nil {
		return err
	}
	report, err := cli.UnlessInterrupted(ctx, func() (*check.Report, error) {
		saved, err := check.Read(file)
		if err != nil {
			return nil, usagef("%v; for a running cluster write --bootstrap HOST:PORT", err)
		}
		return saved.Judge(file, c.Artifacts)
	})
	if errors.Is(err, cli.ErrInterrupted) {
		_ = c.print(cmd, check.Unjudged(file)) // the interrupt decides the exit code
	}
	if report == nil {
		return err
	}
	return cmp.Or(c.print(cmd, report), err)
}

// print returns the error that gives the exit code of the verdict.
func (c *checkCommand) print(cmd *cobra.Command, r *check.Report) (err error) {
	unsaved := c.junit.Write(r.WriteJUnit) // first, because the terminal may be gone
	if s := cli.NewScreen(cmd.OutOrStdout()); c.json {
		out := json.NewEncoder(cmd.OutOrStdout())
		out.SetEscapeHTML(false)
		err = out.Encode(r)
	} else {
		headline, rest, _ := strings.Cut(r.Text(), "\n")
		s.Say(2, s.Verdict(headline))
		s.Say(4, rest)
		if r.Timeline != "" {
			fmt.Fprintln(s.W, "timeline:", r.Timeline)
		}
		if r.History != "" {
			s.Command(0, "check again", cli.Command("simrun check")+" "+escape.ShellLine([]string{r.History}))
		}
	}
	return cmp.Or(unsaved, err, map[check.Verdict]error{check.Fail: cli.ErrVerdict, check.Loses: cli.ErrVerdict, check.None: cli.ExitError(cli.ExitStuck)}[r.Verdict])
}
