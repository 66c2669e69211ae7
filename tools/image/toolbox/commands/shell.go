package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"

	"golang.org/x/term"
	"mvdan.cc/sh/v3/interp"
	"mvdan.cc/sh/v3/syntax"
)

// shell is sh and bash: it runs a command (-c), a file, or the standard input.
func shell(args []string) error {
	options, command, args := shellOptions(args)
	name, script := "sh", io.Reader(os.Stdin)
	switch {
	case command && len(args) == 0:
		return errors.New("-c needs a command")
	case command:
		script, args = strings.NewReader(args[0]), args[1:]
		if len(args) > 0 {
			name, args = args[0], args[1:]
		}
	case len(args) > 0:
		text, err := os.ReadFile(args[0])
		if err != nil {
			fmt.Fprintln(os.Stderr, "sh:", err)
			return interp.ExitStatus(127)
		}
		name, script, args = args[0], strings.NewReader(string(text)), args[1:]
	}
	interactive := script == io.Reader(os.Stdin) && term.IsTerminal(int(os.Stdin.Fd()))
	children := newChildren(interactive)
	r, err := interp.New(
		interp.StdIO(os.Stdin, os.Stdout, os.Stderr), interp.Params(append(append(options, "--"), args...)...), interp.Interactive(interactive),
		interp.OpenHandler(openFileOrPort), interp.ExecHandlers(func(interp.ExecHandlerFunc) interp.ExecHandlerFunc { return children.run }),
	)
	if err != nil {
		return err
	}
	if interactive {
		return prompt(r)
	}
	file, err := syntax.NewParser().Parse(script, name)
	if err != nil {
		return err
	}
	return r.Run(context.Background(), file)
}

// shellOptions splits the arguments into the options of set, the option -c, and the rest.
func shellOptions(args []string) (options []string, command bool, rest []string) {
	for len(args) > 0 && strings.HasPrefix(args[0], "-") {
		letters := args[0][1:]
		args = args[1:]
		if letters == "" || letters == "-" {
			break
		}
		for _, letter := range letters {
			switch {
			case letter == 'c':
				command = true
			case letter == 'i', letter == 'l': // the image has no profile
			case letter == 'o' && len(args) > 0:
				options, args = append(options, "-o", args[0]), args[1:]
			default:
				options = append(options, "-"+string(letter))
			}
		}
	}
	return options, command, args
}

// prompt runs commands from a terminal.
func prompt(r *interp.Runner) error {
	for {
		parser, failed := syntax.NewParser(), false
		fmt.Print("$ ")
		for statements, err := range parser.InteractiveSeq(os.Stdin) {
			if failed = err != nil; failed {
				fmt.Fprintln(os.Stderr, "sh:", err)
				if !errors.As(err, new(syntax.ParseError)) && !errors.As(err, new(syntax.LangError)) {
					return interp.ExitStatus(1)
				}
				break
			}
			if parser.Incomplete() {
				fmt.Print("> ")
				continue
			}
			for _, s := range statements {
				if err := r.Run(context.Background(), s); r.Exited() {
					return err
				}
			}
			fmt.Print("$ ")
		}
		if !failed {
			return nil
		}
	}
}

// openFileOrPort opens the target of a redirection. As in bash, /dev/tcp/HOST/PORT is a connection.
func openFileOrPort(ctx context.Context, path string, flag int, mode os.FileMode) (io.ReadWriteCloser, error) {
	addr, ok := strings.CutPrefix(path, "/dev/tcp/")
	if !ok {
		return interp.DefaultOpenHandler()(ctx, path, flag, mode)
	}
	host, port, _ := strings.Cut(addr, "/")
	conn, err := net.Dial("tcp", net.JoinHostPort(host, port))
	if err != nil {
		return nil, &os.PathError{Op: "connect", Path: path, Err: err}
	}
	return conn, nil
}
