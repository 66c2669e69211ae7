package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// mainCommands have a line of their own in the overview. One screen has no room for a line about each command.
var mainCommands = []string{"try", "check", "serve", "run", "hunt"}

// useOverview gives the root a help that fits one screen. Its commands keep their whole help.
func useOverview(root *cobra.Command) {
	whole := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		if cmd == root {
			printOverview(root.OutOrStdout(), root)
		} else {
			whole(cmd, args)
		}
	})
}

func printOverview(w io.Writer, root *cobra.Command) {
	fmt.Fprintf(w, "%s\n\nMain commands:\n", root.Long)
	names := map[string][]string{}
	for _, c := range root.Commands() {
		names[c.GroupID] = append(names[c.GroupID], c.Name())
		if slices.Contains(mainCommands, c.Name()) {
			fmt.Fprintf(w, "  %-7s %s\n", c.Name(), c.Short)
		}
	}
	fmt.Fprint(w, "\nAll commands, by task:\n")
	for _, g := range slices.Concat(root.Groups(), []*cobra.Group{{Title: "Other:"}}) {
		fmt.Fprintf(w, "  %-27s %s\n", g.Title, strings.Join(names[g.ID], ", "))
	}
	fmt.Fprint(w, `
Usage: simrun COMMAND [flags]. "simrun COMMAND --help" explains a command.
The default command is run. For Strimzi files, see its --cluster flag.
`)
}
