package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/acl"
)

// The permissions for administrators. The controller checks those of requests that brokers forward
// (ControllerApis).

// guardCreateTopics leaves repeated names and the metadata topic to the controller, which rejects them
// whoever asks.
func guardCreateTopics(r *request) bool {
	req := r.body.(*kmsg.CreateTopicsRequest)
	times := map[string]int{}
	for i := range req.Topics {
		times[req.Topics[i].Topic]++
	}
	all := r.permittedCluster(kmsg.ACLOperationCreate)
	refused := denied(&req.Topics, func(t *kmsg.CreateTopicsRequestTopic) bool {
		return all || times[t.Topic] > 1 || t.Topic == metadataTopic || r.allowedTopic(kmsg.ACLOperationCreate, t.Topic)
	})
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.CreateTopicsResponse)
		for i := range out.Topics {
			if t := &out.Topics[i]; t.ErrorCode == 0 && !r.permitted(kmsg.ACLOperationDescribeConfigs, kmsg.ACLResourceTypeTopic, t.Topic) {
				t.ConfigErrorCode = kerr.TopicAuthorizationFailed.Code
				t.Configs, t.NumPartitions, t.ReplicationFactor = []kmsg.CreateTopicsResponseTopicConfig{}, -1, -1
			}
		}
		for i := range refused {
			t := kmsg.NewCreateTopicsResponseTopic()
			t.Topic, t.ErrorCode, t.ErrorMessage = refused[i].Topic, kerr.TopicAuthorizationFailed.Code, kmsg.StringPtr("Authorization failed.")
			t.Configs = []kmsg.CreateTopicsResponseTopicConfig{}
			out.Topics = append(out.Topics, t)
		}
	})
	return true
}

// MayDelete implements control.Deleter. Only the active controller has the topics that are not committed yet, so
// DeleteTopics has no guard.
func (r *request) MayDelete(topic string) (describe, remove bool) {
	if r.permittedCluster(kmsg.ACLOperationDelete) {
		return true, true
	}
	return r.seesTopic(topic), r.allowedTopic(kmsg.ACLOperationDelete, topic)
}

func guardCreatePartitions(r *request) bool {
	req := r.body.(*kmsg.CreatePartitionsRequest)
	times := map[string]int{}
	for i := range req.Topics {
		times[req.Topics[i].Topic]++
	}
	refused := denied(&req.Topics, func(t *kmsg.CreatePartitionsRequestTopic) bool {
		return times[t.Topic] > 1 || r.allowedTopic(kmsg.ACLOperationAlter, t.Topic)
	})
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.CreatePartitionsResponse)
		for i := range refused {
			t := kmsg.NewCreatePartitionsResponseTopic()
			t.Topic, t.ErrorCode = refused[i].Topic, kerr.TopicAuthorizationFailed.Code
			out.Topics = append(out.Topics, t)
		}
	})
	return true
}

// needsClusterForACLs is like needsCluster. It leaves a request that Kafka cannot parse to the handler, which closes
// the connection.
func needsClusterForACLs(op kmsg.ACLOperation) guard {
	needs := needsCluster(op)
	return func(r *request) bool { return !aclsKnown(r.body) || needs(r) }
}

// configRefusal checks an operation on the configs of a resource (ControllerApis.authorizeAlterResource,
// ConfigHelper.handleDescribeConfigsRequest).
func (r *request) configRefusal(op kmsg.ACLOperation, typ kmsg.ConfigResourceType, name string) *kerr.Error {
	switch typ {
	case kmsg.ConfigResourceTypeTopic:
		if !r.allowedTopic(op, name) {
			return kerr.TopicAuthorizationFailed
		}
	case kmsg.ConfigResourceTypeGroupConfig:
		if !r.allowedGroup(op, name) {
			return kerr.GroupAuthorizationFailed
		}
	case kmsg.ConfigResourceTypeBroker, kmsg.ConfigResourceTypeBrokerLogger, kmsg.ConfigResourceTypeClientMetrics:
		if !r.allowedCluster(op) {
			return kerr.ClusterAuthorizationFailed
		}
	}
	return nil
}

