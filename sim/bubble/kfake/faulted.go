package kfake

import (
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
)

// faulted builds the errors that faults have for one request. A response repeats the entities of its request, in
// fields of the same names, so one function handles all kinds of requests.
type faulted struct {
	c      *Cluster
	faults []*fault
	hits   []*fault // those that have counted this request
	resp   kmsg.Response
	some   bool // resp has an error
}

// fault applies the faults to a request, from which it removes the entities with an error. The broker must get
// the rest if there is any. The result is nil if no fault can match.
func (c *Cluster) fault(node int32, req kmsg.Request) (f *faulted, rest bool) {
	f = &faulted{c: c, faults: c.faults.of(node, req), resp: req.ResponseKind()}
	if len(f.faults) == 0 {
		return nil, true
	}
	if r, ok := req.(*kmsg.FetchRequest); ok {
		if r.SessionEpoch > 0 { // the request lacks partitions: let the client start again
			f.resp.(*kmsg.FetchResponse).ErrorCode = kerr.FetchSessionIDNotFound.Code
			return f, false
		}
		r.SessionID, r.SessionEpoch = 0, -1 // without a session, all requests name all partitions
	}
	if top := reflect.ValueOf(f.resp).Elem().FieldByName("ErrorCode"); top.IsValid() {
		for _, x := range f.faults {
			if x.TopLevel && f.hit(x) && !x.Observe {
				top.SetInt(int64(x.Err.Code))
				return f, false
			}
		}
	}
	if kmsg.Key(req.Key()) == kmsg.Metadata {
		return f, true // only the response names all partitions
	}
	if r, ok := req.(*kmsg.ShareFetchRequest); ok { // shareSession has its partitions
		if err := f.check(entity{partition: -1, group: groupOf(r)}); err != nil {
			f.resp.(*kmsg.ShareFetchResponse).ErrorCode = err.Code
			return f, false
		}
		return f, true
	}
	rest = f.walk(reflect.ValueOf(req).Elem(), reflect.ValueOf(f.resp).Elem(), entity{partition: -1}, true)
	if r, ok := f.resp.(*kmsg.ShareAcknowledgeResponse); ok && r.ErrorCode == 0 {
		return f, true // the broker counts the requests of a session
	}
	return f, rest
}

func (f *faulted) hit(x *fault) bool {
	if slices.Contains(f.hits, x) {
		return true
	}
	if !f.c.faults.hit(x) {
		return false
	}
	f.hits = append(f.hits, x)
	return true
}

// check returns the error of the first fault that matches an entity.
func (f *faulted) check(e entity) *kerr.Error {
	if slices.ContainsFunc(f.faults, func(x *fault) bool { return x.Topic != "" || x.TopicID != [16]byte{} }) {
		e = f.c.identify(e)
	}
	for _, x := range f.faults {
		if !x.TopLevel && x.matches(e) && f.hit(x) && !x.Observe {
			return x.Err
		}
	}
	return nil
}

// walk copies what identifies an entity from the request to the response, and the errors of the faults. It returns
// false if nothing is left in the request.
func (f *faulted) walk(req, resp reflect.Value, e entity, top bool) (rest bool) {
	e = e.read(req)
	type list struct{ from, to reflect.Value }
	var lists []list
	for i := range resp.NumField() {
		name, to := resp.Type().Field(i).Name, resp.Field(i)
		if name == "Coordinators" {
			name = "CoordinatorKeys"
		}
		from := req.FieldByName(name)
		switch {
		case !from.IsValid():
		case from.Kind() == reflect.Slice && to.Kind() == reflect.Slice && to.Type().Elem().Kind() == reflect.Struct:
			if from.Len() > 0 {
				lists = append(lists, list{from, to})
			}
		case from.Type() == to.Type() && from.Kind() != reflect.Slice && name != "UnknownTags":
			to.Set(from)
		}
	}
	// Some responses have an error for all of a group or a transaction. AddPartitionsToTxn has none in old versions.
	whole := !top || e.group != "" || e.txn != "" && kmsg.Key(f.resp.Key()) != kmsg.AddPartitionsToTxn
	if code := resp.FieldByName("ErrorCode"); code.IsValid() && (whole || len(lists) == 0) {
		if err := f.check(e); err != nil {
			code.SetInt(int64(err.Code))
			f.some = true
			return worksNevertheless(err)
		}
	}
	rest = len(lists) == 0
	for _, l := range lists {
		rest = f.list(l.from, l.to, e) || rest
	}
	return rest
}

