package kafka

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/internal/kafka/xkerr"
)

// handleMetadata answers Metadata 0-13 (KafkaApis.handleTopicMetadataRequest).
func handleMetadata(r *request) {
	b, req := r.b, r.body.(*kmsg.MetadataRequest)
	im := b.image
	resp := kmsg.NewPtrMetadataResponse()
	resp.Version = req.Version
	if !metadataTopicsValid(req) {
		refuseMetadata(req, resp, kerr.InvalidRequest.Code)
		r.reply(resp)
		return
	}
	if hasTopicWithoutName(req) {
		refuseMetadata(req, resp, kerr.UnknownServerError.Code)
		r.reply(resp)
		return
	}
	resp.ClusterID = kmsg.StringPtr(b.cfg.ClusterID)
	resp.ControllerID = b.anyBroker(im)
	resp.Topics = make([]kmsg.MetadataResponseTopic, 0, min(len(req.Topics), len(im.Topics())))
	resp.Brokers = make([]kmsg.MetadataResponseBroker, 0, len(im.Brokers()))
	for _, br := range im.Brokers() {
		if host, port, ok := r.endpoint(br); ok && !br.Fenced {
			resp.Brokers = append(resp.Brokers, kmsg.MetadataResponseBroker{NodeID: br.ID, Host: host, Port: port, Rack: br.Rack})
		}
	}
	// Version 0 has no null: there empty means all. From 1 on null means all.
	if req.Topics == nil || req.Version == 0 && len(req.Topics) == 0 {
		for _, t := range im.Topics() {
			resp.Topics = append(resp.Topics, r.topicMetadata(im, t, req.Version))
		}
		authorize(req, resp)
		r.reply(resp)
		return
	}
	unknown := r.requestedTopics(req, resp)
	if len(unknown) > 0 && b.awaitsTopicChanges() {
		b.whenCreated(unknown, func() {
			resp.Topics, req.AllowAutoTopicCreation = resp.Topics[:0], false
			r.requestedTopics(req, resp)
			authorize(req, resp)
			r.Respond(resp)
		})
		return
	}
	authorize(req, resp)
	r.reply(resp)
}

// authorize fills in the authorized operations, if the client requests them. All operations
// are allowed.
func authorize(req *kmsg.MetadataRequest, resp *kmsg.MetadataResponse) {
	if req.IncludeClusterAuthorizedOperations && req.Version >= 8 && req.Version <= 10 {
		resp.AuthorizedOperations = allClusterOperations
	}
	if !req.IncludeTopicAuthorizedOperations || req.Version < 8 {
		return
	}
	for i := range resp.Topics {
		if resp.Topics[i].Topic != nil { // else the id is unknown
			resp.Topics[i].AuthorizedOperations = allTopicOperations
		}
	}
}

// metadataTopicsValid checks that each topic has a name and no id, if the version is below
// 12.
func metadataTopicsValid(req *kmsg.MetadataRequest) bool {
	for i := range req.Topics {
		t := &req.Topics[i]
		if req.Version < 12 && (t.Topic == nil || t.TopicID != [16]byte{}) {
			return false
		}
	}
	return true
}

// hasTopicWithoutName reports whether the request has a topic without a name and no topic with an id.
// Kafka looks up the missing name and fails.
func hasTopicWithoutName(req *kmsg.MetadataRequest) (none bool) {
	for i := range req.Topics {
		if req.Topics[i].TopicID != [16]byte{} {
			return false // those without an id are ignored
		}
		none = none || req.Topics[i].Topic == nil
	}
	return none
}

// refuseMetadata gives every topic the same error. The response contains no brokers
// (MetadataRequest.getErrorResponse).
func refuseMetadata(req *kmsg.MetadataRequest, resp *kmsg.MetadataResponse, code int16) {
	resp.ErrorCode = code
	for i := range req.Topics {
		name := ""
		if req.Topics[i].Topic != nil {
			name = *req.Topics[i].Topic
		}
		t := missingTopic(&name, req.Topics[i].TopicID, code)
		t.IsInternal = false
		resp.Topics = append(resp.Topics, t)
	}
}

