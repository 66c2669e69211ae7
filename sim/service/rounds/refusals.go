package rounds

import (
	"time"

	"trial/sim/service"
)

// Expect says that the fault is a refusal, which happens only if it meets a request. why is its reason otherwise.
func (in *Injection) Expect(met func() bool, why string) { in.met, in.whyUnmet = met, why }

// Happened reports whether the fault has had any effect.
func (in *Injection) Happened() bool { return len(in.Hits) > 0 && (in.met == nil || in.met()) }

func (in *Injection) waitsForRequest() bool { return service.AwaitsRequest(in.Fault) }

// afterRefusal is how long a round goes on after such a request. It includes an automatic commit.
const afterRefusal = 6 * time.Second

// awaitRequest keeps the round going until a refusal has met its request, or up to a time. The refusal begins again if others
// have met their requests until lately.
func (j *Injector) awaitRequest(in *Injection, end time.Duration) {
	now := time.Duration(j.Stage.Now())
	in.expecting = in.met != nil && !in.met() && now < end
	switch {
	case in.expecting:
		j.Host.At(now+time.Second, func() { j.awaitRequest(in, end) })
	case in.met == nil: // the endpoint also refuses the retries of its call
		j.Until = max(j.Until, end)
	case !in.met() && j.refused > end-time.Duration(in.For)/2: // each error before it may have ended the replica
		j.strike(in)
	default:
		if in.met() {
			j.refused = now
		}
		j.Until = max(j.Until, min(now+afterRefusal, end))
	}
}
