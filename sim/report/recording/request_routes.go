package recording

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// kindOf returns the function that describes the requests of an API, or nil. A described engine has no facts that show its
// leaders and coordinators, so it needs some more requests.
func kindOf(key kmsg.Key, more bool) func(*described, kmsg.Request, kmsg.Response) {
	switch {
	case more && key == kmsg.Metadata:
		return typed((*described).metadata)
	case more && key == kmsg.FindCoordinator:
		return typed((*described).findCoordinator)
	case more && key == kmsg.AddOffsetsToTxn:
		return typed((*described).addOffsets)
	}
	return requestKinds[key]
}

func (d *described) metadata(_ *kmsg.MetadataRequest, resp *kmsg.MetadataResponse) {
	for _, t := range resp.Topics {
		if len(t.Partitions) == 0 {
			x := d.base
			x.Topic = value(t.Topic)
			x.Fields, x.Code, x.Result = "topic "+x.Topic, t.ErrorCode, result(t.ErrorCode, "no partitions")
			d.out = append(d.out, x)
		}
		for _, p := range t.Partitions {
			host := "not among the brokers"
			if b := xslices.Find(resp.Brokers, func(b *kmsg.MetadataResponseBroker) bool { return b.NodeID == p.Leader }); b != nil {
				host = b.Host
			}
			d.answer(value(t.Topic), t.TopicID, p.Partition, cmp.Or(t.ErrorCode, p.ErrorCode), "leader %d (%s), leader epoch %d", p.Leader, host, p.LeaderEpoch)
		}
	}
	if len(resp.Topics) == 0 {
		d.plain(0, "no topics", "")
	}
}

func (d *described) findCoordinator(q *kmsg.FindCoordinatorRequest, resp *kmsg.FindCoordinatorResponse) {
	code, host := resp.ErrorCode, resp.Host
	for _, c := range resp.Coordinators {
		code, host = c.ErrorCode, c.Host
	}
	d.plain(code, host, "key %s", cmp.Or(q.CoordinatorKey, strings.Join(q.CoordinatorKeys, ", ")))
}

func (d *described) addOffsets(q *kmsg.AddOffsetsToTxnRequest, resp *kmsg.AddOffsetsToTxnResponse) {
	d.base.Group, d.base.Txn, d.base.Producer, d.base.Epoch = q.Group, q.TransactionalID, q.ProducerID, q.ProducerEpoch
	d.plain(resp.ErrorCode, "ok", "producer epoch %d", q.ProducerEpoch)
}

// mostAborted limits the aborted transactions in the text of a fetch response.
const mostAborted = 4

// isolation returns what a described engine has told a read_committed consumer about transactions.
func (d *described) isolation(q *kmsg.FetchRequest, p *kmsg.FetchResponseTopicPartition) string {
	if q.IsolationLevel == 0 || !d.r.Result.Described() {
		return ""
	}
	aborted := xslices.Map(p.AbortedTransactions, func(a kmsg.FetchResponseTopicPartitionAbortedTransaction) string {
		return fmt.Sprintf("producer id %d from offset %d", a.ProducerID, a.FirstOffset)
	})
	if n := len(aborted); n > mostAborted {
		aborted = append(aborted[:mostAborted], fmt.Sprintf("%d more", n-mostAborted))
	}
	return fmt.Sprintf(", last stable offset %d, aborted: %s", p.LastStableOffset, cmp.Or(phrase.List(aborted, "and"), "none"))
}
