package explain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/view"
	"trial/sim/report/recording"
)

// writer returns the client that wrote the batch at the offset of the violation, or the client that saw it.
func (t *teller) writer() int32 {
	if t.v.Offset >= 0 {
		a, at, _ := t.upto.Of(t.part.name).Last(func(a view.Appended) bool { return a.AsLeader && a.Base <= t.v.Offset && t.v.Offset <= a.Last })
		if at >= 0 && a.Producer.ID >= 0 {
			return t.r.Producer(a.Producer.ID, a.Producer.Epoch)
		}
	}
	if x := t.index.Record(t.v.Record); x != nil {
		return x.Client
	}
	return t.v.Client
}

// skipped adds the last fetches of a consumer that missed records.
func skipped(t *teller) {
	answered := func(q recording.Request) bool {
		return q.From == t.v.Client && q.Partition == t.part.name && q.Result != "" && q.Answered <= t.at
	}
	for _, q := range t.lastRequests(2, since(t.at), answered, kmsg.Fetch) {
		t.tell(12, q.At, q.From, "%s fetched %s %s. n%d answered: %s", t.client(q.From), t.part.name, cmp.Or(q.Fields, "again, in a fetch session"), q.To, q.Result)
	}
}

// unanswered explains a send that never ended.
func unanswered(t *teller) {
	i := slices.IndexFunc(t.index.Records, func(x *recording.Record) bool { return x.Client == t.v.Client && x.Outcome == 0 })
	if i < 0 {
		return
	}
	first := t.index.Records[i]
	t.part = partOf(first.Partition.Name)
	t.v.Partition, t.v.Record = t.part.name, first.ID
	t.did = fmt.Sprintf("%s sent %s to %s at %s, and still had neither success nor an error.", t.client(t.v.Client), first.ID.Name(), t.part.name, instant(first.Sent))
	failed := func(q recording.Request) bool {
		return q.From == t.v.Client && q.Partition == t.part.name && q.Code != 0
	}
	for _, q := range t.lastRequests(2, first.Sent, failed, kmsg.Produce) {
		t.tell(9, q.At, q.From, "%s's request to n%d got the error %s", t.client(q.From), q.To, q.Result)
	}
}

// sameEpoch explains a broker that registered again with the epoch of its previous process.
func sameEpoch(t *teller) {
	f := t.trigger.Fact.(view.BrokerRegistered)
	t.fault(9, f.ID, 0, t.at, "")
	t.should = fmt.Sprintf("The controller should have given the new process of n%d a new broker epoch.", f.ID)
	t.promise = "Every registration of a broker gets a new broker epoch."
}

// acknowledged explains an answer to acks=all that came too early.
func acknowledged(t *teller) {
	f := t.trigger.Fact.(view.ProduceAcked)
	who := cmp.Or(t.r.Name(t.writer()), "a producer")
	list := t.isrChanges()
	if len(list) == 0 {
		return
	}
	if now := list[len(list)-1]; now.Leader != t.v.Node {
		t.did = fmt.Sprintf("n%d acknowledged %s's batch in %s at offset %d with acks=all, although it was no longer the leader.", t.v.Node, who, t.part.name, f.Batch.Base)
		t.should = "It should have answered with NOT_LEADER_OR_FOLLOWER."
		t.promise = "Only the leader of a partition acknowledges its records."
	}
}

// neverJoined explains a member that got its member id and did not join with it.
func neverJoined(t *teller) {
	for _, m := range t.trigger.Fact.(view.GroupFormed).Members {
		if _, at, _ := t.past.Last(func(f view.GroupJoinReceived) bool { return f.ID == m.ID }); at < 0 {
			t.joins(9, t.r.Member(m.ID))
		}
	}
}

// failing adds the last requests of clients that brokers refused, one for each kind of request and error.
// Without a client in the violation, those of its partition or group count.
func failing(t *teller) {
	for _, q := range t.lastRequests(1, since(t.at), func(q recording.Request) bool { return q.Code != 0 }, kmsg.WriteTxnMarkers) {
		t.tell(13, q.At, q.From, "%s sent a transaction marker for %s to n%d (%s), which answered: %s", t.node(q.From), q.Partition, q.To, q.Fields, q.Result)
	}
	seen := map[string]bool{}
	list := t.r.Requests(since(t.at), t.at)
	for i := len(list) - 1; i >= 0 && len(seen) < 3; i-- {
		q := &list[i]
		kind := q.API + q.Result
		if q.Code == 0 || !t.isClient(q.From) || seen[kind] || t.v.Client != 0 && q.From != t.v.Client ||
			t.v.Client == 0 && q.Partition != t.v.Partition && (t.v.Group == "" || q.Group != t.v.Group) {
			continue
		}
		seen[kind] = true
		t.tell(12, q.At, q.From, "%s sent %s to n%d (%s), which answered: %s", t.client(q.From), q.API, q.To, q.Fields, q.Result)
	}
}
