package main

import (
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"trial/cmd/simrun/internal/matrix"
	"trial/cmd/simrun/internal/planfile"
	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/file/atomicfile"
	"trial/internal/machine/parallel"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/report"
)

// matrixCommand shows what combinations of settings do under each kind of fault.
type matrixCommand struct {
	runCommand
	set, vary, faults []string
	acks              string
	html, output      string
	shrink            int

	engine  *plan.Engine
	start   uint64
	rows    []matrix.Row
	columns []matrix.Fault
	todo    []matrix.Cell // those whose fault can happen
}

// matrixSeeds is the default number of seeds of a cell.
const matrixSeeds = 3

// alwaysVary are the settings that differ between the rows without --set and --vary.
var alwaysVary = []string{"acks", "default.replication.factor", "min.insync.replicas"}

func newMatrix() *cobra.Command {
	m := &matrixCommand{}
	cmd := &cobra.Command{
		Use:   "matrix",
		Short: "Show which settings are safe, block or lose records",
		Long: `matrix runs a cluster of three brokers with combinations of settings, and hits it
with one kind of fault at a time. Each cell is the worst of its runs:

  safe    no record was lost, and the cluster continued without the failed node
  blocks  a partition could not be written or read until the node returned
  loses   acknowledged records were lost; with acks=0, records that were sent

A seed that loses nothing is rerun with the fault timed for the instant when an
acknowledged record has the fewest copies.

With --set and --acks it shows one row: your settings. Other settings use Kafka's
defaults, except that the replication factor is 3.

` + assumptionsText("Assumptions with these defaults, and [the columns that depend on them]:", matrix.Assumptions([]matrix.Row{matrix.Default()}, matrix.Faults()), cli.LineWidth),
		Example: `  simrun matrix
  simrun matrix --acks all --set min.insync.replicas=2
  simrun matrix --vary min.insync.replicas,eligible.leader.replicas.version
  simrun matrix --vary unclean.leader.election.enable,storage --html matrix.html`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return m.run(cmd) },
	}
	f := cmd.Flags()
	m.common(f, matrixSeeds)
	f.StringArrayVar(&m.set, "set", nil, "a setting of your row as `config=value`; also default.replication.factor=1 to 3, storage=ephemeral and eligible.leader.replicas.version=0; repeatable")
	f.StringVar(&m.plan.engine, "engine", "", brokers.FlagUsage)
	f.StringVar(&m.acks, "acks", "", "acks of the producers: 0, 1 or all")
	f.StringSliceVar(&m.vary, "vary", nil, "`settings` that differ between the rows, or all")
	f.StringSliceVar(&m.faults, "faults", nil, "only these `columns`, as in restart,power")
	f.StringVar(&m.html, "html", "", "write the table to `FILE`, a page for a browser")
	f.StringVarP(&m.output, "output", "o", "", "write a plan for each cell that is not safe into `directory`")
	f.IntVar(&m.shrink, "shrink", 0, "with -o and --html: shrink each saved plan, using up to this `number` of runs")
	return cmd
}

func (m *matrixCommand) run(cmd *cobra.Command) error {
	if err := m.loadEngine(cmd); err != nil {
		return err
	}
	if err := m.check(); err != nil {
		return err
	}
	if m.html != "" {
		if err := checkPage(m.html, ""); err != nil {
			return err
		}
	}
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	todo := m.todo
	watch := cli.StartProgress(cmd.ErrOrStderr(), len(todo), "cells")
	var cells []matrix.Cell
	whole := parallel.InOrder(ctx, len(todo), m.jobs, func(i int) matrix.Cell { return m.cell(todo[i].Row, todo[i].Fault) }, func(c matrix.Cell) {
		cells = append(cells, c)
		watch.Set(len(cells), "")
	})
	watch.End()
	if len(cells) == 0 {
		return cli.ErrInterrupted
	}
	if err := m.keep(cells); err != nil {
		return err
	}
	t := matrix.NewTable(m.columns, cells)
	t.Partial = !whole
	if m.html != "" {
		if err := atomicfile.SaveFrom(m.html, func(w io.Writer) error { return matrix.WritePage(w, t) }); err != nil {
			return err
		}
	}
	if m.json {
		printCells(cmd.OutOrStdout(), cells)
	} else {
		m.print(cli.NewScreen(cmd.OutOrStdout()), t, cells)
	}
	switch {
	case !whole:
		return cli.ErrInterrupted
	case slices.ContainsFunc(cells, func(c matrix.Cell) bool { return c.Verdict == matrix.Broken }):
		return cli.ErrVerdict
	}
	return nil
}

