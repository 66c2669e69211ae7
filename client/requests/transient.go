package requests

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// transient are the errors that end without a change of the request, later or at another broker. Other retriable errors
// may have a lasting cause, such as a topic that does not exist or an outdated epoch.
var transient = []*kerr.Error{
	kerr.LeaderNotAvailable, kerr.NotLeaderForPartition, kerr.KafkaStorageError, kerr.OffsetNotAvailable,
	kerr.NotEnoughReplicas, kerr.NotEnoughReplicasAfterAppend, kerr.RequestTimedOut, kerr.NetworkException, kerr.NotController,
	kerr.CoordinatorLoadInProgress, kerr.CoordinatorNotAvailable, kerr.NotCoordinator, kerr.ConcurrentTransactions,
}

// Transient is an error of a response that must end in a healthy cluster.
type Transient struct {
	Of   string // the topic, partition, group or transactional id; empty for the whole request
	Name string
}

// TransientErrors returns the errors of a response that must end in a healthy cluster.
func TransientErrors(resp kmsg.Response) []Transient {
	if kmsg.Key(resp.Key()) == kmsg.AddRaftVoter { // it times out if the node does not exist
		return nil
	}
	return appendTransient(nil, reflect.ValueOf(resp).Elem(), "")
}

func appendTransient(list []Transient, v reflect.Value, of string) []Transient {
	for _, name := range []string{"Topic", "TopicID", "Partition", "Group", "TransactionalID", "Key", "ResourceName"} {
		if f := reflect.Indirect(v.FieldByName(name)); f.IsValid() && (f.CanInt() || !f.IsZero()) {
			of += fmt.Sprint(" ", f.Interface())
		}
	}
	for i := range v.NumField() {
		switch f := v.Field(i); {
		case v.Type().Field(i).Name == "ErrorCode":
			if k := slices.IndexFunc(transient, func(e *kerr.Error) bool { return int64(e.Code) == f.Int() }); k >= 0 {
				list = append(list, Transient{of, transient[k].Message})
			}
		case f.Kind() == reflect.Slice && f.Type().Elem().Kind() == reflect.Struct:
			for j := range f.Len() {
				list = appendTransient(list, f.Index(j), of)
			}
		}
	}
	return list
}
