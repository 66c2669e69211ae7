package strimzi

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
)

const (
	group        = "kafka.strimzi.io/"
	clusterLabel = "strimzi.io/cluster"
)

// Strimzi's resource kinds: those that are simulated, and those that have no effect.
var (
	kinds     = []string{"Kafka", "KafkaNodePool", "KafkaTopic", "KafkaUser"}
	mootKinds = []string{"KafkaRebalance", "KafkaConnect", "KafkaConnector", "KafkaMirrorMaker2", "KafkaMirrorMaker", "KafkaBridge", "KafkaConnectS2I"}
	versions  = []string{"v1", "v1beta2", "v1beta1", "v1alpha1"}
)

// resource is one document of a file, or an item of a List.
type resource struct {
	value
	kind, name string
	namespace  string // "" if the file does not name one
	nameAt     value
	cluster    string // value of its cluster label
	nodeIDs    field  // from its status
	spec       field
	hasSpec    bool
	moot       string // reason why it has no effect here, or "" if it has one
}

// loader collects the parts of one cluster until all resources are read.
type loader struct {
	*reader
	kafka     *resource
	pools     []pool
	topics    []topic
	cluster   Cluster
	config    []field // of spec.kafka.config, for errors that concern several configs
	older     older   // node settings in files without node pools
	namesakes bool    // another cluster has the same name in another namespace

	unread []string // the fields that note has recorded
	noted  map[string]bool

	allowEveryone   bool // allow.everyone.if.no.acl.found
	otherAuthorizer bool // the cluster uses a plug-in instead of Kafka's authorizer
	otherQuotas     bool // the cluster uses a plug-in instead of Kafka's quotas
}

// warn adds a note for the user.
func (l *loader) warn(format string, args ...any) {
	l.cluster.Notes = append(l.cluster.Notes, fmt.Sprintf(format, args...))
}

// pool is a node pool before its node ids are assigned.
type pool struct {
	res       resource
	replicas  int64
	roles     plan.Roles
	volumes   []volume
	has       []int32 // node ids of running nodes, from its status
	wants     []int32 // node ids for new nodes, from its annotation
	removes   []int32 // node ids of the nodes that leave first
	zookeeper bool    // its nodes are simulated in place of those of ZooKeeper
}

type topic struct {
	res                  resource
	partitions, replicas int64 // 0: Kafka's default
	replicasAt           value
	t                    plan.Topic
}

// Load reads files that describe one cluster. It reports all errors, not only the
// first.
func Load(files ...File) (*Cluster, error) {
	all, err := LoadAll(files...)
	if err != nil {
		return nil, err
	}
	if len(all) > 1 {
		names := xslices.Map(all, func(c *Cluster) string { return c.Name })
		return nil, fmt.Errorf("the files describe %d clusters, %s; one is expected", len(all), list(names))
	}
	return all[0], nil
}

// LoadAll reads files that describe one or more clusters, and returns them in the order
// of their Kafka resources. It reports all errors, not only the first.
func LoadAll(files ...File) ([]*Cluster, error) {
	r := &reader{}
	var all []resource
	for _, f := range files {
		for _, doc := range r.documents(f) {
			if res, ok := r.head(doc); ok {
				all = append(all, res)
			}
		}
	}
	kafkas := r.kafkas(all)
	if len(kafkas) == 0 && len(r.errs) == 0 {
		names := xslices.Map(files, func(f File) string { return f.Name })
		r.errs = append(r.errs, &Error{File: strings.Join(names, ", "), Reason: "there is no Kafka resource"})
	}
	var out []*Cluster
	common, whole := r.ignored, len(r.errs) == 0
	for _, k := range kafkas {
		r.ignored = slices.Clone(common)
		l := &loader{reader: r, kafka: k, noted: map[string]bool{}}
		l.namesakes = slices.ContainsFunc(kafkas, func(o *resource) bool { return o != k && o.name == k.name })
		errs := len(r.errs)
		for i := range all {
			l.resource(&all[i], kafkas)
		}
		if whole && len(r.errs) == errs {
			l.together()
		}
		l.ignoreUnusedSecrets()
		l.cluster.Ignored = l.ignoredAndNoted()
		out = append(out, &l.cluster)
	}
	if len(r.errs) > 0 {
		return nil, r.err()
	}
	if r.kustomization != "" {
		r.notes = append(r.notes, r.kustomization+" was not applied: the files were read as they are")
	}
	for _, c := range out {
		c.Notes = append(c.Notes, r.notes...)
	}
	return out, nil
}

