package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/strimzi"
)

// clusterFlags are the options for runs of a Strimzi cluster (simrun run --cluster).
type clusterFlags struct {
	files  []string
	update []string
	topics []string
	zones  int
	only   []string
	output string
}

// Defaults of simrun run --cluster.
const (
	clusterSeeds = 3
	clusterZones = 3
)

func (c *clusterFlags) register(f *pflag.FlagSet) {
	f.StringArrayVar(&c.files, "cluster", nil, "Strimzi `file` or folder (Kafka, KafkaNodePool, KafkaTopic, KafkaUser), or - for standard input: test which failures the cluster survives; repeatable")
	f.StringArrayVar(&c.update, "update", nil, "with --cluster: Strimzi `file` that replaces those of the running cluster: test whether the cluster survives the update; repeatable")
	f.StringSliceVar(&c.topics, "topics", nil, "with --cluster: more `topics`, as name:partitions:replicas")
	f.IntVar(&c.zones, "zones", clusterZones, "with --cluster: zones that the pods of each pool are spread over; 1 for none")
	f.StringSliceVar(&c.only, "only", nil, "with --cluster: only these `questions`, as in rolling-update,zone-loss-a or shop/rolling-update")
	f.StringVarP(&c.output, "output", "o", "", "with --cluster: write the worst plan of each question into `directory`")
}

// notWithCluster are options that are not allowed with --cluster, because the files and
// the questions set these values.
var notWithCluster = []string{"for", "brokers", "mode", "scenario", "acks", "mutant", "verify"}

// onlyWithCluster are options that need --cluster.
var onlyWithCluster = []string{"update", "topics", "zones", "only", "output"}

// runCluster simulates the questions for each cluster in the files.
func (r *runCommand) runCluster(cmd *cobra.Command) error {
	for _, name := range notWithCluster {
		if cmd.Flags().Changed(name) {
			return usagef("--%s has no effect with --cluster: the files and the scenarios set it", name)
		}
	}
	if !cmd.Flags().Changed("seeds") {
		r.seeds = clusterSeeds
	}
	first, err := r.firstSeed()
	if err != nil {
		return err
	}
	if r.cluster.zones < 1 || r.cluster.zones > strimzi.MaxZones {
		return usagef("--zones %d: must be 1 to %d", r.cluster.zones, strimzi.MaxZones)
	}
	trials, err := r.trials(cmd, first)
	if err != nil {
		return err
	}
	ctx, stop := interruptible(cmd)
	defer stop()
	failed := false
	for i, t := range trials {
		if i > 0 && !r.json {
			t.out.say(0, "")
		}
		switch err := t.run(ctx); {
		case errors.Is(err, errVerdict):
			failed = true
		case err != nil:
			return err
		}
	}
	if failed {
		return errVerdict
	}
	return nil
}

// trials reads the files and selects the questions for each cluster in them.
func (r *runCommand) trials(cmd *cobra.Command, first uint64) ([]*clusterTrial, error) {
	all, err := r.cluster.load(cmd.InOrStdin(), "--cluster", r.cluster.files, r.plan.set)
	if err != nil {
		return nil, err
	}
	var changed []*strimzi.Cluster
	if len(r.cluster.update) > 0 {
		if changed, err = r.cluster.load(cmd.InOrStdin(), "--update", r.cluster.update, r.plan.set); err != nil {
			return nil, err
		}
	}
	var trials []*clusterTrial
	for _, c := range all {
		t := &clusterTrial{runCommand: r, first: first, out: newScreen(cmd.OutOrStdout()), errs: cmd.ErrOrStderr(), c: c, label: label(c, all)}
		if changed != nil {
			to := sameName(c, changed)
			if to == nil && len(all) > 1 {
				continue // the changed files do not contain this cluster
			}
			if to == nil {
				to = changed[0]
			}
			if t.change, err = c.Update(to, r.cluster.zones); err != nil {
				return nil, usagef("--update: %w", err)
			}
		}
		trials = append(trials, t)
	}
	return trials, r.choose(trials)
}

