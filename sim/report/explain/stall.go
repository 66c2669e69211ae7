package explain

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/internal/kafka/wire"
	"trial/sim/report/recording"
)

// Stall tells what made no progress in a failed run, and how the brokers kept responding to its clients.
func Stall(r *recording.Recording) string {
	text, client, until := sentence(r.Result.Note), int32(0), clock.Instant(r.Result.Virtual)
	if len(r.Result.Violations) > 0 {
		t := newTeller(r, r.Result.Violations[0])
		text, client, until = t.reason(), t.v.Client, t.at
	}
	if len(r.Plan.Faults) > 0 { // they explain the earlier errors
		return text + usualError(r, client, clock.Instant(r.Plan.For), until)
	}
	text += usualError(r, client, clock.Instant(r.Plan.For/2), until) // errors are normal while the cluster starts
	for _, line := range slices.Backward(r.Log) {
		if line.Level == engine.Error && int32(line.Node) <= r.Plan.Brokers {
			return text + fmt.Sprintf(" The last error in the log of n%d: %s", line.Node, line.Text)
		}
	}
	return text
}

// usualError returns a sentence on the error that a client got most often, or "". Client 0 stands for those that write records.
// It reads the responses, because the history also has errors that a client makes up, such as NETWORK_EXCEPTION.
func usualError(r *recording.Recording, client int32, from, until clock.Instant) string {
	type refusal struct {
		api  string
		code int16
	}
	routine := []int16{0, kerr.RebalanceInProgress.Code, kerr.MemberIDRequired.Code, kerr.ConcurrentTransactions.Code}
	writers := []workload.Role{workload.Producer, workload.Transactor, workload.Worker, workload.Sharer}
	counts, most := map[refusal]int{}, refusal{}
	for _, q := range r.Requests(from, until) {
		c := r.Client(q.From)
		isMeant := q.From == client || client == 0 && c != nil && slices.Contains(writers, c.Role)
		if x := (refusal{q.API, q.Code}); isMeant && !slices.Contains(routine, q.Code) {
			if counts[x]++; counts[x] > counts[most] {
				most = x
			}
		}
	}
	if most.code == 0 {
		return ""
	}
	return fmt.Sprintf(" Brokers respond to %s with %s.", most.api, wire.ErrorName(most.code))
}

// exitedBrokers adds the brokers that are down because they ended with an error, and reports whether there are any.
func (t *teller) exitedBrokers() (found bool) {
	for _, x := range t.r.Exits {
		node := int32(x.Node)
		isRestart := func(e checks.FaultEvent) bool {
			return e.Kind == checks.Restart && e.Node == node && e.At >= x.At && e.At <= t.at
		}
		if x.Err != nil && node <= t.r.Plan.Brokers && x.At <= t.at && !slices.ContainsFunc(t.r.Changes, isRestart) {
			found = t.fault(12, node, x.At, x.At, "") || found
		}
	}
	return found
}
