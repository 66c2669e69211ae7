package oracle

import (
	"iter"
	"reflect"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/internal/data/xslices"
)

// deviation is a known kind of difference.
type deviation struct {
	why  string
	apis apis // nil: all
	fits func(*Difference) bool
	ends bool // the engines may have different states afterwards, so the rest of the sequence is not compared
}

type apis = []kmsg.Key

func deviationOf(d *Difference) *deviation {
	if only := d.replay.Deviating; only != nil && !slices.Contains(only, d.index) {
		return nil
	}
	return xslices.Find(deviations, func(v *deviation) bool { return (v.apis == nil || slices.Contains(v.apis, d.Key())) && v.fits(d) })
}

// Deviations yields the reason for each known deviation, which is its key in Result.Deviations, and whether it ends its sequence.
func Deviations() iter.Seq2[string, bool] {
	return func(yield func(why string, ends bool) bool) {
		for _, v := range deviations {
			if !yield(v.why, v.ends) {
				return
			}
		}
	}
}

// deviations lists all expected differences. Keep the entries few and narrow.
var deviations = []deviation{
	{
		why:  "A `metadata.version` before 4.0 is not supported.",
		apis: apis{kmsg.ApiVersions, kmsg.UpdateFeatures},
		fits: func(d *Difference) bool {
			return d.in("MinVersion") && d.Trial == "23" || strings.Contains(d.Trial, "only supports versions 23-")
		},
	},
	{
		why:  "Kafka fails with an internal exception (UNKNOWN_SERVER_ERROR), which no client expects.",
		fits: func(d *Difference) bool { return d.in("ErrorCode") && d.Kafka == "-1" },
		ends: true,
	},
	{
		why:  "If one part of a request has several mistakes, Kafka reports the first one in the order of a hash map.",
		apis: apis{kmsg.AlterClientQuotas, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs, kmsg.CreateTopics, kmsg.UpdateFeatures},
		fits: func(d *Difference) bool {
			several := func(name string, v reflect.Value) bool {
				return slices.Contains([]string{"Configs", "Ops", "Entity", "FeatureUpdates"}, name) && v.Len() > 1
			}
			return (d.in("ErrorMessage") || d.in("ErrorCode") && d.Kafka != "0" && d.Trial != "0") && d.hasList(several)
		},
	},
	{
		why: "A request names a topic, a partition or a resource twice, or a topic without partitions. Kafka's hash maps keep one or none.",
		apis: apis{
			kmsg.Produce, kmsg.Fetch, kmsg.ListOffsets, kmsg.Metadata, kmsg.DeleteRecords, kmsg.AddPartitionsToTxn, kmsg.WriteTxnMarkers,
			kmsg.OffsetCommit, kmsg.TxnOffsetCommit, kmsg.OffsetDelete, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs,
		},
		fits: func(d *Difference) bool { return d.hasList(repeatsOrLacks) },
		ends: true,
	},
	{
		why:  "Kafka never answers some wrong requests: Produce with null as records, AddPartitionsToTxn without a transaction, AlterConfigs with several resources of unknown types, JoinGroup that names a protocol twice, DescribeUserSCRAMCredentials for all users at a controller.",
		fits: neverAnswered,
		ends: true,
	},
	{
		why:  "A broker and a controller here have one logger.",
		apis: apis{kmsg.DescribeConfigs},
		fits: func(d *Difference) bool { return d.under(".Resources[8 ") && d.under(".Configs") },
	},
	{
		why:  "Metadata names a random broker as the controller.",
		apis: apis{kmsg.Metadata},
		fits: func(d *Difference) bool {
			return d.in("ControllerID") && d.Trial != "-1" && d.hasPeers()
		},
	},
	{
		why:  "The logs of coordinators and compressed batches have other sizes.",
		apis: apis{kmsg.DescribeLogDirs},
		fits: func(d *Difference) bool {
			return d.in("Size") && (d.under(`["__`) || strings.Contains(d.History(), "gzip"))
		},
	},

	// Records.
	{
		why:  "Kafka fills a response up to its limit with a part of a batch, which clients drop. Trial sends whole batches.",
		apis: apis{kmsg.Fetch},
		fits: func(d *Difference) bool {
			return endsInsideBatch(d) && d.in("Rest")
		},
	},
	{
		why:  "Kafka also lists aborted transactions that begin after the fetched records.",
		apis: apis{kmsg.Fetch},
		fits: onlyLaterAborts,
	},
	{
		why:  "Without that part of a batch, the response has room for another partition.",
		apis: apis{kmsg.Fetch},
		fits: func(d *Difference) bool { return endsInsideBatch(d) && d.under(".Partitions[") && d.Kafka == absent },
		ends: true,
	},
	{
		why:  "A consumer fetches beyond the high watermark or the last stable offset. Kafka responds at once without records, and Trial waits.",
		apis: apis{kmsg.Fetch},
		fits: beyondReadableEnd,
	},
	{
		why:  "For the largest timestamp, Trial searches the records that the client can read. Kafka also finds deleted ones, and nothing if the record is not committed.",
		apis: apis{kmsg.ListOffsets},
		fits: hiddenMaxTimestamp,
	},
	{
		why:  "Kafka searches for a timestamp in one segment. It finds nothing if DeleteRecords has removed the matches there. Trial continues with the next segment.",
		apis: apis{kmsg.ListOffsets},
		fits: searchesDeletedSegment,
	},
	{
		why:  "A reassignment has raised the leader epoch. Kafka's leader still knows the log start offsets of its followers, and Trial's waits for their next fetch.",
		apis: apis{kmsg.DeleteRecords},
		fits: func(d *Difference) bool {
			return strings.Contains(d.describe(d.own()), "LowWatermark:-1 ErrorCode:7") && len(d.values(kmsg.AlterPartitionAssignments, "Topics")) > 0
		},
		ends: true,
	},
	{
		why:  "A new log start offset, leader epoch or set of live replicas ends a wait in Trial. Kafka waits for the timeout.",
		apis: apis{kmsg.Fetch, kmsg.DeleteRecords},
		fits: endsWaitSooner,
		ends: true,
	},
	{
		why:  "A new segment ends the wait for `fetch.min.bytes` in Kafka, also if the fetch begins with that segment.",
		apis: apis{kmsg.Fetch},
		fits: wokenByNewSegment,
	},
	{
		why:  "A follower that still has deleted records does not join the ISR in Trial.",
		fits: followerKeepsDeleted,
		ends: true,
	},
	{
		why:  "A Produce that waits has the log start offset of its append in Kafka, and that of its response in Trial.",
		apis: apis{kmsg.Produce},
		fits: func(d *Difference) bool { return d.in("LogStartOffset") && d.Took > tolerance && d.afterDeletion() },
	},

	// Groups.
	{
		why:  "A member repeats a waiting JoinGroup or SyncGroup on another connection. Kafka never answers the first one, and Trial sends REBALANCE_IN_PROGRESS.",
		apis: apis{kmsg.JoinGroup, kmsg.SyncGroup},
		fits: func(d *Difference) bool {
			return d.Kafka == noResponse && strings.Contains(d.Trial, "ErrorCode:27") && d.endedBy() != nil
		},
	},
	{
		why:  "In a group with both protocols, a removed classic member returns with its partitions. Kafka accepts it.",
		apis: apis{kmsg.JoinGroup},
		fits: returnsWithPartitions,
		ends: true,
	},
	{
		why:  "Members request different assignors. With one vote for each, Kafka takes that of the sender, and raises the group epoch with each heartbeat for `range`. Trial takes `uniform`.",
		apis: apis{kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupDescribe, kmsg.JoinGroup, kmsg.SyncGroup, kmsg.Heartbeat, kmsg.ListGroups},
		fits: func(d *Difference) bool {
			return d.values(kmsg.ConsumerGroupHeartbeat, "ServerAssignor")[`"range"`] && d.values(kmsg.ConsumerGroupHeartbeat, "ServerAssignor")[`"uniform"`]
		},
		ends: true,
	},
	{
		why:  "The assignor of share groups chooses among equal members by the order of hash maps in Kafka.",
		apis: apis{kmsg.ShareGroupHeartbeat, kmsg.ShareGroupDescribe},
		fits: func(d *Difference) bool {
			return d.under(".Assignment") && len(d.values(kmsg.ShareGroupHeartbeat, "MemberID")) > 1
		},
	},
	{
		why:  "So does the assignor of streams groups.",
		apis: apis{kmsg.StreamsGroupHeartbeat, kmsg.StreamsGroupDescribe, kmsg.OffsetCommit, kmsg.OffsetFetch, kmsg.ListGroups},
		fits: func(d *Difference) bool {
			return len(d.values(kmsg.StreamsGroupHeartbeat, "MemberID")) > 1
		},
		ends: true,
	},
	{
		why:  "Several locks expire at once while a ShareFetch waits. Kafka responds after the first one, and Trial after all.",
		apis: apis{kmsg.ShareFetch},
		fits: func(d *Difference) bool {
			return d.under("Records") && d.Took > tolerance/2 && (d.Took-d.own().Took)/tolerance == 0 && d.endedBy() == nil
		},
		ends: true,
	},
	{
		why:  "Kafka needs more than a second for its first look-up of the lag of a share partition.",
		apis: apis{kmsg.DescribeShareGroupOffsets},
		fits: func(d *Difference) bool {
			return (d.Path == delay || d.in("Lag")) && d.Took > tolerance && d.own().Took < tolerance
		},
	},
	{
		why:  "A broker asks the share coordinator again after random pauses.",
		apis: apis{kmsg.DescribeShareGroupOffsets},
		fits: func(d *Difference) bool { return d.Path == delay && min(d.Took, d.own().Took) > clock.Second },
		ends: true,
	},
	{
		why:  "Kafka stores each expired lock by itself, so its stored start offset can be ahead. The lag is the same.",
		apis: apis{kmsg.DescribeShareGroupOffsets},
		fits: storedStartAhead,
	},
	{
		why:  "The acknowledgements of a ShareFetch cannot be stored. Kafka has acquired records by then, and Trial does so afterwards.",
		apis: apis{kmsg.ShareFetch, kmsg.ShareAcknowledge, kmsg.DescribeShareGroupOffsets},
		fits: afterUnstoredAcks,
		ends: true,
	},
	{
		why:  "DeleteRecords has moved the log start into a batch or past records in flight. Kafka may deliver the deleted records of the batch, or need a further request. Trial continues at the log start.",
		apis: apis{kmsg.ShareFetch, kmsg.ShareAcknowledge, kmsg.DescribeShareGroupOffsets},
		fits: func(d *Difference) bool { return d.afterDeletion() },
		ends: true,
	},
	{
		why:  "Released records end the wait of a ShareFetch at once. In Kafka only the next change of the partition does.",
		apis: apis{kmsg.ShareFetch},
		fits: wokenByRelease,
		ends: true,
	},
	{
		why:  "Kafka refuses a JoinGroup with a member id for an empty consumer group, but drops the group from its memory. Trial keeps the group.",
		fits: afterForgottenGroup,
		ends: true,
	},
	{
		why:  "Kafka ends the waiting requests of a classic group also if it then refuses the upgrade to a consumer group.",
		apis: apis{kmsg.JoinGroup, kmsg.SyncGroup},
		fits: endedByRefusedUpgrade,
		ends: true,
	},
	{
		why:  "After an upgrade and a downgrade, another member may be the leader of the group.",
		apis: apis{kmsg.JoinGroup},
		fits: func(d *Difference) bool {
			return d.in("LeaderID") && d.Kafka != `""` && d.Trial != `""` && len(d.values(kmsg.ConsumerGroupHeartbeat, "MemberID")) > 0
		},
		ends: true,
	},
	{
		why:  "A static member that replaces another one begins with the session timeout of the old one in Kafka, and with its own in Trial.",
		apis: apis{kmsg.JoinGroup, kmsg.SyncGroup, kmsg.Heartbeat, kmsg.LeaveGroup, kmsg.OffsetCommit, kmsg.DescribeGroups},
		fits: replacedWithOtherSession,
		ends: true,
	},
}
