package cli

import (
	"context"
	"io"

	"github.com/spf13/cobra"
)

// AddAttached gives a command the flag with which the end of its standard input ends its context. A parent holds the other
// end of that pipe. Every system closes it when the parent dies, also by SIGKILL, and Windows has no signal for a clean stop.
func AddAttached(cmd *cobra.Command) {
	attached := cmd.Flags().Bool("attached", false, "stop cleanly when standard input is closed, as it is when the parent process ends")
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if !*attached {
			return run(cmd, args)
		}
		defer OutliveOutput()() // a dead parent reads nothing, and temporary files must still be removed
		ctx, cancel := context.WithCancel(cmd.Context())
		defer cancel()
		in := cmd.InOrStdin()
		go func() {
			_, _ = io.Copy(io.Discard, in) // an error is an end, too
			cancel()
		}()
		cmd.SetContext(ctx)
		return run(cmd, args)
	}
}
