package replica

import "trial/internal/mutant"

// mutantREP01 is the state of the manual's example bug (Kafka before KIP-101): a new follower truncates its log to its high
// watermark. That lags, so the truncation removes committed records. The other mutants are in tests/detection/mutants.
type mutantREP01 struct {
	enabled bool
	due     bool // truncate once no operation of the log is in progress
}

// SetMutant enables the bug if id is REP-01 and the build has the tag mutants.
func (p *Partition) SetMutant(id string) { p.mutant.enabled = mutant.Enabled && id == mutant.REP01 }

func (p *Partition) bugREP01() {
	p.mutant.due = p.mutant.enabled
	if p.ops == 0 {
		p.bugREP01Truncate()
	}
}

func (p *Partition) bugREP01Truncate() bool {
	if !p.mutant.due || p.role != RoleFollower {
		return false
	}
	p.mutant.due = false
	p.truncate(p.hw)
	return true
}
