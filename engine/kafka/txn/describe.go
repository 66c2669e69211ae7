package txn

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/xkerr"
)

// Describe returns the committed state of a transactional id
// (TransactionCoordinator.handleDescribeTransactions).
func (c *Coordinator) Describe(name string) kmsg.DescribeTransactionsResponseTransactionState {
	out := kmsg.NewDescribeTransactionsResponseTransactionState()
	out.TransactionalID = name
	t := c.txns[name]
	switch {
	case name == "":
		out.ErrorCode = kerr.InvalidRequest.Code
		return out
	case !c.ready:
		out.ErrorCode = kerr.CoordinatorLoadInProgress.Code
		return out
	case t == nil || t.committed.id < 0 || t.state == dead:
		out.ErrorCode = kerr.TransactionalIDNotFound.Code
		return out
	}
	m := &t.committed
	out.ProducerID, out.ProducerEpoch, out.State = m.id, m.epoch, m.state.String()
	out.TimeoutMillis, out.StartTimestamp = m.timeoutMs, m.startMs
	parts := m.partitions
	if m.prepared() {
		parts = t.unmarked
	}
	for _, p := range parts {
		if n := len(out.Topics); n == 0 || out.Topics[n-1].Topic != p.topic {
			topic := kmsg.NewDescribeTransactionsResponseTransactionStateTopic()
			topic.Topic = p.topic
			out.Topics = append(out.Topics, topic)
		}
		topic := &out.Topics[len(out.Topics)-1]
		topic.Partitions = append(topic.Partitions, p.id)
	}
	return out
}

// List returns the transactional ids of all coordinators of a broker, with their states, sorted by name
// (TransactionStateManager.listTransactionStates).
func List(req *kmsg.ListTransactionsRequest, all []*Coordinator) *kmsg.ListTransactionsResponse {
	resp := kmsg.NewPtrListTransactionsResponse()
	resp.Version = req.Version
	if slices.ContainsFunc(all, func(c *Coordinator) bool { return !c.ready }) {
		resp.ErrorCode = kerr.CoordinatorLoadInProgress.Code
		return resp
	}
	var pattern *regexp.Regexp
	if p := req.TransactionalIDPattern; p != nil && *p != "" {
		_, err := regexp.Compile(*p)
		if err == nil {
			pattern, err = regexp.Compile("^(?:" + *p + ")$") // the pattern must match the whole name
		}
		if err != nil {
			resp.ErrorCode = xkerr.InvalidRegularExpression.Code
			return resp
		}
	}
	for _, s := range req.StateFilters {
		if !slices.Contains(kmsg.TransactionStateStrings(), s) {
			resp.UnknownStateFilters = append(resp.UnknownStateFilters, s)
		}
	}
	for _, c := range all {
		now := c.env.WallMs()
		for _, t := range c.all {
			m := &t.committed
			if m.id < 0 || t.state == dead ||
				len(req.ProducerIDFilters) > 0 && !slices.Contains(req.ProducerIDFilters, m.id) ||
				len(req.StateFilters) > 0 && !slices.Contains(req.StateFilters, m.state.String()) ||
				req.DurationFilterMillis >= 0 && now-m.startMs <= req.DurationFilterMillis ||
				pattern != nil && !pattern.MatchString(t.name) {
				continue
			}
			s := kmsg.NewListTransactionsResponseTransactionState()
			s.TransactionalID, s.ProducerID, s.TransactionState = t.name, m.id, m.state.String()
			resp.TransactionStates = append(resp.TransactionStates, s)
		}
	}
	slices.SortStableFunc(resp.TransactionStates, func(a, b kmsg.ListTransactionsResponseTransactionState) int {
		return cmp.Compare(a.TransactionalID, b.TransactionalID)
	})
	return resp
}
