package explain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/client/workload"
	"trial/clock"
	"trial/sim/report/recording"
)

// A standstill shows in the last requests before its deadline. One of the last seconds may still get its response.
const (
	lastRequestsFor = 45 * clock.Second
	stillWaiting    = 2 * clock.Second
)

// standstill adds the request that has failed most often before a violation, and the one that has told its sender where to go.
func (e *Evidence) standstill() {
	e.Central = e.secondOwner()
	if e.Central != nil {
		e.Why = "Two members of the group have got the same partition."
		return
	}
	hasFailed := func(q *recording.Request) bool {
		return q.Code != 0 || q.Answered == 0 && q.At < e.v.At.Add(-stillWaiting)
	}
	works := e.mostlyWorking(hasFailed)
	failed := func(q *recording.Request) bool { return hasFailed(q) && !works(q) }
	type outcome struct {
		api  string
		code int16
	}
	counts, most := map[outcome]int{}, outcome{}
	for i := range e.all {
		if q := &e.all[i]; e.concerns(q) && failed(q) && q.At >= e.v.At.Add(-lastRequestsFor) {
			o := outcome{q.API, q.Code}
			counts[o]++
			if counts[o] >= counts[most] {
				most = o
			}
		}
	}
	same := func(q *recording.Request) bool { return e.concerns(q) && failed(q) && outcome{q.API, q.Code} == most }
	e.Central = e.show(same)
	if e.Central == nil { // the responses are useless without an error, or the client has given up long before
		e.Central = e.show(func(q *recording.Request) bool { return e.concerns(q) && q.Answered != 0 && e.needed(q) })
		e.show(func(q *recording.Request) bool { return e.concerns(q) && q.Code != 0 && !works(q) })
	} else {
		e.countRepeats(same)
	}
	if d := e.Central; d != nil && !isOf(d, kmsg.Metadata, kmsg.FindCoordinator) {
		e.show(func(q *recording.Request) bool {
			routes := d.Group == "" && d.Txn == "" && isOf(q, kmsg.Metadata) && q.Partition == d.Partition || d.Group+d.Txn != "" && isOf(q, kmsg.FindCoordinator)
			return routes && q.From == d.From && q.At < d.At && q.Answered != 0
		})
	}
}

// mostlyWorking returns a function that reports whether the last requests of a sender, for one API and partition, have more often
// succeeded than failed. A client recovers from such an error, as from the end of a fetch session, so it explains no standstill.
func (e *Evidence) mostlyWorking(failed func(*recording.Request) bool) func(*recording.Request) bool {
	type route struct {
		from           int32
		api, partition string
	}
	balance := map[route]int{}
	for i := range e.all {
		q := &e.all[i]
		switch key := (route{q.From, q.API, q.Partition}); {
		case q.At < e.v.At.Add(-lastRequestsFor) || q.At > e.v.At:
		case failed(q):
			balance[key]--
		case q.Answered != 0:
			balance[key]++
		}
	}
	return func(q *recording.Request) bool { return balance[route{q.From, q.API, q.Partition}] > 0 }
}

// secondOwner adds the assignments by which two members of the violation's group own one partition. It returns the later one, or nil.
func (e *Evidence) secondOwner() *recording.Request {
	var owners []*history.Event
	same := func(a, b *history.Event) bool { return a.Topic == b.Topic && a.Partition == b.Partition }
	for i := range e.r.History {
		switch x := &e.r.History[i]; {
		case x.At > e.v.At:
		case x.Kind == history.ClientStarted:
			owners = slices.DeleteFunc(owners, func(o *history.Event) bool { return o.Client == x.Client })
		case x.Kind == history.Assigned, x.Kind == history.Revoked, x.Kind == history.Lost:
			owners = slices.DeleteFunc(owners, func(o *history.Event) bool { return o.Client == x.Client && same(o, x) })
			if x.Kind == history.Assigned && fmt.Sprint("g", x.Group) == e.v.Group {
				owners = append(owners, x)
			}
		}
	}
	for i, second := range owners {
		if k := slices.IndexFunc(owners[:i], func(o *history.Event) bool { return same(o, second) }); k >= 0 {
			e.requestOf(owners[k])
			return e.requestOf(second)
		}
	}
	return nil
}

// concerns reports whether a request before the violation is from its client or its group, and is about no other partition.
func (e *Evidence) concerns(q *recording.Request) bool {
	v, c := e.v, e.r.Client(q.From)
	switch {
	case q.At > v.At, v.Partition != "" && q.Partition != "" && q.Partition != v.Partition && v.Group == "":
		return false
	case v.Client != 0:
		return q.From == v.Client
	case v.Rule == "V3":
		return isOf(q, kmsg.Metadata)
	case c == nil:
		return false
	case v.Group != "":
		return c.Role == workload.Worker && fmt.Sprint("g", c.Group) == v.Group
	}
	return c.Role == workload.Consumer || c.Role == workload.Sharer
}

// needed reports whether a successful request may be the one whose response is of no use.
func (e *Evidence) needed(q *recording.Request) bool {
	return !isOf(q, kmsg.Heartbeat) && (q.Partition == e.v.Partition || e.v.Partition == "" || isOf(q, kmsg.SyncGroup, kmsg.Metadata) && q.Partition == "")
}

// redirects are the errors that ask a client to get its leader, coordinator or membership again.
var redirects = []int16{
	kerr.NotLeaderForPartition.Code, kerr.NotCoordinator.Code, kerr.FencedLeaderEpoch.Code, kerr.UnknownLeaderEpoch.Code,
	kerr.RebalanceInProgress.Code, kerr.UnknownMemberID.Code, kerr.IllegalGeneration.Code, kerr.MemberIDRequired.Code,
}

// countRepeats notes how often the central request has failed since the last success of its sender.
func (e *Evidence) countRepeats(same func(*recording.Request) bool) {
	d, n := e.Central, 0
	for i := len(e.all) - 1; i >= 0; i-- {
		q := &e.all[i]
		about := q.Partition == d.Partition && q.Topic == d.Topic || d.Topic != "" && partOf(q.Partition).topic == d.Topic
		if q.At > d.At || q.From != d.From || q.API != d.API || !about {
			continue
		}
		if q.Answered != 0 && q.Code == 0 {
			break
		}
		if same(q) {
			n, e.since = n+1, q.At
		}
	}
	if n > 1 {
		// A broker that sends a client elsewhere may be right, and the one that has sent it here wrong.
		e.Wrong = !slices.Contains(redirects, d.Code)
		e.Why = fmt.Sprintf("%s has got %s %d times since %s.", d.API, cmp.Or(d.Result, "no response"), n, instant(e.since))
	}
}
