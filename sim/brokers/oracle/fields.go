package oracle

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/record"
	"trial/internal/kafka/record/codec"
)

// ofMachine are the fields that describe the machine or the position in the metadata log. They are not compared. A name may
// begin with its API.
var ofMachine = map[string]bool{
	"ClientHost": true, "TotalBytes": true, "UsableBytes": true, "FinalizedFeaturesEpoch": true, "ReplicaDirectoryID": true,
	"LastFetchTimestamp": true, "LastCaughtUpTimestamp": true, "ShouldShutdown": true,
	"DescribeQuorum.HighWatermark": true, "DescribeQuorum.LogEndOffset": true, "DescribeQuorum.LeaderEpoch": true,
}

// identifying are the fields that tell the elements of a list apart. Kafka fills most lists from hash maps, so elements are
// paired by these fields. Other elements are paired by their position.
var identifying = []string{
	"Topic", "TopicID", "Partition", "Group", "GroupID", "MemberID", "TransactionalID", "ProducerID", "Name", "Key", "ResourceType", "ResourceName",
	"NodeID", "ApiKey", "SubtopologyID", "Feature", "User", "Mechanism", "Type", "Entity", "Rack", "UserEndpoint",
}

var namesOfTypes sync.Map // reflect.Type -> []string

func fieldNames(t reflect.Type) []string {
	if known, ok := namesOfTypes.Load(t); ok {
		return known.([]string)
	}
	var names []string
	for f := range t.Fields() {
		names = append(names, f.Name)
	}
	namesOfTypes.Store(t, names)
	return names
}

func isBatches(field string) bool { return field == "Records" || field == "RecordBatches" }

func isBytes(v reflect.Value) bool {
	return (v.Kind() == reflect.Slice || v.Kind() == reflect.Array) && v.Type().Elem().Kind() == reflect.Uint8
}

// fields has the values of a response by their paths, such as .Topics[a].Partitions[0].ErrorCode.
type fields struct {
	api, suffix string
	paths       []string // in the order of the response
	values      map[string]string
}

// present is the value of a struct. It comes before its fields.
const present = "present"

func fieldsOf(resp kmsg.Response, sequence int) *fields {
	f := &fields{api: kmsg.NameForKey(resp.Key()), suffix: Suffix(sequence), values: map[string]string{}}
	f.add("", "", reflect.ValueOf(resp))
	return f
}

// set adds a value. Elements of a list with the same identity have all their values in one path.
func (f *fields) set(path, value string) {
	if old, ok := f.values[path]; !ok {
		f.paths, f.values[path] = append(f.paths, path), value
	} else if value != present {
		f.values[path] = min(old, value) + " and " + max(old, value)
	}
}

func (f *fields) add(path, name string, v reflect.Value) {
	switch v = reflect.Indirect(v); {
	case name == "UnknownTags":
		if n := v.Addr().Interface().(*kmsg.Tags).Len(); n > 0 {
			f.set(path, strconv.Itoa(n))
		}
	case v.Kind() == reflect.Struct:
		f.set(path, present)
		for i, field := range fieldNames(v.Type()) {
			if !ofMachine[field] && !ofMachine[f.api+"."+field] && (name != "" || path == "" || !slices.Contains(identifying, field)) {
				f.add(path+"."+field, field, v.Field(i))
			}
		}
	case v.Kind() != reflect.Slice || v.IsNil():
		f.set(path, show(v))
	case isBatches(name):
		f.addBatches(path, v.Bytes())
	case v.Type().Elem().Kind() == reflect.Struct:
		f.addList(path, v)
	case name == "MemberAssignment":
		f.addAssignment(path, v)
	case isBytes(v) || name == "Replicas": // the only list whose order has a meaning
		f.set(path, show(v))
	default:
		f.set(path, showSorted(v))
	}
}

func (f *fields) addList(path string, list reflect.Value) {
	f.set(path, present)
	foreign := 0
	for i := range list.Len() {
		if id := identity(list.Index(i), i); f.foreign(id) {
			foreign++
		} else {
			f.add(path+"["+id+"]", "", list.Index(i))
		}
	}
	if foreign > 0 && foreign == list.Len() {
		f.values[path] = "null" // as kmsg decodes an empty list
	}
}

