package ondemand

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
	"trial/internal/kafka/xkerr"
)

// CanGet reports whether a request has the version and the fields without which Kafka never returns an error of its API.
func CanGet(req kmsg.Request, code int16) bool {
	if wire.CodeFor(kmsg.Key(req.Key()), req.GetVersion(), code) != code {
		return false
	}
	fetch, isFetch := req.(*kmsg.FetchRequest)
	switch xkerr.ErrorForCode(code) {
	case kerr.FetchSessionIDNotFound, kerr.InvalidFetchSessionEpoch:
		return isFetch && fetch.SessionID != 0 && fetch.SessionEpoch > 0
	case kerr.NotEnoughReplicas, kerr.NotEnoughReplicasAfterAppend, kerr.RequestTimedOut: // only acks=all counts or awaits replicas
		produce, isProduce := req.(*kmsg.ProduceRequest)
		return !isProduce || produce.Acks == -1
	case kerr.NotCoordinator, kerr.CoordinatorNotAvailable: // each broker has ids for producers without transactions
		init, isInit := req.(*kmsg.InitProducerIDRequest)
		return !isInit || init.TransactionalID != nil
	case kerr.UnknownTopicID:
		return !isFetch || fetch.Version >= 13
	case kerr.KafkaStorageError:
		return !(isFetch && fetch.Version < 6 || kmsg.Key(req.Key()) == kmsg.Produce && req.GetVersion() < 4)
	case kerr.UnknownLeaderEpoch:
		return hasNumber(reflect.ValueOf(req).Elem(), "CurrentLeaderEpoch", func(epoch int64) bool { return epoch >= 0 })
	case kerr.OffsetNotAvailable: // a new leader knows the start of its log
		const earliest = -2
		return req.GetVersion() >= 5 && !hasNumber(reflect.ValueOf(req).Elem(), "Timestamp", func(at int64) bool { return at == earliest })
	}
	return true
}

// ReplaceSuccess overwrites a response with another one of its API, unless it has an error already.
func ReplaceSuccess(resp, failed kmsg.Response) {
	if v := reflect.ValueOf(resp).Elem(); !hasNumber(v, "ErrorCode", func(code int64) bool { return code != 0 }) {
		failed.SetVersion(resp.GetVersion())
		v.Set(reflect.ValueOf(failed).Elem())
	}
}

// hasNumber reports whether a message, or one of its topics or partitions, has a field with a matching value.
func hasNumber(v reflect.Value, field string, matches func(int64) bool) bool {
	if v.Kind() != reflect.Struct {
		return false
	}
	if f := v.FieldByName(field); f.IsValid() && matches(f.Int()) {
		return true
	}
	for _, list := range lists {
		for i := range length(v, list) {
			if hasNumber(v.FieldByName(list).Index(i), field, matches) {
				return true
			}
		}
	}
	return false
}
