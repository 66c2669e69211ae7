package responses

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
)

// agrees requires an image for which differs returns no difference (R3).
func (x *exchange) agrees(differs func(*image.Image) *checks.Sentence) {
	images := x.window()
	if images == nil {
		return
	}
	x.r3.Evaluated++
	difference := differs(images[len(images)-1])
	if difference != nil && !slices.ContainsFunc(images, func(im *image.Image) bool { return differs(im) == nil }) {
		x.fail(x.r3, "%s", difference)
	}
}

func (x *exchange) committed(what *checks.Sentence, in func(*image.Image) bool) {
	x.agrees(func(im *image.Image) *checks.Sentence {
		if in(im) {
			return nil
		}
		return checks.Say("success, but the metadata does not have %v", what)
	})
}

func (x *exchange) compareSet(what string, got []string, want func(*image.Image) []string) {
	x.agrees(func(im *image.Image) *checks.Sentence { return setDifference(what, got, want(im)) })
}

func setDifference(what string, got, want []string) *checks.Sentence {
	slices.Sort(got)
	slices.Sort(want)
	if slices.Equal(got, want) {
		return nil
	}
	return checks.Say("%s %q, but they are %q", checks.Words(what), got, want)
}

// checkDescription compares a response with the metadata and the replicas.
func (x *exchange) checkDescription() {
	switch resp := x.resp.(type) {
	case *kmsg.DescribeTopicPartitionsResponse:
		x.checkPartitions(resp)
	case *kmsg.DescribeConfigsResponse:
		for i := range resp.Resources {
			x.checkConfigs(&resp.Resources[i])
		}
	case *kmsg.DescribeProducersResponse:
		x.checkProducers(resp)
	case *kmsg.DescribeClusterResponse:
		unlessRefused(resp.ErrorCode, x.checkCluster, resp)
	case *kmsg.ListPartitionReassignmentsResponse:
		unlessRefused(resp.ErrorCode, x.checkReassignments, resp)
	case *kmsg.ListConfigResourcesResponse:
		unlessRefused(resp.ErrorCode, x.checkResources, resp)
	case *kmsg.DescribeLogDirsResponse:
		unlessRefused(resp.ErrorCode, x.checkLogDirs, resp)
	case *kmsg.DescribeACLsResponse:
		unlessRefused(resp.ErrorCode, x.checkACLs, resp)
	case *kmsg.DescribeClientQuotasResponse:
		unlessRefused(resp.ErrorCode, x.checkQuotas, resp)
	case *kmsg.DescribeUserSCRAMCredentialsResponse:
		unlessRefused(resp.ErrorCode, x.checkCredentials, resp)
	}
}

func unlessRefused[T any](code int16, check func(T), resp T) {
	if code == 0 {
		check(resp)
	}
}

func (x *exchange) checkMetadata(resp *kmsg.MetadataResponse) {
	x.judge(resp.ErrorCode, subject{})
	for i := range resp.Topics {
		t := &resp.Topics[i]
		s := subject{topic: text(t.Topic), topicID: t.TopicID}
		if t.ErrorCode != 0 {
			x.judge(t.ErrorCode, s)
			continue
		}
		for j := range t.Partitions {
			if code := t.Partitions[j].ErrorCode; code != 0 {
				x.judge(code, s)
			}
		}
		x.agrees(func(im *image.Image) *checks.Sentence { return x.topicDifference(im, t) })
	}
	if !x.cfg.Logins && len(resp.Brokers) > 0 { // with logins the brokers depend on the listener, and the topics on the user
		x.agrees(func(im *image.Image) *checks.Sentence { return x.listDifference(im, resp) })
	}
}

