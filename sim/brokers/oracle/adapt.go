package oracle

import (
	"bytes"
	"reflect"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/data/xslices"
)

// The reasons why a request is not compared on another engine.
const (
	betweenNodes = "they are between Kafka's own nodes, or need several"
	malformed    = "they are malformed"
	lacksAPI     = "the broker lacks their API"
	lacksVersion = "the broker lacks their version, and no other has the same meaning"
	byConfig     = "the configs of one side decide them"
	otherState   = "an earlier request has left another state than in Kafka"
	incidental   = "Kafka's response is incidental, such as an exception or the order of a hash map"
	afterEnd     = "the broker had ended"
)

// ofNodes are the APIs that only nodes send to the listener for clients.
var ofNodes = []kmsg.Key{
	kmsg.WriteTxnMarkers, kmsg.InitializeShareGroupState, kmsg.ReadShareGroupState, kmsg.WriteShareGroupState, kmsg.DeleteShareGroupState,
	kmsg.ReadShareGroupStateSummary,
}

// sameMeaning has the versions of an API in which Kafka treats equal fields equally.
var sameMeaning = map[kmsg.Key][2]int16{
	kmsg.Produce: {3, 13}, kmsg.Fetch: {4, 18}, kmsg.ListOffsets: {1, 11}, kmsg.Metadata: {1, 13}, kmsg.OffsetCommit: {2, 10},
	kmsg.OffsetFetch: {2, 7}, kmsg.JoinGroup: {4, 9}, kmsg.SyncGroup: {0, 5}, kmsg.Heartbeat: {0, 4}, kmsg.LeaveGroup: {3, 5},
	kmsg.CreateTopics: {1, 7}, kmsg.DeleteTopics: {1, 5}, kmsg.CreatePartitions: {0, 3}, kmsg.DeleteRecords: {0, 2},
	kmsg.InitProducerID: {4, 6}, kmsg.DescribeGroups: {0, 5}, kmsg.ListGroups: {0, 5}, kmsg.DeleteGroups: {0, 2},
}

// mostPartitions limits a topic. Kafka refuses a huge one, but another broker may use all memory for it.
const mostPartitions = 1000

// adapt gives a request the ids and a version of the engine. It returns why it cannot be sent, or "".
func (r *otherReplay) adapt(x *Exchange, req kmsg.Request) string {
	offer, offered := r.offers[x.Key()]
	switch {
	case x.Controller || slices.Contains(ofNodes, x.Key()) || isOfNode(req):
		return betweenNodes
	case req == nil:
		return malformed
	case !offered:
		return lacksAPI
	}
	huge := false
	walk(req, func(name string, v reflect.Value) {
		huge = huge || (name == "NumPartitions" || name == "Count") && v.CanInt() && v.Int() > mostPartitions
	})
	if huge || x.Key() == kmsg.AlterReplicaLogDirs {
		return byConfig
	}
	if version := min(max(req.GetVersion(), offer.MinVersion), offer.MaxVersion); version != req.GetVersion() && !r.Convert(req, version) {
		return lacksVersion
	}
	replaceNumbers(reflect.ValueOf(req), "", r.ids.toTrial)
	walk(req, func(_ string, v reflect.Value) {
		replace(v, r.members)
		replace(v, r.topicIDs)
	})
	return ""
}

func isOfNode(req kmsg.Request) bool {
	switch q := req.(type) {
	case *kmsg.FetchRequest:
		return q.Version < 15 && q.ReplicaID >= 0 || q.Version >= 15 && q.ReplicaState.ID >= 0
	case *kmsg.ListOffsetsRequest:
		return q.ReplicaID >= 0
	case *kmsg.AddPartitionsToTxnRequest:
		return q.Version >= 4
	}
	return false
}

// Converter changes the versions of recorded requests. Some versions refer to a topic by its name, and others by its id.
type Converter struct {
	recorded   []Topic
	topicNames map[[16]byte]string // by the ids of both engines
}

// NewConverter returns a Converter for the topics of a recording.
func NewConverter(recorded []Topic) *Converter {
	c := &Converter{recorded: recorded, topicNames: map[[16]byte]string{}}
	for _, t := range recorded {
		c.topicNames[t.ID] = t.Name
	}
	return c
}