// requestedTopics looks up the requested topics. If one has an id, topics without an id are
// ignored. It returns the names of missing topics whose creation has started.
func (r *request) requestedTopics(req *kmsg.MetadataRequest, resp *kmsg.MetadataResponse) (create []string) {
	b := r.b
	autoCreate := b.settings.bool("auto.create.topics.enable") && (req.Version < 4 || req.AllowAutoTopicCreation)
	seen, unknown := make(map[string]bool, len(req.Topics)), map[[16]byte]bool{}
	byID := slices.ContainsFunc(req.Topics, func(t kmsg.MetadataRequestTopic) bool { return t.TopicID != [16]byte{} })
	for i := range req.Topics {
		asked := &req.Topics[i]
		var t *image.Topic
		switch {
		case asked.TopicID != [16]byte{}:
			if t = b.image.TopicByID(asked.TopicID); t == nil {
				if !unknown[asked.TopicID] {
					unknown[asked.TopicID] = true
					resp.Topics = append(resp.Topics, missingTopic(nil, asked.TopicID, kerr.UnknownTopicID.Code))
				}
				continue
			}
		case byID:
			continue
		default:
			t = b.image.Topic(*asked.Topic)
		}
		name := ""
		if t != nil {
			name = t.Name
		} else {
			name = *asked.Topic
		}
		if seen[name] {
			continue
		}
		seen[name] = true
		switch {
		case t != nil:
			resp.Topics = append(resp.Topics, r.topicMetadata(b.image, t, req.Version))
		case !validTopicName(name):
			resp.Topics = append(resp.Topics, missingTopic(asked.Topic, [16]byte{}, kerr.InvalidTopicException.Code))
		default:
			// Also while it is being created: the client retries.
			resp.Topics = append(resp.Topics, missingTopic(asked.Topic, [16]byte{}, kerr.UnknownTopicOrPartition.Code))
			if autoCreate {
				create = append(create, name)
			}
		}
	}
	if len(create) > 0 {
		b.autoCreate(create, r)
	}
	return create
}

func missingTopic(name *string, id [16]byte, code int16) kmsg.MetadataResponseTopic {
	t := kmsg.NewMetadataResponseTopic()
	t.ErrorCode, t.Topic, t.TopicID = code, name, id
	t.IsInternal = name != nil && internalTopic(*name)
	t.Partitions = []kmsg.MetadataResponseTopicPartition{}
	return t
}

// topicMetadata describes a topic (KRaftMetadataCache.getPartitionMetadata).
func (r *request) topicMetadata(im *image.Image, t *image.Topic, version int16) kmsg.MetadataResponseTopic {
	out := kmsg.NewMetadataResponseTopic()
	out.Topic, out.TopicID, out.IsInternal = kmsg.StringPtr(t.Name), t.ID, internalTopic(t.Name)
	out.Partitions = make([]kmsg.MetadataResponseTopicPartition, len(t.Partitions))
	for i, p := range t.Partitions {
		out.Partitions[i] = r.partitionMetadata(im, int32(i), p, version)
	}
	if r.b.awaitsTopicChanges() {
		r.b.hideUnready(t, &out)
	}
	return out
}

func (r *request) partitionMetadata(im *image.Image, id int32, p *image.Partition, version int16) kmsg.MetadataResponseTopicPartition {
	out := kmsg.NewMetadataResponseTopicPartition()
	out.Partition, out.Leader, out.LeaderEpoch = id, -1, p.LeaderEpoch
	out.Replicas, out.ISR = slices.Clip(p.Replicas), slices.Clip(p.ISR) // responses are only read
	out.OfflineReplicas = offlineReplicas(im, p)
	if version == 0 {
		out.Replicas, out.ISR = aliveBrokers(im, p.Replicas), aliveBrokers(im, p.ISR)
	}
	leader := im.Broker(p.Leader)
	switch _, _, reachable := r.endpoint(leader); {
	case leader == nil:
		out.ErrorCode = kerr.LeaderNotAvailable.Code
	case !reachable:
		out.ErrorCode = kerr.LeaderNotAvailable.Code
		if version >= 6 {
			out.ErrorCode = kerr.ListenerNotFound.Code
		}
	default:
		out.Leader = p.Leader
		if len(out.Replicas) < len(p.Replicas) || len(out.ISR) < len(p.ISR) {
			out.ErrorCode = kerr.ReplicaNotAvailable.Code
		}
	}
	return out
}