// list is walk for the elements of a list. It removes those from the request that have errors.
func (f *faulted) list(from, to reflect.Value, e entity) bool {
	left := reflect.MakeSlice(from.Type(), 0, from.Len())
	for i := range from.Len() {
		x, y := from.Index(i), reflect.New(to.Type().Elem())
		y.MethodByName("Default").Call(nil)
		before := f.some
		f.some = false
		var rest bool
		if x.Kind() == reflect.Struct {
			rest = f.walk(x, y.Elem(), e, false)
		} else {
			rest = f.scalar(x, y.Elem(), e)
		}
		if rest {
			left = reflect.Append(left, x)
		}
		if f.some {
			to.Set(reflect.Append(to, y.Elem()))
		}
		f.some = f.some || before
	}
	from.Set(left)
	return left.Len() > 0
}

// scalar is walk for an entity that the request contains as a number or a name only.
func (f *faulted) scalar(x, resp reflect.Value, e entity) bool {
	for _, name := range []string{"Partition", "Group", "Key"} {
		if to := resp.FieldByName(name); to.IsValid() && to.Type() == x.Type() {
			to.Set(x)
			return f.walk(resp, resp, e, false)
		}
	}
	return true
}

// read adds what a part of a message tells about an entity.
func (e entity) read(v reflect.Value) entity {
	text := func(to *string, names ...string) {
		for _, name := range names {
			switch x := v.FieldByName(name); {
			case !x.IsValid():
			case x.Kind() == reflect.String && x.Len() > 0:
				*to = x.String()
			case x.Kind() == reflect.Pointer && !x.IsNil() && x.Elem().Kind() == reflect.String:
				*to = x.Elem().String()
			}
		}
	}
	text(&e.topic, "Topic")
	text(&e.group, "Group", "GroupID")
	text(&e.txn, "TransactionalID", "TransactionID")
	text(&e.resource, "ResourceName")
	if p := v.FieldByName("Partition"); p.IsValid() && p.Kind() == reflect.Int32 {
		e.partition = int32(p.Int())
	}
	if id := v.FieldByName("TopicID"); id.IsValid() {
		e.id, _ = id.Interface().([16]byte)
	}
	if t := v.FieldByName("CoordinatorType"); t.IsValid() {
		e.ofTxns = t.Int() != 0
	}
	if v.Type() == reflect.TypeFor[kmsg.FindCoordinatorResponseCoordinator]() {
		if key := v.FieldByName("Key").String(); e.ofTxns {
			e.txn = key
		} else {
			e.group = key
		}
	}
	return e
}

// worksNevertheless reports errors that a broker returns although it has done the work.
func worksNevertheless(err *kerr.Error) bool {
	return err == kerr.RequestTimedOut || err == kerr.NotEnoughReplicasAfterAppend
}

// merge adds the errors to the response of the broker.
func (f *faulted) merge(h wire.Header, frame []byte) []byte {
	resp := kmsg.ResponseForKey(h.Key)
	resp.SetVersion(h.Version)
	if _, err := wire.ParseResponse(frame, resp); err != nil {
		return frame
	}
	if m, ok := resp.(*kmsg.MetadataResponse); ok {
		f.metadata(m)
	} else {
		merge(reflect.ValueOf(resp).Elem(), reflect.ValueOf(f.resp).Elem())
	}
	return wire.AppendResponse(nil, h.CorrelationID, resp)
}

// metadata sets the errors in the metadata of topics and partitions.
func (f *faulted) metadata(m *kmsg.MetadataResponse) {
	for i := range m.Topics {
		t := &m.Topics[i]
		e := entity{partition: -1}.read(reflect.ValueOf(t).Elem())
		if err := f.check(e); err != nil {
			t.ErrorCode, t.Partitions = err.Code, nil
			continue
		}
		for k := range t.Partitions {
			p := &t.Partitions[k]
			if err := f.check(e.read(reflect.ValueOf(p).Elem())); err != nil {
				p.ErrorCode = err.Code
			}
		}
	}
}

func merge(to, from reflect.Value) {
	if code := from.FieldByName("ErrorCode"); code.IsValid() && code.Int() != 0 {
		to.FieldByName("ErrorCode").Set(code)
	}
	for i := range to.NumField() {
		list, more := to.Field(i), from.Field(i)
		if list.Kind() != reflect.Slice || list.Type().Elem().Kind() != reflect.Struct {
			continue
		}
		for k := range more.Len() {
			x := more.Index(k)
			j, e := 0, entity{}.read(x)
			for ; j < list.Len() && !e.same(entity{}.read(list.Index(j))); j++ {
			}
			if j < list.Len() {
				merge(list.Index(j), x)
			} else {
				list.Set(reflect.Append(list, x))
			}
		}
	}
}
