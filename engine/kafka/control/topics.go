package control

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
)

// apiError is the error for one part of a request.
type apiError struct {
	code int16
	why  string
}

func apiErrorf(e *kerr.Error, format string, args ...any) *apiError {
	return &apiError{e.Code, fmt.Sprintf(format, args...)}
}

// message is the text for a response. As in Kafka, it is omitted if it would only repeat the
// error code (ApiError.fromThrowable).
func (r *apiError) message() *string {
	if r.why == "" {
		return nil
	}
	return &r.why
}

// onCreateTopics creates topics. Each topic succeeds or fails independently; the records of all
// are in one batch (ReplicationControlManager.createTopics).
func (c *controller) onCreateTopics(to quorum.Responder, req *kmsg.CreateTopicsRequest) {
	resp := req.ResponseKind().(*kmsg.CreateTopicsResponse)
	if len(req.Topics) > maxRecords {
		c.respond(to, req, Refusal(req, kerr.PolicyViolation.Code))
		return
	}
	named := countTopics(req.Topics, func(t *kmsg.CreateTopicsRequestTopic) string { return t.Topic })
	d := c.decideFor(to)
	for i := range req.Topics {
		t := &req.Topics[i]
		times := named[t.Topic]
		if named[t.Topic] = 0; times == 0 {
			continue // this name already has a response
		}
		out := kmsg.NewCreateTopicsResponseTopic()
		out.Topic, out.NumPartitions, out.ReplicationFactor = t.Topic, -1, -1
		out.Configs = []kmsg.CreateTopicsResponseTopicConfig{}
		bad := apiErrorf(kerr.InvalidRequest, "Duplicate topic name.")
		if times == 1 {
			bad = c.createTopic(d, t, &out)
		}
		if bad != nil {
			out.ErrorCode, out.ErrorMessage = bad.code, bad.message()
		}
		resp.Topics = append(resp.Topics, out)
	}
	c.commitAndRespond(d, to, req, resp, req.ValidateOnly)
}

// countTopics counts how often a request contains each topic name.
func countTopics[T any](list []T, name func(*T) string) map[string]int {
	named := map[string]int{}
	for i := range list {
		named[name(&list[i])]++
	}
	return named
}

// metadataTopic is the log of the metadata quorum. No topic may have this name, because it
// would use the same directory (ControllerApis.createTopics).
const metadataTopic = "__cluster_metadata"

func (c *controller) createTopic(d *decision, t *kmsg.CreateTopicsRequestTopic, out *kmsg.CreateTopicsResponseTopic) *apiError {
	if t.Topic == metadataTopic {
		return apiErrorf(kerr.InvalidRequest, "Creation of internal topic %s is prohibited.", metadataTopic)
	}
	if bad := checkTopicName(t.Topic, d.image()); bad != nil {
		return bad
	}
	if d.image().Topic(t.Topic) != nil {
		return apiErrorf(kerr.TopicAlreadyExists, "Topic '%s' already exists.", t.Topic)
	}
	set, bad := c.checkTopicConfigs(d.image(), t.Configs)
	if bad != nil {
		return bad
	}
	var assignment [][]int32
	if len(t.ReplicaAssignment) > 0 {
		assignment, bad = c.manualAssignment(d, t)
	} else {
		assignment, bad = c.automaticAssignment(d, t)
	}
	if bad != nil {
		return bad
	}
	if bad := d.checkQuota(len(assignment)); bad != nil {
		return bad
	}
	if len(d.records)+len(set)+len(assignment) >= maxRecords {
		return tooManyRecords()
	}
	id := c.newTopicID(d)
	if c.cfg.ChooseID != nil {
		id = c.cfg.ChooseID(t.Topic, id)
	}
	d.add(&image.TopicRecord{Name: t.Topic, TopicID: id})
	for _, s := range set {
		d.add(&image.ConfigRecord{ResourceType: image.ResourceTopic, ResourceName: t.Topic, Name: s.Name, Value: &s.Value})
	}
	for p, replicas := range assignment {
		c.addPartition(d, id, int32(p), replicas)
	}
	out.TopicID, out.NumPartitions, out.ReplicationFactor = id, int32(len(assignment)), int16(len(assignment[0]))
	look := c.lookup(d.image())
	look.Raw = true
	for i := range configs.Topics() {
		def := &configs.Topics()[i]
		v := look.Topic(t.Topic, def)
		if def.Unlisted(c.cfg.UnlistedConfigs) && v.Source != kmsg.ConfigSourceDynamicTopicConfig {
			continue
		}
		o := kmsg.NewCreateTopicsResponseTopicConfig()
		o.Name, o.Value, o.Source = def.Name, &v.Value, int8(v.Source)
		out.Configs = append(out.Configs, o)
	}
	return nil
}

