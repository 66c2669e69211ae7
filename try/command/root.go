package command

import (
	"github.com/spf13/cobra"

	"trial/internal/cli"
)

// Root returns a simrun that has only the commands of this package.
func Root() *cobra.Command {
	root := &cobra.Command{Use: "simrun", SilenceErrors: true, SilenceUsage: true}
	root.SetFlagErrorFunc(cli.FlagError)
	why := &cobra.Command{Use: "why"}
	why.AddCommand(WhyTry())
	root.AddCommand(Try(), why)
	return root
}
