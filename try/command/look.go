package command

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"

	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/try/internal/look"
	"trial/try/internal/runner"
)

// lookFlags make simrun try run a command at moments of a run.
type lookFlags struct {
	at, on []string
	exec   string
	shell  bool
	debug  string
	limit  time.Duration
}

var lookFlagNames = []string{"at", "on", "exec", "shell", "exec-timeout", "debug"}

func (l *lookFlags) flags(f *pflag.FlagSet) {
	f.StringSliceVar(&l.at, "at", nil, "pause a replay at these `times` for --exec, --shell or --debug: timestamps from the report, such as 12.345s, or end")
	f.StringSliceVar(&l.on, "on", nil, "the `machines` or services for --exec or --shell (default: all), or the instance for --debug")
	f.StringVar(&l.exec, "exec", "", "run this shell `command` at each --at time, and exit with its status")
	f.BoolVar(&l.shell, "shell", false, "open a shell in the paused run at the --at time")
	f.DurationVar(&l.limit, "exec-timeout", time.Minute, "kill a command of --exec or --shell after this much virtual time")
	f.StringVar(&l.debug, "debug", "", "replay a failure and wait for a Java, Node or Python debugger to attach, on its default `PORT` or this one")
	f.Lookup("debug").NoOptDefVal = usualPort
}

// question returns nil if none of the flags is given.
func (l *lookFlags) question(f *pflag.FlagSet) (*look.Question, error) {
	switch given := firstGiven(f, "at", "on", "exec", "shell", "exec-timeout"); {
	case given == "" || l.debugs():
		return nil, nil
	case len(l.at) == 0:
		return nil, input.Errorf("--%s needs a point in time, as in --at 12.345s or --at end", given)
	case l.shell == (strings.TrimSpace(l.exec) != ""):
		return nil, input.Errorf("--at needs either --exec with a command, or --shell, or --debug")
	case l.limit <= 0 || l.limit > 24*time.Hour:
		return nil, input.Errorf("--exec-timeout must be above 0, and at most 24h")
	}
	if other := firstGiven(f, "verify", "junit", "summary", "attached", "situations", "list", "budget", "shard", "strict", "rounds", "keep-going"); other != "" {
		return nil, input.Errorf("--at inspects one run and gives no verdict; leave out --%s", other)
	}
	q := &look.Question{On: l.on, Command: strings.TrimSpace(l.exec), Limit: l.limit}
	for _, text := range l.at {
		at, err := look.ParseMoment(text)
		if err != nil {
			return nil, input.Errorf("--at: %v", err)
		}
		q.At = append(q.At, at)
	}
	return q, nil
}

// firstGiven returns the first of some flags that was given, or "".
func firstGiven(f *pflag.FlagSet, names ...string) string {
	for _, name := range names {
		if f.Changed(name) {
			return name
		}
	}
	return ""
}

// ask runs the command of a question. Its error has the first status that is not 0.
func (t *TryCommand) ask(ctx context.Context, cmd *cobra.Command, q look.Question) error {
	status := cli.StartStatus(cmd.ErrOrStderr(), len(q.At), "moments")
	p := &answerPrinter{stdout: cmd.OutOrStdout(), stderr: cmd.ErrOrStderr(), json: t.json, silence: sync.OnceFunc(status.End)}
	defer p.silence()
	t.Progress = func(_ int, doing string) { status.Does(doing) }
	q.Begin, q.Note, q.End = p.begin, p.note, p.end
	if t.look.shell {
		in := bufio.NewReader(cmd.InOrStdin())
		q.Input = func() string {
			line, _ := cli.UnlessInterrupted(ctx, func() (string, error) { return in.ReadString('\n') }) // an error ends the input
			return line
		}
		file, isFile := cmd.InOrStdin().(*os.File)
		q.Prompt = isFile && term.IsTerminal(int(file.Fd())) && !t.json
	}
	code, err := runner.Ask(ctx, t.Trial, t.Options, q)
	switch {
	case ctx.Err() != nil:
		return cli.ErrInterrupted
	case err == nil && code != 0:
		return cli.ExitError(code)
	}
	return err
}

// answerPrinter prints the results of commands. Without JSON, the standard output has only theirs.
type answerPrinter struct {
	stdout, stderr io.Writer
	json           bool
	silence        func() // ends the reports of progress

	out, errs strings.Builder // of the latest command, for JSON
	notes     []string
}

// commandJSON is a line of --at with --json.
type commandJSON struct {
	look.Answer
	Stdout string   `json:"stdout"`
	Stderr string   `json:"stderr"`
	Notes  []string `json:"notes,omitempty"`
}

var stateRemarks = map[string]string{
	look.Paused: " (paused; the command still runs)",
	look.Down:   " (down: its program is not running, and only its volumes remain)",
}

func (p *answerPrinter) begin(a *look.Answer) (stdout, stderr io.Writer) {
	p.silence()
	if p.json {
		return &p.out, &p.errs
	}
	fmt.Fprintf(p.stderr, "== %s at %s%s\n", a.Machine, a.At, stateRemarks[a.State])
	return p.stdout, p.stderr
}

func (p *answerPrinter) note(text string) {
	if p.json {
		p.notes = append(p.notes, text)
	} else {
		fmt.Fprintln(p.stderr, "note:", text)
	}
}

func (p *answerPrinter) end(a *look.Answer) {
	if p.json {
		out := json.NewEncoder(p.stdout)
		out.SetEscapeHTML(false)
		_ = out.Encode(commandJSON{*a, p.out.String(), p.errs.String(), p.notes}) // as fmt.Println does
		p.out, p.errs, p.notes = strings.Builder{}, strings.Builder{}, nil
	} else if a.Status != 0 {
		fmt.Fprintf(p.stderr, "exit status %d\n", a.Status)
	}
}