func tooManyRecords() *apiError {
	return apiErrorf(kerr.PolicyViolation, "Unable to perform excessively large batch operation.")
}

func (c *controller) newTopicID(d *decision) image.UUID {
	for {
		if id := c.topicIDStream.UUID(); d.image().TopicByID(id) == nil {
			return id
		}
	}
}

// addPartition adds the record of a new partition. Its ISR are the active replicas.
func (c *controller) addPartition(d *decision, topic image.UUID, id int32, replicas []int32) {
	rec := &image.PartitionRecord{PartitionID: id, TopicID: topic, Replicas: replicas, ISR: activeReplicas(d.image(), replicas)}
	rec.Leader = rec.ISR[0]
	for _, r := range replicas {
		rec.Directories = append(rec.Directories, defaultDir(d.image(), r))
	}
	d.add(rec)
}

func activeReplicas(im *image.Image, replicas []int32) []int32 {
	return xslices.Filter(replicas, func(r int32) bool { return im.Broker(r).Active() })
}

// checkTopicName checks Kafka's rules for topic names (Topic.validate, collisions of '.' with
// '_').
func checkTopicName(name string, im *image.Image) *apiError {
	if why := wire.InvalidTopicName(name); why != "" {
		return apiErrorf(kerr.InvalidTopicException, "%s", why)
	}
	if strings.ContainsAny(name, "._") {
		key := strings.ReplaceAll(name, ".", "_")
		for _, t := range im.Topics() {
			if t.Name != name && strings.ReplaceAll(t.Name, ".", "_") == key {
				return apiErrorf(kerr.InvalidTopicException, "Topic '%s' collides with existing topic: %s", name, t.Name)
			}
		}
	}
	return nil
}

func (c *controller) checkTopicConfigs(im *image.Image, in []kmsg.CreateTopicsRequestTopicConfig) ([]image.ConfigEntry, *apiError) {
	set := map[string]string{} // of two values for one config, the last one counts
	var null []string
	for _, e := range in {
		if e.Value == nil {
			null = append(null, e.Name)
			continue
		}
		set[e.Name] = *e.Value
	}
	if len(null) > 0 {
		return nil, apiErrorf(kerr.InvalidConfig, "Null value not supported for topic configs: %s", strings.Join(null, ","))
	}
	if err := configs.CheckTopic(set, c.lookup(im)); err != nil {
		return nil, apiErrorf(kerr.InvalidConfig, "%v", err)
	}
	var out []image.ConfigEntry
	for _, name := range slices.Sorted(maps.Keys(set)) {
		out = append(out, image.ConfigEntry{Name: name, Value: set[name]})
	}
	return out, nil
}