func guardDescribeConfigs(r *request) bool {
	req := r.body.(*kmsg.DescribeConfigsRequest)
	if slices.ContainsFunc(req.Resources, hasNoConfigs) {
		return true
	}
	var reasons []*kerr.Error
	refused := denied(&req.Resources, func(in *kmsg.DescribeConfigsRequestResource) bool {
		bad := r.configRefusal(kmsg.ACLOperationDescribeConfigs, in.ResourceType, in.ResourceName)
		if bad != nil {
			reasons = append(reasons, bad)
		}
		return bad == nil
	})
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.DescribeConfigsResponse)
		for i := range refused {
			o := kmsg.NewDescribeConfigsResponseResource()
			o.ResourceType, o.ResourceName = refused[i].ResourceType, refused[i].ResourceName
			o.ErrorCode, o.ErrorMessage, o.Configs = reasons[i].Code, authorizationText(reasons[i]), []kmsg.DescribeConfigsResponseResourceConfig{}
			out.Resources = append(out.Resources, o)
		}
	})
	return true
}

// configResource identifies the configs of one resource.
type configResource struct {
	typ  kmsg.ConfigResourceType
	name string
}

// guardIncrementalAlterConfigs checks on the broker only the log levels, which the broker sets itself. The handlers
// reject a resource that a request names twice, whoever asks; except for the log levels of a controller.
func guardIncrementalAlterConfigs(r *request) bool {
	req, controller := r.body.(*kmsg.IncrementalAlterConfigsRequest), r.conn.listener == controllerListener
	times := map[configResource]int{}
	for _, in := range req.Resources {
		times[configResource{in.ResourceType, in.ResourceName}]++
	}
	refusals := map[configResource]*kerr.Error{}
	for _, in := range req.Resources {
		switch key, logger := (configResource{in.ResourceType, in.ResourceName}), in.ResourceType == kmsg.ConfigResourceTypeBrokerLogger; {
		case controller && logger:
			refusals[key] = r.configRefusal(kmsg.ACLOperationClusterAction, key.typ, key.name)
		case (controller || logger) && times[key] == 1:
			refusals[key] = r.configRefusal(kmsg.ACLOperationAlterConfigs, key.typ, key.name)
		}
	}
	refusal := func(in *kmsg.IncrementalAlterConfigsRequestResource) *kerr.Error {
		return refusals[configResource{in.ResourceType, in.ResourceName}]
	}
	asked := slices.Clone(req.Resources)
	denied(&req.Resources, func(in *kmsg.IncrementalAlterConfigsRequestResource) bool { return refusal(in) == nil })
	if len(req.Resources) == len(asked) {
		return true
	}
	r.whenAnswered(func(resp kmsg.Response) { // brokers expect the order of the request
		out := resp.(*kmsg.IncrementalAlterConfigsResponse)
		out.Resources = inOrder(asked, out.Resources, func(in *kmsg.IncrementalAlterConfigsRequestResource, o *kmsg.IncrementalAlterConfigsResponseResource) bool {
			return o.ResourceType == in.ResourceType && o.ResourceName == in.ResourceName
		}, func(in *kmsg.IncrementalAlterConfigsRequestResource) kmsg.IncrementalAlterConfigsResponseResource {
			o := kmsg.NewIncrementalAlterConfigsResponseResource()
			o.ResourceType, o.ResourceName = in.ResourceType, in.ResourceName
			if bad := refusal(in); bad != nil {
				if o.ErrorCode = bad.Code; controller {
					o.ErrorMessage = authorizationText(bad)
				}
			}
			return o
		})
	})
	return true
}

