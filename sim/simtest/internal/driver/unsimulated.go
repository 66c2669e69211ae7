package driver

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"trial/sim/simtest/internal/testrun"
)

const (
	realProcessText = "Code with such state needs real processes: use try.Test, or c.Program in place of c.Service"
	limitPanicText  = "a limit of Live caused this panic: its sockets don't have the types of package net, and goroutines from before the run " +
		"can't use the run's channels or timers. Run the program with simrun try or try.Test instead"
	noDiallerText = "no service reached a broker. Without the deterministic runtime, clients must connect with m.DialContext (docs/reference/go.md)"
)

// nameUnsimulated replaces a failure by its cause, if that is outside the simulation. t may be nil if the runs are processes.
func (r *Runner) nameUnsimulated(t testing.TB, a testrun.Attempt, o *testrun.Outcome) {
	switch {
	case !r.Config.Live || o.Key() == testrun.Unsimulated || o.IsWanted(r.Config):
	case o.Key() == testrun.ClientLock || o.Key() == "":
	case strings.HasPrefix(o.Key(), "panic ") && limitPanic.MatchString(o.Fails[0].Text):
		o.Fails = noVerdict(limitPanicText + "\n  " + o.Fails[0].Text)
	case o.Blocked.State != "":
		r.blameObstacle(o)
	case o.Broken == "":
		r.blameVariables(a, o)
	case o.Shared != "":
		o.Fails = noVerdict(o.Shared + ". " + realProcessText)
	case len(o.Outside) > 0:
		a.Plan.Faults, a.Round = nil, nil
		calm := r.once(t, a)
		if calm.Key() != "" { // otherwise the data of other runs does no harm
			o.Fails = noVerdict(o.RealServers())
		}
	case o.Silent && !r.procs.Deterministic():
		o.Fails = []testrun.Failure{{Key: testrun.Unsimulated, At: testrun.UnknownTime, Text: o.Broken + " was not checked: " + noDiallerText}}
	default:
		r.blameVariables(a, o)
	}
}

// limitPanic matches the panics that only happen in Live; a crashed process leaves nothing but their text. An assertion that a real
// socket fails too, such as one to *tls.Conn, is the user's bug.
var limitPanic = regexp.MustCompile(strings.Join([]string{
	`is \*bubble\.\w*[lL]istener, not \*net\.TCPListener`,
	`is \*?bubble\.\w*(Conn|Stream), not \*net\.TCPConn`,
	`is bubble\.addr, not \*net\.TCPAddr`,
	`bubble\.\w+ is not .*: missing method (AcceptTCP|Close(Read|Write)|File|ReadFrom|WriteTo|SyscallConn)\b`,
	`bubble\.\w+ is not .*: missing method Set(Deadline|KeepAlive|Linger|NoDelay|ReadBuffer|WriteBuffer)`,
	`fatal error: .*(from outside bubble|inside and outside synctest bubble)`,
}, "|"))

// blameObstacle replaces the failure of a run whose virtual time has stopped, if the service may be correct.
func (r *Runner) blameObstacle(o *testrun.Outcome) {
	at, _ := r.Shorten(o.Blocked.Frames)
	switch {
	case r.procs.Unbuilt != nil:
		o.Fails = noVerdict(fmt.Sprintf("virtual time has stopped at %s with the standard Go runtime, and the deterministic one cannot be built: %v", at, r.procs.Unbuilt))
	case o.Blocked.WaitsForGroup() && o.Starts > 0:
		o.Fails = noVerdict("it waits for " + testrun.OuterGroupText + " (" + at + "). Virtual time stops then. " + realProcessText)
	case o.Blocked.WaitsForChannel() && o.Starts > 0:
		o.Fails = noVerdict("it waits for a channel that was created before the run, such as a package variable (" + at + "). Virtual time stops then. " + realProcessText)
	}
}

func noVerdict(why string) []testrun.Failure {
	return []testrun.Failure{{Key: testrun.Unsimulated, At: testrun.UnknownTime, Text: "NO VERDICT about the service, because " + why}}
}