// loadEngine loads the engine of --engine, whose runs are too slow for several seeds by default.
func (m *matrixCommand) loadEngine(cmd *cobra.Command) (err error) {
	if m.engine, err = loadEngine(m.plan.engine); m.engine != nil && !cmd.Flags().Changed("seeds") {
		m.seeds = 1
	}
	return err
}

// check validates the flags and finds the rows and columns.
func (m *matrixCommand) check() (err error) {
	m.keepsResults = true
	if m.start, err = m.firstSeed(); err != nil {
		return err
	}
	given, err := parseSet(m.set)
	if err != nil {
		return err
	}
	if m.acks != "" {
		given = append(given, plan.Setting{Key: "acks", Value: m.acks})
	}
	names := xslices.Map(matrix.Settings, func(s matrix.Setting) string { return s.Name })
	vary := m.vary
	switch {
	case slices.Equal(vary, []string{"all"}):
		vary = names
	case len(vary) == 0 && len(given) == 0:
		vary = alwaysVary
	}
	for _, v := range vary {
		if !slices.Contains(names, v) {
			return usagef("--vary %s: choose from all, %s", v, strings.Join(names, ", "))
		}
	}
	if m.rows, err = matrix.Rows(vary, given); err != nil {
		return usagef("--set: %w", err)
	}
	if err := matrix.CheckEngine(m.engine, m.rows); err != nil {
		return usagef("--engine: %w", err)
	}
	if m.columns, err = pick("--faults", m.faults, matrix.Faults(), func(f matrix.Fault) string { return f.Key }); err != nil {
		return err
	}
	for _, r := range m.rows {
		for i := range m.columns {
			if f := &m.columns[i]; f.Applies(r) {
				m.todo = append(m.todo, matrix.Cell{Row: r, Fault: f})
			}
		}
	}
	if len(m.todo) == 0 {
		return usagef("--faults %s needs a follower, and the topic has one replica", strings.Join(m.faults, ","))
	}
	if _, err := matrix.Plan(m.todo[0].Row, m.todo[0].Fault, m.start); err != nil {
		return usagef("--set: %w", err)
	}
	for i := 0; m.engine != nil && i < len(m.todo); i++ {
		if _, err := matrix.PlanOn(m.engine, m.todo[i].Row, m.todo[i].Fault, m.start); err != nil {
			return usagef("column %s: %w", m.todo[i].Fault.Key, err)
		}
	}
	if m.shrink > 0 && m.output == "" && m.html == "" && !m.json {
		return usagef("--shrink needs -o, --html or --json: otherwise no plan is kept")
	}
	return makeOutput(m.output)
}

// cell runs all seeds of a cell.
func (m *matrixCommand) cell(r matrix.Row, f *matrix.Fault) matrix.Cell {
	var runs []run.Result
	aimed := 0
	for i := range m.seeds {
		p, err := matrix.PlanOn(m.engine, r, f, m.start+uint64(i))
		if err != nil {
			runs = append(runs, run.Result{Plan: p, Verdict: run.Failed, Note: err.Error()})
			continue
		}
		worst, repeats := matrix.Run(r, f, p)
		runs, aimed = append(runs, worst), aimed+repeats
	}
	c := matrix.Judge(r, f, runs)
	c.Aimed = aimed
	if worst := xslices.Find(runs, func(r *run.Result) bool { return r.Plan.Seed == c.Plan.Seed }); worst != nil && worst.Logs != nil && c.Verdict != matrix.Safe {
		if dir, err := saveLogs(defaultLogs, worst); err == nil {
			c.Logs = dir
		} else {
			c.Reason += "; " + err.Error()
		}
	}
	if m.shrink > 0 && c.Verdict != matrix.Safe {
		c.Plan = c.Shrink(m.shrink)
	}
	return c
}

