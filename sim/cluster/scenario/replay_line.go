package scenario

import (
	"fmt"
	"strings"

	"trial/internal/text/escape"
	"trial/sim/cluster/plan"
)

// ShellWord quotes an argument for a shell if necessary.
func ShellWord(s string) string { return escape.ShellWord(s) }

// ReplayLine returns the command that repeats a run from its seed. It contains all options that
// differ from the defaults, because the plan depends on them.
func ReplayLine(verb string, seed uint64, o Options) string {
	var b strings.Builder
	fmt.Fprintf(&b, "simrun %s %#x", verb, seed)
	if o.Scenario != "" { // also a default, because run and replay have different ones
		b.WriteString(" --scenario " + o.Scenario)
	}
	if o.Mode != "" && o.Mode != plan.Budget {
		b.WriteString(" --mode " + string(o.Mode))
	}
	usual := plan.DefaultFor
	if o.Engine != nil {
		usual = Rounds(RoundsOf(o.Engine))
		b.WriteString(" --engine " + ShellWord(o.Engine.Name))
	}
	if o.For != 0 && o.For != usual {
		b.WriteString(" --for " + o.For.String())
	}
	if o.Brokers != 0 {
		fmt.Fprintf(&b, " --brokers %d", o.Brokers)
	}
	if o.Acks != "" {
		b.WriteString(" --acks " + o.Acks)
	}
	for _, s := range o.Set {
		b.WriteString(" --set " + ShellWord(s.Key+"="+s.Value))
	}
	if o.Mutant != "" {
		b.WriteString(" --mutant " + o.Mutant)
	}
	return b.String()
}
