package command

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/sim/service"
	"trial/try/internal/report"
)

// scopeFlags adds the flags that say how much of a trial runs, and what its pass requires.
func (t *TryCommand) scopeFlags(f *pflag.FlagSet) {
	f.BoolVar(&t.List, "list", false, "list the selected fault scenarios; this takes one fault-free run")
	f.Var(cli.TimeFlag(&t.Budget), "budget", "finish within this `time`, as in 3m, running the most promising scenarios first. Exits with 3 (no verdict) if the regression cases and the quick scenarios don't fit")
	f.StringVar(&t.shard, "shard", "", "run one `part` of the fault scenarios, as in 1/4 to 4/4 (or 0/4 to 3/4); simrun collect merges the results")
	f.BoolVar(&t.strict, "strict", false, "also fail on warnings and coverage gaps (INCOMPLETE), unless the baseline accepts them")
}

// checkScope checks these flags for a command that has begun at a time. The replay of a test ignores the shard of that test.
func (t *TryCommand) checkScope(f *pflag.FlagSet, begun time.Time) (err error) {
	if t.look.debugs() { // the user decides how long that takes
		t.Budget = 0
	} else if f.Changed("budget") && t.Budget <= 0 {
		return input.Errorf("--budget must be above 0, as in --budget 3m")
	}
	t.Deadline = begun.Add(t.Budget)
	switch isShard := f.Changed("shard"); {
	case t.Budget > 0 && t.confirm.wanted:
		return input.Errorf("--budget does not limit --confirm, which takes its own time limit, as in --confirm=5m")
	case t.test.replayed:
		t.List = false
	case (isShard || t.List) && len(t.Trial.Situations) == 0:
		return input.Errorf("--%s applies to fault scenarios, so it needs virtual time, and cannot be combined with --rounds or explicit faults", firstGiven(f, "shard", "list"))
	case isShard:
		t.Shard, err = service.ParseShard(t.shard)
		if err != nil {
			return input.Errorf("--shard %q: %v", t.shard, err)
		}
	}
	return nil
}

// printList prints the situations of --list as a report names them.
func (t *TryCommand) printList(cmd *cobra.Command, rep *report.Report) error {
	var b strings.Builder
	for _, x := range rep.Situations {
		fmt.Fprintf(&b, "%s (%s)\n", service.Title(x.Name), x.Family)
	}
	if t.json {
		return json.NewEncoder(cmd.OutOrStdout()).Encode(reportJSON{Report: rep.Published(), Text: b.String()})
	}
	_, err := fmt.Fprint(cmd.OutOrStdout(), b.String())
	return err
}

// nameList is a flag with a list of situations.
type nameList struct{ words *[]string }

func (l nameList) Set(text string) error {
	return l.Replace(append(*l.words, service.ParseSelection(text)...))
}

func (l nameList) Append(word string) error { return l.Replace(append(*l.words, word)) }

func (l nameList) Replace(words []string) error {
	*l.words = words
	return nil
}

func (l nameList) GetSlice() []string { return *l.words }
func (l nameList) String() string     { return strings.Join(*l.words, ",") }
func (l nameList) Type() string       { return "stringSlice" }
