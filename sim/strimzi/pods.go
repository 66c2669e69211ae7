package strimzi

import (
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// pods is what the files say about the pods of a pool, beyond Pool.
type pods struct {
	labels map[string]string
	// zoneRules must all accept the zone of a pod. A zone that the files do not name has the name "".
	zoneRules []func(zone string) bool
	// spread selects the pods that Kubernetes must spread evenly over the zones, and apart those that must not share a
	// machine with a pod of this pool.
	spread, apart  []selector
	grace          *clock.Duration // nil for the default
	volumes        []volume        // in the order of Pool.Storage
	wants, removes []int32         // the node ids of its annotations
	own            []string        // the fields of the pool that replace those of spec.kafka
}

// podsOf returns the pods of a pool. A pool that is not from files has the defaults.
func (c *Cluster) podsOf(p *Pool) *pods {
	if x := c.pods[p.Name]; x != nil {
		return x
	}
	return &pods{}
}

const machineLabel = "kubernetes.io/hostname"

// zoneLabel reports whether a label of Kubernetes' nodes names their zone.
func zoneLabel(key string) bool { return key == "zone" || strings.HasSuffix(key, "/zone") }

// readRack reads spec.kafka.rack.
func (l *loader) readRack(f field) {
	c, name := &l.cluster, "topologyKey"
	if f.at("type").scalar() == "environment-variable" {
		name = "envVarName"
	}
	key, ok := find(f.open([]string{"type", name}), name)
	switch c.rackKey = key.scalar(); {
	case !ok:
		f.key.fail("spec.kafka.rack has no %s", name)
	case c.rackKey == machineLabel || strings.HasSuffix(c.rackKey, "/region"): // such racks do not spread replicas over zones
	default:
		if c.Rack = true; !zoneLabel(c.rackKey) {
			l.assume(&rackIsZone, key.path)
		}
	}
}

// isZone reports whether a label names the zones of this cluster.
func (c *Cluster) isZone(key string) bool { return zoneLabel(key) || c.Rack && key == c.rackKey }

// readPods reads the template of a pool. Each part of it replaces the same part in spec.kafka (KafkaPool.processTemplate).
func (l *loader) readPods(p *pool) *pods {
	x := &pods{volumes: p.volumes, wants: p.wants, removes: p.removes}
	for _, f := range p.res.spec.entries() {
		if f.name != "template" {
			x.own = append(x.own, f.name)
		}
	}
	for _, f := range p.res.spec.at("template").entries() {
		x.own = append(x.own, "template."+f.name)
	}
	pod := p.res.spec.at("template", "pod")
	if pod.node == nil && !p.zookeeper {
		pod = l.kafka.spec.at("kafka", "template", "pod")
	}
	x.labels = l.podLabels(p, pod)
	if v := pod.at("terminationGracePeriodSeconds"); v.node != nil {
		n, _ := v.number(0, 1<<31-1)
		grace := clock.Duration(n) * clock.Second
		x.grace = &grace
	}
	l.requireZones(x, pod.at("affinity", "nodeAffinity", requiredRule, "nodeSelectorTerms").elements(), readSelector)
	l.requireZones(x, []value{pod.at("nodeSelector")}, readLabels)
	for _, vol := range p.volumes {
		l.requireZones(x, []value{vol.at.at("selector")}, readLabels)
	}
	if !x.allows("") && !slices.ContainsFunc(l.cluster.zones, x.allows) {
		p.res.nameAt.fail("no zone meets all rules for the pods of KafkaNodePool %s", p.res.name)
	}
	for _, v := range pod.at("topologySpreadConstraints").elements() {
		if l.cluster.isZone(v.at("topologyKey").scalar()) && v.at("maxSkew").scalar() == "1" && v.at("whenUnsatisfiable").scalar() != "ScheduleAnyway" {
			x.spread = x.appendSelector(x.spread, v)
		}
	}
	for _, v := range pod.at("affinity", "podAntiAffinity", requiredRule).elements() {
		key := v.at("topologyKey").scalar()
		if l.cluster.isZone(key) {
			x.spread = x.appendSelector(x.spread, v)
		}
		if l.cluster.isZone(key) || key == machineLabel {
			x.apart = x.appendSelector(x.apart, v)
		}
	}
	return x
}

// podLabels returns the labels that the pods of a pool get from Strimzi and from the files.
func (l *loader) podLabels(p *pool, pod value) map[string]string {
	name, component := l.kafka.name, "kafka"
	if p.zookeeper {
		component = "zookeeper"
	}
	labels := map[string]string{}
	for _, f := range slices.Concat(p.res.at("metadata", "labels").entries(), pod.at("metadata", "labels").entries()) {
		labels[f.name] = f.scalar()
	}
	for pair := range slices.Chunk([]string{
		clusterLabel, name, "strimzi.io/kind", "Kafka", "strimzi.io/name", name + "-" + component, "strimzi.io/component-type", component,
		"strimzi.io/pool-name", p.res.name, "strimzi.io/controller", "strimzipodset", "strimzi.io/controller-name", name + "-" + p.res.name,
		"strimzi.io/broker-role", strconv.FormatBool(p.roles != plan.ControllerOnly),
		"strimzi.io/controller-role", strconv.FormatBool(p.roles != plan.BrokerOnly),
		"app.kubernetes.io/name", component, "app.kubernetes.io/instance", name, "app.kubernetes.io/part-of", "strimzi-" + name,
		"app.kubernetes.io/managed-by", "strimzi-cluster-operator",
	}, 2) {
		labels[pair[0]] = pair[1]
	}
	return labels
}

// requireZones adds the rule that a zone meets one of the terms. Requirements for other labels are left out.
func (l *loader) requireZones(x *pods, terms []value, read func(value) selector) {
	c := &l.cluster
	var either []selector
	for _, v := range terms {
		s := slices.DeleteFunc(read(v), func(r requirement) bool { return !c.isZone(r.key) })
		for _, r := range s {
			c.zones = append(c.zones, r.values...)
		}
		either = append(either, s)
	}
	c.zones = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(c.zones))), func(z string) bool { return z == "" })
	if len(either) > 0 {
		x.zoneRules = append(x.zoneRules, func(zone string) bool {
			return slices.ContainsFunc(either, func(s selector) bool { return s.matches(func(string) (string, bool) { return zone, true }) })
		})
	}
}

