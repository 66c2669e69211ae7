package explain

import (
	"cmp"
	"fmt"
	"math"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/text/phrase"
	"trial/sim/report/recording"
)

// asker names the client whose fetch from an offset the broker of the violation answers. Several clients may wait at
// that offset; the next response is the one that the broker has just made.
func (t *teller) asker(offset int64) string {
	name, first := "a consumer", clock.Never
	asked := map[int32]int64{} // by client; an incremental fetch omits an offset that has not changed
	for _, q := range t.r.Requests(t.at-requestTime, t.at, kmsg.Fetch) {
		if q.To != t.v.Node || q.Partition != t.part.name || !t.isClient(q.From) {
			continue
		}
		if q.Offset >= 0 {
			asked[q.From] = q.Offset
		}
		answered := cmp.Or(q.Answered, clock.Never)
		if from, known := asked[q.From]; known && from == offset && answered >= t.at && answered <= first {
			name, first = t.client(q.From), answered
		}
	}
	return name
}

// requestTime is the longest time for which a request of interest waits on a broker.
const requestTime = 30_000_000_000

// refused explains a batch that a leader rejected because of its sequence number.
func refused(t *teller) {
	f := t.trigger.Fact.(view.AppendRefused)
	who := t.producer(f.Producer.ID, f.Producer.Epoch)
	if t.next(&f.Producer, who) {
		return
	}
	first, at, leader := t.partition().Last(func(a view.Appended) bool {
		return a.AsLeader && a.Producer.ID == f.Producer.ID && a.Producer.Epoch == f.Producer.Epoch && a.Producer.First == f.Producer.First
	})
	if at < 0 {
		return
	}
	later := 0
	for range t.partition().All(func(a view.Appended) bool {
		return a.AsLeader && a.Base > first.Base && a.Producer.ID == f.Producer.ID && !a.Control
	}) {
		later++
	}
	t.tell(9, at, leader, "n%d appended %s's batch with sequence %d to %s at offset %d, and later %s of %s", leader, who, f.Producer.First, t.part.name, first.Base, phrase.Count(later, "more batch"), who)
	t.attempts(f.Producer)
	t.did = fmt.Sprintf("n%d refused %s's retry of sequence %d, although its log of %s has the batch at offset %d.", t.v.Node, who, f.Producer.First, t.part.name, first.Base)
	t.should = fmt.Sprintf("It should have answered with offset %d: a leader remembers the last five batches of each producer.", first.Base)
	t.promise = "A leader answers a repeated batch with its first offset."
}

// next explains a rejected batch that continues the sequence numbers in the log. It returns false for another one.
func (t *teller) next(b *view.ProducerBatch, who string) bool {
	last, at, node := t.replica().Last(func(a view.Appended) bool { return a.Producer.ID == b.ID && !a.Control })
	wraps := last.Producer.Last == math.MaxInt32
	if at < 0 || last.Producer.Epoch != b.Epoch || b.First != last.Producer.Last+1 && !(wraps && b.First == 0) {
		return false
	}
	why := chosen(wraps, " (the numbers wrap around)", "")
	t.tell(9, at, node, "n%d appended %s's batch with sequence number %d to %s at offset %d", node, who, last.Producer.Last, t.part.name, last.Last)
	t.did = fmt.Sprintf("n%d rejected sequence number %d of %s for %s, but it is the next one after %d%s.", t.v.Node, b.First, who, t.part.name, last.Producer.Last, why)
	t.should = fmt.Sprintf("It should have accepted %d after %d.", b.First, last.Producer.Last)
	t.promise = "A leader accepts the next batch of a producer."
	return true
}

// attempts adds the produce requests for a batch that got no response or an error.
func (t *teller) attempts(b view.ProducerBatch) {
	failed := func(q recording.Request) bool {
		return q.Partition == t.part.name && q.Producer == b.ID && q.Epoch == b.Epoch && q.First == b.First && (q.Answered == 0 || q.Code != 0) && q.At < t.at
	}
	for _, q := range t.lastRequests(1, t.at-requestTime, failed, kmsg.Produce) {
		why := chosen(q.Result == "", "got no response", "got the error "+q.Result)
		t.tell(8, q.At, q.From, "%s's request to n%d for sequence %d %s", t.client(q.From), q.To, b.First, why)
	}
}
