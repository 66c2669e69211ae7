package checker

import (
	"fmt"
	"regexp"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
)

// Command has what a load command has done.
type Command struct {
	Number     int // among the commands of the trial. Its words may have secrets and local paths
	Executions []Execution
	// Acked matches the lines with which it reports ids, and HasIDs says that the load has some.
	Acked  *regexp.Regexp
	HasIDs bool
	// FailedAlone says that it has failed in the run without faults that has studied it.
	FailedAlone bool
}

// Execution is a run of a load command that has ended.
type Execution struct {
	Machine string
	Ending  string // a sentence about its status and its writes
	Round   int    // in which it has ended
	// Worked says that its writes were accepted, Silent that it has sent nothing, and Failed that its status is not 0.
	Worked, Silent, Failed, Expired bool
}

// CommandWorks requires that a command is a load without faults.
func CommandWorks(r Run, c Command) ruling.Ruling {
	if len(c.Executions) == 0 {
		return ruling.Ruling{}
	}
	x := c.Executions[0]
	suspect := append([]string{x.Machine}, r.OnTrial...)
	switch worked := slices.ContainsFunc(c.Executions, func(x Execution) bool { return x.Worked }); {
	case x.Expired:
		return notWorking(ruling.CommandTimeout, suspect, "%s. It must end by itself, because Trial repeats it; timeout: in its load gives it more time", x.Ending)
	case !worked && x.Silent:
		return notWorking(ruling.CommandSilent, suspect, "%s, and has sent nothing. localhost reaches the brokers, and the ports of services: --port, port: or ports:", x.Ending)
	case !worked:
		return notWorking(ruling.CommandFailed, suspect, "%s, even without faults", x.Ending)
	case !c.HasIDs && slices.ContainsFunc(r.Spec.Promises, func(p *spec.Promise) bool { return spec.HasEffects(p.Kind) && p.From == spec.Requests }):
		return notWorking(ruling.CommandNoIDs, suspect[:1], "the load command has printed no line that matches %#q, so the guarantees have no ids to look for. "+
			"Print one for each write, as in: echo \"acked $id\". If the command writes to a topic, name that with --in or from:", c.Acked)
	}
	return ruling.Ruling{}
}

// CommandPasses judges the exit statuses of a command. Faults may fail a test, but one that fails without them vouches for nothing.
func CommandPasses(c Command) ruling.Ruling {
	red := []verdict.Shortfall{{Code: "load-command-fails", Subject: fmt.Sprint("load command ", c.Number), Text: "the load command fails even without faults"}}
	failed := xslices.Find(c.Executions, func(x *Execution) bool { return x.Failed })
	switch {
	case failed != nil && failed.Round == 0:
		return ruling.Ruling{Gaps: red, Notes: []verdict.Note{verdict.Notef("load-command-fails", "%s, even without faults; --keep-output saves its output", failed.Ending)}}
	case c.FailedAlone:
		return ruling.Ruling{Gaps: red}
	case failed != nil:
		return ruling.Ruling{Notes: []verdict.Note{verdict.Detailf("load-command-failed", "the load command failed under faults, which violates no guarantee")}}
	}
	return ruling.Ruling{}
}
