package linux

import "trial/sim/linux/supervisor"

// Trial follows the lines that are new in a round: each time that one runs is a step, with the variables of its function. A report
// can so compare the lines of one record with those of the others. The usual lines cost nothing after the first round.

// FollowedLine is a line that has run since the first call of World.FollowNewLines.
type FollowedLine struct {
	Steps   []*CodeStep
	Cut     bool // it has also run without a step
	AtStart bool // it has also run before the first round

	round int
}

// CodeStep is an execution of a line. It has no Kind, and its variables may be unknown.
type CodeStep struct {
	CodeEvent
	Of *FollowedLine
}

// followedCode is the state of a world for its steps.
type followedCode struct {
	round, most int
	lines       map[lineKey]*FollowedLine
	atStart     map[lineKey]bool // these have run before the first round
	steps       []*CodeStep
}

type lineKey struct {
	service  *Service
	previous bool
	path     string
	line     int
	nth      int // of the sites of the line
}

// keptSteps limits the steps of a run. Beyond it a line has only its first one.
const keptSteps = 5000

func (m *Machine) keyOf(part *codePart, index int) lineKey {
	key := lineKey{m.Service, m.previous, part.path, part.sites[index].Line, 0}
	for key.nth < index && part.sites[index-key.nth-1].Line == key.line {
		key.nth++
	}
	return key
}

// CodeSteps returns the steps of a run, in order.
func (w *World) CodeSteps() []*CodeStep { return w.followed.steps }

// FollowNewLines begins a round. A line that no earlier round has reached gets up to most steps in it.
func (w *World) FollowNewLines(most int) {
	f := &w.followed
	f.round, f.most = f.round+1, most
	if f.round > 1 {
		return
	}
	f.lines, f.atStart = map[lineKey]*FollowedLine{}, map[lineKey]bool{}
	for _, s := range w.services {
		for _, m := range s.machines {
			m.followReached()
		}
	}
}

// followReached makes the lines of the start report again. The others do that because they are new.
func (m *Machine) followReached() {
	for _, part := range m.code.parts {
		for i, s := range part.sites {
			if s.reached {
				m.w.followed.atStart[m.keyOf(part, i)] = true
				m.changeFlag(part, i, flagFollowed, 0)
			}
		}
	}
}

// follow adds the step of a hit, if it is one. It reports whether the agent should send the variables.
func (m *Machine) follow(part *codePart, index int, flag byte, d details, c supervisor.AgentCall) bool {
	f, key := &m.w.followed, m.keyOf(part, index)
	if f.round == 0 {
		return false
	}
	line := f.lines[key]
	if line == nil {
		line = &FollowedLine{round: f.round, AtStart: f.atStart[key]}
		f.lines[key] = line
	} else if line.round < f.round || len(line.Steps) >= f.most || len(f.steps) >= keptSteps {
		line.Cut = true
		if flag&flagFollowed != 0 {
			c.ChangeFlag(part.table, index, 0, flagFollowed)
		}
		return false
	}
	if flag&flagFollowed == 0 {
		c.ChangeFlag(part.table, index, flagFollowed, 0)
	}
	step := &CodeStep{m.newEvent(0, d, c), line}
	step.Place = part.place(index)
	line.Steps, f.steps = append(line.Steps, step), append(f.steps, step)
	restarts := flag&flagNew != 0 && line.AtStart
	return flag&flagDetails == 0 && !restarts
}

// completeStep gives the latest step of a thread its variables.
func (m *Machine) completeStep(part *codePart, index int, d details, c supervisor.AgentCall) {
	line := m.w.followed.lines[m.keyOf(part, index)]
	if line == nil {
		return
	}
	thread, _ := c.Thread()
	for i := len(line.Steps) - 1; i >= 0; i-- {
		if s := line.Steps[i]; s.Machine == m.name && s.Thread == thread {
			s.Values, s.Record = d.Values, d.Record
			return
		}
	}
}
