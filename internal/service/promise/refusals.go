package promise

import (
	"fmt"
	"time"

	"trial/sim/cluster/run"
)

// HasRefused reports whether this is a fault for the Kafka requests of some clients, and has met one.
func (e Fault) HasRefused(stage *run.Stage) bool {
	for _, x := range run.RefusalsOf(stage) {
		if len(x.Requests) > 0 && x.Fault.At == e.At && TextOf(x.Fault) == e.Text {
			return true
		}
	}
	return false
}

// onePoll is how long before a record an error may arrive that the application gets together with it.
const onePoll = 200 * time.Millisecond

// refusals tells, for each such fault, the first request of the machine that was refused during its work on the record.
func (s *recordStory) refusals(w work) {
	if s.w.stage == nil {
		return
	}
	for _, x := range run.RefusalsOf(s.w.stage) {
		for _, q := range x.Requests {
			at := time.Duration(q.At)
			if x.Client != w.machine || at < w.from-onePoll || at > w.to {
				continue
			}
			text := fmt.Sprintf("broker %s answered %s's %s request with %s", q.Broker, x.Client, x.API, q.Error)
			if x.Fault.Topic != "" {
				text += ", only for " + x.Fault.Topic
			}
			if x.AfterItsEffect(q.Error) {
				text += ", although it had applied the request"
			}
			s.tell(at, Data{Kind: EvInjected, Machine: x.Client, Peer: q.Broker, API: fmt.Sprint(x.API), Error: fmt.Sprint(q.Error), Topic: x.Fault.Topic, Executed: x.AfterItsEffect(q.Error)}, "%s", text)
			break
		}
	}
}
