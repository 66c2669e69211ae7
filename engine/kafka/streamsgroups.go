package kafka

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/group"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/internal/kafka/xkerr"
)

// The requests of streams groups (KIP-1071).

func (b *Broker) hasStreamsGroups() bool {
	return b.image.Feature(streamsFeature) > 0 && b.hasProtocol("streams")
}

// StreamsSettings implements group.Env.
func (e groupEnv) StreamsSettings(id string) group.StreamsSettings {
	l := e.b.lookup()
	return group.StreamsSettings{
		Standbys:           int(l.GroupNumber(id, "streams.num.standby.replicas")),
		InitialDelay:       clock.Ms(l.GroupNumber(id, "streams.initial.rebalance.delay.ms")),
		TaskOffsetInterval: clock.Ms(l.GroupNumber(id, "streams.task.offset.interval.ms")),
		AcceptableLag:      l.GroupNumber(id, "streams.acceptable.recovery.lag"),
		RackTags:           configs.List(l.Group(id, configs.Group("streams.rack.aware.assignment.tags")).Value),
	}
}

func handleStreamsGroupHeartbeat(r *request) {
	req := r.body.(*kmsg.StreamsGroupHeartbeatRequest)
	if resp := cmp.Or(r.refuseTopics(group.TopologyTopics(req.Topology)), group.InvalidStreamsHeartbeat(req)); resp != nil {
		r.Respond(resp)
	} else if g := r.groupOrRefuse(req.Group); g != nil {
		create := func(topics []kmsg.TopicInfo) string { return r.createInternalTopics(req.Group, topics) }
		g.StreamsHeartbeat(req, r.client(), create, responder[*kmsg.StreamsGroupHeartbeatResponse](r))
	}
}

// refuseTopics is the response to a heartbeat whose topology has topics that the client cannot use; else nil.
func (r *request) refuseTopics(topics []string) *kmsg.StreamsGroupHeartbeatResponse {
	invalid := func(format string, names []string) *kmsg.StreamsGroupHeartbeatResponse {
		return group.StreamsRefusal(xkerr.StreamsInvalidTopology.Code, new(fmt.Sprintf(format, strings.Join(names, ","))))
	}
	if names := xslices.Filter(topics, internalTopic); len(names) > 0 {
		return invalid("Use of Kafka internal topics %s in a Kafka Streams topology is prohibited.", names)
	}
	if names := xslices.Filter(topics, func(name string) bool { return wire.InvalidTopicName(name) != "" }); len(names) > 0 {
		return invalid("Topic names %s are not valid topic names.", names)
	}
	if !r.describesAll(topics) {
		return group.StreamsRefusal(kerr.TopicAuthorizationFailed.Code, nil)
	}
	return nil
}

// creationFailure is the reason why the controller has not created an internal topic. Until it expires, heartbeats report
// it and cause no new attempt.
type creationFailure struct {
	topic, why string
	expires    clock.Instant
}

// createInternalTopics begins to create repartition and changelog topics. It returns what prevents that, or "".
func (r *request) createInternalTopics(id string, topics []kmsg.TopicInfo) string {
	if r.dropped() {
		return ""
	}
	b := r.b
	b.creationFailures = slices.DeleteFunc(b.creationFailures, func(f creationFailure) bool { return f.expires <= b.h.Now() })
	var create []kmsg.CreateTopicsRequestTopic
	var forbidden, failed []string
	for _, t := range topics {
		switch f := xslices.Find(b.creationFailures, func(f *creationFailure) bool { return f.topic == t.Topic }); {
		case !r.permittedCluster(kmsg.ACLOperationCreate) && !r.allowedTopic(kmsg.ACLOperationCreate, t.Topic):
			forbidden = append(forbidden, t.Topic)
		case f != nil:
			failed = append(failed, t.Topic+" ("+f.why+")")
		default:
			to := kmsg.CreateTopicsRequestTopic{Topic: t.Topic, NumPartitions: t.NumPartitions, ReplicationFactor: cmp.Or(t.ReplicationFactor, -1)}
			for _, c := range t.Configs {
				to.Configs = append(to.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: c.Key, Value: &c.Value})
			}
			create = append(create, to)
		}
	}
	if len(forbidden) > 0 {
		return "Unauthorized to CREATE on topics " + strings.Join(forbidden, ", ") + "."
	}
	pause := 2 * clock.Ms(b.lookup().GroupNumber(id, "streams.heartbeat.interval.ms"))
	b.createTopics(create, r, func(topic, why string) {
		if len(b.creationFailures) < maxCreating {
			b.creationFailures = append(b.creationFailures, creationFailure{topic, why, b.h.Now().Add(pause)})
		}
	})
	switch {
	case len(failed) > 3:
		return fmt.Sprintf("Creation failed: %s and %d more.", strings.Join(failed[:3], ", "), len(failed)-3)
	case len(failed) > 0:
		return "Creation failed: " + strings.Join(failed, ", ") + "."
	}
	return ""
}

func handleStreamsGroupDescribe(r *request) {
	const notStored = 1
	req := r.body.(*kmsg.StreamsGroupDescribeRequest)
	groups := streamsDescriptions.describe(r, req.Groups, req.IncludeAuthorizedOperations)
	for i := range groups {
		if req.IncludeTopologyDescription && groups[i].ErrorCode == 0 {
			groups[i].TopologyDescriptionStatus = notStored
		}
	}
	r.Respond(&kmsg.StreamsGroupDescribeResponse{Groups: groups})
}

var streamsDescriptions = descriptions[kmsg.StreamsGroupDescribeResponseGroup]{
	of: (*group.Coordinator).StreamsDescribe, blank: kmsg.NewStreamsGroupDescribeResponseGroup,
	hidden: "The described group uses topics that the client is not authorized to describe.",
	fields: func(g *kmsg.StreamsGroupDescribeResponseGroup) descriptionFields {
		return descriptionFields{&g.Group, &g.ErrorCode, &g.ErrorMessage, &g.AuthorizedOperations}
	},
	topics: func(g *kmsg.StreamsGroupDescribeResponseGroup) (names []string) {
		if g.Topology == nil {
			return nil
		}
		for _, s := range g.Topology.Subtopologies {
			names = append(append(names, s.SourceTopics...), s.RepartitionSinkTopics...)
			for _, t := range slices.Concat(s.RepartitionSourceTopics, s.StateChangelogTopics) {
				names = append(names, t.Topic)
			}
		}
		return names
	},
}

// handleTopologyDescription answers as Kafka does by default. Only a Java plug-in can store descriptions (KIP-1331).
func handleTopologyDescription(r *request) {
	r.Respond(&kmsg.StreamsGroupTopologyDescriptionUpdateResponse{
		ErrorCode: kerr.UnsupportedVersion.Code, ErrorMessage: new("The broker has no streams group topology description plugin configured."),
	})
}