// offlineReplicas returns the replicas whose broker is missing or fenced, or whose volume
// has failed.
func offlineReplicas(im *image.Image, p *image.Partition) []int32 {
	offline := []int32{}
	for _, id := range p.Replicas {
		if br := im.Broker(id); br == nil || br.Fenced || !br.DirOnline(p) {
			offline = append(offline, id)
		}
	}
	return offline
}

func aliveBrokers(im *image.Image, ids []int32) []int32 {
	alive := []int32{}
	for _, id := range ids {
		if br := im.Broker(id); br != nil && !br.Fenced {
			alive = append(alive, id)
		}
	}
	return alive
}

// anyBroker returns a random live broker, or -1 if there is none. Clients treat it as the
// controller, because every broker forwards requests
// (KRaftMetadataCache.getRandomAliveBrokerId).
func (b *Broker) anyBroker(im *image.Image) int32 {
	alive := b.scratch32[:0]
	for _, br := range im.Brokers() {
		if !br.Fenced {
			alive = append(alive, br.ID)
		}
	}
	b.scratch32 = alive
	if len(alive) == 0 {
		return -1
	}
	return alive[b.random.Pick(len(alive))]
}

// autoCreate asks the controller to create topics that a client named. The client gets
// UNKNOWN_TOPIC_OR_PARTITION and retries (AutoTopicCreationManager). At most maxCreating
// topics are in progress, each in one request. Further topics are skipped; their clients
// retry anyway. The partitions count for the quota of the client that sent r, which is nil for
// internal topics.
func (b *Broker) autoCreate(names []string, r *request) {
	b.createTopics(xslices.Map(names, b.topicToCreate), r, func(string, string) {})
}

// createTopics is autoCreate for topics with sizes and configs of their own. failed is called for each one that the
// controller rejects.
func (b *Broker) createTopics(topics []kmsg.CreateTopicsRequestTopic, r *request, failed func(topic, why string)) {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version = 7
	req.TimeoutMillis = int32(b.settings.long("request.timeout.ms"))
	for _, t := range topics {
		if _, creating := b.creating[t.Topic]; creating || len(b.creating) >= maxCreating {
			continue
		}
		b.creating[t.Topic] = nil
		req.Topics = append(req.Topics, t)
	}
	if len(req.Topics) == 0 {
		return
	}
	sent, enveloped := kmsg.Request(req), r != nil && b.quotas.on
	if enveloped {
		sent = r.envelop(req)
	}
	b.forwards.Send(sent, b.settings.ms("request.timeout.ms"), func(resp kmsg.Response, err error) {
		if err == nil && enveloped {
			resp = openEnvelope(req, resp)
		}
		b.whenApplied(topicChanges(b.image, req, resp), func() {
			for i := range req.Topics {
				name := req.Topics[i].Topic
				waiting := b.creating[name]
				delete(b.creating, name)
				for _, then := range waiting {
					then()
				}
			}
		})
		created, ok := resp.(*kmsg.CreateTopicsResponse)
		if err != nil || !ok {
			b.h.Logf(engine.Info, "auto-creation of topics failed: %v", err)
			return
		}
		for i := range created.Topics {
			if t := &created.Topics[i]; t.ErrorCode != 0 {
				b.h.Logf(engine.Info, "auto-creation of topic %s failed: %v", t.Topic, xkerr.ErrorForCode(t.ErrorCode))
				failed(t.Topic, *cmp.Or(t.ErrorMessage, new(wire.ErrorText(t.ErrorCode))))
			}
		}
	})
}

const maxCreating = 1000

func clone32(s []int32) []int32 { return append(make([]int32, 0, len(s)), s...) }
