package explain

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/history"
	"trial/engine/kafka/view"
	"trial/sim/report/recording"
)

// divergence adds the fetch whose response told a follower to truncate its log. It returns nil if there is none.
func (t *teller) divergence() *recording.Request {
	list := t.lastRequests(1, t.at-requestTime, func(q recording.Request) bool {
		return q.From == t.v.Node && q.Partition == t.part.name && q.Diverged && q.Answered <= t.at
	}, kmsg.Fetch)
	if len(list) == 0 {
		return nil
	}
	q := &list[0]
	t.tell(9, q.At, q.From, "n%d fetched from n%d (%s). n%d answered: %s", q.From, q.To, q.Fields, q.To, q.Result)
	return q
}

// unsynced explains records that a power failure removed although they had been synced.
func unsynced(t *teller) {
	if t.v.Fact != "" && t.v.Fact != "opened" {
		return
	}
	synced, at, _ := t.replica().Last[view.LogSynced]()
	opened, since, _ := t.replica().Last[view.LogOpened]()
	switch {
	case at >= 0 && at >= since:
		t.tell(9, at, t.v.Node, "n%d had synced its log of %s up to offset %d", t.v.Node, t.part.name, synced.End)
	case since >= 0 && since < t.at:
		t.tell(9, since, t.v.Node, "n%d had recovered its log of %s up to offset %d, and treated that as durable without a sync", t.v.Node, t.part.name, opened.End)
	}
	for i := range t.r.Changes {
		e := &t.r.Changes[i]
		if e.Kind != checks.PowerFail || e.Node != t.v.Node || e.At > t.at {
			continue
		}
		for _, l := range e.Lost {
			if dir, file := path.Split(l.Path); l.Gone && strings.HasSuffix(file, ".log") && path.Base(dir) == t.part.name {
				t.tell(8, e.At, t.v.Node, "n%d lost power, and with it the whole file %s, because its directory had not been synced", t.v.Node, l.Path)
				return
			}
		}
	}
}

// tooLate explains an answer that does not include an earlier acknowledged write. The violation names the
// write.
func tooLate(t *teller) {
	if t.v.Seq < 0 || t.v.Seq >= int64(len(t.r.History)) {
		return
	}
	write := &t.r.History[t.v.Seq]
	invoked := map[int64]int64{}
	for i := t.v.Seq + 1; i < int64(len(t.r.History)); i++ {
		e := &t.r.History[i]
		switch e.Kind {
		case history.ListInvoked, history.SendInvoked:
			if e.Topic == write.Topic && e.Partition == write.Partition || write.Topic == (history.TopicID{}) {
				invoked[e.Op] = i
			}
		case history.ListDone:
			at, ok := invoked[e.Op]
			if !ok || e.Outcome != history.OK || e.Offset > t.v.Offset || t.r.History[at].Query != -1 {
				continue
			}
			t.tell(9, write.At, write.Client, "%s got the answer that offset %d of %s was written", t.client(write.Client), t.v.Offset, t.part.name)
			t.move(e.At)
			t.v.Client, t.v.Node = e.Client, 0
			for _, q := range t.r.Requests(t.r.History[at].At, e.At, kmsg.ListOffsets) {
				if q.From == e.Client && q.Partition == t.part.name && q.Code == 0 {
					t.v.Node = q.To
				}
			}
			t.did = fmt.Sprintf("%s told %s that %s ends at offset %d, although offset %d had been acknowledged %v before.", cmp.Or(t.node(t.v.Node), "A broker"), t.client(e.Client), t.part.name, e.Offset, t.v.Offset, seconds(e.At.Sub(write.At)))
			t.should = fmt.Sprintf("It should have answered with an offset above %d, or with OFFSET_NOT_AVAILABLE.", t.v.Offset)
			return
		}
	}
}
