package oracle

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/requests"
	"trial/engine/kafka"
	"trial/internal/data/xslices"
	"trial/internal/kafka/record"
)

// These functions recognize the cause of a deviation, from the requests and from Kafka's responses.

// in reports whether the difference is in a field with this name.
func (d *Difference) in(field string) bool { return strings.HasSuffix(d.Path, "."+field) }

// hasList reports whether a list in the request has a property.
func (x *Exchange) hasList(property func(name string, list reflect.Value) bool) bool {
	var visit func(name string, v reflect.Value) bool
	visit = func(name string, v reflect.Value) (found bool) {
		switch v = reflect.Indirect(v); v.Kind() {
		case reflect.Struct:
			for i, field := range fieldNames(v.Type()) {
				found = found || visit(field, v.Field(i))
			}
		case reflect.Slice:
			found = property(name, v)
			for i := range v.Len() {
				found = found || visit("", v.Index(i))
			}
		}
		return found
	}
	_, req := x.request()
	return visit("", reflect.ValueOf(req))
}

func repeatsOrLacks(name string, list reflect.Value) bool {
	seen := map[string]bool{}
	for i := range list.Len() {
		seen[requests.Identity(list.Index(i), "")] = true
	}
	return !isBytes(list) && len(seen) < list.Len() || name == "Partitions" && list.Len() == 0
}

// under reports whether the path of the difference contains one of some texts.
func (d *Difference) under(texts ...string) bool {
	return slices.ContainsFunc(texts, func(s string) bool { return strings.Contains(d.Path, s) })
}

func requestOf[R kmsg.Request](x *Exchange) (R, bool) {
	_, req := x.request()
	r, ok := req.(R)
	return r, ok
}

// earlier returns the requests of the sequence up to the later one of the two responses.
func (d *Difference) earlier() []*Exchange {
	return xslices.Filter(d.replay.Exchanges, func(x *Exchange) bool {
		return x.Sequence == d.Sequence && x.At <= d.At.Add(max(d.Took, d.own().Took))
	})
}

// own returns the outcome at Trial's engine.
func (d *Difference) own() Outcome { return d.replay.outcomes[d.index] }

// values returns the different values that earlier requests of an API have in a field, without empty ones.
func (d *Difference) values(key kmsg.Key, field string) map[string]bool {
	seen := map[string]bool{}
	for _, x := range d.earlier() {
		if _, req := x.request(); req != nil && x.Key() == key {
			if v := reflect.Indirect(reflect.ValueOf(req).Elem().FieldByName(field)); v.IsValid() && !v.IsZero() {
				seen[show(v)] = true
			}
		}
	}
	return seen
}

// endedBy returns the later request of the sequence at whose arrival Trial has responded, or nil.
func (d *Difference) endedBy() *Exchange {
	for _, x := range d.earlier() {
		if after := d.At.Add(d.own().Took).Sub(x.At); x.At > d.At && after >= 0 && after < tolerance/2 {
			return x
		}
	}
	return nil
}

// fetched returns the partitions in a response to a Fetch.
func (x *Exchange) fetched(o Outcome) (list []kmsg.FetchResponseTopicPartition) {
	if resp, ok := x.Decode(o).(*kmsg.FetchResponse); ok {
		for _, t := range resp.Topics {
			list = append(list, t.Partitions...)
		}
	}
	return list
}

func endsInsideBatch(d *Difference) bool {
	return slices.ContainsFunc(d.fetched(d.Outcome), func(p kmsg.FetchResponseTopicPartition) bool {
		return len(record.Trim(p.RecordBatches)) < len(p.RecordBatches)
	})
}