// automaticAssignment places the partitions of a topic that is created without an assignment.
func (c *controller) automaticAssignment(d *decision, t *kmsg.CreateTopicsRequestTopic) ([][]int32, *apiError) {
	switch {
	case t.ReplicationFactor < -1 || t.ReplicationFactor == 0:
		return nil, apiErrorf(kerr.InvalidReplicationFactor, "Replication factor must be larger than 0, or -1 to use the default value.")
	case t.NumPartitions < -1 || t.NumPartitions == 0:
		return nil, apiErrorf(kerr.InvalidPartitions, "Number of partitions was set to an invalid non-positive value.")
	}
	n, factor := int(t.NumPartitions), int(t.ReplicationFactor)
	if n == -1 {
		n = c.intSetting("num.partitions", 1)
	}
	if factor == -1 {
		factor = c.intSetting("default.replication.factor", 1)
	}
	if n > maxRecords {
		return nil, tooManyRecords()
	}
	return c.placePartitions(d, n, factor, fmt.Sprintf(cannotPlace, factor))
}

// cannotPlace is the beginning of the error message if replicas cannot be placed.
const cannotPlace = "Unable to replicate the partition %d time(s): "

// placePartitions returns the replicas of n partitions. The error for an impossible factor begins with prefix.
func (c *controller) placePartitions(d *decision, n, factor int, prefix string) ([][]int32, *apiError) {
	pl := newPlacer(c.placementStream, d.image().Brokers())
	if why := pl.check(factor); why != "" {
		return nil, apiErrorf(kerr.InvalidReplicationFactor, "%s%s", prefix, why)
	}
	var out [][]int32
	for range n {
		replicas := pl.place(factor)
		if len(activeReplicas(d.image(), replicas)) == 0 {
			return nil, apiErrorf(kerr.InvalidReplicationFactor, cannotPlace+"All brokers are currently fenced or in controlled shutdown.", factor)
		}
		out = append(out, replicas)
	}
	return out, nil
}

// intSetting returns a number from the node's static configs.
func (c *controller) intSetting(name string, def int) int {
	n, err := strconv.Atoi(strings.TrimSpace(c.cfg.Settings[name]))
	if err != nil || n < 1 {
		return def
	}
	return n
}

func (c *controller) manualAssignment(d *decision, t *kmsg.CreateTopicsRequestTopic) ([][]int32, *apiError) {
	switch {
	case t.ReplicationFactor != -1:
		return nil, apiErrorf(kerr.InvalidRequest, "A manual partition assignment was specified, but replication factor was not set to -1.")
	case t.NumPartitions != -1:
		return nil, apiErrorf(kerr.InvalidRequest, "A manual partition assignment was specified, but numPartitions was not set to -1.")
	}
	out := make([][]int32, len(t.ReplicaAssignment))
	for i, a := range t.ReplicaAssignment {
		same := func(b kmsg.CreateTopicsRequestTopicReplicaAssignment) bool { return a.Partition == b.Partition }
		if slices.ContainsFunc(t.ReplicaAssignment[:i], same) {
			return nil, apiErrorf(kerr.InvalidReplicaAssignment, "Found multiple manual partition assignments for partition %d", a.Partition)
		}
		if bad := checkAssignment(d.image(), a.Partition, a.Replicas, len(t.ReplicaAssignment[0].Replicas)); bad != nil {
			return nil, bad
		}
		if a.Partition >= 0 && int(a.Partition) < len(out) {
			out[a.Partition] = slices.Clone(a.Replicas)
		}
	}
	if slices.ContainsFunc(out, func(replicas []int32) bool { return replicas == nil }) {
		return nil, apiErrorf(kerr.InvalidReplicaAssignment, "partitions should be a consecutive 0-based integer sequence")
	}
	return out, nil
}

// checkReplicas checks the rules for replicas that an administrator has chosen
// (validateManualPartitionAssignment).
func checkReplicas(im *image.Image, replicas []int32) *apiError {
	const e = "The manual partition assignment includes "
	if len(replicas) == 0 {
		return apiErrorf(kerr.InvalidReplicaAssignment, e+"an empty replica list.")
	}
	sorted := slices.Sorted(slices.Values(replicas))
	for i, r := range sorted {
		if im.Broker(r) == nil {
			return apiErrorf(kerr.InvalidReplicaAssignment, e+"broker %d, but no such broker is registered.", r)
		}
		if i > 0 && sorted[i-1] == r {
			return apiErrorf(kerr.InvalidReplicaAssignment, e+"the broker %d more than once.", r)
		}
	}
	return nil
}

