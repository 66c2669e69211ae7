package client

import (
	"github.com/twmb/franz-go/pkg/kmsg"
)

// TopicSpec describes a topic to create. With -1 partitions or replicas the broker uses its
// default.
type TopicSpec struct {
	Name       string
	Partitions int32
	Replicas   int16
	Configs    []ConfigChange
	// Assignment has the replicas of each partition. If it is set, it replaces Partitions and Replicas.
	Assignment [][]int32
}

// ConfigChange sets a config, or deletes it when Delete is set.
type ConfigChange struct {
	Name, Value string
	Delete      bool
}

// Resource types of configs.
const (
	ResourceTopic  = kmsg.ConfigResourceTypeTopic
	ResourceBroker = kmsg.ConfigResourceTypeBroker
	ResourceGroup  = kmsg.ConfigResourceTypeGroupConfig
)

// CreateTopic creates a topic.
func (a *Admin) CreateTopic(spec TopicSpec, done func(AdminReply)) {
	a.start(&adminCall{
		build: func() kmsg.Request {
			req := kmsg.NewPtrCreateTopicsRequest()
			req.TimeoutMillis = int32(a.cfg.RequestTimeout.Ms())
			rt := kmsg.NewCreateTopicsRequestTopic()
			rt.Topic, rt.NumPartitions, rt.ReplicationFactor = spec.Name, spec.Partitions, spec.Replicas
			for i, replicas := range spec.Assignment {
				rt.NumPartitions, rt.ReplicationFactor = -1, -1
				rt.ReplicaAssignment = append(rt.ReplicaAssignment, kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(i), Replicas: replicas})
			}
			for _, c := range spec.Configs {
				rc := kmsg.NewCreateTopicsRequestTopicConfig()
				rc.Name, rc.Value = c.Name, kmsg.StringPtr(c.Value)
				rt.Configs = append(rt.Configs, rc)
			}
			req.Topics = append(req.Topics, rt)
			return req
		},
		done: done,
	})
}

// DeleteTopic deletes a topic by name.
func (a *Admin) DeleteTopic(name string, done func(AdminReply)) {
	a.start(&adminCall{
		build: func() kmsg.Request {
			req := kmsg.NewPtrDeleteTopicsRequest()
			req.TimeoutMillis = int32(a.cfg.RequestTimeout.Ms())
			req.TopicNames = []string{name}
			rt := kmsg.NewDeleteTopicsRequestTopic()
			rt.Topic = kmsg.StringPtr(name)
			req.Topics = append(req.Topics, rt)
			return req
		},
		final: codeUnknownTopic, // the controller has every topic in its metadata: a retry cannot help
		done:  done,
	})
}

// CreatePartitions raises the number of partitions of a topic to count.
func (a *Admin) CreatePartitions(topic string, count int32, done func(AdminReply)) {
	a.start(&adminCall{
		build: func() kmsg.Request {
			req := kmsg.NewPtrCreatePartitionsRequest()
			req.TimeoutMillis = int32(a.cfg.RequestTimeout.Ms())
			rt := kmsg.NewCreatePartitionsRequestTopic()
			rt.Topic, rt.Count = topic, count
			req.Topics = append(req.Topics, rt)
			return req
		},
		final: codeUnknownTopic,
		done:  done,
	})
}

// AlterConfigs changes configs of a resource (IncrementalAlterConfigs, KIP-339).
func (a *Admin) AlterConfigs(kind kmsg.ConfigResourceType, name string, changes []ConfigChange, done func(AdminReply)) {
	a.start(&adminCall{
		build: func() kmsg.Request {
			req := kmsg.NewPtrIncrementalAlterConfigsRequest()
			rr := kmsg.NewIncrementalAlterConfigsRequestResource()
			rr.ResourceType, rr.ResourceName = kind, name
			for _, c := range changes {
				rc := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
				rc.Name, rc.Op, rc.Value = c.Name, kmsg.IncrementalAlterConfigOpSet, kmsg.StringPtr(c.Value)
				if c.Delete {
					rc.Op, rc.Value = kmsg.IncrementalAlterConfigOpDelete, nil
				}
				rr.Configs = append(rr.Configs, rc)
			}
			req.Resources = append(req.Resources, rr)
			return req
		},
		final: codeUnknownTopic,
		done:  done,
	})
}

// Offset is the result of an offset query.
type Offset struct {
	TopicID     TopicID
	Offset      int64
	TimestampMs int64
	LeaderEpoch int32
	// AskedEpoch is the leader epoch in the request, -1 if none: the leader responded in this epoch.
	AskedEpoch int32
}

// ListOffsets queries the leader of a partition for an offset: OffsetLatest, OffsetEarliest, or the
// first one at or after a timestamp. With committed it returns the last stable offset instead of
// the high watermark.
func (a *Admin) ListOffsets(topic string, partition int32, query int64, committed bool, done func(AdminReply, Offset)) {
	a.c.Want(topic)
	epoch := int32(-1)
	a.start(&adminCall{
		node: func() (id int32, ok bool) {
			id, epoch, ok = a.c.Leader(topic, partition)
			return id, ok
		},
		build: func() kmsg.Request { return listOffsetsRequest(topic, partition, query, epoch, committed) },
		code: func(resp kmsg.Response) int16 {
			_, code := listOffsetsResult(&Reply{Resp: resp}, topic, partition, query)
			return code
		},
		done: func(r AdminReply) {
			var o Offset
			if r.Err == nil {
				p, _ := listOffsetsResult(&Reply{Resp: r.Resp}, topic, partition, query)
				o = Offset{Offset: p.Offset, TimestampMs: p.Timestamp, LeaderEpoch: p.LeaderEpoch, AskedEpoch: epoch}
				if query == OffsetLatest && o.LeaderEpoch < 0 && r.Resp.GetVersion() < listOffsetsEpochs {
					o.LeaderEpoch = epoch // the leader has checked it
				}
				if t, ok := a.c.Topic(topic); ok {
					o.TopicID = t.ID
				}
			}
			done(r, o)
		},
	})
}
