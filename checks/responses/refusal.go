package responses

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/internal/kafka/wire"
	"trial/internal/kafka/xkerr"
)

// subject is what an error code of a response refers to. The zero value is the whole request.
type subject struct {
	topic     string
	topicID   [16]byte
	partition int32
	name      string // of a group, a transactional id, a user or a config resource
}

// refusal is one error code of a response.
type refusal struct {
	*exchange
	subject
	byState bool // a cause has read the state of the engine
}

// retriable reports whether clients send the same request again. Kafka's
// ConcurrentTransactionsException is retriable, although package kerr says otherwise.
func retriable(code int16) bool {
	return code == 0 || code == kerr.ConcurrentTransactions.Code || kerr.IsRetriable(xkerr.ErrorForCode(code))
}

// judge looks for the cause of an error.
func (x *exchange) judge(code int16, s subject) {
	if code != 0 && retriable(code) {
		x.checkRetriableOfAPI(code)
		x.judgeRetriable(code, s)
		x.noteUnknownOutcome(code)
	}
	if retriable(code) || x.request() == nil || fromNode(x.decoded) {
		return
	}
	if x.cfg.Refused != nil && x.cfg.Refused(x.client, int16(x.key), code) {
		return
	}
	r := &refusal{exchange: x, subject: s}
	var missing []string
	found := slices.ContainsFunc(causes, func(c cause) bool {
		if c.err.Code != code || c.apis != nil && !slices.Contains(c.apis, x.key) {
			return false
		}
		missing = append(missing, c.text)
		return c.holds(r)
	})
	rule := x.r1
	if r.byState {
		rule = x.r3
	}
	if rule.Evaluated++; found {
		return
	}
	what := checks.Words(wire.ErrorName(code))
	if name := cmp.Or(s.name, r.topicName()); name != "" {
		what = checks.Say("%v for %q", what, name)
	}
	if missing == nil {
		x.fail(rule, "%s, which is not an error of this API", what)
	} else {
		x.fail(rule, "%s, which is right only if %s", what, checks.Words(strings.Join(missing, ", or if ")))
	}
}

// Cause is a row of the table of causes, applied to one request.
type Cause struct {
	Err   *kerr.Error
	Holds bool
	// Ignored means that the checker never consults the row, because the error is retriable or the API that it names is not judged.
	Ignored bool
}

// Causes returns all rows for the API of a request that a node gets now. The check of a response stops at the first one that holds.
func (c *Checker) Causes(node int32, req kmsg.Request) (list []Cause) {
	x := &exchange{Checker: c, key: kmsg.Key(req.Key()), version: req.GetVersion(), node: node, decoded: req, resp: req.ResponseKind()}
	x.from = x.oldestOffset()
	for _, row := range causes {
		if row.apis == nil || slices.Contains(row.apis, x.key) {
			ignored := retriable(row.err.Code) || row.apis != nil && !judged(x.key)
			list = append(list, Cause{row.err, row.holds(&refusal{exchange: x}), ignored})
		}
	}
	return list
}

func (r *refusal) topicName() string { return cmp.Or(r.topic, r.codecs.names[r.topicID]) }

// inImage reports whether the metadata may have had a property.
func (r *refusal) inImage(has func(*image.Image) bool) bool {
	list := r.window()
	r.byState = r.byState || list != nil
	return list == nil || slices.ContainsFunc(list, has)
}

// inConfigs is inImage for the configs of the node that has decided.
func (r *refusal) inConfigs(has func(configs.Lookup) bool) bool {
	return r.inImage(func(im *image.Image) bool {
		return has(r.lookup(im)) || r.forwarded() && slices.ContainsFunc(r.cfg.Settings, func(static map[string]string) bool {
			return has(configs.Lookup{Image: im, Node: -1, Static: static})
		})
	})
}

// inSetting is inImage for one broker config.
func (r *refusal) inSetting(name string, has func(value string) bool) bool {
	return r.inConfigs(func(l configs.Lookup) bool { return has(l.Broker(configs.Broker(name)).Value) })
}

// above reports whether a number may have been above a broker config.
func (r *refusal) above(n int64, name string) bool {
	return r.inSetting(name, func(v string) bool { return n > configs.Whole(v) })
}

// layouts has the fields of each struct of a response that hold error codes or their subjects, with the codes and lists last.
type layouts map[reflect.Type][]field

type field struct {
	index int
	name  string // empty for a list of structs
}

func (l layouts) of(t reflect.Type) []field {
	list, known := l[t]
	if known {
		return list
	}
	for i := range t.NumField() {
		switch f := t.Field(i); f.Name {
		case "Topic", "TopicID", "Partition", "Group", "GroupID", "TransactionalID", "User", "ResourceName":
			list = slices.Insert(list, 0, field{i, f.Name})
		case "ErrorCode", "AcknowledgeErrorCode":
			list = append(list, field{i, f.Name})
		default:
			if f.Type.Kind() == reflect.Slice && f.Type.Elem().Kind() == reflect.Struct && l.of(f.Type.Elem()) != nil {
				list = append(list, field{index: i})
			}
		}
	}
	l[t] = list
	return list
}

// checkRefusals judges every error code of the response.
func (x *exchange) checkRefusals() { x.eachCode(x.judge) }

func (x *exchange) eachCode(visit func(int16, subject)) {
	x.walk(reflect.ValueOf(x.resp).Elem(), subject{}, visit)
}

func (x *exchange) walk(v reflect.Value, s subject, visit func(int16, subject)) {
	for _, f := range x.layouts.of(v.Type()) {
		value := reflect.Indirect(v.Field(f.index))
		if !value.IsValid() {
			continue
		}
		switch f.name {
		case "":
			for i := range value.Len() {
				x.walk(value.Index(i), s, visit)
			}
		case "ErrorCode", "AcknowledgeErrorCode":
			visit(int16(value.Int()), s)
		default:
			s.set(f.name, value)
		}
	}
}

func (s *subject) set(field string, value reflect.Value) {
	switch field {
	case "Topic":
		s.topic = value.String()
	case "TopicID":
		s.topicID = [16]byte(value.Bytes())
	case "Partition":
		s.partition = int32(value.Int())
	default:
		s.name = value.String()
	}
}

// valueOf returns a field that several requests have, or the zero value.
func valueOf[T any](x *exchange, name string) (value T) {
	if f := reflect.ValueOf(x.decoded).Elem().FieldByName(name); f.IsValid() {
		value, _ = f.Interface().(T)
	}
	return value
}

func text(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}
