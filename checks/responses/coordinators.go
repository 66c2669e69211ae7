package responses

import (
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/internal/data/xslices"
)

var (
	classicStates  = []string{"Empty", "PreparingRebalance", "CompletingRebalance", "Stable", "Dead"}
	consumerStates = []string{"Empty", "Assigning", "Reconciling", "Stable", "Dead"}
)

// checkCoordinator compares descriptions of groups and transactions with what their coordinators have told other clients (R2).
func (x *exchange) checkCoordinator() {
	switch resp := x.resp.(type) {
	case *kmsg.DescribeGroupsResponse:
		for i := range resp.Groups {
			x.checkClassicGroup(&resp.Groups[i])
		}
	case *kmsg.ConsumerGroupDescribeResponse:
		for i := range resp.Groups {
			x.checkConsumerGroup(&resp.Groups[i])
		}
	case *kmsg.DeleteGroupsResponse:
		for _, d := range resp.Groups {
			x.require(x.r2, d.ErrorCode != 0 || x.presentMembers(x.group(d.Group)) == nil, "success for %q, which has members", d.Group)
		}
	case *kmsg.ListGroupsResponse:
		x.checkGroupList(resp)
	case *kmsg.DescribeTransactionsResponse:
		for i := range resp.TransactionStates {
			x.checkTxn(&resp.TransactionStates[i])
		}
	case *kmsg.ListTransactionsResponse:
		x.checkTxnList(resp)
	}
}

func (x *exchange) checkGroupState(id, state string, states []string, members int) {
	x.require(x.r2, slices.Contains(states, state), "the state %q for %q, which is none of %s", state, id, strings.Join(states, ", "))
	x.require(x.r2, state != "Empty" || members == 0, "the state Empty and %d members for %q", members, id)
	x.require(x.r2, state != "Stable" || members > 0, "the state Stable and no member for %q", id)
	x.require(x.r2, int64(members) <= x.group(id).joins, "%d members for %q, more than have joined", members, id)
}

func (x *exchange) checkClassicGroup(d *kmsg.DescribeGroupsResponseGroup) {
	if d.ErrorCode != 0 {
		return
	}
	g := x.group(d.Group)
	if x.checkGroupState(d.Group, d.State, classicStates, len(d.Members)); g.types != classic {
		return
	}
	for _, m := range x.presentMembers(g) {
		got := xslices.Find(d.Members, func(o *kmsg.DescribeGroupsResponseGroupMember) bool { return o.MemberID == m.id })
		if x.require(x.r2, got != nil, "group %q without its member %q", d.Group, m.id); got == nil {
			continue
		}
		x.require(x.r2, len(g.common) == 0 || d.ProtocolType == g.protocolType, "the protocol type %q for %q, not %q", d.ProtocolType, d.Group, g.protocolType)
		x.require(x.r2, x.version < 4 || m.instance == "" || text(got.InstanceID) == m.instance, "%v without its instance id %q", checks.Member(m.id), m.instance)
		x.require(x.r2, d.State != "Stable" || d.Protocol == m.protocol && string(got.MemberAssignment) == m.assignment,
			"another protocol or assignment than %v of %q has received", checks.Member(m.id), d.Group)
	}
}

func (x *exchange) checkConsumerGroup(d *kmsg.ConsumerGroupDescribeResponseGroup) {
	if d.ErrorCode != 0 {
		return
	}
	g := x.group(d.Group)
	if x.checkGroupState(d.Group, d.State, consumerStates, len(d.Members)); g.types != consumer {
		return
	}
	for _, m := range x.presentMembers(g) {
		got := xslices.Find(d.Members, func(o *kmsg.ConsumerGroupDescribeResponseGroupMember) bool { return o.MemberID == m.id })
		x.require(x.r2, got != nil && got.MemberEpoch == m.generation, "group %q without its member %q in member epoch %d", d.Group, m.id, m.generation)
		x.require(x.r2, min(d.Epoch, d.AssignmentEpoch) >= m.generation, "an epoch of %q below the member epoch %d", d.Group, m.generation)
	}
}

