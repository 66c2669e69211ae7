package explain

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/view"
	"trial/internal/text/phrase"
)

// rejectedFetch explains a high watermark that counts a follower whose fetch was answered with a diverging epoch:
// the follower deletes the records that the leader has counted.
func rejectedFetch(t *teller) {
	f := t.trigger.Fact.(view.HWMoved)
	for _, m := range f.MaximalISR {
		counted, at, _ := t.replica().Last(func(x view.FollowerFetched) bool { return x.Follower == m && x.LeaderEpoch == f.LeaderEpoch })
		if !f.Leader || at < 0 || counted.Offset < f.To {
			continue
		}
		for _, q := range t.r.Requests(at, at, kmsg.Fetch) {
			if q.From != m || q.To != t.v.Node || q.Partition != t.part.name || !q.Diverged {
				continue
			}
			t.only = true
			t.election(8)
			if own, at, _ := t.partition().On(m).Last(func(x view.Appended) bool { return x.Last == counted.Offset-1 }); at >= 0 {
				role := chosen(own.AsLeader, "as the leader", "from another leader")
				t.tell(7, at, m, "n%d appended offset %d in leader epoch %d, %s. n%d does not have this record", m, own.Last, own.LeaderEpoch, role, t.v.Node)
			}
			t.tell(10, q.At, m, "n%d fetched from offset %d. n%d answered \"%s\", but counted n%d as if it had all records below %d", m, q.Offset, t.v.Node, q.Result, m, counted.Offset)
			if cut, at, _ := t.partition().On(m).Last[view.Truncated](); at >= q.At {
				t.tell(9, at, m, "n%d truncated its log from offset %d to %d, as this answer requires", m, cut.End, cut.To)
			}
			t.did = fmt.Sprintf("n%d, leader of %s, moved its high watermark from %d to %d because it counted n%d's fetch from offset %d, which it had answered with \"the logs differ\".",
				t.v.Node, t.part.name, f.From, f.To, m, counted.Offset)
			t.should = fmt.Sprintf("n%d should have ignored the offset of that fetch, and left the high watermark at %d until n%d had copied the records %s.", t.v.Node, f.From, m, phrase.Range(f.From, f.To-1))
			return
		}
	}
	highWatermark(t)
}

// election adds the last change of the leader.
func (t *teller) election(weight int) {
	f, at, node := t.partition().Last[view.BecameLeader]()
	if at >= 0 {
		t.tell(weight, at, node, "n%d became the leader of %s in leader epoch %d; its log ended at offset %d", node, t.part.name, f.LeaderEpoch, f.Start)
	}
}