func beyondReadableEnd(d *Difference) bool {
	req, ok := requestOf[*kmsg.FetchRequest](d.Exchange)
	if !ok || len(req.Topics) != 1 || req.ReplicaID >= 0 || d.Took > tolerance {
		return false
	}
	return slices.ContainsFunc(d.fetched(d.Outcome), func(got kmsg.FetchResponseTopicPartition) bool {
		end := got.HighWatermark
		if req.IsolationLevel == 1 {
			end = got.LastStableOffset
		}
		return got.ErrorCode == 0 && slices.ContainsFunc(req.Topics[0].Partitions, func(p kmsg.FetchRequestTopicPartition) bool {
			return p.Partition == got.Partition && p.FetchOffset > end
		})
	})
}

// lookup returns the timestamp of the ListOffsets partition that differs, and whether Kafka has found no record for it.
func (d *Difference) lookup() (timestamp int64, none bool) {
	req, ok := requestOf[*kmsg.ListOffsetsRequest](d.Exchange)
	resp := d.Decode(d.Outcome)
	if !ok || resp == nil {
		return -1, false
	}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			if path := fmt.Sprintf(".Topics[%q].Partitions[%d].", t.Topic, p.Partition); d.under(path) && !d.in("ErrorCode") {
				return p.Timestamp, fieldsOf(resp, d.Sequence).values[path+"Offset"] == "-1"
			}
		}
	}
	return -1, false
}

func (d *Difference) afterDeletion() bool { return len(d.values(kmsg.DeleteRecords, "Topics")) > 0 }

func hiddenMaxTimestamp(d *Difference) bool {
	const maxTimestamp = -3
	timestamp, none := d.lookup()
	return timestamp == maxTimestamp && (none || d.afterDeletion())
}

func searchesDeletedSegment(d *Difference) bool {
	timestamp, none := d.lookup()
	return timestamp >= 0 && none && d.afterDeletion()
}

func returnsWithPartitions(d *Difference) bool {
	var subscription kmsg.ConsumerMemberMetadata
	req, ok := requestOf[*kmsg.JoinGroupRequest](d.Exchange)
	return ok && d.in("ErrorCode") && d.Kafka == "0" && d.Trial == "25" && req.InstanceID == nil &&
		subscription.ReadFrom(req.Protocols[0].Metadata) == nil && len(subscription.OwnedPartitions) > 0
}

func neverAnswered(d *Difference) bool {
	if d.Kafka != noResponse {
		return false
	}
	switch _, req := d.request(); req := req.(type) {
	case *kmsg.ProduceRequest:
		return d.hasList(func(name string, v reflect.Value) bool { return isBatches(name) && v.IsNil() })
	case *kmsg.AddPartitionsToTxnRequest:
		return len(req.Transactions) == 0
	case *kmsg.JoinGroupRequest:
		return d.hasList(repeatsOrLacks)
	case *kmsg.DescribeUserSCRAMCredentialsRequest:
		return d.Controller && req.Users == nil
	}
	return strings.Count(d.Trial, "Unknown resource type") > 1
}

func onlyLaterAborts(d *Difference) bool {
	needed := func(o Outcome) (list []string) {
		for _, p := range d.fetched(o) {
			end := int64(-1)
			for b, rest, err := record.Next(p.RecordBatches); err == nil; b, rest, err = record.Next(rest) {
				end = b.NextOffset()
			}
			for _, t := range p.AbortedTransactions {
				if t.FirstOffset < end {
					list = append(list, fmt.Sprint(p.Partition, t.FirstOffset))
				}
			}
		}
		return slices.Sorted(slices.Values(list))
	}
	return d.under(".AbortedTransactions") && d.Kafka != absent && slices.Equal(needed(d.Outcome), needed(d.own()))
}

func storedStartAhead(d *Difference) bool {
	theirs, _ := strconv.Atoi(d.Kafka) // only offsets matter
	own, _ := strconv.Atoi(d.Trial)
	return d.in("StartOffset") && own >= 0 && theirs > own
}

// forgetsGroup reports whether the next request is a JoinGroup with a member id for an empty consumer group.
func forgetsGroup(x *Exchange, b *kafka.Broker) bool {
	if x.Request == nil || x.Key() != kmsg.JoinGroup {
		return false
	}
	req, ok := requestOf[*kmsg.JoinGroupRequest](x)
	if !ok || req.MemberID == "" {
		return false
	}
	g, _ := kafka.Inspect(b).Group(req.Group)
	return g.Type == "consumer" && g.Size == 0
}

