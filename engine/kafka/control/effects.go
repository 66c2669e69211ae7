package control

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/internal/must"
)

// assertEffects asserts that the metadata have what a response confirms. It compares only the request, the response and
// the image after the decision, so it does not depend on the code of a handler. Simulations call it.
func assertEffects(im *image.Image, req kmsg.Request, resp kmsg.Response) {
	hold := func(ok bool, subject any) {
		if !ok {
			must.Fail("the controller confirms a %s request for %v, but its metadata do not have the change", kmsg.NameForKey(req.Key()), subject)
		}
	}
	switch req := req.(type) {
	case *kmsg.CreateTopicsRequest:
		for _, out := range resp.(*kmsg.CreateTopicsResponse).Topics {
			t := im.Topic(out.Topic)
			hold(out.ErrorCode != 0 || req.ValidateOnly || t != nil && t.ID == out.TopicID && len(t.Partitions) == int(out.NumPartitions), out.Topic)
		}
	case *kmsg.DeleteTopicsRequest:
		for _, out := range resp.(*kmsg.DeleteTopicsResponse).Topics {
			if out.ErrorCode == 0 {
				hold(im.TopicByID(out.TopicID) == nil, *out.Topic)
			}
		}
	case *kmsg.CreatePartitionsRequest:
		for _, out := range resp.(*kmsg.CreatePartitionsResponse).Topics {
			if out.ErrorCode == 0 && !req.ValidateOnly {
				i := slices.IndexFunc(req.Topics, func(t kmsg.CreatePartitionsRequestTopic) bool { return t.Topic == out.Topic })
				hold(len(im.Topic(out.Topic).Partitions) == int(req.Topics[i].Count), out.Topic)
			}
		}
	case *kmsg.IncrementalAlterConfigsRequest:
		for i, out := range resp.(*kmsg.IncrementalAlterConfigsResponse).Resources {
			hold(out.ErrorCode != 0 || req.ValidateOnly || hasConfigs(im, &req.Resources[i]), out.ResourceName)
		}
	case *kmsg.AlterPartitionAssignmentsRequest:
		// A request with several parts may name a partition twice.
		if out := resp.(*kmsg.AlterPartitionAssignmentsResponse).Topics; len(out) == 1 && len(out[0].Partitions) == 1 && out[0].Partitions[0].ErrorCode == 0 {
			hold(hasTarget(im.Partition(out[0].Topic, out[0].Partitions[0].Partition), req.Topics[0].Partitions[0].Replicas), out[0].Topic)
		}
	case *kmsg.ElectLeadersRequest:
		for _, t := range resp.(*kmsg.ElectLeadersResponse).Topics {
			for _, out := range t.Partitions {
				hold(out.ErrorCode != 0 || hasLeader(im.Partition(t.Topic, out.Partition), req.ElectionType == 0), t.Topic)
			}
		}
	case *kmsg.BrokerHeartbeatRequest:
		if out := resp.(*kmsg.BrokerHeartbeatResponse); out.ErrorCode == 0 {
			hold(out.IsFenced == im.Broker(req.BrokerID).Fenced, req.BrokerID)
		}
	}
}

// hasConfigs reports whether a resource has the configs that a request sets, and lacks those that it deletes. Of two
// operations for one config the last one counts.
func hasConfigs(im *image.Image, r *kmsg.IncrementalAlterConfigsRequestResource) bool {
	right := map[string]bool{}
	for _, e := range r.Configs {
		value, set := im.Config(int8(r.ResourceType), r.ResourceName, e.Name)
		switch {
		case e.Op == kmsg.IncrementalAlterConfigOpDelete || e.Value == nil:
			right[e.Name] = !set
		case e.Op == kmsg.IncrementalAlterConfigOpSet:
			right[e.Name] = set && value == *e.Value
		default:
			right[e.Name] = set
		}
	}
	wrong := func(e kmsg.IncrementalAlterConfigsRequestResourceConfig) bool { return !right[e.Name] }
	return int8(r.ResourceType) == image.ResourceBrokerLogger || !slices.ContainsFunc(r.Configs, wrong) // loggers are not in the metadata
}

// hasTarget reports whether a partition has these replicas when its reassignment has ended. nil means that it is cancelled.
func hasTarget(p *image.Partition, replicas []int32) bool {
	if replicas == nil {
		return !p.Reassigning()
	}
	return slices.Equal(without(p.Replicas, p.Removing...), replicas)
}

// hasLeader reports whether a partition has a leader. After a preferred election it is the first replica, if that is in sync.
func hasLeader(p *image.Partition, preferred bool) bool {
	return p.Leader >= 0 && (!preferred || p.Leader == p.Replicas[0] || !slices.Contains(p.ISR, p.Replicas[0]))
}