func (x *exchange) listDifference(im *image.Image, resp *kmsg.MetadataResponse) *checks.Sentence {
	if n := xslices.Count(im.Brokers(), func(b *image.Broker) bool { return !b.Fenced }); n != len(resp.Brokers) {
		return checks.Say("%d brokers, but %d are not fenced", len(resp.Brokers), n)
	}
	const header, withoutTopics = 10, 8 // a longer request is not decoded
	clientID := max(0, int(int16(binary.BigEndian.Uint16(x.frame[min(8, len(x.frame)-2):]))))
	if n := len(im.Topics()); n != len(resp.Topics) && len(x.frame) <= header+clientID+withoutTopics && !x.cfg.Authorizer {
		if req, ok := x.request().(*kmsg.MetadataRequest); ok && req.Topics == nil {
			return checks.Say("%d of all %d topics", len(resp.Topics), n)
		}
	}
	return nil
}

func (x *exchange) topicDifference(im *image.Image, d *kmsg.MetadataResponseTopic) *checks.Sentence {
	t := im.Topic(text(d.Topic))
	if t == nil || x.version >= 10 && t.ID != d.TopicID || len(t.Partitions) != len(d.Partitions) {
		return checks.Say("a topic %q with %d partitions and the id %x, which is not in its metadata", text(d.Topic), len(d.Partitions), d.TopicID)
	}
	if x.version > 0 && !d.IsInternal && (t.Name == checks.GroupTopic || t.Name == checks.TxnTopic) {
		return checks.Say("%s as a topic that is not internal", t.Name)
	}
	for i := range d.Partitions {
		got := &d.Partitions[i]
		p := t.Partition(got.Partition)
		if p == nil || got.ErrorCode == 0 && (got.Leader != p.Leader || x.version >= 7 && got.LeaderEpoch != p.LeaderEpoch ||
			!slices.Equal(got.Replicas, p.Replicas) || !slices.Equal(got.ISR, p.ISR)) {
			return checks.Say(partitionFormat+" for %s-%d, but its metadata has %s", got.Leader, got.LeaderEpoch, got.Replicas, got.ISR, t.Name, got.Partition, partitionText(p))
		}
	}
	return nil
}

const partitionFormat = "leader %d in epoch %d, replicas %v and ISR %v"

func partitionText(p *image.Partition) *checks.Sentence {
	if p == nil {
		return checks.Say("no such partition")
	}
	return checks.Say(partitionFormat, p.Leader, p.LeaderEpoch, p.Replicas, p.ISR)
}

func (x *exchange) checkPartitions(resp *kmsg.DescribeTopicPartitionsResponse) {
	for _, t := range resp.Topics {
		for _, d := range t.Partitions {
			got := checks.Say(partitionFormat+", ELR %v", d.LeaderID, d.LeaderEpoch, d.Replicas, d.ISR, d.EligibleLeaderReplicas)
			x.agrees(func(im *image.Image) *checks.Sentence {
				p := im.TopicByID(t.TopicID).Partition(d.Partition)
				want := partitionText(p)
				if p != nil {
					want = checks.Say("%v, ELR %v", want, p.ELR)
				}
				if got.String() == want.String() || d.ErrorCode != 0 || d.LeaderID == -1 && x.cfg.Prepared { // a prepared broker lacks some listeners
					return nil
				}
				return checks.Say("%s for %s-%d, but its metadata has %s", got, text(t.Topic), d.Partition, want)
			})
		}
	}
}

func (x *exchange) checkCluster(resp *kmsg.DescribeClusterResponse) {
	const format = "n%d rack=%s fenced=%t"
	req := x.decoded.(*kmsg.DescribeClusterRequest)
	x.require(x.r3, resp.ClusterID == x.cfg.ClusterID, "the cluster id %q, not %q", resp.ClusterID, x.cfg.ClusterID)
	if req.EndpointType != 1 || x.cfg.Prepared && x.cfg.Logins {
		return
	}
	got := xslices.Map(resp.Brokers, func(b kmsg.DescribeClusterResponseBroker) string {
		return fmt.Sprintf(format, b.NodeID, text(b.Rack), b.IsFenced)
	})
	x.compareSet("the brokers", got, func(im *image.Image) (want []string) {
		for _, b := range im.Brokers() {
			if !b.Fenced || req.IncludeFencedBrokers {
				want = append(want, fmt.Sprintf(format, b.ID, text(b.Rack), b.Fenced))
			}
		}
		return want
	})
}

