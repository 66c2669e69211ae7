package oracle

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
)

// memberID returns the member id in Kafka's response to a request that may create a member, or "".
func (x *Exchange) memberID() string {
	switch r := x.Decode(x.Outcome).(type) {
	case *kmsg.JoinGroupResponse:
		return r.MemberID
	case *kmsg.ConsumerGroupHeartbeatResponse:
		if r.MemberID != nil {
			return *r.MemberID
		}
	}
	return ""
}

// uuid matches the random part of a member id in a classic group.
var uuid = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// newMemberID returns the random part of the id of the member that Kafka has created for a request, or otherwise.
func (r *replay) newMemberID(x *Exchange, otherwise [16]byte) [16]byte {
	id := x.memberID()
	if id == "" {
		id = r.describedID(x)
	}
	b, _ := base64.RawURLEncoding.DecodeString(id) // the length shows an error
	if u := uuid.FindString(id); u != "" {
		b, _ = hex.DecodeString(strings.ReplaceAll(u, "-", ""))
	}
	if len(b) != len(otherwise) {
		return otherwise
	}
	return [16]byte(b)
}

// describedID returns the id of a member that never learns it: a response to another client has shown it while it waited.
func (r *replay) describedID(join *Exchange) string {
	var shown []string
	ofOthers := map[string]bool{}
	for _, x := range r.Exchanges {
		if x.Sequence != join.Sequence {
			continue
		}
		for _, id := range uuid.FindAllString(string(x.Response), -1) {
			if x.At.Add(x.Took) < join.At || strings.HasSuffix(x.memberID(), id) {
				ofOthers[id] = true
			} else if join.Response == nil || x.At < join.At.Add(join.Took) {
				shown = append(shown, id)
			}
		}
	}
	return cmp.Or(slices.DeleteFunc(shown, func(id string) bool { return ofOthers[id] })...)
}

// number is a producer id, the id of a fetch session or a broker epoch. Each engine chooses its own.
type number struct {
	field string
	value int64
}

const producerID = "ProducerID"

// givenBy has the APIs whose responses give a number to a client.
var givenBy = map[kmsg.Key]string{kmsg.InitProducerID: producerID, kmsg.Fetch: "SessionID", kmsg.BrokerRegistration: "BrokerEpoch"}

// ids pairs the numbers of the two engines, one to one.
type ids struct{ toTrial, toKafka map[number]int64 }

func newIDs() ids { return ids{map[number]int64{}, map[number]int64{}} }

// learn pairs the numbers in the two responses to a request, if both are new.
func (m ids) learn(x *Exchange, o Outcome) {
	if givenBy[x.Key()] != "" {
		m.pair(x.Key(), x.Decode(x.Outcome), x.Decode(o))
	}
}

// pair is learn for decoded responses, which may be nil.
func (m ids) pair(key kmsg.Key, ofKafka, ofTrial kmsg.Response) {
	field := givenBy[key]
	if field == "" {
		return
	}
	read := func(resp kmsg.Response) number {
		if resp != nil {
			return number{field, reflect.ValueOf(resp).Elem().FieldByName(field).Int()}
		}
		return number{}
	}
	if kafka, trial := read(ofKafka), read(ofTrial); kafka.value > 0 && trial.value > 0 && m.toTrial[kafka] == 0 && m.toKafka[trial] == 0 {
		m.toTrial[kafka], m.toKafka[trial] = trial.value, kafka.value
	}
}

// translate returns the request of an exchange with Trial's numbers.
func (m ids) translate(x *Exchange) []byte {
	h, req := x.request()
	if req == nil || !replaceNumbers(reflect.ValueOf(req), "", m.toTrial) {
		return x.Request
	}
	frame := wire.AppendRequest(nil, req, h.CorrelationID, h.ClientID)
	return append(frame, x.Request[min(len(frame), len(x.Request)):]...) // bytes after the last field
}

// replaceNumbers replaces the numbers in a field of a message, and reports whether one has changed.
func replaceNumbers(v reflect.Value, field string, by map[number]int64) (changed bool) {
	switch v = reflect.Indirect(v); {
	case v.Kind() == reflect.Struct:
		for i, name := range fieldNames(v.Type()) {
			changed = replaceNumbers(v.Field(i), name, by) || changed
		}
	case isBatches(field):
		return replaceProducers(v.Bytes(), by)
	case v.Kind() == reflect.Slice && !isBytes(v):
		for i := range v.Len() {
			changed = replaceNumbers(v.Index(i), strings.TrimSuffix(field, "Filters"), by) || changed
		}
	case v.CanInt() && v.Int() > 0:
		if to, ok := by[number{field, v.Int()}]; ok && to != v.Int() {
			v.SetInt(to)
			return true
		}
	}
	return changed
}

func replaceProducers(batches []byte, by map[number]int64) (changed bool) {
	const position = 43 // of the producer id in a batch
	for b, rest, err := record.Next(batches); err == nil; b, rest, err = record.Next(rest) {
		to, ok := by[number{producerID, b.ProducerID()}]
		if !ok || to == b.ProducerID() {
			continue
		}
		intact := record.CRCUpdate(0, b[21:]) == binary.BigEndian.Uint32(b[17:])
		binary.BigEndian.PutUint64(b[position:], uint64(to))
		if intact {
			b.SetCRC()
		}
		changed = true
	}
	return changed
}