// Convert gives a request another version, and reports whether that has kept its meaning and all its fields.
func (c *Converter) Convert(req kmsg.Request, version int16) bool {
	same, known := sameMeaning[kmsg.Key(req.Key())]
	was := req.GetVersion()
	if !known || min(was, version) < same[0] || max(was, version) > same[1] {
		return false
	}
	if p, is := req.(*kmsg.ProduceRequest); is && p.TransactionID != nil && max(was, version) >= 12 { // it also adds the partition (KIP-890)
		return false
	}
	fields := req.AppendTo(nil)
	c.completeTopics(req)
	req.SetVersion(version)
	back := kmsg.RequestForKey(req.Key())
	back.SetVersion(version)
	err := back.ReadFrom(req.AppendTo(nil))
	c.completeTopics(back)
	back.SetVersion(was)
	return err == nil && bytes.Equal(back.AppendTo(nil), fields)
}

// completeTopics gives each topic of a message both its name and its first id in Kafka, if it has one of them.
func (c *Converter) completeTopics(message any) {
	walk(message, func(_ string, v reflect.Value) {
		if v.Kind() != reflect.Struct {
			return
		}
		name, id := v.FieldByName("Topic"), v.FieldByName("TopicID")
		if name.Kind() != reflect.String || id.Kind() != reflect.Array {
			return
		}
		if name.String() == "" {
			name.SetString(c.topicNames[id.Interface().([16]byte)])
		} else if t := xslices.Find(c.recorded, func(t *Topic) bool { return t.Name == name.String() }); t != nil && id.IsZero() {
			id.Set(reflect.ValueOf(t.ID))
		}
	})
}

// walk calls visit for a message and for each value in it, with the name of its field.
func walk(message any, visit func(name string, v reflect.Value)) {
	walkValue("", reflect.ValueOf(message), visit)
}

func walkValue(name string, v reflect.Value, visit func(string, reflect.Value)) {
	if !v.IsValid() || name == "UnknownTags" {
		return
	}
	visit(name, v)
	switch {
	case v.Kind() == reflect.Pointer:
		walkValue(name, v.Elem(), visit)
	case v.Kind() == reflect.Struct:
		for i, field := range fieldNames(v.Type()) {
			walkValue(field, v.Field(i), visit)
		}
	case v.Kind() == reflect.Slice && !isBytes(v):
		for i := range v.Len() {
			walkValue(name, v.Index(i), visit)
		}
	}
}

// replace changes a value if it is a key of a map.
func replace[T comparable](v reflect.Value, by map[T]T) {
	if v.Type() != reflect.TypeFor[T]() {
		return
	}
	if to, found := by[v.Interface().(T)]; found {
		v.Set(reflect.ValueOf(to))
	}
}

// codesOf returns the error codes of a response, which may be nil.
func codesOf(resp kmsg.Response) (codes []int16) {
	walk(resp, func(name string, v reflect.Value) {
		if strings.HasSuffix(name, "ErrorCode") {
			codes = append(codes, int16(v.Int()))
		}
	})
	return codes
}

func succeeded(resp kmsg.Response) bool {
	return resp != nil && !slices.ContainsFunc(codesOf(resp), func(code int16) bool { return code != 0 })
}

// ofDeployment are the fields that say where and how a broker runs, or that no program reads.
var ofDeployment = strings.Fields(`ErrorMessage AcknowledgeErrorMessage ThrottleMillis ClusterID ControllerID NodeID Host Port Rack Leader Replicas ISR Brokers
	CurrentLeader NodeEndpoints AuthorizedOperations ClusterAuthorizedOperations Configs ApiKeys SupportedFeatures FinalizedFeatures Dirs
	HeartbeatIntervalMillis AcquisitionLockTimeoutMillis`)

// normalize removes from a response what may differ between two correct brokers.
func (r *otherReplay) normalize(resp kmsg.Response) {
	r.completeTopics(resp)
	walk(resp, func(name string, v reflect.Value) {
		switch {
		case slices.Contains(ofDeployment, name), name == "TopicID", name == "LeaderID" && v.CanInt(), v.Kind() == reflect.Slice && v.Len() == 0 && !isBatches(name):
			v.SetZero()
		case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
			dropOwnTopics(v)
		default:
			replace(v, r.ofKafka)
		}
	})
}

// dropOwnTopics removes the internal topics, and that of the plan, from a list.
func dropOwnTopics(list reflect.Value) {
	kept := reflect.Zero(list.Type())
	for i := range list.Len() {
		name := reflect.Indirect(list.Index(i).FieldByName("Topic"))
		if name.Kind() != reflect.String || name.String() != readyTopic && !strings.HasPrefix(name.String(), "__") {
			kept = reflect.Append(kept, list.Index(i))
		}
	}
	list.Set(kept)
}
