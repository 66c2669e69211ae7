package main

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/internal/machine/parallel"
	"trial/internal/text/phrase"
	"trial/sim/brokers/oracle"
	"trial/sim/cluster/plan"
)

// responses compares the responses of one engine with the recordings of Apache Kafka.
func (c *compareCommand) responses(cmd *cobra.Command) (err error) {
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Changed && f.Name != "engine" && f.Name != "json" {
			err = usagef("--%s needs a seed or a plan; the recorded requests are fixed", f.Name)
		}
	})
	if err != nil {
		return err
	}
	e, err := loadEngine(c.engines[0])
	if err != nil {
		return err
	}
	if e.IsEnsemble() {
		return usagef("%s has no broker that could answer Kafka's requests", e.Name)
	}
	table, err := tableOf(cmd, e)
	if err != nil {
		return err
	}
	if c.json {
		_ = json.NewEncoder(cmd.OutOrStdout()).Encode(table) // a closed pipe ends the process in any case
	} else {
		printResponses(cli.NewScreen(cmd.OutOrStdout()), table)
	}
	if table.Ended != nil {
		return cli.ErrVerdict
	}
	return nil
}

func tableOf(cmd *cobra.Command, e *plan.Engine) (*oracle.Table, error) {
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	files, table := oracle.Sample(), &oracle.Table{Rows: []oracle.Row{}}
	watch := cli.StartProgress(cmd.ErrOrStderr(), len(files), "recordings")
	defer watch.End()
	for i, file := range files {
		rec, err := oracle.Decode(file)
		if err != nil {
			return nil, err
		}
		whole := parallel.InOrder(ctx, 1, 1, func(int) error { return table.Add(rec, e) }, func(failed error) { err = failed })
		if !whole {
			return nil, cli.ErrInterrupted
		}
		if err != nil {
			return nil, input.Wrong(err)
		}
		watch.Set(i+1, "")
	}
	return table, nil
}

func printResponses(s *cli.Screen, t *oracle.Table) {
	for i, r := range t.Rows {
		if i == 0 {
			fmt.Fprintf(s.W, "  times  %-32s  %-28s  %s\n", "field", "Kafka", "this broker")
		}
		if i == 0 || r.API != t.Rows[i-1].API {
			fmt.Fprintln(s.W, r.API)
		}
		fmt.Fprintf(s.W, "  %5d  %-32s  %-28.70s  %.70s\n", r.Times, strings.TrimPrefix(r.Field, "Topics.Partitions."), r.Kafka, r.Engine)
	}
	s.Say(4, fmt.Sprintf("\n%s of %s recorded requests compared: %s responses differ from those of Apache Kafka, in %s. --json includes an example request for each.",
		group(int64(t.Compared)), group(int64(t.Requests)), group(int64(t.Differing)), phrase.Count(len(t.Rows), "way")))
	s.Say(0, "not compared:")
	for _, x := range t.NotCompared {
		line := fmt.Sprintf("  %s, because %s", phrase.Count(x.Requests, "request"), x.Why)
		if x.APIs != nil {
			line += ": " + strings.Join(x.APIs, ", ")
		}
		s.Say(6, line)
	}
	s.Say(6, "  error messages, the fields beside an error, ids, addresses, config lists and API lists")
	s.Say(4, "note: Kafka was recorded with short rebalance, session and offset expiry timeouts. Expect differences if your broker doesn't read them from {{.Settings}}.")
	for _, why := range t.Ended {
		s.Say(4, s.Verdict("fail: the broker exited: "+why))
	}
}