// keep writes the plans of the cells that are not safe.
func (m *matrixCommand) keep(cells []matrix.Cell) error {
	for i := range cells {
		c := &cells[i]
		if m.output == "" || c.Verdict == matrix.Safe {
			continue
		}
		text := fmt.Sprintf("# %s: %s. %s\n# %s\n%v", c.Fault.Name, c.Verdict, c.Reason, c.Row, &c.Plan)
		if err := writeOutput(filepath.Join(m.output, planfile.Name(c.Fault.Key+"-"+c.Row.String())), text); err != nil {
			return err
		}
	}
	return nil
}

func (m *matrixCommand) print(out *cli.Screen, t *matrix.Table, cells []matrix.Cell) {
	if s := t.Common.String(); s != "" {
		out.Say(2, "all rows: "+s)
	}
	narrow := 0 // the columns of settings in the table; further ones are in a line above it
	for narrow < len(t.Names) && slices.Contains(alwaysVary, t.Names[narrow]) {
		narrow++
	}
	head := xslices.Map(t.Names[:narrow], func(n string) string { return shortNames[n] })
	for _, f := range t.Columns {
		head = append(head, f.Key)
	}
	above := func(l *matrix.Line) string {
		var list []string
		for i := narrow; i < len(t.Names); i++ {
			list = append(list, t.Names[i]+"="+l.Values[i])
		}
		return strings.Join(list, " ")
	}
	groups := map[string][][]string{}
	var order []string
	for i := range t.Lines {
		l := &t.Lines[i]
		row := slices.Clone(l.Values[:narrow])
		for _, c := range l.Cells {
			row = append(row, m.word(out, c))
		}
		if groups[above(l)] == nil {
			order = append(order, above(l))
			groups[above(l)] = [][]string{head}
		}
		groups[above(l)] = append(groups[above(l)], row)
	}
	for _, k := range order {
		if k != "" {
			out.Say(2, "\n"+k)
		}
		out.Table(groups[k])
	}
	out.Say(0, "")
	for _, f := range t.Columns {
		out.Say(9, fmt.Sprintf("%-8s %s", f.Key, f.Does))
	}
	for _, n := range t.Names[:narrow] {
		if shortNames[n] != n {
			out.Say(9, fmt.Sprintf("%-8s %s", shortNames[n], n))
		}
	}
	switch {
	case t.Partial:
		out.Say(9, "-        not tried, because the matrix was interrupted")
	case t.Empty():
		out.Say(9, "-        cannot happen: a partition has no follower")
	}
	safe := xslices.Filter(cells, func(c matrix.Cell) bool { return c.Verdict == matrix.Safe })
	out.Say(0, fmt.Sprintf("\nEach cell is the worst of %s.", times(m.seeds, "seed"))+
		runsBehind(matrix.Safe, m.seeds, xslices.Map(safe, func(c matrix.Cell) int { return c.Aimed })))
	out.Say(0, "\n"+assumptionsText("Assumptions, and [the columns that depend on them]:", t.Assumptions, out.Width))
	show(out, 0, limitLines(nil, run.Unchecked(m.engine)))
	m.printReasons(out, cells)
}