// kafkas returns the Kafka resources. Each of them is a cluster.
func (r *reader) kafkas(all []resource) []*resource {
	var out []*resource
	for i := range all {
		k := &all[i]
		if k.kind != "Kafka" || k.moot != "" {
			continue
		}
		twin := slices.IndexFunc(out, func(o *resource) bool { return o.name == k.name && o.namespace == k.namespace })
		if twin >= 0 {
			k.fail("Kafka %s is defined twice, first in %s:%d", k.name, out[twin].file, out[twin].node.Line)
			continue
		}
		if len(out) == maxClusters {
			k.fail("too many Kafka resources: the limit is %d", maxClusters)
			return nil
		}
		out = append(out, k)
	}
	return out
}

// resource adds a resource to the cluster, if it belongs to it.
func (l *loader) resource(res *resource, kafkas []*resource) {
	switch {
	case res.moot != "":
		if !slices.ContainsFunc(l.secrets, func(s secret) bool { return s.node == res.node }) {
			l.note(ruleOfKind(res), res.moot)
		}
		return
	case res.kind == "Kafka":
		if res == l.kafka {
			l.readKafka(res)
			l.classify(res, res.value)
		}
		return
	case !l.owns(res):
		if !slices.ContainsFunc(kafkas, func(k *resource) bool { return k.name == res.cluster }) {
			l.ignore(fmt.Sprintf("%s %s (of cluster %s)", res.kind, res.name, res.cluster))
		}
		return
	}
	switch res.kind {
	case "KafkaNodePool":
		l.readPool(*res)
	case "KafkaTopic":
		l.readTopic(*res)
	case "KafkaUser":
		l.readUser(*res)
	}
	l.classify(res, res.value)
}

// owns reports whether a resource belongs to the cluster, by its label. The namespace
// matters only if several clusters have the same name, because a topic may be in
// another namespace than its cluster (watchedNamespace).
func (l *loader) owns(res *resource) bool {
	return res.cluster == l.kafka.name && (!l.namesakes || res.namespace == l.kafka.namespace)
}

// head reads apiVersion, kind and metadata. It returns false after an error.
func (r *reader) head(doc value) (res resource, ok bool) {
	top := doc.fields()
	api, hasAPI := find(top, "apiVersion")
	kind, hasKind := find(top, "kind")
	if !hasAPI || !hasKind {
		doc.fail("a resource needs apiVersion and kind")
		return res, false
	}
	version, ok1 := api.word()
	res.kind, ok = kind.word()
	if !ok1 || !ok {
		return res, false
	}
	if !strings.HasPrefix(version, group) {
		if slices.Contains(kinds, res.kind) {
			api.fail("apiVersion is %q; for a %s it must be %sv1 or %sv1beta2", version, res.kind, group, group)
			return res, false
		}
		if res.kind == "Secret" && version == "v1" {
			r.addSecret(doc, top)
		}
		res.value, res.moot = doc, res.kind+" of "+version
		return res, true
	}
	if !slices.Contains(versions, strings.TrimPrefix(version, group)) {
		api.fail("apiVersion is %q; the version must be %s", version, phrase.List(versions, "or"))
		return res, false
	}
	if !slices.Contains(kinds, res.kind) && !slices.Contains(mootKinds, res.kind) {
		reason := fmt.Sprintf("unknown kind %s; known are %s", res.kind, strings.Join(slices.Concat(kinds, mootKinds), ", "))
		if near := nearest(res.kind, slices.Concat(kinds, mootKinds)); near != "" {
			reason = fmt.Sprintf("unknown kind %s; did you mean %s?", res.kind, near)
		}
		kind.fail("%s", reason)
		return res, false
	}
	if res.kind != "Kafka" {
		doc.of = res.kind + " "
		top = doc.fields()
	}
	res.value = doc
	doc.open([]string{"apiVersion", "kind", "metadata", "spec", "status"})
	if res.spec, res.hasSpec = find(top, "spec"); !res.hasSpec { // a topic or a user with all defaults
		res.spec.value = value{r, doc.file, doc.of, "spec", &yaml.Node{Tag: "!!null"}}
	}
	if f, ok := find(top, "status"); ok && res.kind == "KafkaNodePool" && f.node.Kind == yaml.MappingNode {
		res.nodeIDs, _ = find(f.fields(), "nodeIds")
	}
	return res, r.metadata(&res, top) && r.complete(&res)
}

