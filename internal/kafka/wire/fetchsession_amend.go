package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// In a fetch session with many partitions most are idle. Clients and brokers then look only at the partitions
// that have changed, so that the time for a request does not grow with the size of the session. The messages
// are the same.
const (
	// LargeSession is the number of partitions from which this saves time.
	LargeSession = 8
	// ReviewMs is the interval in which they look at all partitions. This finds changes that have no effect on
	// records, such as a new log start offset.
	ReviewMs = 500
	// HugeSession is the number of partitions from which the reviews of an idle cluster would dominate its cost. Followers then
	// leave out the reviews that can find nothing. Leaders make none, and don't report repeated fetches to the checkers one by one.
	HugeSession = 24
)

// Incremental reports whether the next request may omit partitions. Amend requires that.
func (s *FetchSession) Incremental() bool { return s.epoch != 0 }

// Amend sets the parameters of a partition of the last request for the next one.
func (s *FetchSession) Amend(p *FetchPart, ask *kmsg.FetchRequestTopicPartition) {
	if !same(&p.ask, ask) {
		p.ask, p.unsaid = *ask, false
		s.amended = append(s.amended, p)
	}
}

// FillAmended is Fill for a request with the same partitions as the last one.
func (s *FetchSession) FillAmended(req *kmsg.FetchRequest) {
	req.SessionID, req.SessionEpoch = s.id, s.epoch
	req.Topics, req.ForgottenTopics = req.Topics[:0], req.ForgottenTopics[:0]
	for _, p := range s.answers {
		p.answer = nil
	}
	for _, p := range s.amended {
		name(req, p)
		p.unsaid = true
	}
	s.amended = s.amended[:0]
}

// Answers adds the partitions of the last response to a list, and sorts it. The number of a partition is its
// position among the calls of Ask before the last Fill.
func (s *FetchSession) Answers(list []int) []int {
	for _, p := range s.answers {
		list = append(list, p.index)
	}
	slices.Sort(list)
	return slices.Compact(list)
}
