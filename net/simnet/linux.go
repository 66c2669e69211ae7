package simnet

import "trial/clock"

// Linux gives up a dial and unacknowledged data after these times, with its defaults of tcp_syn_retries and tcp_retries2.
const (
	LinuxDialTimeout = 127 * clock.Second
	LinuxUserTimeout = 924600 * clock.Millisecond
)

// leftOnLinux returns for how much longer a silent connection lasts because of Net.OnLinux. One that its program has closed gains
// nothing, because Linux gives up such orphans early.
func (p *pipe) leftOnLinux() clock.Duration {
	n := p.net()
	if n.OnLinux == nil || !n.OnLinux(p.from.m.id) && !n.OnLinux(p.to.m.id) {
		return 0
	}
	switch silent := n.tl.Now().Sub(p.silentSince); p.from.state {
	case stateDialing:
		return LinuxDialTimeout - silent
	case stateOpen:
		return LinuxUserTimeout - silent
	}
	return 0
}
