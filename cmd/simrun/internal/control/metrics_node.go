package control

import (
	"math"
	"os"
	"strconv"
	"strings"

	"trial/clock"
	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
)

// This file has the metrics of one node, under the names that Strimzi's rules for the JMX exporter give them.

// node is a copy of the state of a node.
type node struct {
	id           int32
	isBroker     bool
	metrics      kafka.Metrics
	image        *image.Image
	voters       []int32
	traffic      []kafka.Traffic
	replicas     []kafka.InspectedReplica
	coordinators []kafka.InspectedCoordinator // their groups have offsets
	connections  map[string]int64
	quorum       quorum.Metrics
	hasQuorum    bool
}

func readNode(id int32, b *kafka.Broker) *node {
	in := kafka.Inspect(b)
	n := &node{
		id: id, isBroker: !in.ControllerOnly(), metrics: b.Metrics(), image: b.Image(), voters: b.Voters(),
		traffic: in.Traffic(), replicas: in.Replicas(), coordinators: in.Coordinators(), connections: in.Connections(),
	}
	n.quorum, n.hasQuorum = in.Quorum()
	for _, c := range n.coordinators {
		for i, g := range c.Groups {
			if full, found := in.Group(g.ID); found {
				c.Groups[i] = full
			}
		}
	}
	return n
}

func number(n int32) string { return strconv.Itoa(int(n)) }

func (s *scrape) node(n *node) {
	l, m := label("broker", number(n.id)), &n.metrics
	put(s, "kafka_network_requestmetrics_requests_total", l, m.Requests, "Requests of all APIs.")
	put(s, "kafka_server_socket_server_metrics_failed_authentication_total", l, m.FailedAuthentications, "Failed logins at all listeners.")
	put(s, "trial_refused_requests_total", l, m.RefusedFrames, "Requests that caused the broker to close the connection.")
	for listener, open := range n.connections {
		put(s, "kafka_server_socket_server_metrics_connection_count", l.and("listener", listener), open, "Open connections.")
	}
	s.controller(l, m)
	if n.hasQuorum {
		s.quorum(l, &n.quorum)
	}
	if n.isBroker { // dashboards count the brokers by these metrics
		s.broker(l, m)
		for i := range n.traffic {
			s.traffic(l, &n.traffic[i])
		}
		for i := range n.replicas {
			if t := n.image.TopicByID(n.replicas[i].Topic); t != nil {
				s.replica(l.and("topic", t.Name), &n.replicas[i])
			}
		}
	}
}

func (s *scrape) broker(l labels, m *kafka.Metrics) {
	const manager, sessions = "kafka_server_replicamanager_", "kafka_server_fetchsessioncache_"
	put(s, manager+"partitioncount", l, m.PartitionCount, "Replicas on this broker.")
	put(s, manager+"leadercount", l, m.LeaderCount, "Partitions that this broker leads.")
	put(s, manager+"underreplicatedpartitions", l, m.UnderReplicatedPartitions, "Led partitions with a replica outside of the ISR.")
	put(s, manager+"underminisrpartitioncount", l, m.UnderMinISRPartitionCount, "Led partitions whose ISR is below min.insync.replicas.")
	put(s, manager+"atminisrpartitioncount", l, m.AtMinISRCount, "Led partitions whose ISR is at min.insync.replicas.")
	put(s, manager+"offlinereplicacount", l, m.OfflineReplicaCount, "Replicas that are offline.")
	put(s, manager+"isrshrinks_total", l, m.ISRShrinks, "Times that the ISR of a led partition became smaller.")
	put(s, manager+"isrexpands_total", l, m.ISRExpands, "Times that the ISR of a led partition became larger.")
	put(s, sessions+"numincrementalfetchsessions", l, m.FetchSessions, "Fetch sessions.")
	put(s, sessions+"numincrementalfetchpartitionscached", l, m.FetchSessionPartitions, "Partitions in fetch sessions.")
	put(s, sessions+"incrementalfetchsessionevictions_total", l, m.FetchSessionEvictions, "Fetch sessions that were evicted.")
	put(s, topicMetrics+"replicationbytesin_total", l, m.ReplicationBytesIn, "Bytes from leaders.")
	put(s, topicMetrics+"replicationbytesout_total", l, m.ReplicationBytesOut, "Bytes of records sent to followers.")
	put(s, "kafka_server_replicafetchermanager_failedpartitionscount", l, m.FailedPartitions, "Partitions that are no longer fetched after an error.")
	put(s, "kafka_server_delayedoperationpurgatory_purgatorysize", l.and("delayedOperation", "Fetch"), m.DelayedFetches, "Requests waiting in the purgatory.")
	put(s, "kafka_log_logmanager_offlinelogdirectorycount", l, m.OfflineLogDirectoryCount, "Log directories that are offline.")
	put(s, "kafka_log_logcleanermanager_uncleanable_partitions_count", l, m.UncleanablePartitions, "Logs that cannot be compacted.")
	put(s, "trial_compactions_total", l, m.CleanerRounds, "Compactions of logs.")
	put(s, "trial_damaged_replicas_total", l, m.DamagedReplicas, "Times that corrupt records were found in a replica.")
}

