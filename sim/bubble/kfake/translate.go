package kfake

import (
	"net"
	"reflect"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
)

// Brokers have the ids 1, 2 and so on, and addresses of their own. Clients see the ids 0, 1 and so on, and the
// addresses of the listeners. This file translates the messages that contain them.

// translated are the API keys whose responses contain ids or addresses of brokers, or versions.
var translated = map[kmsg.Key]bool{
	kmsg.Produce: true, kmsg.Fetch: true, kmsg.Metadata: true, kmsg.FindCoordinator: true, kmsg.ApiVersions: true, kmsg.DescribeConfigs: true,
	kmsg.AlterConfigs: true, kmsg.IncrementalAlterConfigs: true, kmsg.ListPartitionReassignments: true, kmsg.DescribeCluster: true,
	kmsg.DescribeTopicPartitions: true, kmsg.ShareFetch: true, kmsg.ShareAcknowledge: true,
}

// idFields are the fields of messages that contain ids of brokers.
var idFields = map[string]bool{
	"NodeID": true, "ControllerID": true, "Leader": true, "LeaderID": true, "PreferredReadReplica": true, "Replicas": true, "ISR": true,
	"OfflineReplicas": true, "AddingReplicas": true, "RemovingReplicas": true, "EligibleLeaderReplicas": true, "LastKnownELR": true,
}

// inward translates a request for brokers. It returns false if the request contains no id.
func inward(req kmsg.Request) bool {
	switch kmsg.Key(req.Key()) {
	case kmsg.CreateTopics, kmsg.CreatePartitions, kmsg.AlterPartitionAssignments, kmsg.DescribeConfigs, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs:
		(&translation{by: 1}).value(reflect.ValueOf(req))
		return true
	case kmsg.ApiVersions: // a broker would not recognize the ids that clients see (KIP-1242)
		if r := req.(*kmsg.ApiVersionsRequest); r.ClusterID != nil {
			r.ClusterID, r.NodeID = nil, -1
			return true
		}
	}
	return false
}

// outward translates a response for clients.
func (c *Cluster) outward(r *reply, frame []byte) []byte {
	h := r.Header
	if !translated[kmsg.Key(h.Key)] {
		return frame
	}
	req := kmsg.RequestForKey(h.Key)
	req.SetVersion(h.Version)
	resp := req.ResponseKind()
	if _, err := wire.ParseResponse(frame, resp); err != nil {
		return frame // an unsupported version of ApiVersions
	}
	(&translation{by: -1, listeners: c.listeners}).value(reflect.ValueOf(resp))
	switch m := resp.(type) {
	case *kmsg.MetadataResponse:
		m.ClusterID = &c.cfg.clusterID
		if r.all {
			m.Topics = slices.DeleteFunc(m.Topics, func(t kmsg.MetadataResponseTopic) bool { return t.IsInternal })
		}
	case *kmsg.DescribeTopicPartitionsResponse:
		if r.all {
			m.Topics = slices.DeleteFunc(m.Topics, func(t kmsg.DescribeTopicPartitionsResponseTopic) bool { return t.IsInternal })
		}
	case *kmsg.DescribeClusterResponse:
		m.ClusterID = c.cfg.clusterID
	case *kmsg.ApiVersionsResponse:
		c.cfg.limit(m)
	}
	return wire.AppendResponse(nil, h.CorrelationID, resp)
}

// aboutAllTopics reports whether a request does not name topics. The response then has no internal topics, because
// the original has none.
func aboutAllTopics(req kmsg.Request) bool {
	switch r := req.(type) {
	case *kmsg.MetadataRequest:
		return r.Topics == nil || r.Version == 0 && len(r.Topics) == 0
	case *kmsg.DescribeTopicPartitionsRequest:
		return len(r.Topics) == 0
	}
	return false
}

// translation changes the ids of brokers in a message.
type translation struct {
	by        int64
	listeners []net.Listener // nil: addresses stay
}

func (t *translation) value(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			t.value(v.Elem())
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Struct {
			for i := range v.Len() {
				t.value(v.Index(i))
			}
		}
	case reflect.Struct:
		t.fields(v)
	}
}

func (t *translation) fields(v reflect.Value) {
	var hasHost, hasResource bool
	for i := range v.NumField() {
		f, name := v.Field(i), v.Type().Field(i).Name
		hasHost, hasResource = hasHost || name == "Host", hasResource || name == "ResourceType"
		switch {
		case !idFields[name]:
			t.value(f)
		case f.Kind() == reflect.Int32:
			t.id(f)
		case f.Type() == reflect.TypeFor[[]int32]():
			for k := range f.Len() {
				t.id(f.Index(k))
			}
		default:
			t.value(f)
		}
	}
	if hasHost {
		t.address(v)
	}
	if hasResource {
		t.resource(v)
	}
}

// id translates an id, but not -1 for no broker.
func (t *translation) id(v reflect.Value) {
	if id := v.Int() + t.by; v.Int() >= 0 && id >= 0 {
		v.SetInt(id)
	}
}

// address replaces the address in the description of a broker.
func (t *translation) address(v reflect.Value) {
	id, host, port := v.FieldByName("NodeID"), v.FieldByName("Host"), v.FieldByName("Port")
	if t.listeners == nil || !id.IsValid() || !host.IsValid() || !port.IsValid() || id.Int() < 0 || id.Int() >= int64(len(t.listeners)) {
		return
	}
	h, p, _ := net.SplitHostPort(t.listeners[id.Int()].Addr().String())
	n, _ := strconv.Atoi(p)
	host.SetString(h)
	port.SetInt(int64(n))
}

// resource translates the name of a broker whose configs are read or changed.
func (t *translation) resource(v reflect.Value) {
	kind, name := v.FieldByName("ResourceType"), v.FieldByName("ResourceName")
	if !kind.IsValid() || !name.IsValid() || kind.Int() != int64(kmsg.ConfigResourceTypeBroker) {
		return
	}
	if id, err := strconv.ParseInt(name.String(), 10, 32); err == nil {
		name.SetString(strconv.FormatInt(id+t.by, 10))
	}
}

// allows reports whether MaxVersions allows a request. Clients send ApiVersions before they know the versions.
func (c *config) allows(key, version int16) bool {
	if c.versions == nil || kmsg.Key(key) == kmsg.ApiVersions {
		return true
	}
	newest, known := c.versions.LookupMaxKeyVersion(key)
	return known && version <= newest
}

// limit applies MaxVersions to the versions that a broker advertises.
func (c *config) limit(r *kmsg.ApiVersionsResponse) {
	if c.versions == nil {
		return
	}
	keys := r.ApiKeys[:0]
	for _, k := range r.ApiKeys {
		if newest, known := c.versions.LookupMaxKeyVersion(k.ApiKey); known && newest >= k.MinVersion {
			k.MaxVersion = min(k.MaxVersion, newest)
			keys = append(keys, k)
		}
	}
	r.ApiKeys = keys
}
