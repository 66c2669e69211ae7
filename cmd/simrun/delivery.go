package main

import (
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"trial/internal/cli"
	"trial/internal/machine/parallel"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/report"
)

// deliveryCommand measures which delivery guarantee each way to consume provides.
type deliveryCommand struct {
	runCommand
	only   []string
	output string
	cases  []scenario.DeliveryCase
	start  uint64
}

func newDelivery() *cobra.Command {
	d := &deliveryCommand{}
	cmd := &cobra.Command{
		Use:   "delivery",
		Short: "Count the records that each delivery guarantee loses and duplicates",
		Long: `delivery runs a consumer group that writes one output record per input record.
It tests each of the three delivery guarantees under one kind of fault at a
time, and also auto-commit and share groups. Of the records that the group
processed, it counts:

  lost   no output record was written
  twice  more than one output record was written
  late   first processed after a later record of the same partition

The seed column names the worst run. Exit status: 1 if a guarantee was violated.

` + assumptionsText("Assumptions, and [the rows that depend on them]:", deliveryAssumptions(scenario.DeliveryCases()...), cli.LineWidth),
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return d.run(cmd) },
	}
	f := cmd.Flags()
	d.common(f, 10)
	f.StringSliceVar(&d.only, "only", nil, "only these `rows`, as in at-least-once/consumer-killed")
	f.StringVarP(&d.output, "output", "o", "", "write the plan of the worst run of each row into `directory`")
	return cmd
}

// deliveryRow is one row of the table.
type deliveryRow struct {
	*scenario.DeliveryCase
	sum   run.Handled
	worst run.Result
	bad   *run.Result // the first failed run
	cost  int64       // lost, repeated and late records of the worst run
	runs  int
}

func (d *deliveryCommand) run(cmd *cobra.Command) error {
	if err := d.check(); err != nil {
		return err
	}
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	var rows []deliveryRow
	broken, whole := false, true
	watch := cli.StartProgress(cmd.ErrOrStderr(), len(d.cases)*d.seeds, "runs")
	done := 0
	for i := 0; i < len(d.cases) && whole; i++ {
		row := deliveryRow{DeliveryCase: &d.cases[i], cost: -1}
		whole = parallel.InOrder(ctx, d.seeds, d.jobs, func(k int) run.Result {
			p, err := row.Draw(d.start + uint64(k))
			if err != nil {
				return run.Result{Plan: p, Verdict: run.Failed, Note: err.Error()}
			}
			return run.Run(p, run.RunOptions{})
		}, func(res run.Result) {
			row.add(res)
			done++
			watch.Set(done, "")
		})
		if row.runs == 0 {
			break
		}
		broken = broken || row.bad != nil || row.violatesGuarantee()
		if err := d.keep(&row); err != nil {
			watch.End()
			return err
		}
		rows = append(rows, row)
	}
	watch.End()
	if len(rows) == 0 {
		return cli.ErrInterrupted
	}
	if d.json {
		printDeliveryJSON(cmd.OutOrStdout(), rows)
	} else {
		d.print(cli.NewScreen(cmd.OutOrStdout()), rows)
	}
	switch {
	case !whole:
		return cli.ErrInterrupted
	case broken:
		return cli.ErrVerdict
	}
	return nil
}

// check validates the flags.
func (d *deliveryCommand) check() (err error) {
	if d.start, err = d.firstSeed(); err != nil {
		return err
	}
	if d.cases, err = pick("--only", d.only, scenario.DeliveryCases(), func(c scenario.DeliveryCase) string { return c.Key }); err != nil {
		return err
	}
	return makeOutput(d.output)
}

// add adds the result of a run to the row.
func (r *deliveryRow) add(res run.Result) {
	r.runs++
	h := res.Handled
	r.sum.Records += h.Records
	r.sum.Lost += h.Lost
	r.sum.Twice += h.Twice
	r.sum.Late += h.Late
	if res.Failed() && r.bad == nil {
		r.bad = &res
	}
	if cost := h.Lost + h.Twice + h.Late; cost > r.cost {
		r.cost, r.worst = cost, res
	}
}

// violatesGuarantee reports whether the row has losses or duplicates that its guarantee excludes.
func (r *deliveryRow) violatesGuarantee() bool {
	lost, twice := r.Excludes()
	return lost && r.sum.Lost > 0 || twice && r.sum.Twice > 0
}

func (d *deliveryCommand) keep(r *deliveryRow) error {
	if d.output == "" {
		return nil
	}
	text := fmt.Sprintf("# %s, %s: %v\n%v", r.Promise, r.Meets, r.worst.Handled, &r.worst.Plan)
	return writeOutput(filepath.Join(d.output, strings.ReplaceAll(r.Key, "/", "-")+".plan"), text)
}

func (d *deliveryCommand) print(out *cli.Screen, rows []deliveryRow) {
	table := [][]string{{"guarantee", "what happens", "records", "lost", "twice", "late", "seed"}}
	for i := range rows {
		r := &rows[i]
		seed := ""
		if r.cost > 0 {
			seed = fmt.Sprintf("%#x", r.worst.Plan.Seed)
		}
		table = append(table, []string{string(r.Promise), r.Meets, group(r.sum.Records), group(r.sum.Lost), group(r.sum.Twice), group(r.sum.Late), seed})
	}
	out.Table(table)
	for i := range rows {
		if r := &rows[i]; r.bad != nil {
			out.Say(4, fmt.Sprintf("%s, seed %#x: %s", r.Key, r.bad.Plan.Seed, out.Verdict(r.bad.Sentence())))
		}
	}
	out.Say(0, "\n"+assumptionsText("Assumptions, and [the rows that depend on them]:", deliveryAssumptions(d.cases[:len(rows)]...), out.Width))
	k := max(slices.IndexFunc(rows, func(r deliveryRow) bool { return r.cost > 0 }), 0)
	out.Say(0, fmt.Sprintf("\n%s per row. To rerun one seed of a row and save its plan in the folder plans:", times(d.seeds, "seed")))
	out.Command(2, "replay", cli.Command(fmt.Sprintf("simrun delivery --only %s --seeds 1 --first-seed %#x -o plans", rows[k].Key, rows[k].worst.Plan.Seed)))
}

// deliveryJSON is one row. Its field names must not change, because users parse them.
type deliveryJSON struct {
	Promise string `json:"promise"`
	Meets   string `json:"meets"`
	Key     string `json:"key"`
	Records int64  `json:"records"`
	Lost    int64  `json:"lost"`
	Twice   int64  `json:"twice"`
	Late    int64  `json:"late"`
	Seed    string `json:"seed"`
	Failed  string `json:"failed,omitempty"`

	Assumptions []report.Assumption `json:"assumptions"`
}

func printDeliveryJSON(out io.Writer, rows []deliveryRow) {
	e := json.NewEncoder(out)
	for i := range rows {
		r := &rows[i]
		o := deliveryJSON{r.Promise, r.Meets, r.Key, r.sum.Records, r.sum.Lost, r.sum.Twice, r.sum.Late, plan.SeedString(r.worst.Plan.Seed), "", deliveryAssumptions(*r.DeliveryCase)}
		if r.bad != nil {
			o.Failed = r.bad.Sentence()
		}
		_ = e.Encode(o) // a closed pipe ends the process in any case
	}
}