// runsBehind returns a sentence, with a leading space, on how many runs support a verdict. aimed has the reruns of each such result.
func runsBehind(verdict string, seeds int, aimed []int) string {
	if len(aimed) == 0 {
		return ""
	}
	least, most := seeds+slices.Min(aimed), seeds+slices.Max(aimed)
	runs := times(most, "run")
	if least < most {
		runs = fmt.Sprintf("%d to %s", least, runs)
	}
	text := fmt.Sprintf(" %q means no loss in %s, which is not a proof.", verdict, runs)
	if most > seeds {
		text += " These include reruns with the fault timed for when a record has the fewest copies."
	}
	return text
}

// printReasons prints an example of each reason why cells are not safe.
func (m *matrixCommand) printReasons(out *cli.Screen, cells []matrix.Cell) {
	var reasons []string
	for i := range cells {
		c := &cells[i]
		kind := c.Verdict + partitionName.ReplaceAllString(c.Reason, "t")
		if c.Verdict == matrix.Safe || slices.Contains(reasons, kind) || len(reasons) == mostReasons {
			continue
		}
		reasons = append(reasons, kind)
		out.Say(4, fmt.Sprintf("\n%s: %s", m.word(out, c), c.Reason))
		out.Command(2, "example", cli.Command(m.example(c)))
		if c.Logs != "" {
			out.Say(8, "  logs: "+c.Logs)
		}
	}
}

// mostReasons is the number of examples that are printed. The page and --json have all of them.
const mostReasons = 8

// partitionName matches the partitions of the simulated topic. The same reason for two of them is printed once.
var partitionName = regexp.MustCompile(`\bt-[0-9]\b`)

// shortNames are the titles of narrow columns.
var shortNames = map[string]string{"acks": "acks", "default.replication.factor": "repl", "min.insync.replicas": "min"}

// example returns the command that runs one cell again, and writes its plan.
func (m *matrixCommand) example(c *matrix.Cell) string {
	line := "simrun matrix" + engineFlag(m.engine)
	for _, s := range c.Row {
		if d := slices.IndexFunc(matrix.Settings, func(x matrix.Setting) bool { return x.Name == s.Key }); s.Key != "acks" && (d < 0 || matrix.Settings[d].Values[0] != s.Value) {
			line += " --set " + scenario.ShellWord(s.Key+"="+s.Value)
		}
	}
	return line + fmt.Sprintf(" --acks %s --faults %s --seeds 1 --first-seed %#x -o plans", c.Row.Get("acks"), c.Fault.Key, c.Plan.Seed)
}

func (m *matrixCommand) word(out *cli.Screen, c *matrix.Cell) string {
	switch {
	case c == nil:
		return "-"
	case c.Verdict == matrix.Safe:
		return out.Paint(cli.Green, c.Verdict)
	}
	return out.Paint(cli.Red, c.Verdict)
}

// cellJSON is one cell. Its field names must not change, because users parse them.
type cellJSON struct {
	Settings map[string]string `json:"settings"`
	Fault    string            `json:"fault"`
	Verdict  string            `json:"verdict"`
	Seeds    int               `json:"seeds"`
	NotSafe  int               `json:"notSafe"`
	Aimed    int               `json:"aimedRuns"` // in addition to one run for each seed
	Lost     int64             `json:"lost"`
	Sent     int64             `json:"sent"`
	BlockMs  int64             `json:"blockMs"`
	Reason   string            `json:"reason,omitempty"`
	Plan     string            `json:"plan"`

	Assumptions []report.Assumption `json:"assumptions"`

	// Only with another engine.
	Unchecked []string `json:"unchecked,omitempty"`
	Logs      string   `json:"logs,omitempty"`
}

func printCells(w io.Writer, cells []matrix.Cell) {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	for i := range cells {
		c := &cells[i]
		o := cellJSON{map[string]string{}, c.Fault.Key, c.Verdict, c.Seeds, c.Bad, c.Aimed, c.Lost, c.Sent, c.BlockMs, c.Reason, c.Plan.String(), c.Assumptions(), run.Unchecked(c.Plan.Engine), c.Logs}
		for _, s := range c.Row {
			o.Settings[s.Key] = s.Value
		}
		_ = e.Encode(o) // a closed pipe ends the process in any case
	}
}
