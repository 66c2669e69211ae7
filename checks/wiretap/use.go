package wiretap

import (
	"cmp"
	"encoding/binary"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Use is what a machine has asked of the brokers.
type Use struct {
	Reads, Writes  []string // topics
	Names          []string // the topics that it has asked for, also those that do not exist
	Groups         []string
	Transactional  bool
	Requests       map[kmsg.Key]int           // how many it has sent
	Oldest         map[kmsg.Key]int16         // the lowest version of these
	Latest         map[kmsg.Key]time.Duration // when it has sent the last one
	Static         bool                       // it has joined a classic group with a group.instance.id
	Asked          map[string]time.Duration   // when it has last asked the broker with an address for metadata
	Bootstrap      string                     // the address of the first of these
	Steps          []Step
	Library        string        // as its client names itself
	Clients        []string      // the first ids of its clients, and the names of their assignors
	Assignors      []string      // only the latter
	Session        time.Duration // that it has asked its group for; 0 if the broker decides
	Rebalance      time.Duration // how long its group waits for its next poll
	Transaction    time.Duration // the timeout of its transactions
	Coordinator    string        // the address of the broker that has got its last request as a member
	TxnCoordinator string        // likewise, for its last request about a transaction
	Leaders        []string      // the addresses of the brokers that have got its records
	Member         time.Duration // when a coordinator has last accepted its heartbeat or its join
	ListsOffsets   bool          // it has asked for the ends of a partition that has a committed offset, or that it writes
	WeakAcks       []string      // the topics that it has written without acks=all
	Silences       []Silence
	EmptyHeartbeat time.Duration // when it has last sent one with a group.instance.id, but without a member id
	// Discovers says that it may subscribe to a pattern: it has sent one, or has asked for all topics before it has named one that it reads.
	Discovers bool
	// Samples has its latest Produce, Fetch, ListOffsets and TxnOffsetCommit. Their versions and fields decide which errors it can get.
	Samples map[kmsg.Key]kmsg.Request

	namedFirst []string // Names before its first request for all topics; nil without such a request
}

// UseOf returns what a machine has asked of the brokers so far.
func (t *Tap) UseOf(machine string) Use {
	if u := t.uses[machine]; u != nil {
		return *u
	}
	return Use{}
}

func addNew[T comparable](list *[]T, x T) {
	var zero T
	if x != zero && !slices.Contains(*list, x) {
		*list = append(*list, x)
	}
}

// useKeys are the APIs that only noteUse needs decoded.
var useKeys = []kmsg.Key{kmsg.ApiVersions, kmsg.Metadata, kmsg.ShareGroupHeartbeat}

func (t *Tap) useBy(c *conn) *Use {
	if c.use != nil {
		return c.use
	}
	machine := t.machines[c.client]
	if t.uses[machine] == nil {
		t.uses[machine] = &Use{Requests: map[kmsg.Key]int{}, Oldest: map[kmsg.Key]int16{}, Latest: map[kmsg.Key]time.Duration{}, Asked: map[string]time.Duration{},
			Samples: map[kmsg.Key]kmsg.Request{}}
	}
	c.use = t.uses[machine]
	return c.use
}

// countRequest counts a request, also one that is not decoded.
func (t *Tap) countRequest(c *conn, at time.Duration, frame []byte) {
	if c == nil || len(frame) < 4 {
		return
	}
	u, key, version := t.useBy(c), kmsg.Key(binary.BigEndian.Uint16(frame)), int16(binary.BigEndian.Uint16(frame[2:]))
	if u.Requests[key] == 0 || version < u.Oldest[key] {
		u.Oldest[key] = version
	}
	u.Requests[key]++
	u.Latest[key] = at
	u.noteLookup(c.broker, key, at)
}

// noteClient adds a name to Clients, unless it is nil.
func (u *Use) noteClient(name *string) {
	const mostClients = 16
	if name != nil && len(u.Clients) < mostClients {
		addNew(&u.Clients, *name)
	}
}

// longer returns the longer one of two timeouts.
func longer(known time.Duration, ms int32) time.Duration {
	return min(max(known, time.Duration(ms)*time.Millisecond), longestTimeout)
}

func (u *Use) noteMetadata(broker string, req *kmsg.MetadataRequest) {
	u.Asked[broker], u.Bootstrap = u.Latest[kmsg.Metadata], cmp.Or(u.Bootstrap, broker)
	if req.Topics == nil && u.namedFirst == nil {
		u.namedFirst = append([]string{}, u.Names...)
	}
	for _, rt := range req.Topics {
		if rt.Topic != nil {
			addNew(&u.Names, *rt.Topic)
		}
	}
}

func (u *Use) noteRead(topic string) {
	addNew(&u.Reads, topic)
	u.Discovers = u.Discovers || u.namedFirst != nil && !slices.Contains(u.namedFirst, topic)
}

func (t *Tap) noteUse(c *conn, request kmsg.Request) {
	u := t.useBy(c)
	addNew(&u.Steps, stepOf(request))
	member := func(group string, topics ...string) {
		u.Coordinator = c.broker
		addNew(&u.Groups, group)
		for _, name := range topics {
			addNew(&u.Names, name)
		}
	}
	switch req := request.(type) {
	case *kmsg.ApiVersionsRequest:
		u.Library = cmp.Or(u.Library, req.ClientSoftwareName)
	case *kmsg.MetadataRequest:
		u.noteMetadata(c.broker, req)
	case *kmsg.ProduceRequest:
		u.Transactional = u.Transactional || req.TransactionID != nil
		addNew(&u.Leaders, c.broker)
		for _, rt := range req.Topics {
			topic := t.partition(rt.Topic, rt.TopicID, 0).Topic
			addNew(&u.Writes, topic)
			u.Samples[kmsg.Produce] = req
			if req.Acks != -1 {
				addNew(&u.WeakAcks, topic)
			}
		}
	case *kmsg.FetchRequest:
		for _, rt := range req.Topics {
			u.noteRead(t.partition(rt.Topic, rt.TopicID, 0).Topic)
			u.Samples[kmsg.Fetch] = req
		}
	case *kmsg.ListOffsetsRequest:
		for _, rt := range req.Topics {
			u.Samples[kmsg.ListOffsets] = req
			for _, rp := range rt.Partitions {
				u.ListsOffsets = u.ListsOffsets || slices.Contains(u.Writes, rt.Topic) || len(t.Committed(Partition{rt.Topic, int(rp.Partition)})) > 0
			}
		}
	case *kmsg.ShareFetchRequest:
		for _, rt := range req.Topics {
			addNew(&u.Reads, t.partition("", rt.TopicID, 0).Topic)
		}
	case *kmsg.JoinGroupRequest:
		u.Session, u.Rebalance = longer(u.Session, req.SessionTimeoutMillis), longer(u.Rebalance, req.RebalanceTimeoutMillis)
		member(req.Group)
		u.Static = u.Static || req.InstanceID != nil
		for _, p := range req.Protocols {
			u.noteClient(&p.Name)
			addNew(&u.Assignors, p.Name)
		}
	case *kmsg.HeartbeatRequest:
		member(req.Group)
		u.noteHeartbeat(req)
	case *kmsg.InitProducerIDRequest:
		if req.TransactionalID != nil {
			u.Transaction, u.TxnCoordinator = longer(u.Transaction, req.TransactionTimeoutMillis), c.broker
		}
	case *kmsg.TxnOffsetCommitRequest:
		u.Samples[kmsg.TxnOffsetCommit] = req
	case *kmsg.EndTxnRequest:
		u.TxnCoordinator = c.broker
	case *kmsg.ConsumerGroupHeartbeatRequest:
		u.Rebalance = longer(u.Rebalance, req.RebalanceTimeoutMillis)
		member(req.Group, req.SubscribedTopicNames...)
		u.Discovers = u.Discovers || req.SubscribedTopicRegex != nil && *req.SubscribedTopicRegex != ""
	case *kmsg.StreamsGroupHeartbeatRequest:
		member(req.Group)
	case *kmsg.ShareGroupHeartbeatRequest:
		member(req.GroupID, req.SubscribedTopicNames...)
	}
}

func (u *Use) noteHeartbeat(req *kmsg.HeartbeatRequest) {
	if req.MemberID == "" && req.InstanceID != nil {
		u.EmptyHeartbeat = u.Latest[kmsg.Heartbeat]
	}
}
