package wiretap

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/clock"
)

// Shares writes the history of share groups. It works at either end of a connection: Tap has one for what external clients
// see, and a run has one for what brokers receive and answer. The zero value is ready to use.
type Shares struct {
	events   []history.ShareEvent
	pairs    Pairs[ShareConn, shareAnswer]
	fetching []*shareFetch               // without a response
	members  map[ShareConn][]shareMember // that have used a session on a connection
	groups   []string
	topics   []Subscription
	received map[shareClient]receivedAssignment
	late     map[shareMember][]clock.Instant // see LateHeartbeat
	// served is called for each partition without an error in a response to ShareFetch. It may be nil.
	served func(topic history.TopicID, partition int32)
	moved  clock.Instant  // the latest delivery or confirmed acknowledgement, except renewals
	lock   clock.Duration // the longest lock
}

// ShareConn identifies a connection. Its first fields are those of history.ShareEvent.
type ShareConn struct {
	Client, Broker int32
	Incarnation    uint64
	ID             uint64
}

type shareMember struct{ group, id string }

// shareAnswer handles the response to a request.
type shareAnswer func(at clock.Instant, resp kmsg.Response)

// shareDecoder returns the function for the requests of an API, or nil. Its event has the time and the nodes.
func shareDecoder(key kmsg.Key) func(*Shares, ShareConn, history.ShareEvent, kmsg.Request) shareAnswer {
	switch key {
	case kmsg.ShareFetch:
		return (*Shares).fetch
	case kmsg.ShareAcknowledge:
		return (*Shares).acknowledge
	case kmsg.ShareGroupHeartbeat:
		return (*Shares).heartbeat
	case kmsg.DescribeShareGroupOffsets:
		return (*Shares).describe
	case kmsg.DeleteGroups:
		return (*Shares).deleteGroups
	case kmsg.DeleteShareGroupOffsets:
		return (*Shares).deleteOffsets
	case kmsg.InitializeShareGroupState:
		return (*Shares).initializeState
	case kmsg.ReadShareGroupState:
		return (*Shares).readState
	case kmsg.WriteShareGroupState:
		return (*Shares).writeState
	case kmsg.DeleteShareGroupState:
		return (*Shares).deleteState
	}
	return nil
}

// Reads reports whether Request reads a frame. DeleteGroups counts only after an event of a share group.
func (s *Shares) Reads(frame []byte) bool {
	if len(frame) < 8 {
		return false
	}
	key := kmsg.Key(binary.BigEndian.Uint16(frame))
	return (key >= kmsg.ShareGroupHeartbeat || len(s.events) > 0) && shareDecoder(key) != nil
}

// Request handles a request. It ignores those of other APIs.
func (s *Shares) Request(at clock.Instant, c ShareConn, frame []byte) {
	if !s.Reads(frame) {
		return
	}
	if x, _ := s.pairs.Request(c, frame, func(kmsg.Key) bool { return true }); x != nil { // a broker cannot decode it either
		e := history.ShareEvent{Outcome: history.Info, At: at, Done: clock.Never, Client: c.Client, Broker: c.Broker, Incarnation: c.Incarnation}
		x.Note = shareDecoder(kmsg.Key(x.Header.Key))(s, c, e, x.Request)
	}
}

// Awaits returns the API of the request that a response belongs to, if it is one that Shares has read.
func (s *Shares) Awaits(c ShareConn, frame []byte) (key kmsg.Key, found bool) {
	if s.pairs.Open() == 0 || len(frame) < 4 {
		return 0, false
	}
	for _, w := range s.pairs.conns[c] {
		if w.x != nil && w.correlation == int32(binary.BigEndian.Uint32(frame)) {
			return kmsg.Key(w.x.Header.Key), true
		}
	}
	return 0, false
}

// Response handles a response. It ignores those of other APIs.
func (s *Shares) Response(at clock.Instant, c ShareConn, frame []byte) {
	if s.pairs.Open() == 0 {
		return
	}
	if x, _ := s.pairs.Response(c, frame); x != nil && x.Note != nil { // without a readable response the outcome is unknown
		x.Note(at, x.Response)
	}
}

// Closed handles the end of a connection, which ends its share sessions.
func (s *Shares) Closed(at clock.Instant, c ShareConn) {
	s.pairs.Close(c)
	s.fetching = slices.DeleteFunc(s.fetching, func(f *shareFetch) bool {
		if f.conn == c {
			s.lost(f, max(at, f.At.Add(f.wait)))
		}
		return f.conn == c
	})
	for _, m := range s.members[c] {
		s.events = append(s.events, history.ShareEvent{
			Kind: history.ShareSessionEnded, Outcome: history.OK, At: at, Done: at,
			Client: c.Client, Broker: c.Broker, Incarnation: c.Incarnation, Group: m.group, Member: m.id,
		})
	}
	delete(s.members, c)
}

