package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"trial/internal/textfile"
	"trial/sim/cluster/plan"
)

// collectCommand merges the output of hunts and runs on several machines.
type collectCommand struct {
	json   bool
	output string

	runs      map[string]bool // by seed and trace hash: a part that ran again prints the same runs
	seeds     int             // passed or failed, without changed plans
	failed    int             // of seeds
	cpu       float64
	failures  []*collected
	plain     map[string]*collected // rule -> runs that failed by it, from outputs that name no kinds
	unreached map[string]bool
	summaries int
	objects   int // lines of simrun
	skipped   int // lines that are no objects of simrun

	input string           // what is being read now
	parts map[string]*part // by shard, or by input without one
	empty []string         // files of the command line without a line of simrun
}

// collected is one kind of failure in all outputs.
type collected struct {
	Kind       string  `json:"kind"`
	Rule       string  `json:"rule"`
	Reason     string  `json:"reason"`
	Runs       int     `json:"runs"` // that failed in this way
	Shards     int     `json:"shards"`
	CPUSeconds float64 `json:"cpuSeconds"`        // until the first shard that found it had it
	Plan       string  `json:"plan"`              // the smallest one, shrunk if a shard has done that
	Problem    string  `json:"problem,omitempty"` // why this simrun cannot run the plan
	File       string  `json:"file,omitempty"`

	shrunk bool
	size   int
}

func newCollect() *cobra.Command {
	c := &collectCommand{runs: map[string]bool{}, plain: map[string]*collected{}, unreached: map[string]bool{}, parts: map[string]*part{}}
	cmd := &cobra.Command{
		Use:   "collect FILE|FOLDER|- ...",
		Short: "Merge the output of hunts on several machines into one report",
		Long: `collect reads what "simrun hunt --json" and "simrun run --json" have printed, on any
number of machines, and prints one report: the failures by rule, the quickest to
find first, each with its smallest plan. Lines of other programs are skipped, and
so are the prefixes of kubectl logs --prefix. Exit status: 1 if a run has failed,
or if a part is missing or incomplete.`,
		Example: `  kubectl logs -l batch.kubernetes.io/job-name=simrun-hunt-x7b2f --tail=-1 \
    --ignore-errors | simrun collect -
  simrun collect shard-*.jsonl -o failures`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usagef("collect needs at least one file, folder or - for standard input")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error { return c.run(cmd, args) },
	}
	cmd.Flags().BoolVar(&c.json, "json", false, "print JSON")
	cmd.Flags().StringVarP(&c.output, "output", "o", "", "write the plan of each failure into `directory`")
	return cmd
}

func (c *collectCommand) run(cmd *cobra.Command, args []string) error {
	for _, a := range args {
		before := c.objects
		if err := c.read(a, cmd.InOrStdin()); err != nil {
			return usagef("collect: %w", err)
		}
		if c.objects == before {
			c.empty = append(c.empty, inputName(a))
		}
	}
	if c.objects == 0 {
		return usagef("%s: no line comes from simrun hunt --json or simrun run --json", strings.Join(args, ", "))
	}
	c.addUnprinted()
	for _, rule := range sorted(c.plain) {
		if !slices.ContainsFunc(c.failures, func(f *collected) bool { return f.Rule == rule }) {
			c.failures = append(c.failures, c.plain[rule])
		}
	}
	for _, f := range c.failures {
		for _, p := range c.parts { // unordered: sums
			if n := p.kinds[f.Kind]; n > 0 {
				f.Shards++
				f.Runs += n
			}
		}
		f.Runs = max(f.Runs, 1) // a part that was killed has printed no sums
	}
	slices.SortStableFunc(c.failures, func(a, b *collected) int {
		return cmp.Or(cmp.Compare(a.CPUSeconds, b.CPUSeconds), cmp.Compare(a.Kind, b.Kind))
	})
	if err := c.keep(); err != nil {
		return err
	}
	if c.json {
		c.printJSON(cmd.OutOrStdout())
	} else {
		c.print(newScreen(cmd.OutOrStdout()))
	}
	if len(c.failures) > 0 || c.failed > 0 || !c.gaps().none() {
		return errVerdict
	}
	return nil
}

// read reads a file, all files of a folder, or standard input.
func (c *collectCommand) read(name string, stdin io.Reader) error {
	if c.input = inputName(name); name == "-" {
		return c.lines(stdin)
	}
	return filepath.WalkDir(name, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
		c.input = path
		return c.lines(f)
	})
}

// Limits of what collect reads. A line can have two plans.
const (
	maxLine  = 4 * plan.MaxBytes
	maxUTF16 = 128 * textfile.MiB
)

// lines reads one output. A part that was killed may have ended in the middle of a line.
func (c *collectCommand) lines(r io.Reader) error {
	b := bufio.NewReader(r)
	if start, _ := b.Peek(1); len(start) == 1 && start[0] >= 0xfe { // UTF-16, as Windows PowerShell writes it
		all, err := textfile.ReadAll(b, "a file in UTF-16", maxUTF16)
		if err != nil {
			return fmt.Errorf("%s: %w", c.input, err)
		}
		b = bufio.NewReader(strings.NewReader(textfile.Text(string(all))))
	}
	lines := bufio.NewScanner(b)
	lines.Buffer(nil, maxLine)
	for lines.Scan() {
		c.line(lines.Text())
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("%s: %w", c.input, textfile.TooLarge("a line", maxLine))
	}
	return lines.Err()
}