// complete checks that a resource has a spec and a cluster label.
func (r *reader) complete(res *resource) bool {
	switch {
	case slices.Contains(mootKinds, res.kind):
		res.moot = res.kind + " " + res.name
	case !res.hasSpec && (res.kind == "Kafka" || res.kind == "KafkaNodePool"):
		res.fail("%s %s has no spec", res.kind, res.name)
		return false
	case res.kind != "Kafka" && res.cluster == "":
		res.nameAt.fail("%s %s does not name its cluster: add the label %s", res.kind, res.name, clusterLabel)
		return false
	}
	return true
}

func (r *reader) metadata(res *resource, top []field) bool {
	meta, ok := find(top, "metadata")
	if !ok {
		res.fail("a %s needs metadata with a name", res.kind)
		return false
	}
	list := present(meta.fields())
	name, ok := find(list, "name")
	if !ok {
		meta.key.fail("metadata has no name")
		return false
	}
	if res.name, ok = name.word(); !ok {
		return false
	}
	res.nameAt = name.value
	if f, ok := find(list, "namespace"); ok {
		res.namespace, _ = f.text()
	}
	if labels, ok := find(list, "labels"); ok {
		for _, f := range labels.fields() {
			if f.name == clusterLabel {
				res.cluster, _ = f.word()
			}
		}
	}
	return true
}

// together builds the cluster after all resources were read.
func (l *loader) together() {
	c := &l.cluster
	c.Name, c.Namespace = l.kafka.name, l.kafka.namespace
	c.coordinated, c.pods = true, map[string]*pods{}
	l.placePools()
	l.settleSecurity()
	if len(l.topics) > 0 && l.kafka.spec.at("entityOperator", "topicOperator").node == nil {
		l.assume(&noTopicOperator, "")
	}
	for i := range l.topics {
		l.addTopic(&l.topics[i])
	}
	if len(l.errs) == 0 {
		l.checkReplication()
	}
}

