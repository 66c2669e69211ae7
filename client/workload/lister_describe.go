package workload

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
)

// describedTxnIDs is the highest number of a transactional id that a lister describes.
const describedTxnIDs = 12

// describe sends a request that only reads to any broker. The state that it reads may be changing or loading. No rule
// checks the content of the response, but the broker must not fail, and its state must stay the same.
func (w *lister) describe(topic string, partition int32) {
	brokers := w.a.Cluster().Brokers()
	if len(brokers) == 0 {
		w.again()
		return
	}
	node := brokers[w.rng.Pick(len(brokers))]
	requests := append(describeCluster(node, topic, partition), w.describeCoordinators()...)
	w.inProgress++
	w.a.Cluster().Do(node, requests[w.rng.Pick(len(requests))], func(*client.Reply) {
		w.inProgress--
		w.again()
	})
}

// describeCluster returns requests about a broker and a partition.
func describeCluster(node int32, topic string, partition int32) []kmsg.Request {
	configs := kmsg.NewPtrDescribeConfigsRequest()
	configs.IncludeSynonyms = true
	configs.Resources = []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic},
		{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: strconv.Itoa(int(node)), ConfigNames: []string{"log.retention.ms", "min.insync.replicas"}},
		{ResourceType: kmsg.ConfigResourceTypeBroker},
	}
	partitions := kmsg.NewPtrDescribeTopicPartitionsRequest() // of all topics
	partitions.ResponsePartitionLimit = partition + 2
	partitions.Cursor = &kmsg.DescribeTopicPartitionsRequestCursor{Topic: topic, Partition: partition}
	producers := kmsg.NewPtrDescribeProducersRequest()
	producers.Topics = []kmsg.DescribeProducersRequestTopic{{Topic: topic, Partitions: []int32{partition}}}
	return []kmsg.Request{
		configs, partitions, producers, kmsg.NewPtrDescribeClusterRequest(), kmsg.NewPtrDescribeLogDirsRequest(), kmsg.NewPtrMetadataRequest(),
		kmsg.NewPtrListPartitionReassignmentsRequest(), kmsg.NewPtrListConfigResourcesRequest(),
	}
}

// describeCoordinators returns requests about all groups and transactional ids.
func (w *lister) describeCoordinators() []kmsg.Request {
	if len(w.run.groups) == 0 {
		return nil
	}
	classic, consumer, txns := kmsg.NewPtrDescribeGroupsRequest(), kmsg.NewPtrConsumerGroupDescribeRequest(), kmsg.NewPtrDescribeTransactionsRequest()
	for _, g := range w.run.groups {
		classic.Groups = append(classic.Groups, g.id)
	}
	consumer.Groups = classic.Groups
	for i := range describedTxnIDs {
		txns.TransactionalIDs = append(txns.TransactionalIDs, w.run.name("x"+strconv.Itoa(i+1)))
	}
	return []kmsg.Request{classic, consumer, txns, kmsg.NewPtrListGroupsRequest(), kmsg.NewPtrListTransactionsRequest()}
}
