package ondemand

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// answered are the names of lists in a request, and of the lists in the response that answer them.
var answered = [...]struct{ request, response string }{
	{"Groups", "Groups"}, {"Topics", "Topics"}, {"TopicNames", "Topics"}, {"Partitions", "Partitions"}, {"Resources", "Resources"},
}

// identity are the fields that a part of a response has from its request.
var identity = [...]string{"Group", "GroupID", "Topic", "TopicID", "Partition", "ResourceType", "ResourceName"}

// unknown are offsets that are -1 beside an error, although -1 is not their default value.
var unknown = [...]string{"BaseOffset", "Offset", "LowWatermark", "StartOffset"}

// Errors returns a response in which a request has an error (AbstractRequest.getErrorResponse). With inner, the
// error is at the innermost parts, for example at each partition; otherwise at the outermost ones that can have one.
func Errors(req kmsg.Request, code int16, inner bool) kmsg.Response {
	resp := req.ResponseKind()
	addErrors(reflect.ValueOf(req).Elem(), reflect.ValueOf(resp).Elem(), code, inner)
	return resp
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

// FirstCode returns the top-level error code of a response. If its API has none, it returns that of the first part, or 0.
// It is not for APIs that have their codes only in partitions.
func FirstCode(resp kmsg.Response) int16 {
	v := reflect.ValueOf(resp).Elem()
	if own := v.FieldByName("ErrorCode"); own.IsValid() {
		return int16(own.Int())
	}
	for _, name := range [...]string{"Topics", "Resources", "Entries", "Results"} {
		if length(v, name) > 0 {
			return int16(v.FieldByName(name).Index(0).FieldByName("ErrorCode").Int())
		}
	}
	return 0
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
		index := map[partName]int{}
		for i := all.Len() - 1; i >= 0; i-- { // the first one of a name counts
			index[nameOf(all.Index(i))] = i
		}
		for i := range more.Len() {
			e := more.Index(i)
			if at, ok := index[nameOf(e)]; ok && length(e, "Partitions")+length(e, "Topics") > 0 {
				merge(all.Index(at), e)
			} else {
				index[nameOf(e)], all = all.Len(), reflect.Append(all, e)
			}
		}
		list.Set(all)
	}
}

// partName identifies a topic or a group in a response.
type partName struct {
	topic, group string
	id           [16]byte
}

func nameOf(e reflect.Value) partName {
	name := partName{topic: text(e, "Topic"), group: groupOf(e)}
	if id := e.FieldByName("TopicID"); id.IsValid() {
		name.id = id.Interface().([16]byte)
	}
	return name
}