// checkAssignment checks the rules for the replicas of a new partition.
func checkAssignment(im *image.Image, id int32, replicas []int32, factor int) *apiError {
	if bad := checkReplicas(im, replicas); bad != nil {
		return bad
	}
	if len(replicas) != factor {
		return apiErrorf(kerr.InvalidReplicaAssignment, "The manual partition assignment includes a partition with %d replica(s), but this is not consistent with "+
			"previous partitions, which have %d replica(s).", len(replicas), factor)
	}
	if len(activeReplicas(im, replicas)) == 0 {
		return apiErrorf(kerr.InvalidReplicaAssignment, "All brokers specified in the manual partition assignment for "+
			"partition %d are fenced or in controlled shutdown.", id)
	}
	return nil
}

// onCreatePartitions adds partitions to topics.
func (c *controller) onCreatePartitions(to quorum.Responder, req *kmsg.CreatePartitionsRequest) {
	resp := req.ResponseKind().(*kmsg.CreatePartitionsResponse)
	named := countTopics(req.Topics, func(t *kmsg.CreatePartitionsRequestTopic) string { return t.Topic })
	d := c.decideFor(to)
	for i := range req.Topics {
		asked := &req.Topics[i]
		times := named[asked.Topic]
		if named[asked.Topic] = 0; times == 0 {
			continue // this name already has a response
		}
		out := kmsg.NewCreatePartitionsResponseTopic()
		out.Topic = asked.Topic
		bad := apiErrorf(kerr.InvalidRequest, "Duplicate topic name.")
		if times == 1 {
			bad = c.createPartitions(d, asked)
		}
		if bad != nil {
			out.ErrorCode, out.ErrorMessage = bad.code, bad.message()
		}
		resp.Topics = append(resp.Topics, out)
	}
	c.commitAndRespond(d, to, req, resp, req.ValidateOnly)
}

func (c *controller) createPartitions(d *decision, asked *kmsg.CreatePartitionsRequestTopic) *apiError {
	t := d.image().Topic(asked.Topic)
	if t == nil {
		return apiErrorf(kerr.UnknownTopicOrPartition, "")
	}
	have, want := len(t.Partitions), int(asked.Count)
	switch {
	case want == have:
		return apiErrorf(kerr.InvalidPartitions, "Topic already has %d partition(s).", have)
	case want < have:
		return apiErrorf(kerr.InvalidPartitions, "The topic %s currently has %d partition(s); %d would not be an increase.", t.Name, have, want)
	case len(d.records)+want-have > maxRecords:
		return tooManyRecords()
	case asked.Assignment != nil && len(asked.Assignment) != want-have:
		return apiErrorf(kerr.InvalidReplicaAssignment, "Attempted to add %d additional partition(s), but only %d assignment(s) were specified.",
			want-have, len(asked.Assignment))
	}
	if bad := d.checkQuota(want - have); bad != nil {
		return bad
	}
	factor := len(t.Partitions[0].Replicas)
	var assignment [][]int32
	if asked.Assignment != nil {
		for i, a := range asked.Assignment {
			if bad := checkAssignment(d.image(), int32(have+i), a.Replicas, factor); bad != nil {
				return bad
			}
			assignment = append(assignment, slices.Clone(a.Replicas))
		}
	} else {
		var bad *apiError
		if assignment, bad = c.placePartitions(d, want-have, factor, ""); bad != nil {
			return bad
		}
	}
	for i, replicas := range assignment {
		c.addPartition(d, t.ID, int32(have+i), replicas)
	}
	return nil
}
