package timeline

import (
	"slices"
	"sort"
	"strings"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

// Number of requests before and after the wrong act that a page shows.
const (
	requestsBefore = 16
	requestsAfter  = 6
	requestsAlike  = 3 // of one API from one node
)

// requests adds the requests around the wrong act that concern the subject of the story.
func (b *builder) requests() {
	b.doc.Requests = []Request{}
	for _, o := range b.extra.Operations {
		b.doc.Requests = append(b.doc.Requests, Request{
			At: us(o.At), Took: max(us(o.Returned)-us(o.At), -1), From: b.named(o.Machine), To: -1, API: o.Call, Partition: -1, Group: -1, Result: o.Result, Wrong: o.Wrong,
		})
	}
	if b.doc.Story.Tone == explain.Kept || len(b.extra.Operations) > 0 {
		return
	}
	s := b.subject()
	var list []recording.Request
	for span := clock.Second; ; span *= 8 { // decoding the whole run would take long
		from := max(s.from, s.at.Add(-span))
		list = slices.DeleteFunc(b.r.Requests(from, s.at.Add(clock.Second)), func(q recording.Request) bool { return !s.concerns(&q) })
		if from == s.from || countBefore(list, s.at) >= requestsBefore {
			break
		}
	}
	for _, q := range around(list, countBefore(list, s.at)) {
		x := Request{
			At: us(q.At), Took: -1, From: b.node(q.From), To: b.node(q.To), API: q.API,
			Partition: b.partitionNamed(q.Partition), Group: b.groupNamed(q.Group), Text: q.Fields, Result: q.Result,
		}
		offsets(&x, &q)
		if q.Answered > 0 {
			x.Took = us(q.Answered) - x.At
		}
		b.doc.Requests = append(b.doc.Requests, x)
	}
	s.markWrong(b.doc.Requests)
}

// offsets names the partition in requests for offsets, because those of several partitions stand side by side.
func offsets(x *Request, q *recording.Request) {
	switch q.API {
	case "OffsetCommit", "TxnOffsetCommit", "ListOffsets":
		x.Text = strings.TrimSpace(q.Partition + " " + q.Fields)
	case "OffsetFetch":
		if q.Partition == "" || q.Code != 0 {
			return
		}
		if x.Text = q.Partition; q.Result != "" && !q.Empty {
			x.Result = "committed " + q.Result
		}
	}
}

// subject is what the story is about, and who acted.
type subject struct {
	b     *builder
	at    clock.Instant
	from  clock.Instant // just before the first step
	node  int
	named []string // words of the sentence about the wrong act
}

func (b *builder) subject() *subject {
	s := &subject{b: b, at: clock.Instant(b.doc.Story.At * 1000), node: -1}
	if steps := b.doc.Story.Steps; len(steps) > 0 {
		s.from = max(0, clock.Instant(steps[0].At*1000).Add(-clock.Second))
	}
	for _, x := range b.doc.Story.Steps {
		if x.Wrong {
			s.node, s.named = x.Node, words.FindAllString(x.Text, -1)
		}
	}
	return s
}

func (s *subject) names(node int) bool {
	return node == s.node || slices.Contains(s.named, s.b.doc.Nodes[node].Name)
}

// client reports whether a client did the wrong act.
func (s *subject) client() bool { return s.node >= 0 && s.b.doc.Nodes[s.node].Fence == nil }

// concerns reports whether a request is worth showing: it is about the subject, and no repetition that changes nothing.
func (s *subject) concerns(q *recording.Request) bool {
	from, to := s.b.node(q.From), s.b.node(q.To)
	if from < 0 || to < 0 {
		return false
	}
	switch {
	case q.Code != 0:
	case q.API == "ShareFetch" && q.Fields == "" && (q.Result == "" || q.Empty):
		return false
	case q.API == "Heartbeat", q.API == "ShareGroupHeartbeat", q.NoAcks:
		return false
	case q.API == "Fetch" && (q.Empty || q.Result == "" && q.Answered > 0):
		return false
	case q.API == "Fetch" && s.b.doc.Nodes[from].Kind != "broker" && !s.names(from):
		return false
	}
	switch story := &s.b.doc.Story; {
	case s.client() && from == s.node && story.Partition >= 0 && s.b.partitionNamed(q.Partition) == story.Partition:
		return true
	case strings.Contains(q.API, "Share"):
		return story.Partition >= 0 && s.b.partitionNamed(q.Partition) == story.Partition && (story.Group < 0 || s.b.groupNamed(q.Group) == story.Group)
	case story.Group >= 0:
		return s.b.groupNamed(q.Group) == story.Group
	case story.Partition < 0:
		return q.API == "Vote"
	case s.b.parts[story.Partition].Topic == "__transaction_state":
		return q.Txn != "" && slices.Contains(s.named, q.Txn)
	default:
		return s.b.partitionNamed(q.Partition) == story.Partition
	}
}

// around returns some requests before and after a position. Of repeated requests, such as fetches of one consumer, it
// returns only a few.
func around(list []recording.Request, n int) []recording.Request {
	type kind struct {
		from int32
		api  string
	}
	var some []recording.Request
	take := func(all []recording.Request, most int) {
		seen, end := map[kind]int{}, len(some)+most
		for _, q := range all {
			if k := (kind{q.From, q.API}); seen[k] < requestsAlike && len(some) < end {
				seen[k]++
				some = append(some, q)
			}
		}
	}
	before := slices.Clone(list[:n])
	slices.Reverse(before)
	take(before, requestsBefore)
	slices.Reverse(some)
	take(list[n:], requestsAfter)
	return some
}

func countBefore(list []recording.Request, at clock.Instant) int {
	return sort.Search(len(list), func(i int) bool { return list[i].At > at })
}

// mayBeWrong reports whether a request can be the wrong act. In a loss that Kafka allows, none is.
func (s *subject) mayBeWrong(q *Request) bool {
	story := &s.b.extra.Story
	if s.node >= 0 && s.b.doc.Nodes[s.node].Kind == "service" {
		return story.API != "" && strings.HasSuffix(q.API, story.API) // also TxnOffsetCommit
	}
	return story.Gone == 0
}

// markWrong marks the request that was being processed at the wrong act: of those between nodes that its sentence names,
// the one that began or ended closest to it. Of a request for several partitions, the part
// for that of the story is marked, or all parts if there is none.
func (s *subject) markWrong(list []Request) {
	at, underway := us(s.at), int64(0)
	if s.client() {
		underway = 10_000 // until the broker reads the request
	}
	best, score, distance := -1, 0, int64(0)
	for k, q := range list {
		end := q.At + q.Took
		if q.Took < 0 {
			end = s.b.endOfProcess(q.To, q.At)
		}
		if q.At > at+underway || end < at || !s.mayBeWrong(&q) {
			continue
		}
		n, d := xslices.Count([]int{q.From, q.To}, s.names), min(max(at-q.At, q.At-at), end-at)
		if n > score || n == score && n > 0 && d < distance {
			best, score, distance = k, n, d
		}
	}
	if best < 0 {
		return
	}
	w, about := list[best], s.b.doc.Story.Partition
	same := func(q Request) bool { return q.At == w.At && q.From == w.From && q.API == w.API }
	named := slices.ContainsFunc(list, func(q Request) bool { return same(q) && q.Partition == about })
	for k, q := range list {
		list[k].Wrong = same(q) && (!named || q.Partition == about)
	}
}