// label returns a prefix that identifies a cluster, such as shop/ or staging/shop/. It
// is empty if the files contain only one cluster.
func label(c *strimzi.Cluster, all []*strimzi.Cluster) string {
	twins := 0
	for _, o := range all {
		if o.Name == c.Name {
			twins++
		}
	}
	switch {
	case len(all) == 1:
		return ""
	case twins > 1 && c.Namespace != "":
		return c.Namespace + "/" + c.Name + "/"
	}
	return c.Name + "/"
}

func sameName(c *strimzi.Cluster, list []*strimzi.Cluster) *strimzi.Cluster {
	i := slices.IndexFunc(list, func(o *strimzi.Cluster) bool { return o.Name == c.Name && o.Namespace == c.Namespace })
	if i < 0 {
		i = slices.IndexFunc(list, func(o *strimzi.Cluster) bool { return o.Name == c.Name })
	}
	if i < 0 {
		return nil
	}
	return list[i]
}

// clusterTrial holds the runs for one cluster.
type clusterTrial struct {
	*runCommand
	c         *strimzi.Cluster
	label     string          // prefix of question keys, "" if there is only one cluster
	change    *strimzi.Change // nil without --update
	questions []strimzi.Question
	first     uint64
	out       *screen
	errs      io.Writer
}

// choose selects the questions of --only and checks that their plans are valid. A key
// may contain the cluster, as in shop/zone-loss-a.
func (r *runCommand) choose(trials []*clusterTrial) error {
	var keys []string
	used := map[string]bool{}
	for _, t := range trials {
		all := t.c.Questions(r.cluster.zones)
		if t.change != nil {
			if t.change.Nothing() {
				return usagef("--update: the files contain no change")
			}
			all = []strimzi.Question{t.change.Question()}
		}
		for _, q := range all {
			if !slices.Contains(keys, q.Key) {
				keys = append(keys, q.Key)
			}
			asked := len(r.cluster.only) == 0
			for _, k := range r.cluster.only {
				if k == q.Key || k == t.label+q.Key {
					asked, used[k] = true, true
				}
			}
			if asked {
				t.questions = append(t.questions, q)
			}
		}
	}
	for _, k := range r.cluster.only {
		if !used[k] {
			return usagef("--only %s: known are %s", k, strings.Join(keys, ", "))
		}
	}
	for _, t := range trials {
		if err := t.check(); err != nil {
			return err
		}
	}
	if r.cluster.output != "" {
		if err := os.MkdirAll(r.cluster.output, 0o755); err != nil {
			return usagef("-o: %w", err)
		}
	}
	return nil
}

// check generates the first plan of each question, to find invalid ones.
func (t *clusterTrial) check() error {
	for _, q := range t.questions {
		if _, err := t.c.Plan(q, t.first, t.cluster.zones); err != nil {
			if t.change != nil {
				return usagef("--update: %s", strings.TrimPrefix(err.Error(), "update: "))
			}
			return usagef("--cluster: %w", err)
		}
	}
	return nil
}

func (t *clusterTrial) run(ctx context.Context) error {
	if len(t.questions) == 0 {
		return nil // --only selects no question of this cluster
	}
	if !t.json {
		t.head()
	}
	var answers []strimzi.Answer
	results := t.results(ctx)
	whole := len(results) == len(t.questions)*t.seeds
	if !whole { // after an interrupt, leave out questions without a result for every seed
		t.questions = t.questions[:len(results)/t.seeds]
	}
	for i, q := range t.questions {
		answers = append(answers, t.c.Judge(q, results[i*t.seeds:(i+1)*t.seeds]))
	}
	var replays []string
	for i := range answers {
		line, err := t.replay(&answers[i])
		if err != nil {
			return err
		}
		replays = append(replays, line)
	}
	if t.json {
		t.printJSON(answers, replays)
	} else {
		t.print(answers, replays)
	}
	if !whole {
		return errInterrupted
	}
	bad := func(a strimzi.Answer) bool { return a.Word == strimzi.Loses || a.Word == strimzi.Broken }
	if slices.ContainsFunc(answers, bad) {
		return errVerdict
	}
	return nil
}