const topicMetrics = "kafka_server_brokertopicmetrics_"

// traffic sends the counters of a topic. The sum of all topics has an empty label, which equals none in Prometheus.
func (s *scrape) traffic(l labels, t *kafka.Traffic) {
	l = l.and("topic", t.Topic)
	put(s, topicMetrics+"bytesin_total", l, t.BytesIn, "Bytes of the batches that were acknowledged to producers.")
	put(s, topicMetrics+"bytesout_total", l, t.BytesOut, "Bytes of the batches that were sent to consumers.")
	put(s, topicMetrics+"messagesin_total", l, t.MessagesIn, "Records that were acknowledged to producers.")
	put(s, topicMetrics+"totalproducerequests_total", l, t.Produces, "Produce requests, once for each partition.")
	put(s, topicMetrics+"failedproducerequests_total", l, t.FailedProduces, "Batches that a leader rejected, except for errors that Kafka does not count.")
	put(s, topicMetrics+"totalfetchrequests_total", l, t.Fetches, "Fetch requests, once for each partition. Idle partitions of large sessions do not count.")
	put(s, topicMetrics+"failedfetchrequests_total", l, t.FailedFetches, "Fetches of a log that could not be read.")
}

// replica sends the metrics of a replica. Those of the partition are 0 on followers, so that a sum counts it once.
func (s *scrape) replica(l labels, r *kafka.InspectedReplica) {
	l = l.and("partition", number(r.Partition))
	put(s, "kafka_log_log_size", l, r.Bytes, "Bytes of the segments.")
	put(s, "kafka_log_log_logstartoffset", l, r.Start, "First offset of the log.")
	put(s, "kafka_log_log_logendoffset", l, r.End, "Next offset of the log.")
	put(s, "kafka_cluster_partition_replicascount", l, r.Replicas, "Replicas of a partition that this broker leads.")
	put(s, "kafka_cluster_partition_insyncreplicascount", l, r.ISR, "Size of the ISR of a partition that this broker leads.")
	put(s, "kafka_cluster_partition_underreplicated", l, flag(r.ISR < r.Replicas), "1 if a replica is outside of the ISR.")
	put(s, "kafka_cluster_partition_underminisr", l, flag(r.ISR < r.MinISR), "1 if the ISR is below min.insync.replicas.")
	put(s, "kafka_cluster_partition_atminisr", l, flag(r.Leads && r.ISR == r.MinISR), "1 if the ISR is at min.insync.replicas.")
}