func guardAlterConfigs(r *request) bool {
	req := r.body.(*kmsg.AlterConfigsRequest)
	if r.conn.listener != controllerListener {
		return true
	}
	times := map[configResource]int{}
	for _, in := range req.Resources {
		times[configResource{in.ResourceType, in.ResourceName}]++
	}
	refusals := map[configResource]*kerr.Error{}
	for _, in := range req.Resources { // the controller rejects repeated resources and log levels, whoever asks
		if key := (configResource{in.ResourceType, in.ResourceName}); times[key] == 1 && key.typ != kmsg.ConfigResourceTypeBrokerLogger {
			refusals[key] = r.configRefusal(kmsg.ACLOperationAlterConfigs, key.typ, key.name)
		}
	}
	refusal := func(in *kmsg.AlterConfigsRequestResource) *kerr.Error {
		return refusals[configResource{in.ResourceType, in.ResourceName}]
	}
	asked := slices.Clone(req.Resources)
	denied(&req.Resources, func(in *kmsg.AlterConfigsRequestResource) bool { return refusal(in) == nil })
	if len(req.Resources) == len(asked) {
		return true
	}
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.AlterConfigsResponse)
		out.Resources = inOrder(asked, out.Resources, func(in *kmsg.AlterConfigsRequestResource, o *kmsg.AlterConfigsResponseResource) bool {
			return o.ResourceType == in.ResourceType && o.ResourceName == in.ResourceName
		}, func(in *kmsg.AlterConfigsRequestResource) kmsg.AlterConfigsResponseResource {
			o := kmsg.NewAlterConfigsResponseResource()
			o.ResourceType, o.ResourceName = in.ResourceType, in.ResourceName
			if bad := refusal(in); bad != nil {
				o.ErrorCode, o.ErrorMessage = bad.Code, authorizationText(bad)
			}
			return o
		})
	})
	return true
}

// inOrder returns an answer for each element of a request, in the order of the request. got has the answers to the
// elements that were allowed, in the same order; refuse returns the answer to one that was not.
func inOrder[In, Out any](asked []In, got []Out, answers func(*In, *Out) bool, refuse func(*In) Out) []Out {
	out := make([]Out, 0, len(asked))
	for i := range asked {
		if len(got) > 0 && answers(&asked[i], &got[0]) {
			out, got = append(out, got[0]), got[1:]
		} else {
			out = append(out, refuse(&asked[i]))
		}
	}
	return out
}

// describeACLs answers from the entries of this broker's metadata. Entries of one resource are
// together, as in Kafka.
func describeACLs(r *request, req *kmsg.DescribeACLsRequest) *kmsg.DescribeACLsResponse {
	resp := req.ResponseKind().(*kmsg.DescribeACLsResponse)
	filter := acl.Filter{ResourceType: req.ResourceType, ResourceName: req.ResourceName, PatternType: req.ResourcePatternType,
		Principal: req.Principal, Host: req.Host, Operation: req.Operation, PermissionType: req.PermissionType}
	resp.ErrorMessage, resp.Resources = kmsg.StringPtr(""), []kmsg.DescribeACLsResponseResource{}
	type resource struct {
		typ     int8
		name    string
		pattern int8
	}
	at := map[resource]int{}
	for _, e := range r.b.image.ACLs() {
		if !filter.Matches(e) {
			continue
		}
		key := resource{e.ResourceType, e.ResourceName, e.PatternType}
		i, ok := at[key]
		if !ok {
			i = len(resp.Resources)
			at[key] = i
			o := kmsg.NewDescribeACLsResponseResource()
			o.ResourceType, o.ResourceName, o.ResourcePatternType = kmsg.ACLResourceType(e.ResourceType), e.ResourceName, kmsg.ACLResourcePatternType(e.PatternType)
			resp.Resources = append(resp.Resources, o)
		}
		entry := kmsg.NewDescribeACLsResponseResourceACL()
		entry.Principal, entry.Host = e.Principal, e.Host
		entry.Operation, entry.PermissionType = kmsg.ACLOperation(e.Operation), kmsg.ACLPermissionType(e.PermissionType)
		resp.Resources[i].ACLs = append(resp.Resources[i].ACLs, entry)
	}
	return resp
}