func (x *exchange) checkReassignments(resp *kmsg.ListPartitionReassignmentsResponse) {
	const format = "%s-%d %v adding %v removing %v"
	asked := x.decoded.(*kmsg.ListPartitionReassignmentsRequest).Topics
	var got []string
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			got = xslices.AppendNew(got, fmt.Sprintf(format, t.Topic, p.Partition, p.Replicas, p.AddingReplicas, p.RemovingReplicas))
		}
	}
	x.compareSet("the reassignments", got, func(im *image.Image) (want []string) {
		for _, t := range im.Topics() {
			for i, p := range t.Partitions {
				if p.Reassigning() && (asked == nil || slices.ContainsFunc(asked, func(a kmsg.ListPartitionReassignmentsRequestTopic) bool {
					return a.Topic == t.Name && slices.Contains(a.Partitions, int32(i))
				})) {
					want = append(want, fmt.Sprintf(format, t.Name, i, p.Replicas, p.Adding, p.Removing))
				}
			}
		}
		return want
	})
}

func (x *exchange) checkResources(resp *kmsg.ListConfigResourcesResponse) {
	if types := x.decoded.(*kmsg.ListConfigResourcesRequest).ResourceTypes; x.version == 0 || len(types) > 0 && !slices.Contains(types, image.ResourceTopic) {
		return
	}
	var got []string
	for _, r := range resp.ConfigResources {
		if r.Type == image.ResourceTopic {
			got = append(got, r.Name)
		}
	}
	x.compareSet("the topics", got, func(im *image.Image) []string {
		return xslices.Map(im.Topics(), func(t *image.Topic) string { return t.Name })
	})
}

func (x *exchange) checkLogDirs(resp *kmsg.DescribeLogDirsResponse) {
	listed, whole := map[replicaKey]bool{}, len(resp.Dirs) > 0 // old versions have no error code for a denial
	for _, d := range resp.Dirs {
		x.nodes[x.node].dirs, whole = xslices.AppendNew(x.nodes[x.node].dirs, d.Dir), whole && d.ErrorCode == 0
		for _, t := range d.Topics {
			for _, p := range t.Partitions {
				if !p.IsFuture {
					listed[replicaKey{t.Topic, x.node, p.Partition}] = true
				}
			}
		}
	}
	asked := x.decoded.(*kmsg.DescribeLogDirsRequest).Topics
	for _, r := range x.replicas() {
		if whole && r.Phase == "online" && (asked == nil || slices.ContainsFunc(asked, func(a kmsg.DescribeLogDirsRequestTopic) bool {
			return a.Topic == r.Topic && slices.Contains(a.Partitions, r.Partition)
		})) {
			x.require(x.r3, listed[replicaKey{r.Topic, x.node, r.Partition}], "directories without its replica of %s-%d", r.Topic, r.Partition)
		}
	}
}

func (x *exchange) checkProducers(resp *kmsg.DescribeProducersResponse) {
	const format = "%d epoch=%d sequence=%d transaction=%d coordinator=%d"
	for _, t := range resp.Topics {
		for _, d := range t.Partitions {
			r := x.replica(t.Topic, [16]byte{}, d.Partition)
			if r == nil || d.ErrorCode != 0 {
				continue
			}
			var got, want []string
			for _, p := range d.ActiveProducers {
				got = append(got, fmt.Sprintf(format, p.ProducerID, p.ProducerEpoch, p.LastSequence, p.CurrentTxnStartOffset, p.CoordinatorEpoch))
			}
			for _, p := range x.cfg.State.Producers(x.node, r.TP) {
				last := int32(-1)
				if n := len(p.Batches); n > 0 {
					last = p.Batches[n-1].LastSeq
				}
				want = append(want, fmt.Sprintf(format, p.ID, p.Epoch, last, p.TxnFirst, p.CoordinatorEpoch))
			}
			difference := setDifference("the producers", got, want)
			x.require(x.r3, difference == nil, "%s in %s-%d", difference, t.Topic, d.Partition)
		}
	}
}
