package world

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/client"
	"trial/client/workload"
	"trial/engine"
	"trial/internal/kafka/record"
	"trial/sim/cluster/plan"
)

// startRecord is a record of an internal topic that exists when the cluster starts.
type startRecord struct {
	topic, id  string // id: of the group or transaction, which determines the partition
	key, value []byte
}

// startRecords returns the state of the groups and transactional ids of the plan: groups without members
// with a high generation or epoch, and producers with a high epoch.
func (w *Cluster) startRecords(epochMs int64) (list []startRecord) {
	names := w.Plan.NameMap()
	name := func(s string) string { return cmp.Or(names[s], s) }
	seen := map[string]bool{}
	for i := range w.Plan.Clients {
		c := &w.Plan.Clients[i]
		if id := name("x" + strconv.Itoa(c.TxnID)); c.TxnID > 0 && w.Plan.Start.ProducerEpoch > 0 && !seen["x"+id] {
			seen["x"+id] = true
			list = append(list, startTxn(id, int64(len(seen)), int16(w.Plan.Start.ProducerEpoch), epochMs))
		}
		if id := name("g" + strconv.Itoa(c.Group)); c.Role == workload.Worker && w.Plan.Start.Generation > 0 && !seen["g"+id] {
			seen["g"+id] = true
			classic := slices.ContainsFunc(w.Plan.Clients, func(o plan.Client) bool { return o.Group == c.Group && o.Protocol == client.ClassicProtocol })
			list = append(list, startGroup(id, classic, w.Plan.Start.Generation, epochMs)...)
		}
	}
	return list
}

// startTxn is the record of a transactional id without a transaction (TransactionLogValue).
func startTxn(id string, producer int64, epoch int16, epochMs int64) startRecord {
	k, v := kmsg.NewTxnMetadataKey(), kmsg.NewTxnMetadataValue()
	k.TransactionalID = id
	v.ProducerID, v.ProducerEpoch, v.TimeoutMillis, v.State = producer, epoch, 60_000, 0 // Empty
	v.LastUpdateTimestamp, v.StartTimestamp = epochMs-1000, -1
	return startRecord{checks.TxnTopic, id, k.AppendTo(nil), v.AppendTo(nil)}
}

// startGroup is the state of a group without members: of the classic protocol (GroupMetadataValue), or of
// KIP-848 (ConsumerGroupMetadataValue, ConsumerGroupTargetAssignmentMetadataValue).
func startGroup(id string, classic bool, generation int32, epochMs int64) []startRecord {
	if classic {
		k, v := kmsg.GroupMetadataKey{Version: 2, Group: id}, kmsg.NewGroupMetadataValue()
		v.Version, v.ProtocolType, v.Generation, v.CurrentStateTimestamp = 3, "consumer", generation, epochMs-1000
		return []startRecord{{checks.GroupTopic, id, k.AppendTo(nil), v.AppendTo(nil)}}
	}
	epoch := append(kbin.AppendInt32(kbin.AppendInt16(nil, 0), generation), 0) // version 0, no tagged fields
	return []startRecord{
		{checks.GroupTopic, id, kbin.AppendString(kbin.AppendInt16(nil, 3), id), epoch},
		{checks.GroupTopic, id, kbin.AppendString(kbin.AppendInt16(nil, 6), id), epoch},
	}
}

// writeLogs writes the logs of the internal topics to the disks of all replicas, and empty logs of the other
// topics if these do not begin at offset 0.
func (w *Cluster) writeLogs(epochMs int64) {
	records := w.startRecords(epochMs)
	for _, t := range w.startTopics() {
		for p := range t.Partitions {
			var b record.Builder
			b.Reset(nil)
			b.SetBase(0, w.Plan.Start.LeaderEpoch)
			for _, r := range records {
				if r.topic == t.Name && plan.CoordinatorPartition(r.id, t.Partitions) == p {
					b.Add(epochMs-1000, r.key, r.value)
				}
			}
			offset, log := int64(0), []byte(nil)
			switch {
			case b.Count() > 0:
				log = b.Batch()
			case w.Plan.Start.Offset > 0 && t.Name != checks.GroupTopic && t.Name != checks.TxnTopic:
				offset = w.Plan.Start.Offset // all earlier records were deleted
			default:
				continue
			}
			dir := plan.PartitionName(t.Name, p)
			id := w.startID("topic " + t.Name)
			for _, node := range w.startReplicas(p, t.Replicas) {
				v := w.Volume(engine.NodeID(node), 0)
				v.WriteFile(dir+"/partition.metadata", fmt.Appendf(nil, "version: 0\ntopic_id: %s", base64.RawURLEncoding.EncodeToString(id[:])))
				v.WriteFile(fmt.Sprintf("%s/%020d.log", dir, offset), log)
			}
		}
	}
}