// placePools assigns node ids to the pools (NodeIdAssignor). Running nodes keep their
// ids. New nodes get the ids of an annotation, or else the lowest free ones. Pools are
// processed in the order of their names.
func (l *loader) placePools() {
	c := &l.cluster
	if !l.migrate() {
		return
	}
	slices.SortStableFunc(l.pools, func(a, b pool) int { return strings.Compare(a.res.name, b.res.name) })
	taken := map[int32]bool{}
	for i := range l.pools {
		p := &l.pools[i]
		if i > 0 && l.pools[i-1].res.name == p.res.name {
			p.res.nameAt.fail("a second KafkaNodePool %s", p.res.name)
		}
		p.has = p.has[:min(int64(len(p.has)), p.replicas)]
		for _, id := range p.has {
			if taken[id] {
				p.res.nameAt.fail("the status of KafkaNodePool %s names node %d, which another pool has", p.res.name, id)
			}
			taken[id] = true
		}
	}
	for i := range l.pools {
		p := &l.pools[i]
		out := Pool{Name: p.res.name, Roles: p.roles, IDs: p.has}
		for _, v := range p.volumes {
			out.Storage = append(out.Storage, v.storage)
		}
		for int64(len(out.IDs)) < p.replicas {
			out.IDs = append(out.IDs, nextID(taken, p.wants))
		}
		c.pods[out.Name] = l.readPods(p)
		c.Pools = append(c.Pools, out)
	}
	switch total := c.nodes(); {
	case len(c.Pools) == 0:
		l.kafka.nameAt.fail("no KafkaNodePool has the label %s: %s; since Strimzi 0.46 node pools describe the nodes", clusterLabel, c.Name)
	case c.controllers() == 0:
		l.kafka.nameAt.fail("no KafkaNodePool of %s has the role controller", c.Name)
	case c.brokers() == 0:
		l.kafka.nameAt.fail("no KafkaNodePool of %s has the role broker", c.Name)
	case total > plan.MaxBrokers:
		l.kafka.nameAt.fail("the pools of %s have %d nodes; at most %d can be simulated", c.Name, total, plan.MaxBrokers)
	case len(c.zoneNames(1)) > MaxZones:
		l.kafka.nameAt.fail("the pools of %s name %d zones; at most %d can be simulated", c.Name, len(c.zones), MaxZones)
	}
}

// nextID takes the id of a new node: the first free one of an annotation, or else the lowest.
func nextID(taken map[int32]bool, wants []int32) (id int32) {
	if i := slices.IndexFunc(wants, func(id int32) bool { return !taken[id] }); i >= 0 {
		id = wants[i]
	}
	for taken[id] {
		id++
	}
	taken[id] = true
	return id
}

func (c *Cluster) nodes() (n int) {
	for i := range c.Pools {
		n += len(c.Pools[i].IDs)
	}
	return n
}

// addTopic adds a topic, with defaults for its missing fields.
func (l *loader) addTopic(t *topic) {
	c := &l.cluster
	if slices.ContainsFunc(c.Topics, func(o plan.Topic) bool { return o.Name == t.t.Name }) {
		t.res.nameAt.fail("a second KafkaTopic for the topic %s", t.t.Name)
		return
	}
	if t.partitions == 0 {
		t.partitions, c.defaultPartitions = c.whole("num.partitions", 1), append(c.defaultPartitions, t.t.Name)
	}
	if t.replicas == 0 {
		t.replicas, t.replicasAt = c.whole("default.replication.factor", 1), t.res.nameAt
		c.defaultReplicas = append(c.defaultReplicas, t.t.Name)
	}
	if brokers := int64(c.brokers()); t.replicas > brokers {
		t.replicasAt.fail("the topic %s needs %d replicas, but the cluster has %d brokers", t.t.Name, t.replicas, brokers)
		return
	}
	t.t.Partitions, t.t.Replicas = int32(t.partitions), int32(t.replicas)
	c.Topics, c.HasTopics = append(c.Topics, t.t), true
}

// whole returns an integer broker config. Its value was checked when it was read.
func (c *Cluster) whole(key string, def int64) int64 {
	n, err := strconv.ParseInt(c.setting(key, ""), 10, 64)
	if err != nil {
		return def
	}
	return n
}

// checkReplication rejects replication factors above the number of brokers, like the
// operator (KafkaCluster.validateKafkaSpec).
func (l *loader) checkReplication() {
	brokers := int64(l.cluster.brokers())
	for _, f := range l.config {
		switch f.name {
		case "default.replication.factor", "offsets.topic.replication.factor", "transaction.state.log.replication.factor", "transaction.state.log.min.isr":
			if n := l.cluster.whole(f.name, 0); n > brokers {
				f.fail("%s is %d; Strimzi rejects a value above the number of brokers, %d", f.name, n, brokers)
			}
		}
	}
}
