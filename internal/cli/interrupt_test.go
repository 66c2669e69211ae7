//go:build unix

package cli

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"syscall"
	"testing"

	"github.com/spf13/cobra"
)

// The signals go to the whole process, so this test must not run beside others.
func TestEachSignalInterruptsACommand(t *testing.T) {
	for _, s := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP} {
		if s == syscall.SIGHUP && signal.Ignored(s) { // under nohup
			continue
		}
		cmd := &cobra.Command{}
		cmd.SetContext(context.Background())
		ctx, stop := Interruptible(cmd)
		err := syscall.Kill(os.Getpid(), s)
		if err != nil {
			t.Fatal(err)
		}
		_, err = UnlessInterrupted(ctx, func() (int, error) {
			<-t.Context().Done()
			return 0, nil
		})
		stop()
		if !errors.Is(err, ErrInterrupted) {
			t.Errorf("%v: %v", s, err)
		}
	}
}
