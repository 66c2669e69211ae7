package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"trial/cmd/simrun/internal/planfile"
	"trial/cmd/simrun/internal/playserver"
	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/file/atomicfile"
	"trial/sim/cluster/plan"
	"trial/sim/lessons/play"
	"trial/sim/lessons/stories"
)

func newPlay() *cobra.Command {
	var listen, save, seed string
	var noOpen bool
	cmd := &cobra.Command{
		Use:   "play [STORY|PLAN]",
		Short: "Watch and control a simulated cluster in the browser",
		Long: `play runs a simulated cluster and shows it in the browser: brokers with their
partitions, producers, consumers, and the records between them. You can send
records, add and remove clients, kill, pause and partition brokers, change the
speed, and go back in time.

Without an argument it starts a running cluster. Pass a story name, or pick one
in the page's menu, to start from that story. Pass a plan file to resume a saved
session. The same seed and actions always produce the same events. By default
only this computer can reach the page. Ctrl-C ends the session.

The page runs Trial's real engine, with timings chosen so that you can watch
them: a request takes 15 ms, a dead broker is fenced after 3 s instead of 9, and
a share consumer holds its records for 10 s instead of 30.`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 {
				return usagef("%s takes one argument, a story or a plan file, got %d", cmd.CommandPath(), len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			s, err := newSession(args, seed)
			if err != nil {
				return err
			}
			return servePlay(cmd, s, listen, save, !noOpen)
		},
	}
	f := cmd.Flags()
	f.StringVar(&listen, "listen", "127.0.0.1:0", "`address` of the page; port 0 chooses a free one")
	f.StringVar(&save, "save", "", "write the session as a plan to `FILE` at the end; simrun replay takes it")
	f.StringVar(&seed, "seed", "", "the `SEED` of the cluster (default: the same for everybody)")
	f.BoolVar(&noOpen, "no-open", false, "do not open the browser")
	return cmd
}

// newSession returns a session that begins with a story or a saved plan.
func newSession(args []string, seed string) (*play.Session, error) {
	menu := stories.Menu()
	if seed != "" {
		n, err := plan.ParseSeed(seed)
		if err != nil {
			return nil, usagef("--seed: %w", err)
		}
		for i := range menu {
			menu[i].Plan.Seed = n
		}
	}
	s, err := play.New(menu)
	if err != nil || len(args) == 0 {
		return s, err
	}
	if i := slices.IndexFunc(menu, func(e play.Entry) bool { return e.Name == args[0] }); i >= 0 {
		return s, s.Start(play.Command{Story: args[0]})
	}
	text, err := planfile.Read(os.Stdin, args[0])
	if err != nil {
		names := xslices.Map(menu, func(e play.Entry) string { return e.Name })
		return nil, usagef("%q is neither a story nor a readable plan file (%v); the stories are %s", args[0], err, strings.Join(names, ", "))
	}
	if err := s.Start(play.Command{Plan: text}); err != nil {
		return nil, usagef("%s: %w", args[0], err)
	}
	return s, nil
}

// servePlay serves the page of a session until Ctrl-C.
func servePlay(cmd *cobra.Command, s *play.Session, listen, save string, open bool) error {
	host, _, err := net.SplitHostPort(listen)
	if err != nil || host != "localhost" && net.ParseIP(host) == nil {
		return usagef("--listen %s: write an IP address and a port, such as 127.0.0.1:8080", listen)
	}
	if save != "" {
		if err := mayWrite("--save", save, "session.plan"); err != nil {
			return err
		}
	}
	l, err := net.Listen("tcp", listen)
	if err != nil {
		return usagef("--listen: %w", err)
	}
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	server := playserver.New(s)
	web := &http.Server{Handler: server, ReadHeaderTimeout: 10 * time.Second}
	served := make(chan error, 1)
	go func() { served <- web.Serve(l) }()
	warnBeyondLoopback(cmd.ErrOrStderr(), l.Addr().(*net.TCPAddr))
	address := pageAddress(l.Addr().(*net.TCPAddr))
	fmt.Fprintf(cmd.OutOrStdout(), "The cluster is at %s\nIts clock runs while the page is open. Press Ctrl-C to stop.\n", address)
	if open {
		openBrowser(address)
	}
	server.Run(ctx.Done())
	err = web.Close()
	if e := <-served; !errors.Is(e, http.ErrServerClosed) {
		err = errors.Join(err, e)
	}
	if save != "" {
		p := s.Plan()
		if err := atomicfile.Save(save, []byte(p.String())); err != nil {
			return fmt.Errorf("--save: %w", err)
		}
		cli.NewScreen(cmd.OutOrStdout()).Command(0, "replay", cli.Command("simrun replay "+planArg(save)))
	}
	return err
}

// mayWrite reports before a run that the file of a flag cannot be written after it. example is a name for the file.
func mayWrite(flag, path, example string) error {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return usagef("%s %s is a folder: name a file, as in %s %s", flag, path, flag, filepath.Join(path, example))
	}
	if _, err := os.Stat(filepath.Dir(path)); err != nil {
		return usagef("%s %s: the folder %s does not exist", flag, path, filepath.Dir(path))
	}
	return nil
}

// warnBeyondLoopback prints a warning if other machines can reach the page.
func warnBeyondLoopback(w io.Writer, a *net.TCPAddr) {
	if !a.IP.IsLoopback() {
		fmt.Fprintf(w, "simrun: warning: the page has no login, and %s is not a loopback address: everybody who reaches it can "+
			"watch and control the session. --listen 127.0.0.1:%d is only for this computer\n", a, a.Port)
	}
}

// pageAddress returns the address that a browser on this computer can open.
func pageAddress(a *net.TCPAddr) string {
	host := a.IP.String()
	if a.IP.IsUnspecified() {
		host = "127.0.0.1"
	}
	return "http://" + net.JoinHostPort(host, fmt.Sprint(a.Port)) + "/"
}
