package command

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/try/internal/debugger"
	"trial/try/internal/look"
	"trial/try/internal/report"
	"trial/try/internal/runner"
)

// usualPort is the value of --debug without one. The packages write their booleans as true and false.
const usualPort = "true"

func (l *lookFlags) debugs() bool { return l.debug != "" && l.debug != "false" }

// debugging returns nil without --debug.
func (l *lookFlags) debugging(cmd *cobra.Command, args []string) (*debugger.Options, error) {
	if !l.debugs() {
		return nil, nil
	}
	if other := firstGiven(cmd.Flags(), "exec", "shell", "exec-timeout", "verify", "keep-going", "confirm"); other != "" {
		return nil, input.Errorf("--debug attaches a debugger to one run; leave out --%s", other)
	} else if len(l.at) > 1 || len(l.on) > 1 {
		return nil, input.Errorf("--debug attaches a debugger to one machine at one point in time, as in --on app-1 --at 12.345s")
	}
	o := &debugger.Options{Port: debugger.UsualPort}
	if l.debug != usualPort {
		port, err := strconv.ParseUint(l.debug, 10, 16)
		if err != nil {
			return nil, input.Errorf("--debug=%s: give a port from 1 to 65535, or 0 for a free one; it is always on 127.0.0.1", l.debug)
		}
		o.Port = int(port)
	} else if len(args) > 0 && cmd.ArgsLenAtDash() != 0 {
		if _, err := strconv.ParseUint(args[0], 10, 16); err == nil {
			return nil, input.Errorf("write the port as --debug=%s", args[0])
		}
	}
	for _, name := range l.on {
		o.On = name
	}
	for _, text := range l.at {
		at, err := look.ParseMoment(text)
		if err != nil {
			return nil, input.Errorf("--at: %v", err)
		} else if at == look.End {
			return nil, input.Errorf("--debug needs a time before the end of the run, as in --at 12.345s; without --at the debugger attaches at the start")
		}
		o.At = time.Duration(at)
	}
	return o, debugger.CheckPort(o.Port)
}

// runTrial runs the trial, with a debugger unless d is nil. It ends the reports of progress.
func (t *TryCommand) runTrial(ctx context.Context, cmd *cobra.Command, d *debugger.Options, status *cli.Progress) (*report.Report, error) {
	silence := sync.OnceFunc(status.End)
	defer silence()
	if d == nil {
		return runner.Run(ctx, t.Trial, t.Options)
	}
	out := cmd.ErrOrStderr()
	d.Say = func(text string) {
		silence()
		fmt.Fprintln(out, t.Trial.Hide(text))
	}
	if attached, _ := cmd.Flags().GetBool("attached"); !attached {
		file, isFile := cmd.InOrStdin().(*os.File)
		d.Typed = isFile && term.IsTerminal(int(file.Fd())) && inForeground(file)
		if d.Typed || !isFile || !term.IsTerminal(int(file.Fd())) { // a job in the background would be stopped for reading
			d.Lines = linesOf(ctx, cmd.InOrStdin())
		}
	}
	return runner.Debug(ctx, t.Trial, t.Options, *d, func(found *report.Report) {
		status.Above(func() {
			fmt.Fprintf(out, "%s\nReplaying this run for the debugger.\n", found.ForTerminal(cli.Columns(out)).Text())
		})
	})
}

// linesOf returns a channel with a value for each line. It is closed at the end of the input.
func linesOf(ctx context.Context, in io.Reader) <-chan struct{} {
	lines := make(chan struct{})
	go func() {
		defer close(lines)
		for text := bufio.NewScanner(in); text.Scan(); {
			select {
			case lines <- struct{}{}:
			case <-ctx.Done():
				return
			}
		}
	}()
	return lines
}
