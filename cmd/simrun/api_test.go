package main

import (
	"slices"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/bench"
	"trial/sim/cluster/scenario"
	"trial/tools/api"
)

// Commands and flags must not disappear, because users have them in scripts.
func TestWhatUsersTypeStays(t *testing.T) {
	var list []string
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		path := cmd.CommandPath()
		list = append(list, path)
		flags := func(f *pflag.Flag) {
			if f.Name == bench.FloorFlag { // only simrun itself uses it
				return
			}
			list = append(list, path+" --"+f.Name+" "+f.Value.Type())
			if f.Shorthand != "" {
				list = append(list, path+" -"+f.Shorthand+" "+f.Value.Type())
			}
		}
		cmd.LocalFlags().VisitAll(flags)
		for _, sub := range cmd.Commands() {
			walk(sub)
		}
	}
	root := newRoot()
	root.InitDefaultCompletionCmd()
	walk(root)
	for _, s := range scenario.Scenarios {
		list = append(list, "scenario "+s.Name)
	}
	slices.Sort(list)
	if err := (&api.List{Entries: list}).Check("../../api/simrun", "go test -run "+t.Name()+" ./cmd/simrun"); err != nil {
		t.Error(err)
	}
}
