package simtest

import (
	"errors"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/bubble"
	"trial/sim/linux/exits"
	"trial/sim/service/goprogram"
	"trial/sim/service/rounds"
)

// noteExits counts the errors with which a service has ended. A panic of a function is not among them, because it fails the test.
func (c *Cluster) noteExits(s hosted, isFinished bool) {
	var list []exits.Exit
	for _, x := range xslices.Filter(s.Exits(), func(x bubble.Exit) bool { return x.Err != nil }) {
		e := exits.Exit{At: x.At, Service: s.Name(), Machine: x.Machine, Cause: exits.Cause{Error: "an error", Message: x.Err.Error()}}
		if status, ok := errors.AsType[*exits.StatusError](x.Err); ok {
			e.Cause, e.LastWords = status.Cause, status.LastWords
		}
		if e.Error != "" {
			list = append(list, e)
		}
	}
	if p, ok := s.(*bubble.Program); ok && isFinished { // otherwise the run only repeats a failure
		list = append(list, goprogram.CrashesInStops(p)...)
	}
	isJudged := len(list) > 0 && !c.Failed() // the simulation of a failed run may still go on
	j := rounds.ExitJudge{Stage: c.stage, Machines: s.Machines(), HasStore: isJudged && c.db.CallsOf(s.Machines()) > 0, AllowsCrashLoops: c.cfg.AllowCrashLoops}
	c.mu.Lock()
	defer c.mu.Unlock()
	if isJudged {
		j.Tap, j.Faults, j.Working = c.saw.Tap, c.faultLog, c.saw.FirstRecord()
		for i, e := range list {
			if list[i] = j.Judge(e); !c.cfg.Live { // simulated clients pass on errors that real ones retry
				list[i].Under = nil
			}
		}
	}
	c.seen.Exits = append(c.seen.Exits, list...)
}

// withCause describes the end of a service. It adds what an exit status does not tell, such as a panic and its line.
func withCause(err error) string {
	if e, ok := errors.AsType[*exits.StatusError](err); ok && e.Cause.Error != "" && e.Cause.Error != e.Status {
		return e.Status + ", after " + e.Cause.String()
	}
	return err.Error()
}

// watchRaces notes the reports of Go's race detector in the output of a program. A race of a function fails the test.
func (c *live) watchRaces(p *bubble.Program) {
	readers := map[string]*exits.RaceReader{}
	p.OnLine(func(machine, line string) {
		if readers[machine] == nil {
			readers[machine] = &exits.RaceReader{}
		}
		race := readers[machine].Read(line)
		if race == nil {
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		e := exits.Exit{At: time.Duration(c.stage.Now()), Service: p.Name(), Machine: machine, Race: true, Cause: *race}
		c.seen.Exits = append(c.seen.Exits, e)
	})
}
