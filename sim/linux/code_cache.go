package linux

import (
	"encoding/hex"
	"strconv"

	"trial/sim/linux/supervisor"
)

// An agent can keep the results of its work for later starts of the service. They last only as long as the run, because a run must
// not depend on the runs before it. A branch has those of its beginning.

// keptFile begins the path at which a thread reads what it has recalled.
const keptFile = filesAt + "/kept"

// draft names a value of which a thread has sent a part.
type draft struct {
	thread int
	key    string
}

// keep gets a part of a value, in hexadecimal. An empty part ends the value, so a killed process leaves no half of one.
func (m *Machine) keep(c supervisor.AgentCall, key, part string) {
	if m.code.drafts == nil {
		m.code.drafts = map[draft][]byte{}
	}
	if m.Service.code.kept == nil {
		m.Service.code.kept = map[string][]byte{}
	}
	thread, _ := c.Thread()
	d := draft{thread, key}
	if part != "" {
		m.code.drafts[d], _ = hex.AppendDecode(m.code.drafts[d], []byte(part))
		return
	}
	m.Service.code.kept[key] = m.code.drafts[d]
	delete(m.code.drafts, d)
}

// recall returns the path at which the thread can read a value, or "no". The path is valid until its next recall.
func (m *Machine) recall(c supervisor.AgentCall, key string) string {
	value := m.Service.code.kept[key]
	if len(value) == 0 {
		return "no"
	}
	thread, _ := c.Thread()
	name := keptFile + strconv.Itoa(thread)
	c.Serve(name, nil)
	c.Serve(name, value)
	return name
}
