package ondemand

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// answered are the names of lists in a request, and of the lists in the response that answer them.
var answered = [...]struct{ request, response string }{
	{"Groups", "Groups"}, {"Topics", "Topics"}, {"TopicNames", "Topics"}, {"Partitions", "Partitions"}, {"Resources", "Resources"},
}

// identity are the fields that a part of a response has from its request.
var identity = [...]string{"Group", "Topic", "TopicID", "Partition", "ResourceType", "ResourceName"}

// unknown are offsets that are -1 beside an error, although -1 is not their default value.
var unknown = [...]string{"BaseOffset", "Offset", "LowWatermark"}

// Errors returns a response in which a request has an error (AbstractRequest.getErrorResponse). With inner, the
// error is at the innermost parts, for example at each partition; otherwise at the outermost ones that can have one.
func Errors(req kmsg.Request, code int16, inner bool) kmsg.Response {
	resp := req.ResponseKind()
	addErrors(reflect.ValueOf(req).Elem(), reflect.ValueOf(resp).Elem(), code, inner)
	return resp
}

// fencedSince has the first version of each API that has the error PRODUCER_FENCED (KIP-588).
var fencedSince = map[kmsg.Key]int16{kmsg.InitProducerID: 4, kmsg.AddPartitionsToTxn: 2, kmsg.AddOffsetsToTxn: 2, kmsg.EndTxn: 2}

// CodeFor returns the code that Kafka sends for an error in the version of a request.
func CodeFor(req kmsg.Request, code int16) int16 {
	if code == kerr.ProducerFenced.Code && req.GetVersion() < fencedSince[kmsg.Key(req.Key())] {
		return kerr.InvalidProducerEpoch.Code
	}
	return code
}

func addErrors(in, out reflect.Value, code int16, inner bool) {
	own := out.FieldByName("ErrorCode")
	if own.IsValid() && !inner {
		own.SetInt(int64(code))
		return
	}
	parts := false
	for _, names := range answered {
		name := names.response
		if length(in, names.request) == 0 || !out.FieldByName(name).IsValid() {
			continue
		}
		from, to := in.FieldByName(names.request), out.FieldByName(name)
		list := reflect.MakeSlice(to.Type(), 0, from.Len())
		for i := range from.Len() {
			part := newPart(to.Type().Elem(), from.Index(i), name)
			addErrors(from.Index(i), part, code, inner)
			list = reflect.Append(list, part)
		}
		to.Set(list)
		parts = true
	}
	if own.IsValid() && !parts {
		own.SetInt(int64(code))
	}
}

// newPart returns a part of a response for an element of a list of the request.
func newPart(typ reflect.Type, in reflect.Value, list string) reflect.Value {
	p := reflect.New(typ)
	p.Interface().(interface{ Default() }).Default()
	out := p.Elem()
	for _, name := range unknown {
		if f := out.FieldByName(name); f.IsValid() {
			f.SetInt(-1)
		}
	}
	if f := out.FieldByName("Metadata"); f.IsValid() && f.Kind() == reflect.Pointer { // of a committed offset
		f.Set(reflect.New(f.Type().Elem()))
	}
	if in.Kind() != reflect.Struct { // a list of names or numbers, as Groups or Partitions
		assign(out.FieldByName(list[:len(list)-1]), in)
		return out
	}
	for _, name := range identity {
		if from, to := in.FieldByName(name), out.FieldByName(name); from.IsValid() && to.IsValid() {
			assign(to, from)
		}
	}
	return out
}

// assign copies a value. One of the two may be a pointer.
func assign(to, from reflect.Value) {
	switch {
	case to.Type() == from.Type():
		to.Set(from)
	case to.Kind() == reflect.Pointer:
		p := reflect.New(to.Type().Elem())
		p.Elem().Set(from)
		to.Set(p)
	case !from.IsNil():
		to.Set(from.Elem())
	}
}

// Merge adds the parts of another response to a response. A topic or a group that both have remains one.
func Merge(resp, more kmsg.Response) {
	merge(reflect.ValueOf(resp).Elem(), reflect.ValueOf(more).Elem())
}

func merge(to, from reflect.Value) {
	for _, name := range [...]string{"Groups", "Coordinators", "Topics", "Partitions", "Resources"} {
		if length(from, name) == 0 {
			continue
		}
		more, list := from.FieldByName(name), to.FieldByName(name)
		all := list.Slice3(0, list.Len(), list.Len()) // the memory behind the list may have another owner
		for i := range more.Len() {
			if same := find(all, more.Index(i)); same.IsValid() {
				merge(same, more.Index(i))
			} else {
				all = reflect.Append(all, more.Index(i))
			}
		}
		list.Set(all)
	}
}

// find returns the element of a list that has the same topic or group as another one, if these have
// parts of their own.
func find(list, e reflect.Value) reflect.Value {
	if length(e, "Partitions")+length(e, "Topics") == 0 {
		return reflect.Value{}
	}
	for i := range list.Len() {
		if x := list.Index(i); text(x, "Topic") == text(e, "Topic") && text(x, "Group") == text(e, "Group") && sameID(x, e) {
			return x
		}
	}
	return reflect.Value{}
}

func sameID(a, b reflect.Value) bool {
	x, y := a.FieldByName("TopicID"), b.FieldByName("TopicID")
	return !x.IsValid() || x.Equal(y)
}
