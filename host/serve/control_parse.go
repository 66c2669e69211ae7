package serve

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/file/textfile"
)

// The actions that only a running cluster has. They end faults.
const (
	resume  faults.Action = "resume"
	restart faults.Action = "restart"
)

// realActions are the faults that are possible in a running cluster.
var realActions = []faults.Action{faults.Kill, faults.Stop, faults.Pause, faults.Cut, faults.Slow}

// maxSchedule is the maximum number of faults in a schedule.
const maxSchedule = 10_000

// parseSchedule reads a schedule and checks that all its faults are possible here.
func (c *Cluster) parseSchedule(text string) (list faults.Schedule, err error) {
	lines := strings.Split(strings.TrimRight(textfile.Text(text), " \t\n"), "\n")
	for i, line := range lines {
		line, _, _ = strings.Cut(line, "#")
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		f, err := c.parseFault(words)
		if err != nil && len(lines) > 1 {
			err = fmt.Errorf("line %d: %w", i+1, err)
		}
		if err != nil {
			return nil, err
		}
		if list = append(list, f); len(list) > maxSchedule {
			return nil, fmt.Errorf("a schedule has at most %d faults", maxSchedule)
		}
	}
	if len(list) == 0 {
		return nil, errors.New("the schedule has no fault; write one on each line, as in: 2.1s kill n2 for 3s")
	}
	return list, nil
}

// parseFault reads a fault and checks that it is possible here. It accepts shorter forms than package faults: without
// a time, a duration or a second side, and with plain ids.
func (c *Cluster) parseFault(words []string) (f faults.Fault, err error) {
	if words[0] == "after" || words[0] == "when" {
		return f, fmt.Errorf("%s: only simulated clusters have triggers; write the time at which the fault begins", strings.Join(words, " "))
	}
	if words[0][0] > '9' {
		words = append([]string{"0s"}, words...)
	}
	action := faults.Action(words[min(1, len(words)-1)])
	if action == "start" { // as in simrun play
		action = resume
	}
	ends := action == resume || action == restart
	switch {
	case ends && slices.Contains(words, "for"):
		return f, fmt.Errorf("%s has no duration; to start a broker later write, for example: stop n2 for 3s", action)
	case ends && len(words) < 3:
		return f, fmt.Errorf("%s needs a broker, as in: %s n2", action, action)
	case ends:
		words[1] = string(faults.Stop) // it has the same targets
	case slices.Contains(faults.Actions(), action) && !slices.Contains(realActions, action):
		return f, fmt.Errorf("%s is possible only in a simulated cluster; brokers of a running one have kill, stop, pause, cut and slow", action)
	case !slices.Contains(realActions, action) && len(words) > 1:
		return f, fmt.Errorf("unknown action %q%s", action, didYouMean(string(action), []string{"kill", "stop", "restart", "pause", "cut", "slow", "resume"}))
	}
	written := strings.Join(words, " ")
	sides := strings.ContainsAny(written, "|>")
	if f, err = faults.ParseFault(completeFault(words, (action == faults.Cut || action == faults.Slow) && !sides)); err != nil {
		return f, fmt.Errorf("%s: %w", action, errors.Unwrap(err)) // without the completed line, which the user has not written
	}
	if f.Action = action; action == faults.Slow && !sides {
		f.Right = nil
	}
	for _, side := range [][]faults.Target{f.Left, f.Right} {
		for i := range side {
			if _, err := strconv.Atoi(side[i].Node); err == nil {
				side[i].Node = "n" + side[i].Node
			}
		}
	}
	return f, c.checkFault(f)
}

// completeFault returns a line as package faults reads it.
func completeFault(words []string, addSide bool) string {
	if addSide {
		at := slices.IndexFunc(words, func(w string) bool { return w == "by" || w == "for" })
		if at < 0 {
			at = len(words)
		}
		words = slices.Insert(words, at, "|", faults.Rest)
	}
	if !slices.Contains(words, "for") {
		words = append(words, "for", clock.Duration(endless).String())
	}
	return strings.Join(words, " ")
}

// checkFault returns an error if a fault is not possible here.
func (c *Cluster) checkFault(f faults.Fault) error {
	toRest := slices.Equal(f.Right, []faults.Target{{Node: faults.Rest}})
	switch {
	case !slices.Contains(realActions, f.Action) && f.Action != resume && f.Action != restart,
		len(f.Steps) > 0, f.File != (faults.FileFault{}), f.Timer != (faults.TimerFault{}):
		return fmt.Errorf("%s: only simulated clusters have triggers; write the time at which the fault begins", faultText(f))
	case f.OneWay:
		return fmt.Errorf("%s: connections of a real host need both directions; write | instead of >", faultText(f))
	case time.Duration(f.At) > endless || time.Duration(f.By) > endless:
		return fmt.Errorf("%s: a time is out of range", faultText(f))
	case f.Action == faults.Slow && f.Right != nil && !toRest && !slices.Equal(f.Right, []faults.Target{{Node: faults.Everyone}}):
		return errors.New("slow delays the responses of a broker: all of them (slow n2 by 20ms), those to other brokers (slow n2 | rest by 20ms) " +
			"or those to clients (slow n2 | clients by 20ms)")
	case f.Action == faults.Cut && !c.separate() && len(c.IDs()) < 2:
		return errors.New("cut separates brokers from each other, and this cluster has only one; pause makes it unreachable for clients")
	case f.Action == faults.Cut && c.separate() && (!toRest || len(f.Left) > 1):
		return errors.New("a broker in its own process can only be cut off from all others, as in: cut n2")
	}
	named := f.Left
	if f.Action == faults.Cut {
		named = slices.Concat(f.Left, f.Right)
	}
	for i, t := range named {
		if slices.Contains(named[:i], t) {
			return fmt.Errorf("%s is named twice", t)
		}
		if err := c.checkTarget(t); err != nil {
			return err
		}
	}
	return nil
}

// faultText returns a fault in the form that Inject reads, without its time.
func faultText(f faults.Fault) string {
	if time.Duration(f.For) >= endless {
		f.For = 0
	}
	return f.String()
}
