package command

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/file/atomicfile"
	"trial/internal/file/input"
	"trial/internal/text/escape"
	"trial/sim/verdict"
	"trial/try/internal/report"
	"trial/try/internal/shard"
)

// voidFirst lets a shard void its earlier report before anything else can fail, so that an old pass never stands for it.
func voidFirst(cmd *cobra.Command) {
	run, explain := cmd.RunE, cmd.FlagErrorFunc()
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		unvoided := voidShard(cli.Args(cmd))
		return cmp.Or(explain(cmd, err), unvoided)
	})
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := voidShard(cli.Args(cmd))
		if err != nil {
			return explain(cmd, err) // it also gives the files of --junit and --summary the error
		}
		return run(cmd, args)
	}
}

// voidShard reads the command line itself, because the parser of flags stops at the first wrong one.
func voidShard(args []string) error {
	if dash := slices.Index(args, "--"); dash >= 0 {
		args = args[:dash]
	}
	last := func(flag, otherwise string) string {
		values := append([]string{otherwise}, valuesOf(args, flag)...)
		return values[len(values)-1]
	}
	test, root := frameworkTest{name: last("--test", "")}, last("--artifacts", tryArtifacts)
	isReplay := test.name != "" && strings.HasPrefix(os.Getenv(replayVariable), test.id()+":")
	if root == "" || isReplay || slices.Contains(args, "--list") || slices.Contains(args, "--list=true") {
		return nil
	}
	for _, value := range valuesOf(args, "--shard") {
		err := shard.Void(test.folder(root), value)
		if err != nil {
			return cmp.Or(notOfRoot(root), input.Errorf("--artifacts needs a folder for the shard's report: %v", err))
		}
	}
	return nil
}

// valuesOf returns the values of a flag. One at the end of the line has the value "".
func valuesOf(args []string, flag string) (values []string) {
	for i, word := range args {
		name, value, isJoined := strings.Cut(word, "=")
		if !isJoined && i+1 < len(args) {
			value = args[i+1]
		}
		if name == flag {
			values = append(values, value)
		}
	}
	return values
}

// saveShard writes the report of a shard for simrun collect.
func (t *TryCommand) saveShard(rep *report.Report) error {
	if rep.Part == nil {
		return nil
	}
	rep.EndPart(t.strict)
	if t.Artifacts == "" {
		return nil
	}
	rep.Part.Folder = filepath.Clean(t.Artifacts)
	text, err := json.Marshal(newReportJSON(rep))
	if err == nil {
		err = os.MkdirAll(t.Artifacts, 0o777)
	}
	if err != nil {
		return err
	}
	return atomicfile.Save(shard.File(t.Artifacts, t.Shard), append(text, '\n'))
}

// Shards collects the reports of try --shard.
type Shards struct {
	shard.Collection
	JSON, Verbose bool
	// Output is the folder for the page; "" for the default.
	Output string
}

// collected is the output of simrun collect --json.
type collected struct {
	Verdict report.Verdict `json:"verdict"`
	Trials  []shard.Trial  `json:"trials"`
	Text    string         `json:"text"`
}

// Print writes the verdict of all shards. The error has its exit status.
func (s *Shards) Print(out io.Writer) (err error) {
	all := collected{Trials: s.Trials(s.Verbose)}
	for i, t := range all.Trials {
		t.OfferMerged(t.Trial, report.Options{Artifacts: s.folder(i), Line: report.Line{Command: cli.Command("simrun try")}})
	}
	unwritten := s.writePages(all.Trials)
	passed := xslices.Count(all.Trials, func(t shard.Trial) bool { return t.Verdict == report.Pass })
	all.Verdict = shard.VerdictOf(all.Trials...)
	word := strings.ToUpper(string(all.Verdict))
	if all.Verdict == report.Stuck {
		word = report.NoVerdict
	}
	all.Text = all.Trials[0].Text()
	if n := len(all.Trials); n > 1 {
		var b strings.Builder
		for i, t := range all.Trials {
			fmt.Fprintf(&b, "Test %d of %d: %s\n%s\n", i+1, n, cmp.Or(t.Trial, "unknown"), t.Text())
		}
		all.Text = fmt.Sprintf("%sresult:   %s; %d of %d tests passed\n", &b, word, passed, n)
	}
	all.Text = escape.Text(all.Text)
	if s.JSON {
		for i, t := range all.Trials {
			all.Trials[i].Report = t.Published()
		}
		err = json.NewEncoder(out).Encode(all)
	} else {
		_, err = fmt.Fprint(out, all.Text)
	}
	unsaved := new(jobSummary).append(summarySection(word, "", all.Text))
	return cmp.Or(StatusOf(shard.Decide(all.Trials...)), err, unsaved, unwritten)
}

// folder returns that of the trial with an index. Each further trial has one with its number.
func (s *Shards) folder(i int) string {
	dir := cmp.Or(s.Output, filepath.Join(tryArtifacts, "collected"))
	if i > 0 {
		dir = filepath.Join(dir, strconv.Itoa(i+1))
	}
	return dir
}

// writePages writes the page of each trial. Only a folder that the user has named must be writable.
func (s *Shards) writePages(trials []shard.Trial) (unwritten error) {
	uncleared := report.RemoveCollected(s.folder(0))
	for i, t := range trials {
		err := cmp.Or(t.WriteMerged(s.folder(i), cmp.Or(t.Trial, "simrun collect")), uncleared)
		if err != nil {
			t.Notes = append(t.Notes, verdict.Notef("write-failed", "cannot write the HTML report: %v", err))
		}
		if err != nil && s.Output != "" {
			unwritten = input.Errorf("-o needs a folder: %v", err)
		}
	}
	return unwritten
}
