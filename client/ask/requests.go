package ask

import (
	"cmp"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/data/xslices"
)

// AnyBroker lets a Sender choose the broker.
const AnyBroker = -1

// Sender sends a request once, to the broker with an id, and waits for the response.
type Sender func(broker int32, req kmsg.Request) (kmsg.Response, error)

// Call sends a request, and returns the response with its type.
func Call[R kmsg.Response](send Sender, broker int32, req kmsg.Request) (resp R, err error) {
	r, err := send(broker, req)
	if err != nil {
		return resp, err
	}
	return r.(R), nil
}

// Metadata requests the brokers and some topics, which it does not ask to create. The result has exactly these topics, in their
// order, although some brokers send all.
func Metadata(send Sender, operations bool, topics ...string) (*kmsg.MetadataResponse, error) {
	req := kmsg.NewPtrMetadataRequest()
	req.Topics, req.AllowAutoTopicCreation, req.IncludeTopicAuthorizedOperations = []kmsg.MetadataRequestTopic{}, false, operations
	for _, name := range topics {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	resp, err := Call[*kmsg.MetadataResponse](send, AnyBroker, req)
	if err != nil {
		return nil, err
	} else if len(resp.Brokers) == 0 {
		return resp, ErrEmpty
	}
	resp.Topics = xslices.Map(topics, func(name string) kmsg.MetadataResponseTopic { return TopicIn(resp, name) })
	return resp, nil
}

// TopicIn returns a topic of a response. One that is missing has the error UNKNOWN_TOPIC_OR_PARTITION.
func TopicIn(m *kmsg.MetadataResponse, name string) kmsg.MetadataResponseTopic {
	for _, t := range m.Topics {
		if t.Topic != nil && *t.Topic == name {
			return t
		}
	}
	return kmsg.MetadataResponseTopic{Topic: &name, ErrorCode: kerr.UnknownTopicOrPartition.Code}
}

// Topic returns the metadata of a topic that has partitions.
func Topic(send Sender, name string) (t kmsg.MetadataResponseTopic, err error) {
	m, err := Metadata(send, false, name)
	if err != nil {
		return t, err
	}
	t = m.Topics[0]
	if len(t.Partitions) == 0 {
		return t, cmp.Or(Refusal(t.ErrorCode, nil), ErrEmpty)
	}
	return t, nil
}

// ToController sends a request to the controller, if that is one of the brokers. With ZooKeeper, others do not pass it on.
func ToController[R kmsg.Response](send Sender, req kmsg.Request) (resp R, err error) {
	m, err := Metadata(send, false)
	if err != nil {
		return resp, err
	}
	if !slices.ContainsFunc(m.Brokers, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == m.ControllerID }) {
		m.ControllerID = AnyBroker
	}
	return Call[R](send, m.ControllerID, req)
}

// The kinds of coordinators in FindCoordinator.
const (
	OfGroup = iota
	OfTransactions
)

// ToCoordinator sends a request to the coordinator of a group or of a transactional id.
func ToCoordinator[R kmsg.Response](send Sender, kind int8, key string, req kmsg.Request) (resp R, err error) {
	find := kmsg.NewPtrFindCoordinatorRequest()
	find.CoordinatorType, find.CoordinatorKey, find.CoordinatorKeys = kind, key, []string{key}
	found, err := Call[*kmsg.FindCoordinatorResponse](send, AnyBroker, find)
	if err != nil {
		return resp, err
	}
	c := Coordinator(found)
	if c.ErrorCode != 0 {
		return resp, Refusal(c.ErrorCode, c.ErrorMessage)
	}
	return Call[R](send, c.NodeID, req)
}

// Coordinator returns the first result in a response of any version.
func Coordinator(r *kmsg.FindCoordinatorResponse) kmsg.FindCoordinatorResponseCoordinator {
	if len(r.Coordinators) > 0 {
		return r.Coordinators[0]
	}
	return kmsg.FindCoordinatorResponseCoordinator{NodeID: r.NodeID, Host: r.Host, Port: r.Port, ErrorCode: r.ErrorCode, ErrorMessage: r.ErrorMessage}
}

// AdminTimeoutMs is the time that a controller gets to create or delete a topic.
const AdminTimeoutMs = 8000

// CreateTopic asks the controller for a topic.
func CreateTopic(send Sender, name string, partitions, replicas int, set map[string]string) error {
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = name, int32(partitions), int16(replicas)
	for _, config := range slices.Sorted(maps.Keys(set)) {
		t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: config, Value: new(set[config])})
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Topics, req.TimeoutMillis = append(req.Topics, t), AdminTimeoutMs
	resp, err := ToController[*kmsg.CreateTopicsResponse](send, req)
	if err != nil || len(resp.Topics) != 1 {
		return cmp.Or(err, ErrEmpty)
	}
	return Refusal(resp.Topics[0].ErrorCode, resp.Topics[0].ErrorMessage)
}

// TopicConfigs reads what a topic really has. A broker may change or ignore what was requested.
func TopicConfigs(send Sender, name string) (map[string]string, error) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: name}}
	resp, err := Call[*kmsg.DescribeConfigsResponse](send, AnyBroker, req)
	if err != nil || len(resp.Resources) != 1 {
		return nil, cmp.Or(err, ErrEmpty)
	}
	values := map[string]string{}
	for _, c := range resp.Resources[0].Configs {
		if c.Value != nil {
			values[c.Name] = *c.Value
		}
	}
	return values, Refusal(resp.Resources[0].ErrorCode, resp.Resources[0].ErrorMessage)
}

// InitProducer requests a producer id. With a transactional id, that aborts its open transaction.
func InitProducer(send Sender, transactionalID string, timeoutMs int32) (resp *kmsg.InitProducerIDResponse, err error) {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.TransactionTimeoutMillis = timeoutMs
	if transactionalID == "" {
		resp, err = Call[*kmsg.InitProducerIDResponse](send, AnyBroker, req)
	} else {
		req.TransactionalID = &transactionalID
		resp, err = ToCoordinator[*kmsg.InitProducerIDResponse](send, OfTransactions, transactionalID, req)
	}
	if err != nil {
		return nil, err
	}
	return resp, Refusal(resp.ErrorCode, nil)
}