func afterForgottenGroup(d *Difference) bool {
	return slices.ContainsFunc(d.replay.forgotten, func(x *Exchange) bool { return x.Sequence == d.Sequence && x.At < d.At })
}

// wokenByRelease reports whether another share consumer has ended the wait of a request in Trial, but not in Kafka.
func wokenByRelease(d *Difference) bool {
	x := d.endedBy()
	return x != nil && d.sooner() && (x.Request == nil || x.Key() == kmsg.ShareAcknowledge || x.Key() == kmsg.ShareFetch)
}

// sooner reports whether Trial has responded while Kafka was still waiting.
func (d *Difference) sooner() bool {
	return d.own().Response != nil && d.Took > d.own().Took+tolerance/2
}

func (d *Difference) hasPeers() bool { return len(d.values(kmsg.BrokerRegistration, "BrokerID")) > 0 }

func endsWaitSooner(d *Difference) bool {
	if d.Key() == kmsg.DeleteRecords {
		return d.sooner() && d.endedBy() != nil
	}
	failed := slices.ContainsFunc(d.fetched(d.own()), func(p kmsg.FetchResponseTopicPartition) bool { return p.ErrorCode != 0 })
	return d.sooner() && (failed && d.hasPeers() || d.endedBy() != nil && d.endedBy().Key() == kmsg.DeleteRecords)
}

func wokenByNewSegment(d *Difference) bool {
	req, ok := requestOf[*kmsg.FetchRequest](d.Exchange)
	size := 0
	for _, p := range d.fetched(d.Outcome) {
		size += len(p.RecordBatches)
	}
	return ok && size > 0 && size < int(req.MinBytes) && d.Took > tolerance/2 && d.own().Took > d.Took
}

// followerKeepsDeleted reports whether a follower has fetched with a log start offset below that of its leader.
func followerKeepsDeleted(d *Difference) bool {
	return d.hasPeers() && slices.ContainsFunc(d.earlier(), func(x *Exchange) bool {
		req, ok := requestOf[*kmsg.FetchRequest](x)
		return ok && req.ReplicaID >= 0 && slices.ContainsFunc(x.fetched(x.Outcome), func(p kmsg.FetchResponseTopicPartition) bool {
			return p.LogStartOffset > req.Topics[0].Partitions[0].LogStartOffset
		})
	})
}

// afterUnstoredAcks reports whether the share coordinator has refused the acknowledgements in a ShareFetch.
func afterUnstoredAcks(d *Difference) bool {
	return slices.ContainsFunc(d.earlier(), func(x *Exchange) bool {
		return bytes.Contains(x.Response, []byte("Error in write state RPC")) && x.Key() == kmsg.ShareFetch
	})
}

// endedByRefusedUpgrade reports whether Kafka has responded when it refused a ConsumerGroupHeartbeat.
func endedByRefusedUpgrade(d *Difference) bool {
	return d.Took > tolerance && slices.ContainsFunc(d.earlier(), func(x *Exchange) bool {
		resp, ok := x.Decode(x.Outcome).(*kmsg.ConsumerGroupHeartbeatResponse)
		return ok && resp.ErrorCode != 0 && d.At.Add(d.Took).Sub(x.At)/(tolerance/2) == 0
	})
}

// replacedWithOtherSession reports whether two members have had one instance id and different session timeouts.
func replacedWithOtherSession(d *Difference) bool {
	sessions := map[string]int32{}
	for _, x := range d.earlier() {
		req, ok := requestOf[*kmsg.JoinGroupRequest](x)
		if !ok || req.InstanceID == nil {
			continue
		}
		if before, known := sessions[*req.InstanceID]; known && before != req.SessionTimeoutMillis {
			return true
		}
		sessions[*req.InstanceID] = req.SessionTimeoutMillis
	}
	return false
}