func passes(filter []string, value string) bool {
	return len(filter) == 0 || slices.ContainsFunc(filter, func(f string) bool { return strings.EqualFold(strings.TrimSpace(f), value) })
}

func (x *exchange) checkGroupList(resp *kmsg.ListGroupsResponse) {
	req, listed := x.decoded.(*kmsg.ListGroupsRequest), map[string]bool{}
	for _, d := range resp.Groups {
		listed[d.Group] = true
		x.require(x.r2, (x.version < 4 || d.GroupState != "") && (x.version < 5 || d.GroupType != ""), "group %q without a state or type", d.Group)
		x.require(x.r2, passes(req.StatesFilter, d.GroupState) && passes(req.TypesFilter, d.GroupType), "group %q, which the filters exclude", d.Group)
	}
	if resp.ErrorCode == 0 && !x.cfg.Authorizer && len(req.StatesFilter)+len(req.TypesFilter) == 0 {
		for _, id := range slices.Sorted(maps.Keys(x.groups)) {
			x.require(x.r2, listed[id] || x.presentMembers(x.groups[id]) == nil, "a list without %q, which has members there", id)
		}
	}
}

func (x *exchange) checkTxnState(id, state string, producerID int64) {
	x.require(x.r2, slices.Contains(kmsg.TransactionStateStrings(), state), "the unknown state %q for %q", state, id)
	x.require(x.r2, x.txns[id] != nil || x.cfg.Prepared, "%q, which no producer has used", id)
	if t := x.held(id); t != nil {
		x.require(x.r2, producerID == t.holder.id, "the producer id %d for %q, not %d", producerID, id, t.holder.id)
		x.require(x.r2, state == "Ongoing" || !t.open(x.began), "the state %s for %q, whose transaction is open", state, id)
	}
}

func (x *exchange) checkTxn(d *kmsg.DescribeTransactionsResponseTransactionState) {
	if d.ErrorCode != 0 {
		return
	}
	id := d.TransactionalID
	x.checkTxnState(id, d.State, d.ProducerID)
	t := x.held(id)
	if t == nil {
		return
	}
	x.require(x.r2, d.ProducerEpoch == t.holder.epoch, "the producer epoch %d for %q, not %d", d.ProducerEpoch, id, t.holder.epoch)
	x.require(x.r2, slices.Contains(t.timeouts, d.TimeoutMillis), "a timeout of %d ms for %q, which no producer has set", d.TimeoutMillis, id)
	missing := 0
	for p, at := range t.added { // unordered: it only counts
		if p.Partition >= 0 && at < x.began && !slices.ContainsFunc(d.Topics, func(o kmsg.DescribeTransactionsResponseTransactionStateTopic) bool {
			return o.Topic == p.Topic && slices.Contains(o.Partitions, p.Partition)
		}) {
			missing++
		}
	}
	x.require(x.r2, missing == 0 || x.cfg.Authorizer, "the transaction of %q without %d of its partitions", id, missing)
}

func (x *exchange) checkTxnList(resp *kmsg.ListTransactionsResponse) {
	req, listed := x.decoded.(*kmsg.ListTransactionsRequest), map[string]bool{}
	wanted := func(id int64) bool {
		return len(req.ProducerIDFilters) == 0 || slices.Contains(req.ProducerIDFilters, id)
	}
	for _, d := range resp.TransactionStates {
		listed[d.TransactionalID] = true
		x.checkTxnState(d.TransactionalID, d.TransactionState, d.ProducerID)
		x.require(x.r2, passes(req.StateFilters, d.TransactionState) && wanted(d.ProducerID), "%q, which the filters exclude", d.TransactionalID)
	}
	if resp.ErrorCode == 0 && !x.cfg.Authorizer && len(req.StateFilters) == 0 && req.DurationFilterMillis < 0 && req.TransactionalIDPattern == nil {
		for _, id := range slices.Sorted(maps.Keys(x.txns)) {
			t := x.held(id)
			x.require(x.r2, listed[id] || t == nil || t.node != x.node || !wanted(t.holder.id), "a list without %q, which it coordinates", id)
		}
	}
}
