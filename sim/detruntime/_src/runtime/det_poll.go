package runtime

import _ "unsafe" // for go:linkname

// detPolls counts how often a goroutine has read the clock, a channel or a context at one instant.
type detPolls struct {
	at     int64 // virtual time
	n      int32
	exempt bool // see detExempt
}

// A goroutine sleeps after detFreePolls polls at one instant, and then after every detNapPolls. The first naps of a
// bubble give a poll a microsecond, which is near its real cost. Later naps are longer, so that a loop that polls for
// minutes of virtual time takes seconds.
const (
	detFreePolls  = 10_000
	detNapPolls   = 500
	detFirstNap   = 500_000 // nanoseconds
	detNapGrowth  = 500     // for each nap before
	detLongestNap = 20_000_000
)

// detPoll lets virtual time pass in a loop that never waits, as real time would. exitsyscall reaches it through
// Gosched, but only with a processor, so write barriers are allowed.
//
//go:yeswritebarrierrec
//go:linkname detPoll
func detPoll() {
	gp := getg()
	d := detOf(gp)
	if d == nil || d.holder.ptr() != gp {
		return
	}
	p := &gp.det.polls
	if now := gp.bubble.now; p.at != now {
		p.at, p.n = now, 0
	}
	limit := int32(detFreePolls)
	if gp.det.locks.n > 0 { // a kill during the nap would leave the lock, so prefer a poll without one
		limit += detNapPolls
	}
	if p.n < limit {
		p.n++
		return
	}
	if p.exempt || gp.det.outside || gp.m.locks > 0 || gp.bubble.done {
		return
	}
	d.naps++
	timeSleep(min(detFirstNap+d.naps*detNapGrowth, detLongestNap))
	p.at, p.n = gp.bubble.now, detFreePolls-detNapPolls
}

// detExempt sets whether the calling goroutine may poll without a nap.
//
//go:linkname detExempt
func detExempt(on bool) { getg().det.polls.exempt = on }

// detQueued reports whether a runnable goroutine only waits for the token.
func detQueued(gp *g) bool {
	d := detOf(gp)
	return d != nil && d.holder.ptr() != gp
}