// anyLine has the fields of all objects that hunt and run print.
type anyLine struct {
	Type, Shard                    string
	Seed, Hash, Verdict, Reason    string
	Rules                          []string
	Changed, Interrupted           bool
	Kind, Rule, Plan, Shrunk, File string
	Runs                           int
	CPUSeconds                     float64
	Unreached                      []string
	Kinds                          map[string]int
}

func (c *collectCommand) line(text string) {
	if strings.TrimSpace(text) == "" {
		return
	}
	var l anyLine
	start := strings.IndexByte(text, '{')
	if start < 0 || json.Unmarshal([]byte(text[start:]), &l) != nil || l.Type == "" && l.Hash == "" {
		c.skipped++
		if p := c.parts[c.input]; p != nil && strings.HasPrefix(text, `{"`) {
			p.cut = true
		}
		return
	}
	c.objects++
	switch l.Type {
	case "":
		c.part(&l).counted++
		c.result(&l)
	case "start":
		c.part(&l).start()
	case "progress":
		c.part(&l).progress(&l)
	case "failure":
		c.failure(&l)
	case "summary":
		c.part(&l).end(&l)
		c.summary(&l)
	}
}

// result counts one run, and each run once.
func (c *collectCommand) result(l *anyLine) {
	key := l.Seed + l.Hash
	if c.runs[key] {
		return
	}
	c.runs[key] = true
	if !l.Changed {
		c.seeds++
	}
	if l.Verdict == "pass" {
		return
	}
	if !l.Changed {
		c.failed++
	}
	rule := l.Verdict
	if len(l.Rules) > 0 {
		rule = l.Rules[0]
	}
	if c.plain[rule] == nil {
		c.plain[rule] = &collected{Kind: rule, Rule: rule, Reason: l.Reason}
	}
	c.plain[rule].Runs++
}

// failure adds the plan of a failure.
func (c *collectCommand) failure(l *anyLine) {
	i := slices.IndexFunc(c.failures, func(f *collected) bool { return f.Kind == l.Kind })
	if i < 0 {
		i = len(c.failures)
		c.failures = append(c.failures, &collected{Kind: l.Kind, Rule: l.Rule, CPUSeconds: l.CPUSeconds})
	}
	f := c.failures[i]
	f.CPUSeconds = min(f.CPUSeconds, l.CPUSeconds)
	x := collected{Plan: cmp.Or(l.Shrunk, l.Plan), shrunk: l.Shrunk != ""}
	p, err := plan.ParsePlan(x.Plan)
	if x.size = len(p.Faults); err != nil { // from another version, or with a mutant
		x.Problem, x.size = err.Error(), strings.Count(x.Plan, "\n")
	}
	if f.Plan == "" || x.better(f) {
		f.Plan, f.Reason, f.Problem, f.shrunk, f.size = x.Plan, l.Reason, x.Problem, x.shrunk, x.size
	}
}

// better reports whether the plan is a better example than another one: it can run here, it is shrunk, it is smaller.
func (f *collected) better(than *collected) bool {
	switch {
	case (f.Problem == "") != (than.Problem == ""):
		return f.Problem == ""
	case f.shrunk != than.shrunk:
		return f.shrunk
	}
	return f.size < than.size
}

func (c *collectCommand) summary(l *anyLine) {
	c.cpu += l.CPUSeconds
	if c.summaries++; c.summaries == 1 {
		for _, name := range l.Unreached {
			c.unreached[name] = true
		}
	}
	maps.DeleteFunc(c.unreached, func(name string, _ bool) bool { return !slices.Contains(l.Unreached, name) })
}

// addUnprinted adds the failures that only a summary names, because the lines with their plans are lost.
func (c *collectCommand) addUnprinted() {
	for _, name := range sorted(c.parts) {
		p := c.parts[name]
		for _, kind := range sorted(p.kinds) {
			if p.kinds[kind] > 0 && !slices.ContainsFunc(c.failures, func(f *collected) bool { return f.Kind == kind }) {
				rule, _, _ := strings.Cut(kind, " ")
				c.failures = append(c.failures, &collected{Kind: kind, Rule: rule, CPUSeconds: p.cpu})
			}
		}
	}
}

// keep writes the plans.
func (c *collectCommand) keep() error {
	if c.output == "" {
		return nil
	}
	if err := os.MkdirAll(c.output, 0o755); err != nil {
		return usagef("-o: %w", err)
	}
	for _, f := range c.failures {
		if f.Plan == "" {
			continue
		}
		f.File = filepath.Join(c.output, planName(f.Rule+"-"+hashName(f.Kind)))
		if err := os.WriteFile(f.File, []byte(failureText(f.Reason, f.Rule, f.Plan)), 0o644); err != nil {
			return usagef("-o: %w", err)
		}
	}
	return nil
}

// sorted returns the keys of a map in order.
func sorted[V any](m map[string]V) []string {
	return append([]string{}, slices.Sorted(maps.Keys(m))...)
}
