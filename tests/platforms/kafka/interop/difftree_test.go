package interop

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/requests"
	records "trial/internal/kafka/record"
	"trial/internal/kafka/record/codec"
)

// node is a part of a response: a value, or a struct or a list with child nodes.
type node struct {
	name, value string
	id          bool   // the value is an id that the side has generated
	key         string // sort key within a list
	list        bool
	foreign     bool // it belongs to another sequence
	emptied     bool // a list whose elements all belong to other sequences
	kids        []node
}

// Response fields with times, sizes or addresses, which differ between the two sides. They
// are not compared.
var notCompared = map[string]bool{
	"ThrottleMillis": true, "Port": true, "FinalizedFeaturesEpoch": true, "StartTimestamp": true, "LogAppendTime": true,
	"LastFetchTimestamp": true, "LastCaughtUpTimestamp": true, "TotalBytes": true, "UsableBytes": true,
	"DescribeQuorum.HighWatermark": true, "DescribeQuorum.LogEndOffset": true, "DescribeQuorum.LeaderEpoch": true,
}

// Response fields with ids that each side generates. Their values are compared by order:
// the nth id of one side must always correspond to the nth id of the other.
var chosen = map[string]bool{
	"TopicID": true, "ClusterID": true, "MemberID": true, "LeaderID": true, "ProducerID": true, "SessionID": true,
	"ReplicaDirectoryID": true, "DirectoryID": true, "ClientInstanceID": true, "BrokerEpoch": true, "Dir": true, "TokenID": true,
}

// lately is later than the timestamps of generated records and earlier than every run.
const lately = requests.SomeTime + 1e10

// fixed are ids that no side has generated: they must be equal.
var fixed = []string{"", "null", "0", "-1", topicIDOf(0), topicIDOf(1), topicIDOf(77),
	fmt.Sprint(requests.NoProducer), fmt.Sprint(requests.NoProducer + 1), fmt.Sprint(requests.NoProducer + 2)}

// topicIDOf formats one of the topic ids that requests have for topics that do not exist.
func topicIDOf(last byte) string { return fmt.Sprintf("%x", [16]byte{15: last}) }

// reader converts the responses of one side to trees.
type reader struct {
	api, ns string
	ids     map[string]string // known ids, with the corresponding ids of the other side
	first   bool              // ids of this side are used in sort keys
	user    string            // of this lane; its name looks like one of a sequence
}

// tree converts a response to a tree. It leaves out list elements that belong to other
// sequences.
func (r reader) tree(v reflect.Value, name string) node {
	api, ns := r.api, r.ns
	n := node{name: name}
	switch v.Kind() {
	case reflect.Pointer:
		if v.IsNil() {
			n.value = "null"
			return n
		}
		return r.tree(v.Elem(), name)
	case reflect.Struct:
		for i := range v.NumField() {
			f := v.Type().Field(i)
			if f.Name == "Version" || notCompared[f.Name] || notCompared[api+"."+f.Name] {
				continue
			}
			if f.Name == "UnknownTags" {
				if tags := v.Field(i).Addr().Interface().(*kmsg.Tags); tags.Len() > 0 {
					n.kids = append(n.kids, node{name: f.Name, value: fmt.Sprint(tags.Len())})
				}
				continue
			}
			kid := r.tree(v.Field(i), f.Name)
			n.kids, n.foreign = append(n.kids, kid), n.foreign || kid.foreign || f.Name == "Group" && kid.value == "" // all sequences use the group with the empty name
		}
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return bytesNode(api, v, name)
		}
		if v.Kind() == reflect.Slice && v.IsNil() {
			n.value = "null"
			return n
		}
		n.list = true
		for i := range v.Len() {
			kid := r.tree(v.Index(i), "")
			if kid.foreign {
				n.foreign = n.foreign || name == "Entity" // the entity names the owner of a quota
				continue
			}
			kid.key = r.sortKey(kid)
			n.kids = append(n.kids, kid)
		}
		n.emptied = v.Len() > 0 && len(n.kids) == 0
		n.foreign = n.foreign || n.emptied && name == "ACLs" // the resource has only entries of other sequences
		slices.SortStableFunc(n.kids, func(a, b node) int { return strings.Compare(a.key, b.key) })
	default:
		n.value, n.id = fmt.Sprint(v.Interface()), chosen[name]
		if v.Kind() == reflect.Int64 && v.Int() > lately && v.Int() < 2*lately {
			n.value = "a time of this run"
			if name == "ExpiryTimestamp" || name == "MaxTimestamp" {
				n.value = "in " + time.Until(time.UnixMilli(v.Int())).Round(time.Hour).String()
			}
		}
		if name == "ErrorMessage" {
			n.value = quotedRequest.ReplaceAllString(n.value, "Request needs")
		}
		other := namespace.FindString(n.value)
		n.foreign = other != "" && other != "-"+ns && !strings.HasSuffix(r.user, other) || api == "DescribeLogDirs" && strings.HasPrefix(n.value, "__")
		if _, known := r.ids[n.value]; api == "DescribeDelegationToken" && name == "TokenID" && !known {
			n.foreign = true // an earlier sequence or another lane has created it
		}
	}
	return n
}

