package interop

import (
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// mutates reports whether a request may change metadata. Brokers apply such a change some time
// after the controller's response.
func mutates(req kmsg.Request) bool {
	switch r := req.(type) {
	case *kmsg.CreateTopicsRequest, *kmsg.DeleteTopicsRequest, *kmsg.CreatePartitionsRequest, *kmsg.AlterConfigsRequest, *kmsg.IncrementalAlterConfigsRequest,
		*kmsg.AlterPartitionAssignmentsRequest, *kmsg.ElectLeadersRequest, *kmsg.AlterClientQuotasRequest, *kmsg.AlterUserSCRAMCredentialsRequest,
		*kmsg.UpdateFeaturesRequest, *kmsg.EndTxnRequest, *kmsg.InitProducerIDRequest:
		return true
	case *kmsg.MetadataRequest:
		return r.AllowAutoTopicCreation || r.Version < 4
	}
	return false
}

// goesOn reports whether a broker may still write to a share coordinator after its response: to initialize partitions, or
// to release the records of a closed session.
func goesOn(req kmsg.Request) bool {
	switch kmsg.Key(req.Key()) {
	case kmsg.ShareGroupHeartbeat, kmsg.AlterShareGroupOffsets, kmsg.ShareFetch, kmsg.ShareAcknowledge:
		return true
	}
	return false
}

// settleLimit is the time that a broker on a loaded machine may need to apply metadata.
const settleLimit = 20 * time.Second

// poll repeats a check until it succeeds. The pauses become longer, because short ones would take
// most of the processor's time on a loaded machine.
func poll(done func() bool) {
	began := time.Now()
	for !done() && time.Since(began) < settleLimit {
		time.Sleep(max(2*time.Millisecond, time.Since(began)/4))
	}
}

// settle waits until the broker has applied the metadata that the controller has committed. If
// the response says that partitions were created, settle also waits until the broker leads
// them.
func (s *side) settle(req kmsg.Request, resp kmsg.Response) {
	if r, ok := resp.(*kmsg.CreateTopicsResponse); ok {
		if req.(*kmsg.CreateTopicsRequest).ValidateOnly {
			return
		}
		for _, t := range r.Topics {
			if t.ErrorCode == 0 {
				s.awaitLeader(t.Topic)
			}
		}
		return
	}
	at := &s.control
	if _, ok := req.(*kmsg.MetadataRequest); ok {
		if !mayCreate(resp) {
			return
		}
		at = &s.link // the broker forwards this request after the one that creates a topic
	}
	q := at.quorum()
	if q == nil {
		return
	}
	end := q.HighWatermark
	v := kmsg.NewPtrApiVersionsRequest()
	v.Version, v.ClientSoftwareName, v.ClientSoftwareVersion = 3, "test", "1"
	poll(func() bool {
		r, ok := s.ask(v).(*kmsg.ApiVersionsResponse)
		return !ok || r.FinalizedFeaturesEpoch >= end-1
	})
	if r, ok := resp.(*kmsg.MetadataResponse); ok {
		for _, t := range r.Topics {
			if t.Topic != nil && namespace.MatchString(*t.Topic) && created(t) {
				if s.topicID(*t.Topic) != ([16]byte{}) {
					s.awaitLeader(*t.Topic)
				}
			}
		}
	}
}

// created reports whether a Metadata request may have created a topic that did not exist.
func created(t kmsg.MetadataResponseTopic) bool { return t.ErrorCode == 3 || t.ErrorCode == 5 }

// mayCreate reports whether the response to a Metadata request has such a topic, or is missing.
func mayCreate(resp kmsg.Response) bool {
	r, ok := resp.(*kmsg.MetadataResponse)
	return !ok || slices.ContainsFunc(r.Topics, created)
}

// quorum returns the state of the controller quorum, or nil if there is no response.
func (l *link) quorum() *kmsg.DescribeQuorumResponseTopicPartition {
	q := kmsg.NewPtrDescribeQuorumRequest()
	t, p := kmsg.NewDescribeQuorumRequestTopic(), kmsg.NewDescribeQuorumRequestTopicPartition()
	t.Topic, t.Partitions = "__cluster_metadata", append(t.Partitions, p)
	q.Topics = append(q.Topics, t)
	r, ok := l.ask(q).(*kmsg.DescribeQuorumResponse)
	if !ok || len(r.Topics) != 1 || len(r.Topics[0].Partitions) != 1 {
		return nil
	}
	return &r.Topics[0].Partitions[0]
}

// awaitController waits until the controller is active, and returns the epoch of its quorum. The
// request is a change, because an inactive controller answers requests that only read.
func (s *side) awaitController() (epoch int32) {
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Version, create.ValidateOnly = 5, true
	create.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: "new", NumPartitions: 1, ReplicationFactor: 1}}
	poll(func() bool {
		r, ok := s.control.ask(create).(*kmsg.CreateTopicsResponse)
		if !ok || len(r.Topics) != 1 || r.Topics[0].ErrorCode != 0 {
			return false
		}
		q := s.control.quorum()
		if q == nil || q.ErrorCode != 0 {
			return false
		}
		epoch = q.LeaderEpoch
		return true
	})
	return epoch
}

// awaitNextMetadata waits until the broker starts to apply newer metadata. By then all its
// parts, including the group coordinators, have applied the metadata before it. The controller
// writes a record every metadata.max.idle.interval.ms.
func (s *side) awaitNextMetadata() {
	v := kmsg.NewPtrApiVersionsRequest()
	v.Version, v.ClientSoftwareName, v.ClientSoftwareVersion = 3, "test", "1"
	first := int64(-1)
	poll(func() bool {
		r, ok := s.ask(v).(*kmsg.ApiVersionsResponse)
		if ok && first < 0 {
			first = r.FinalizedFeaturesEpoch
		}
		return !ok || r.FinalizedFeaturesEpoch > first
	})
}

// awaitMarkers waits until all markers of an ended transaction are written.
func (s *side) awaitMarkers(id string) {
	req := kmsg.NewPtrDescribeTransactionsRequest()
	req.TransactionalIDs = []string{id}
	poll(func() bool {
		r, ok := s.ask(req).(*kmsg.DescribeTransactionsResponse)
		return !ok || len(r.TransactionStates) != 1 || !strings.HasPrefix(r.TransactionStates[0].State, "Prepare")
	})
}

// awaitGroup waits until the record of a new classic group is committed. A coordinator may respond to
// the first member earlier.
func (s *side) awaitGroup(id string) {
	poll(func() bool {
		r, ok := s.ask(kmsg.NewPtrListGroupsRequest()).(*kmsg.ListGroupsResponse)
		return !ok || slices.ContainsFunc(r.Groups, func(g kmsg.ListGroupsResponseGroup) bool { return g.Group == id })
	})
}

// awaitLeader waits until the broker serves partition 0 of a topic. The metadata response
// names the leader earlier than that.
func (s *side) awaitLeader(name string) {
	req := kmsg.NewPtrListOffsetsRequest()
	req.Version, req.ReplicaID = 5, -1
	t, p := kmsg.NewListOffsetsRequestTopic(), kmsg.NewListOffsetsRequestTopicPartition()
	p.Timestamp, p.CurrentLeaderEpoch = -1, -1
	t.Topic, t.Partitions = name, append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	poll(func() bool {
		r, ok := s.ask(req).(*kmsg.ListOffsetsResponse)
		if !ok || len(r.Topics) != 1 || len(r.Topics[0].Partitions) != 1 {
			return true
		}
		code := r.Topics[0].Partitions[0].ErrorCode
		return code != 3 && code != 5 && code != 6
	})
}