// Events returns the history so far. An event is added with its request if that may have an effect without a response, and
// else with the response. Fetches that still wait are at the end, as lost ones.
func (s *Shares) Events() []history.ShareEvent {
	all := slices.Grow(slices.Clone(s.events), len(s.fetching))
	for _, f := range s.fetching {
		all = append(all, f.lostEvent(f.Done))
	}
	return all
}

// Groups returns the groups that have used a share session. The list only grows.
func (s *Shares) Groups() []string { return s.groups }

// heartbeat notes the assignments of members.
func (s *Shares) heartbeat(_ ShareConn, e history.ShareEvent, request kmsg.Request) shareAnswer {
	req := request.(*kmsg.ShareGroupHeartbeatRequest)
	for _, topic := range req.SubscribedTopicNames {
		if x := (Subscription{req.GroupID, topic}); !slices.Contains(s.topics, x) {
			s.topics = append(s.topics, x)
		}
	}
	return func(at clock.Instant, response kmsg.Response) {
		resp := response.(*kmsg.ShareGroupHeartbeatResponse)
		s.noteAssignment(&e, req, resp)
		if resp.ErrorCode != 0 || resp.Assignment == nil {
			return
		}
		e.Kind, e.Outcome, e.Done, e.Group, e.Member = history.ShareAssigned, history.OK, at, req.GroupID, req.MemberID
		for _, t := range resp.Assignment.TopicPartitions {
			for _, p := range t.Partitions {
				e.Topic, e.Partition = t.TopicID, p
				s.events = append(s.events, e)
			}
		}
	}
}

// Subscription is a topic to which a member of a share group has subscribed.
type Subscription struct{ Group, Topic string }

// Subscriptions returns those of all heartbeats so far.
func (s *Shares) Subscriptions() []Subscription { return s.topics }

// describe notes start offsets and lags.
func (s *Shares) describe(_ ShareConn, e history.ShareEvent, _ kmsg.Request) shareAnswer {
	return func(at clock.Instant, response kmsg.Response) {
		e.Kind, e.Outcome, e.Done = history.ShareDescribed, history.OK, at
		for _, g := range response.(*kmsg.DescribeShareGroupOffsetsResponse).Groups {
			for _, t := range g.Topics {
				for _, p := range t.Partitions {
					if cmp.Or(g.ErrorCode, p.ErrorCode) == 0 {
						e.Group, e.Topic, e.Partition, e.Start, e.Lag = g.GroupID, t.TopicID, p.Partition, p.StartOffset, p.Lag
						s.events = append(s.events, e)
					}
				}
			}
		}
	}
}

// deleteGroups notes the groups of a request, of whatever type they are.
func (s *Shares) deleteGroups(_ ShareConn, e history.ShareEvent, request kmsg.Request) shareAnswer {
	groups, from := request.(*kmsg.DeleteGroupsRequest).Groups, len(s.events)
	for _, g := range groups {
		e.Kind, e.Group = history.ShareDeletionAsked, g
		s.events = append(s.events, e)
	}
	return func(at clock.Instant, response kmsg.Response) {
		s.answered(from, from+len(groups), at, func(_ sharePartition, e *history.ShareEvent) {
			for _, g := range response.(*kmsg.DeleteGroupsResponse).Groups {
				if g.Group != e.Group {
					continue
				}
				switch e.Code = g.ErrorCode; e.Code {
				case 0:
					e.Outcome = history.OK
				case kerr.NonEmptyGroup.Code, kerr.GroupIDNotFound.Code, kerr.GroupAuthorizationFailed.Code:
					e.Outcome = history.Fail
				}
			}
		})
	}
}

// deleteOffsets notes the topics whose offsets are deleted. Only the response has their ids.
func (s *Shares) deleteOffsets(_ ShareConn, e history.ShareEvent, request kmsg.Request) shareAnswer {
	return func(at clock.Instant, response kmsg.Response) {
		e.Kind, e.Outcome, e.Done, e.Group = history.ShareDeletionAsked, history.OK, at, request.(*kmsg.DeleteShareGroupOffsetsRequest).GroupID
		for _, t := range response.(*kmsg.DeleteShareGroupOffsetsResponse).Topics {
			if e.Topic = t.TopicID; t.ErrorCode == 0 {
				s.events = append(s.events, e)
			}
		}
	}
}

// sharePartition is a partition in a request of a share group.
type sharePartition struct {
	topic     history.TopicID
	partition int32
}

// answered passes the events from one index up to another to f, and gives them the time of their response.
func (s *Shares) answered(from, to int, at clock.Instant, f func(p sharePartition, e *history.ShareEvent)) {
	for i := from; i < to; i++ {
		e := &s.events[i]
		e.Done = at
		f(sharePartition{e.Topic, e.Partition}, e)
	}
}
