package responses

import (
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// answersEach are the APIs whose response has a result for each topic, partition, resource, group or id of the request.
var answersEach = apis{
	kmsg.OffsetCommit, kmsg.TxnOffsetCommit, kmsg.OffsetDelete, kmsg.AddPartitionsToTxn, kmsg.DeleteRecords, kmsg.OffsetForLeaderEpoch,
	kmsg.CreateTopics, kmsg.CreatePartitions, kmsg.DescribeConfigs, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs,
	kmsg.AlterPartitionAssignments, kmsg.AlterReplicaLogDirs, kmsg.DescribeProducers, kmsg.DescribeGroups, kmsg.ConsumerGroupDescribe,
	kmsg.DeleteGroups, kmsg.DescribeTransactions,
}

// checkComplete requires a result for each part of a request, unless the whole request has an error (R2).
func (x *exchange) checkComplete() {
	count := func(asked, got int) { x.require(x.r2, got >= asked, "%d results for %d entries", got, asked) }
	switch resp := x.resp.(type) {
	case *kmsg.CreateACLsResponse:
		count(len(x.decoded.(*kmsg.CreateACLsRequest).Creations), len(resp.Results))
	case *kmsg.DeleteACLsResponse:
		count(len(x.decoded.(*kmsg.DeleteACLsRequest).Filters), len(resp.Results))
	case *kmsg.AlterClientQuotasResponse: // entries of one entity have one result
		count(min(1, len(x.decoded.(*kmsg.AlterClientQuotasRequest).Entries)), len(resp.Entries))
	}
	if !slices.Contains(answersEach, x.key) {
		return
	}
	answered, refused := map[subject]bool{}, false
	x.eachCode(func(code int16, s subject) {
		if s.topic != "" {
			s.topicID = [16]byte{}
		}
		answered[s], refused = true, refused || code != 0 && s == subject{}
	})
	eachPart(reflect.ValueOf(x.decoded).Elem(), subject{}, func(s subject) {
		if x.r2.Evaluated++; !refused && !answered[s] {
			x.fail(x.r2, "no result for %q or one of its partitions", s.name+s.topic+x.codecs.names[s.topicID])
		}
	})
}

// eachPart visits the innermost elements of the lists of a request.
func eachPart(v reflect.Value, s subject, visit func(subject)) {
	switch v.Kind() {
	case reflect.String:
		s.name = v.String()
	case reflect.Int32:
		s.partition = int32(v.Int())
	default:
		for i := range v.NumField() {
			switch f, name := v.Field(i), v.Type().Field(i).Name; name {
			case "Topic", "TopicID", "Partition", "ResourceName":
				s.set(name, f)
			case "Topics", "Partitions", "Resources", "Dirs", "Groups", "TransactionalIDs":
				for j := range f.Len() {
					eachPart(f.Index(j), s, visit)
				}
				return
			}
		}
	}
	visit(s)
}