func bytesNode(api string, v reflect.Value, name string) node {
	if v.Kind() == reflect.Slice && v.IsNil() {
		return node{name: name, value: "null"}
	}
	b := make([]byte, v.Len())
	reflect.Copy(reflect.ValueOf(b), v)
	if api == "Fetch" && name == "RecordBatches" {
		return batchesNode(b, name)
	}
	return node{name: name, value: fmt.Sprintf("%x", b), id: v.Kind() == reflect.Array || name == "HMAC"}
}

// batchesNode converts record batches to a tree. Each side generates its own producer ids,
// and writes transaction markers at its own time.
func batchesNode(b []byte, name string) node {
	n := node{name: name, list: true}
	for len(b) > 0 {
		batch, rest, err := records.Next(b)
		if err != nil {
			n.kids = append(n.kids, node{value: fmt.Sprintf("%d bytes of a batch", len(b))})
			break
		}
		var r kmsg.RecordBatch
		if err := r.ReadFrom(batch); err != nil {
			n.kids = append(n.kids, node{value: err.Error()})
			break
		}
		r.CRC = 0
		if c := codec.ID(r.Attributes & 7); c != codec.None { // different encoders produce different compressed bytes
			r.Length = 0
			r.Records, _ = codec.Decompress(nil, r.Records, c, 1<<20)
		}
		producer := node{name: "ProducerID", value: fmt.Sprint(r.ProducerID), id: true}
		r.ProducerID = 0
		if r.Attributes&0x20 != 0 {
			r.FirstTimestamp, r.MaxTimestamp = 0, 0
		}
		n.kids = append(n.kids, node{kids: []node{{name: "Batch", value: fmt.Sprintf("%+v", r)}, producer}})
		b = rest
	}
	return n
}

// sortKey joins the names and numbers of an element. It contains an id only if the
// corresponding id of the other side is known.
func (r reader) sortKey(n node) string {
	if n.kids == nil {
		other, known := r.ids[n.value]
		switch {
		case !n.id || known && r.first || slices.Contains(fixed, n.value):
			return n.value
		case known:
			return other
		}
		return ""
	}
	var names, ids, rest strings.Builder
	for _, k := range n.kids {
		switch {
		case k.id:
			ids.WriteString(r.sortKey(k))
		case k.list || k.kids != nil:
			for _, e := range k.kids {
				rest.WriteString(r.sortKey(e))
			}
		case k.name == "Topic" || k.name == "Name" || k.name == "Partition" || k.name == "Group" || k.name == "ResourceName" || k.name == "ConfigName":
			fmt.Fprintf(&names, "%20s ", k.value)
		case !strings.HasPrefix(k.name, "Error"):
			rest.WriteString(k.value + " ")
		}
	}
	return names.String() + "|" + ids.String() + "|" + rest.String()
}

// namespace matches the suffix of every name that a sequence uses.
var namespace = regexp.MustCompile(`-ns[0-9a-z]{9}`)

// quotedRequest matches the description of a request in the message of CLUSTER_AUTHORIZATION_FAILED. Kafka's has
// addresses and the buffer of the request.
var quotedRequest = regexp.MustCompile(`(?s)^Request .* needs`)

// refuses reports whether a response has an authorization error.
func (n node) refuses() bool {
	return strings.HasSuffix(n.name, "ErrorCode") && slices.Contains([]string{"29", "30", "31", "53", "65"}, n.value) || slices.ContainsFunc(n.kids, node.refuses)
}