// allows reports whether the pods may run in a zone.
func (x *pods) allows(zone string) bool {
	return !slices.ContainsFunc(x.zoneRules, func(accepts func(string) bool) bool { return !accepts(zone) })
}

// appendSelector adds the selector of a constraint or an affinity term. Without a labelSelector these select no pod.
func (x *pods) appendSelector(list []selector, v value) []selector {
	if v.at("labelSelector").node == nil {
		return list
	}
	s := readSelector(v.at("labelSelector"))
	for _, key := range v.at("matchLabelKeys").elements() {
		if own, ok := x.labels[key.scalar()]; ok {
			s = append(s, requirement{key.scalar(), "In", []string{own}})
		}
	}
	return append(list, s)
}

// selectedBy reports whether a selector matches the pods.
func (x *pods) selectedBy(s selector) bool {
	return s.matches(func(key string) (string, bool) {
		v, ok := x.labels[key]
		return v, ok
	})
}

// selector is a selector of Kubernetes: labels must meet all its requirements.
type selector []requirement

type requirement struct {
	key, operator string
	values        []string
}

// readLabels reads a mapping of labels to the values that they must have.
func readLabels(v value) selector {
	return xslices.Map(v.entries(), func(f field) requirement { return requirement{f.name, "In", []string{f.scalar()}} })
}

// readSelector reads matchLabels and matchExpressions.
func readSelector(v value) selector {
	s := readLabels(v.at("matchLabels"))
	for _, e := range v.at("matchExpressions").elements() {
		r := requirement{key: e.at("key").scalar(), operator: e.at("operator").scalar()}
		if op := e.at("operator"); op.node != nil {
			op.oneOf("In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt")
		}
		for _, x := range e.at("values").elements() {
			r.values = append(r.values, x.scalar())
		}
		s = append(s, r)
	}
	return s
}

func (s selector) matches(label func(key string) (string, bool)) bool {
	return !slices.ContainsFunc(s, func(r requirement) bool {
		v, has := label(r.key)
		switch among := has && slices.Contains(r.values, v); r.operator {
		case "In":
			return !among
		case "NotIn":
			return among
		case "DoesNotExist":
			return has
		}
		return !has
	})
}
