package rounds

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/wiretap"
	"trial/sim/cluster/run"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/known"
)

// ExitJudge tells from the faults of a run that has ended whether a service had a reason to exit.
type ExitJudge struct {
	Stage  *run.Stage
	Tap    *wiretap.Tap
	Faults FaultLog
	// Machines are those of the service. HasStore says that it uses a database that is no node.
	Machines []string
	HasStore bool
	// Working is when the workload began. Until then a service may exit because its dependencies aren't up.
	Working time.Duration
	// AllowsCrashLoops says that the user accepts crashes without a fault.
	AllowsCrashLoops bool
}

// Judge returns an exit of the service with its fields Under, Unprovoked and Calm.
func (j ExitJudge) Judge(e exits.Exit) exits.Exit {
	p, s := j.Stage.Plan(), Survey(j.Tap, e.Service, j.Machines)
	v := Victim{Machine: e.Machine, Replicas: j.Machines, Brokers: p.BrokerNames(), HasStore: j.HasStore}
	v.HasPeers = j.HasStore || len(Calls(j.Stage, j.Machines, func(node string) string { return node })) > 0
	v.IsClient = func(node string) bool { return len(j.Tap.UseOf(node).Requests) > 0 }
	v.FailsOver = func(broker string) bool {
		_, why := failover(j.Stage, []service.Service{s}, broker)
		return len(v.Brokers) >= 3 && why.text == ""
	}
	for _, ms := range []int64{s.SessionMs, s.TransactionMs, s.PollMs} {
		if timeout := time.Duration(ms) * time.Millisecond; timeout > 0 {
			v.Shortest = min(cmp.Or(v.Shortest, timeout), timeout)
		}
	}
	v.Session = time.Duration(max(s.SessionMs, s.TransactionMs)) * time.Millisecond
	e.Under, e.Unprovoked = v.Survivable(j.Faults, e.At)
	isForced := j.gotFatalError(e)
	if len(s.Requests) == 0 || isForced {
		e.Under = nil
	}
	if e.At >= j.Working && !j.AllowsCrashLoops && (e.Unprovoked || !isForced) {
		e.Calm = v.Calm(j.Faults, e.At)
	}
	return e
}

// fatalErrors end a client, whichever fault has led to them. A rebalance can fence a producer, for example.
var fatalErrors = []*kerr.Error{kerr.ProducerFenced, kerr.InvalidProducerEpoch, kerr.InvalidProducerIDMapping, kerr.FencedInstanceID,
	kerr.UnreleasedInstanceID, kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed, kerr.TransactionalIDAuthorizationFailed,
	kerr.ClusterAuthorizationFailed, kerr.UnknownServerError}

func (j ExitJudge) gotFatalError(e exits.Exit) bool {
	from := e.At - exits.LongestShutdown
	isFatal := func(s wiretap.ErrorSeries) bool {
		return s.Machine == e.Machine && s.Within(from, e.At) && slices.ContainsFunc(fatalErrors, func(x *kerr.Error) bool { return x.Code == s.Code })
	}
	return slices.ContainsFunc(slices.Concat(j.Tap.Errors(), j.Tap.HeartbeatErrors()), isFatal) || known.ForcesExit(j.Tap, e.Machine, from, e.At)
}
