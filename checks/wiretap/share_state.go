package wiretap

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/clock"
	"trial/internal/kafka/xkerr"
)

// The requests of brokers to share coordinators. Each partition of a request is one event.

// stateAnswer returns the handler for the events from an index on. codes lists the results in a response.
func (s *Shares) stateAnswer(from int, codes func(resp kmsg.Response, add func(topic [16]byte, partition int32, code int16))) shareAnswer {
	to := len(s.events)
	return func(at clock.Instant, resp kmsg.Response) {
		found := map[sharePartition]int16{}
		codes(resp, func(topic [16]byte, partition int32, code int16) { found[sharePartition{topic, partition}] = code })
		s.answered(from, to, at, func(p sharePartition, e *history.ShareEvent) {
			code, listed := found[p]
			switch e.Code = code; code {
			case 0:
				if listed {
					e.Outcome = history.OK
				}
			case kerr.FencedLeaderEpoch.Code, xkerr.FencedStateEpoch.Code, kerr.InvalidRequest.Code, kerr.ClusterAuthorizationFailed.Code, kerr.CoordinatorLoadInProgress.Code:
				e.Outcome = history.Fail
			}
		})
	}
}

func (s *Shares) initializeState(_ ShareConn, e history.ShareEvent, request kmsg.Request) shareAnswer {
	req, from := request.(*kmsg.InitializeShareGroupStateRequest), len(s.events)
	e.Kind, e.Group = history.ShareStateInitialized, req.GroupID
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			e.Topic, e.Partition, e.StateEpoch, e.Start = t.TopicID, p.Partition, p.StateEpoch, p.StartOffset
			s.events = append(s.events, e)
		}
	}
	return s.stateAnswer(from, func(resp kmsg.Response, add func([16]byte, int32, int16)) {
		for _, t := range resp.(*kmsg.InitializeShareGroupStateResponse).Topics {
			for _, p := range t.Partitions {
				add(t.TopicID, p.Partition, p.ErrorCode)
			}
		}
	})
}

func (s *Shares) readState(_ ShareConn, e history.ShareEvent, request kmsg.Request) shareAnswer {
	req, from := request.(*kmsg.ReadShareGroupStateRequest), len(s.events)
	e.Kind, e.Group = history.ShareStateRead, req.GroupID
	index := map[sharePartition]int{}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			e.Topic, e.Partition, e.LeaderEpoch = t.TopicID, p.Partition, p.LeaderEpoch
			index[sharePartition{t.TopicID, p.Partition}], s.events = len(s.events), append(s.events, e)
		}
	}
	return s.stateAnswer(from, func(resp kmsg.Response, add func([16]byte, int32, int16)) {
		for _, t := range resp.(*kmsg.ReadShareGroupStateResponse).Topics {
			for _, p := range t.Partitions {
				add(t.TopicID, p.Partition, p.ErrorCode)
				if i, asked := index[sharePartition{t.TopicID, p.Partition}]; asked {
					read := &s.events[i]
					read.StateEpoch, read.Start, read.States = p.StateEpoch, p.StartOffset, nil
					for _, b := range p.StateBatches {
						read.States = append(read.States, history.ShareState{First: b.FirstOffset, Last: b.LastOffset, Status: b.DeliveryState, Deliveries: b.DeliveryCount})
					}
				}
			}
		}
	})
}

func (s *Shares) writeState(_ ShareConn, e history.ShareEvent, request kmsg.Request) shareAnswer {
	req, from := request.(*kmsg.WriteShareGroupStateRequest), len(s.events)
	e.Kind, e.Group = history.ShareStateWritten, req.GroupID
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			e.Topic, e.Partition, e.StateEpoch, e.LeaderEpoch, e.Start, e.States = t.TopicID, p.Partition, p.StateEpoch, p.LeaderEpoch, p.StartOffset, nil
			for _, b := range p.StateBatches {
				e.States = append(e.States, history.ShareState{First: b.FirstOffset, Last: b.LastOffset, Status: b.DeliveryState, Deliveries: b.DeliveryCount})
			}
			s.events = append(s.events, e)
		}
	}
	return s.stateAnswer(from, func(resp kmsg.Response, add func([16]byte, int32, int16)) {
		for _, t := range resp.(*kmsg.WriteShareGroupStateResponse).Topics {
			for _, p := range t.Partitions {
				add(t.TopicID, p.Partition, p.ErrorCode)
			}
		}
	})
}

func (s *Shares) deleteState(_ ShareConn, e history.ShareEvent, request kmsg.Request) shareAnswer {
	req, from := request.(*kmsg.DeleteShareGroupStateRequest), len(s.events)
	e.Kind, e.Group = history.ShareStateDeleted, req.GroupID
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			e.Topic, e.Partition = t.TopicID, p.Partition
			s.events = append(s.events, e)
		}
	}
	return s.stateAnswer(from, func(resp kmsg.Response, add func([16]byte, int32, int16)) {
		for _, t := range resp.(*kmsg.DeleteShareGroupStateResponse).Topics {
			for _, p := range t.Partitions {
				add(t.TopicID, p.Partition, p.ErrorCode)
			}
		}
	})
}