func (s *scrape) controller(l labels, m *kafka.Metrics) {
	const prefix, only = "kafka_controller_kafkacontroller_", " 0 except on the active controller."
	put(s, prefix+"activecontrollercount", l, m.ActiveControllerCount, "1 on the active controller.")
	put(s, prefix+"globaltopiccount", l, m.GlobalTopicCount, "Topics."+only)
	put(s, prefix+"globalpartitioncount", l, m.GlobalPartitionCount, "Partitions."+only)
	put(s, prefix+"offlinepartitionscount", l, m.OfflinePartitionsCount, "Partitions without a leader."+only)
	put(s, prefix+"preferredreplicaimbalancecount", l, m.PreferredReplicaImbalanceCount, "Partitions that their first replica does not lead."+only)
	put(s, prefix+"activebrokercount", l, m.ActiveBrokerCount, "Brokers that are not fenced."+only)
	put(s, prefix+"fencedbrokercount", l, m.FencedBrokerCount, "Fenced brokers."+only)
	put(s, prefix+"lastappliedrecordoffset", l, m.LastAppliedRecordOffset, "Offset of the last metadata record that this node has applied.")
	put(s, "kafka_controller_controllerstats_uncleanleaderelections_total", l, m.UncleanLeaderElections, "Unclean elections while this node was the active controller.")
}

func (s *scrape) quorum(l labels, q *quorum.Metrics) {
	const raft, channel = "kafka_server_raftmetrics_", "kafka_server_raftchannelmetrics_"
	perSecond := func(r quorum.Recent) float64 { return float64(r.Sum) * float64(clock.Second) / float64(r.During) }
	latency := math.NaN() // as in Kafka
	if q.CommitTime.Count > 0 {
		latency = float64(q.CommitTime.Sum) / float64(q.CommitTime.Count) / float64(clock.Millisecond)
	}
	put(s, raft+"current_state", l.and("current_state", q.State), 1, "The label has the role of this node in the metadata quorum.")
	put(s, raft+"current_leader", l, q.Leader, "Leader of the metadata quorum; -1 if it is unknown.")
	put(s, raft+"current_vote", l, q.Vote, "Node that got the vote in this epoch; -1 for none.")
	put(s, raft+"current_epoch", l, q.Epoch, "Epoch of the metadata quorum.")
	put(s, raft+"high_watermark", l, q.HW, "High watermark of the metadata log.")
	put(s, raft+"log_end_offset", l, q.End, "Next offset of the metadata log.")
	put(s, raft+"append_records_rate", l, perSecond(q.Appended), "Records per second that this node appended as the leader, in the last 30 to 60 s.")
	put(s, raft+"fetch_records_rate", l, perSecond(q.Fetched), "Records per second that this node fetched from the leader, in the last 30 to 60 s.")
	put(s, raft+"commit_latency_avg", l, latency, "Milliseconds from an append of the leader to its commit, in the last 30 to 60 s.")
	put(s, channel+"request_total", l, q.Requests, "Requests that this node sent to the metadata quorum.")
	put(s, channel+"response_total", l, q.Responses, "Responses to these requests.")
	put(s, channel+"outgoing_byte_total", l, q.BytesOut, "Bytes of the requests to the metadata quorum.")
	put(s, channel+"incoming_byte_total", l, q.BytesIn, "Bytes of the responses from the metadata quorum.")
}

// processIO sends the bytes that the process has read from devices and written to them. Only Linux reports them.
func (s *scrape) processIO() {
	data, _ := os.ReadFile("/proc/self/io")
	for line := range strings.Lines(string(data)) {
		name, text, _ := strings.Cut(strings.TrimSpace(line), ": ")
		if n, err := strconv.ParseInt(text, 10, 64); err == nil && (name == "read_bytes" || name == "write_bytes") {
			put(s, "kafka_server_kafkaserver_linux_disk_"+name, labels{}, n, "Total "+name+" of the process, as in /proc/self/io.")
		}
	}
}
