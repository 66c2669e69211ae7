package cli

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"
)

// ErrInterrupted ends a command that was interrupted by a signal and has printed its
// results so far.
var ErrInterrupted = errors.New("interrupted")

// echoTime is how long further signals count as the first one. timeout(1) and npm pass a
// signal on, so it often arrives twice.
const echoTime = time.Second

// Interruptible returns a context that ends at the first Ctrl-C, SIGTERM or SIGHUP, so that
// a command can clean up and print its results so far. A later Ctrl-C or SIGTERM ends the
// process at once.
func Interruptible(cmd *cobra.Command) (ctx context.Context, stop func()) {
	ctx, cancel := context.WithCancel(cmd.Context())
	asked, lost := make(chan os.Signal, 1), make(chan os.Signal, 1)
	signal.Notify(asked, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // as it is under nohup
		signal.Notify(lost, syscall.SIGHUP)
	}
	stopped, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		select {
		case <-asked:
		case <-lost:
		case <-stopped:
			return
		}
		defer OutliveOutput()() // the reader of a pipe may have got the signal, too
		cancel()
		select {
		case <-time.After(echoTime):
			signal.Stop(asked)
		case <-stopped:
		}
		<-stopped
	}()
	return ctx, sync.OnceFunc(func() {
		close(stopped)
		<-ended
		signal.Stop(asked)
		signal.Stop(lost)
		cancel()
	})
}

// OutliveOutput keeps a closed standard output or error from ending the process, until stop
// is called.
func OutliveOutput() (stop func()) {
	broken := make(chan os.Signal, 1)
	signal.Notify(broken, syscall.SIGPIPE)
	return func() { signal.Stop(broken) }
}

// UnlessInterrupted returns the result of a step that takes no context, such as a download.
// After the end of ctx it returns ErrInterrupted, and leaves the step to end with the process.
func UnlessInterrupted[T any](ctx context.Context, step func() (T, error)) (T, error) {
	var result, none T
	done := make(chan error, 1)
	go func() {
		var err error
		result, err = step()
		done <- err
	}()
	select {
	case err := <-done:
		return result, err
	case <-ctx.Done():
		return none, ErrInterrupted
	}
}
