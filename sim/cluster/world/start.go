package world

import (
	"fmt"
	"slices"

	"trial/engine"
	"trial/engine/kafka"
	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
	"trial/internal/kafka/record"
	"trial/sim/cluster/plan"
)

// prepareDisks writes the disks of a cluster that was in use and was shut down cleanly, if the plan has other
// first numbers than a new cluster. The file bootstrap.checkpoint, which Kafka's format command writes, has
// the first records of the metadata log.
func (w *Cluster) prepareDisks(epochMs int64) {
	if w.Plan.Start == (plan.Start{}) {
		return
	}
	w.writeLogs(epochMs)
	file := w.bootstrapRecords(epochMs)
	for id := int32(1); id <= w.Plan.Brokers; id++ {
		for i := range w.Volumes(engine.NodeID(id)) {
			v := w.Volume(engine.NodeID(id), engine.VolumeID(i))
			v.WriteFile("bootstrap.checkpoint", file)
			if slices.Contains(w.startHosts(), id) {
				v.WriteFile(".kafka_cleanshutdown", fmt.Appendf(nil, `{"version":0,"brokerEpoch":%d}`, id))
			}
		}
	}
}

func (w *Cluster) bootstrapRecords(epochMs int64) []byte {
	var b record.Builder
	b.Reset(nil)
	add := func(r image.Record) { b.Add(epochMs, nil, image.Append(nil, r)) }
	supported := kafka.Config{Release: w.Plan.Release()}.SupportedFeatures()
	for _, name := range []string{"metadata.version", "group.version", "share.version", "streams.version"} {
		if f := xslices.Find(supported, func(f *image.FeatureRange) bool { return f.Name == name }); f != nil {
			add(&image.FeatureLevel{Name: name, Level: f.Max})
		}
	}
	if w.Plan.ELR {
		add(&image.FeatureLevel{Name: plan.ELRFeature, Level: 1})
	}
	if w.Plan.Txn > 0 {
		add(&image.FeatureLevel{Name: plan.TxnFeature, Level: int16(w.Plan.Txn)})
	}
	add(&image.ProducerIDs{BrokerID: 1, BrokerEpoch: 1, NextProducerID: max(w.Plan.Start.ProducerID, 1000)})
	for _, id := range w.startHosts() {
		add(&image.RegisterBroker{
			BrokerID: id, IncarnationID: w.startID("incarnation" + plan.NodeName(id)), BrokerEpoch: int64(id), LogDirs: []image.UUID{w.startID("directory" + plan.NodeName(id))},
			Endpoints: []image.Endpoint{{Name: "PLAINTEXT", Host: plan.NodeName(id), Port: 9092}},
			Features:  []image.FeatureRange{{Name: "metadata.version", Min: 23, Max: 30}, {Name: plan.ELRFeature, Max: 1}, {Name: "group.version", Max: 1}, {Name: plan.TxnFeature, Max: 2}},
		})
	}
	for _, t := range w.startTopics() {
		id := w.startID("topic " + t.Name)
		add(&image.TopicRecord{Name: t.Name, TopicID: id})
		for _, c := range t.Configs {
			add(&image.ConfigRecord{ResourceType: image.ResourceTopic, ResourceName: t.Name, Name: c.Key, Value: &c.Value})
		}
		for i := range t.Partitions {
			replicas := w.startReplicas(i, t.Replicas)
			add(&image.PartitionRecord{
				PartitionID: i, TopicID: id, Replicas: replicas, ISR: replicas, Leader: replicas[0],
				LeaderEpoch: w.Plan.Start.LeaderEpoch, PartitionEpoch: w.Plan.Start.LeaderEpoch, Directories: make([]image.UUID, len(replicas)),
			})
		}
	}
	return b.Batch()
}

// startTopics are the topics that exist when the cluster starts.
func (w *Cluster) startTopics() []plan.Topic {
	list := xslices.Filter(w.Plan.Topics, func(t plan.Topic) bool { return t.From == 0 })
	if w.Plan.Transacts() {
		list = append(list, w.Plan.InternalTopics()...)
	}
	return list
}

func (w *Cluster) startID(of string) image.UUID {
	return engine.NewStream(w.Plan.Seed, "world/start/"+of).UUID()
}

// startHosts are the brokers that host partitions from the start.
func (w *Cluster) startHosts() []int32 {
	return w.Plan.NodesWhere(func(id int32) bool { return w.Plan.IsBroker(id) && w.Plan.Node(id).From == 0 })
}

// startReplicas chooses consecutive brokers for a partition.
func (w *Cluster) startReplicas(partition, n int32) (list []int32) {
	hosts := w.startHosts()
	for i := range n {
		list = append(list, hosts[int(partition+i)%len(hosts)])
	}
	return list
}