// results runs every question with every seed, with up to --jobs runs at the same time.
func (t *clusterTrial) results(ctx context.Context) []run.Result {
	out := make([]run.Result, 0, len(t.questions)*t.seeds)
	watch := startProgress(t.errs, cap(out), "runs")
	defer watch.end()
	inOrder(ctx, cap(out), t.jobs, func(i int) run.Result {
		p, err := t.c.Plan(t.questions[i/t.seeds], t.first+uint64(i%t.seeds), t.cluster.zones)
		if err != nil { // choose has checked the plan of the first seed; other seeds only change values that are always valid
			return run.Result{Plan: p, Verdict: run.Failed, Note: err.Error()}
		}
		return run.Run(p, t.questions[i/t.seeds].RunOptions(&p))
	}, func(r run.Result) {
		out = append(out, r)
		watch.set(len(out), "")
	})
	return out
}

// replay returns the command that repeats the worst run of a question.
func (t *clusterTrial) replay(a *strimzi.Answer) (string, error) {
	if t.cluster.output != "" {
		path := filepath.Join(t.cluster.output, strings.ReplaceAll(t.label, "/", "-")+a.Question.Key+".plan")
		story := fmt.Sprintf("# %s: %s\n", a.Question.Name, a.Word)
		if a.Reason != "" {
			story += "# " + strings.ReplaceAll(a.Reason, "\n", "\n# ") + "\n"
		}
		if err := os.WriteFile(path, []byte(story+a.Plan.String()), 0o644); err != nil {
			return "", usagef("-o: %w", err)
		}
		return command("simrun replay " + planArg(path)), nil
	}
	line := "simrun run"
	for _, f := range t.cluster.files {
		line += " --cluster " + scenario.ShellWord(f)
	}
	for _, f := range t.cluster.update {
		line += " --update " + scenario.ShellWord(f)
	}
	for _, s := range t.cluster.topics {
		line += " --topics " + scenario.ShellWord(s)
	}
	for _, s := range t.plan.set {
		line += " --set " + scenario.ShellWord(s)
	}
	if t.cluster.zones != clusterZones {
		line += fmt.Sprintf(" --zones %d", t.cluster.zones)
	}
	return command(line) + fmt.Sprintf(" --only %s --seeds 1 --first-seed %#x", scenario.ShellWord(t.label+a.Question.Key), a.Plan.Seed), nil
}

// head prints a description of the cluster.
func (t *clusterTrial) head() {
	name := t.c.Name
	if t.label != "" {
		name = strings.TrimSuffix(t.label, "/")
	}
	t.out.say(0, "cluster "+name)
	for _, l := range t.c.Lines(t.cluster.zones) {
		t.out.say(4, "  "+l)
	}
	if s := t.c.Shortened(); s != "" {
		t.out.say(4, "  simulated with fewer partitions: "+s)
	}
	if len(t.c.Topics) == 0 {
		t.out.say(4, "  no KafkaTopic: a topic test with num.partitions (3 if not set) and default.replication.factor")
	}
	if t.c.Secured() {
		for _, l := range t.c.Listeners {
			t.out.say(4, fmt.Sprintf("  listener %s: %s", l.Name, l.Describe()))
		}
	}
	sayAccess(t.out, t.c)
	if len(t.c.Ignored) > 0 {
		t.out.say(4, "  ignored, no effect in the simulation: "+strings.Join(t.c.Ignored, ", "))
	}
	if t.change != nil {
		t.out.say(0, "update")
		for _, l := range t.change.Lines() {
			t.out.say(4, "  "+l)
		}
		sayWarnings(t.out, t.change.Warnings(t.c))
	}
	t.out.say(0, "")
}

// sayAccess prints who may do what, and the warnings about it.
func sayAccess(out *screen, c *strimzi.Cluster) {
	for _, l := range c.Access() {
		out.say(4, "  "+l)
	}
	sayWarnings(out, c.Warnings())
}

func sayWarnings(out *screen, list []string) {
	for _, l := range list {
		out.say(4, "  "+out.paint(bold, "warning:")+" "+l)
	}
}

