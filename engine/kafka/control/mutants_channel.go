package control

import (
	"trial/internal/mutant"
)

// bugSyn32 is the mutant SYN-32: the channel keeps its connection after an election, and waits for NOT_CONTROLLER.
func (ch *Channel) bugSyn32() bool {
	if !mutant.Enabled || ch.n.cfg.Mutant != mutant.Syn32 || ch.conn == nil {
		return false
	}
	return mutant.Infects(ch.n.h, true)
}

// bugSyn32Move leaves the old controller when that has refused a request.
func (ch *Channel) bugSyn32Move(err error) {
	if mutant.Enabled && ch.n.cfg.Mutant == mutant.Syn32 && err == nil {
		ch.connectToNewLeader()
	}
}
