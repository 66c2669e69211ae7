package wiretap

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Silence has the requests of one API that a machine has sent to a broker, while it got no response at all from there.
type Silence struct {
	Broker      string // its address
	API         kmsg.Key
	Requests    int
	First, Last time.Duration
	Ended       time.Duration // by a response; 0 if it lasts
}

// longSilence is the least duration of a Silence that is kept after its end.
const longSilence = time.Minute

// noteLookup adds to Silences. Only these requests count, because a client could send them to any other broker.
func (u *Use) noteLookup(broker string, api kmsg.Key, at time.Duration) {
	if api != kmsg.Metadata && api != kmsg.FindCoordinator {
		return
	}
	i := slices.IndexFunc(u.Silences, func(s Silence) bool { return s.Broker == broker && s.API == api && s.Ended == 0 })
	if i < 0 {
		i, u.Silences = len(u.Silences), append(u.Silences, Silence{Broker: broker, API: api, First: at})
	}
	u.Silences[i].Requests++
	u.Silences[i].Last = at
}

func (u *Use) endSilences(broker string, at time.Duration) {
	for i, s := range u.Silences {
		if s.Broker == broker && s.Ended == 0 {
			u.Silences[i].Ended = at
		}
	}
	u.Silences = slices.DeleteFunc(u.Silences, func(s Silence) bool { return s.Ended > 0 && s.Ended < s.First+longSilence })
}