// addAssignment decodes the assignment of a classic member, because a coordinator lists its topics in any order.
func (f *fields) addAssignment(path string, encoded reflect.Value) {
	var a kmsg.ConsumerMemberAssignment
	if a.ReadFrom(encoded.Bytes()) == nil {
		f.add(path, "Assignment", reflect.ValueOf(&a))
	} else {
		f.set(path, show(encoded))
	}
}

// foreign reports whether an element belongs to another sequence.
func (f *fields) foreign(id string) bool {
	return strings.Contains(id, suffixMark) && !strings.Contains(id, f.suffix)
}

func identity(v reflect.Value, position int) string {
	var parts []string
	for i, name := range fieldNames(v.Type()) {
		if !slices.Contains(identifying, name) {
			continue
		}
		if f := v.Field(i); f.Kind() == reflect.Slice {
			parts = append(parts, showSorted(f))
		} else if f.Kind() != reflect.Array || !f.IsZero() || parts == nil {
			parts = append(parts, show(f))
		}
	}
	if parts == nil {
		return "#" + strconv.Itoa(position)
	}
	return strings.Join(parts, " ")
}

// addBatches adds batches without their compression, because the encoders are not Java's.
func (f *fields) addBatches(path string, data []byte) {
	f.set(path, present)
	for len(data) > 0 {
		var b kmsg.RecordBatch
		batch, rest, err := record.Next(data)
		if err != nil || b.ReadFrom(batch) != nil {
			f.set(path+".Rest", fmt.Sprint(len(data), " bytes"))
			return
		}
		at := fmt.Sprintf("%s[%d]", path, b.FirstOffset)
		plain := b.Records
		if batch.Codec() != codec.None {
			plain, _ = codec.Decompress(nil, plain, batch.Codec(), 1<<20) // an error shows as a difference
		}
		b.CRC, b.Length, b.Records = 0, 0, nil
		f.add(at, "Batch", reflect.ValueOf(&b))
		f.set(at+".Content", fmt.Sprintf("%x %v", plain, batch.Check()))
		data = rest
	}
}

func showEach(v reflect.Value) (list []string) {
	for i := range v.Len() {
		list = append(list, show(v.Index(i)))
	}
	return list
}

func showSorted(v reflect.Value) string { return fmt.Sprint(slices.Sorted(slices.Values(showEach(v)))) }

// show formats a part of a message, without the fields that are zero.
func show(v reflect.Value) string {
	switch v = reflect.Indirect(v); {
	case !v.IsValid(), v.Kind() == reflect.Slice && v.IsNil():
		return "null"
	case v.Kind() == reflect.Struct:
		var parts []string
		for i, name := range fieldNames(v.Type()) {
			if f := v.Field(i); isBatches(name) && f.Len() > 0 {
				parts = append(parts, name+":"+showBatches(f.Bytes()))
			} else if name != "UnknownTags" && !f.IsZero() {
				parts = append(parts, name+":"+show(f))
			}
		}
		return "{" + strings.Join(parts, " ") + "}"
	case isBytes(v):
		return fmt.Sprintf("0x%x", v.Interface())
	case v.Kind() == reflect.Slice:
		return fmt.Sprint(showEach(v))
	case v.Kind() == reflect.String:
		return strconv.Quote(v.String())
	case v.CanInt():
		return strconv.FormatInt(v.Int(), 10)
	}
	return fmt.Sprint(v.Interface())
}

func showBatches(data []byte) string {
	s := fmt.Sprint(len(data), "B")
	for b, rest, err := record.Next(data); err == nil; b, rest, err = record.Next(rest) {
		s += fmt.Sprintf("(%d-%d", b.BaseOffset(), b.NextOffset()-1)
		if b.ProducerID() >= 0 {
			s += fmt.Sprintf(" by %d/%d seq %d", b.ProducerID(), b.ProducerEpoch(), b.BaseSequence())
		}
		s += ")"
	}
	return s
}