func (t *clusterTrial) print(answers []strimzi.Answer, replays []string) {
	table := [][]string{{"what happens", "verdict", "lost", "no writes", "no reads"}}
	for i := range answers {
		a := &answers[i]
		lost := "0"
		if a.Lost > 0 {
			lost = fmt.Sprintf("%s of %s", group(a.Lost), group(a.Acked))
		}
		table = append(table, []string{a.Question.Name, t.word(a.Word), lost, strimzi.Seconds(a.Write), strimzi.Seconds(a.Read)})
	}
	t.out.table(table)
	t.out.say(0, "")
	refilled := 0
	var restricted []strimzi.Restriction
	for i := range answers {
		a := &answers[i]
		restricted = strimzi.MergeRestrictions(restricted, a.Restricted)
		switch {
		case a.Word != strimzi.Survives:
			t.out.say(4, fmt.Sprintf("%s %s: %s", a.Question.Name, t.word(a.Word), a.Reason))
			t.out.command(2, "replay", replays[i])
		case a.Reason != "":
			refilled++
		}
	}
	for _, r := range restricted {
		t.out.say(4, "User "+r.String()+".")
	}
	if refilled > 0 {
		t.out.say(0, fmt.Sprintf("In %d scenarios that the cluster survives, pods restarted with empty ephemeral volumes and copied their data from other replicas.", refilled))
	}
	t.out.say(0, fmt.Sprintf("Lost: records acknowledged with acks=all, in the worst of %d seeds per row. No writes, no reads: the longest time without them. "+
		"A cluster blocks if a partition waits longer than %v, the maximum time of a failover with its timeouts; nodes are down for longer than that.", t.seeds, t.c.Failover()))
}

// word colours the verdict of a question.
func (t *clusterTrial) word(w strimzi.Word) string {
	if w == strimzi.Survives {
		return t.out.paint(green, string(w))
	}
	return t.out.paint(red, string(w))
}

// answerJSON is the result of one question. Its field names must not change, because
// users parse them.
type answerJSON struct {
	Cluster    string           `json:"cluster"`
	Question   string           `json:"question"`
	Name       string           `json:"name"`
	Verdict    string           `json:"verdict"`
	Runs       int              `json:"runs"`
	Lost       int64            `json:"lost"`
	Acked      int64            `json:"acked"`
	NoWriteMs  int64            `json:"noWriteMs"`
	NoReadMs   int64            `json:"noReadMs"`
	Reason     string           `json:"reason,omitempty"`
	Seed       string           `json:"seed"`
	Replay     string           `json:"replay"`
	Restricted []restrictedJSON `json:"restricted,omitempty"`
	Warnings   []string         `json:"warnings,omitempty"`
}

// restrictedJSON is a client of a user that was denied or throttled.
type restrictedJSON struct {
	User        string   `json:"user"`
	Client      string   `json:"client"`
	Errors      []string `json:"errors,omitempty"`
	ThrottledMs int64    `json:"throttledMs"`
}

func (t *clusterTrial) printJSON(answers []strimzi.Answer, replays []string) {
	warnings := t.c.Warnings()
	if t.change != nil {
		warnings = append(warnings, t.change.Warnings(t.c)...)
	}
	for i := range answers {
		a := &answers[i]
		var restricted []restrictedJSON
		for _, r := range a.Restricted {
			restricted = append(restricted, restrictedJSON{r.User, r.Client, r.Errors, r.Throttled.Ms()})
		}
		b, _ := json.Marshal(answerJSON{ // cannot fail: the struct has only strings and integers
			Cluster: t.c.Name, Question: a.Question.Key, Name: a.Question.Name, Verdict: string(a.Word), Runs: a.Runs, Lost: a.Lost, Acked: a.Acked,
			NoWriteMs: a.Write.Length().Ms(), NoReadMs: a.Read.Length().Ms(), Reason: a.Reason,
			Seed: plan.SeedString(a.Plan.Seed), Replay: replays[i], Restricted: restricted, Warnings: warnings,
		})
		fmt.Fprintf(t.out.w, "%s\n", b)
	}
}
