package strimzi

import (
	"slices"
	"strconv"
	"strings"

	"trial/internal/file/kubeyaml"
	"trial/sim/cluster/plan"
)

// readPool reads a KafkaNodePool.
func (l *loader) readPool(res resource) {
	p := pool{res: res}
	list := res.spec.open([]string{"replicas", "roles", "storage"})
	for _, name := range []string{"replicas", "roles", "storage"} {
		if _, ok := find(list, name); !ok {
			res.spec.key.fail("spec of KafkaNodePool %s has no %s", res.name, name)
		}
	}
	for _, f := range list {
		switch f.name {
		case "replicas":
			p.replicas, _ = f.number(0, plan.MaxBrokers)
		case "roles":
			p.roles = readRoles(f)
		case "storage":
			p.volumes = l.readStorage(f.value)
		}
	}
	p.wants, p.removes = readIDs(&res, "next-node-ids"), readIDs(&res, "remove-node-ids")
	if res.nodeIDs.name != "" {
		for _, v := range res.nodeIDs.list() {
			if id, ok := v.number(0, 1<<31-1); ok {
				p.has = append(p.has, int32(id))
			}
		}
	}
	l.pools = append(l.pools, p)
}

func readRoles(f field) plan.Roles {
	var got []string
	for _, v := range f.list() {
		if s, ok := v.oneOf("controller", "broker"); ok {
			got = append(got, s)
		}
	}
	switch {
	case slices.Contains(got, "controller") && slices.Contains(got, "broker"):
		return plan.BothRoles
	case slices.Contains(got, "controller"):
		return plan.ControllerOnly
	case slices.Contains(got, "broker"):
		return plan.BrokerOnly
	}
	if len(f.node.Content) == 0 {
		f.fail("spec.roles is empty; name controller, broker or both")
	}
	return plan.DefaultRoles
}

// volume is one volume of a node.
type volume struct {
	id       int64
	at       value
	storage  string
	metadata bool
	size     float64 // in bytes; 0 if it is not known
	deleted  bool    // its claim is deleted with its node
}

// readStorage reads the storage of a pool and returns its volumes. The volume with the metadata
// log comes first. If none is marked, that is the one with the lowest id, as in
// Strimzi.
func (l *loader) readStorage(v value) []volume {
	typ, ok := find(v.fields(), "type")
	if !ok {
		v.fail("%s has no type; it must be ephemeral, persistent-claim or jbod", v.path)
		return nil
	}
	kind, ok := typ.oneOf("ephemeral", "persistent-claim", "jbod")
	if !ok {
		return nil
	}
	var volumes []volume
	if kind != "jbod" {
		volumes = l.readVolume(nil, v, kind, false)
	} else {
		list, ok := find(v.open([]string{"type", "volumes"}), "volumes")
		if !ok {
			v.fail("%s is jbod and has no volumes", v.path)
			return nil
		}
		if n := len(list.node.Content); n > plan.MaxVolumes {
			list.fail("%s names %d volumes; at most %d can be simulated", list.path, n, plan.MaxVolumes)
			return nil
		}
		for _, e := range list.list() {
			typ, ok := find(e.fields(), "type")
			if !ok {
				e.fail("%s has no type; it must be ephemeral or persistent-claim", e.path)
				continue
			}
			if kind, ok := typ.oneOf("ephemeral", "persistent-claim"); ok {
				volumes = l.readVolume(volumes, e, kind, true)
			}
		}
		if len(list.node.Content) == 0 {
			list.fail("%s is empty", list.path)
		}
	}
	slices.SortStableFunc(volumes, func(a, b volume) int {
		if a.metadata != b.metadata {
			if a.metadata {
				return -1
			}
			return 1
		}
		return int(a.id - b.id)
	})
	return volumes
}

// readVolume reads one volume and adds it to the list.
func (l *loader) readVolume(list []volume, v value, kind string, numbered bool) []volume {
	used := []string{"type", "id", "kraftMetadata"}
	vol, size := volume{at: v, storage: plan.Ephemeral}, v.at("sizeLimit")
	if kind == "persistent-claim" {
		vol.storage, size = plan.Persistent, v.at("size")
		used = append(used, "size")
	}
	if vol.size = kubeyaml.Quantity(size.scalar()); vol.size == 0 && size.node != nil {
		l.warn("%s%s is %q, which is no size for Kubernetes; write it as in 100Gi", size.of, size.path, size.scalar())
	}
	fields := v.open(append(used, "deleteClaim"))
	if f, ok := find(fields, "deleteClaim"); ok {
		vol.deleted = f.boolean()
	}
	id, hasID := find(fields, "id")
	if hasID {
		vol.id, _ = id.number(0, 1<<31-1)
	} else if numbered {
		v.fail("%s has no id", v.path)
	}
	if kind == "persistent-claim" {
		if _, ok := find(fields, "size"); !ok {
			v.fail("%s is a persistent-claim and has no size", v.path)
		}
	}
	if f, ok := find(fields, "kraftMetadata"); ok {
		_, vol.metadata = f.oneOf("shared")
	}
	for _, o := range list {
		switch {
		case hasID && o.id == vol.id:
			id.fail("%s has the id %d, like the volume in line %d", v.path, vol.id, o.at.node.Line)
		case vol.metadata && o.metadata:
			v.fail("%s has kraftMetadata, like the volume in line %d; one volume has the metadata log", v.path, o.at.node.Line)
		}
	}
	return append(list, vol)
}

// readIDs parses an annotation with node ids: "[0, 1, 10-20]".
func readIDs(res *resource, name string) []int32 {
	f := res.annotated(name)
	if f.node == nil {
		return nil
	}
	s, ok := f.text()
	if !ok || strings.Trim(s, "[] ") == "" {
		return nil
	}
	inner := strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(s), "["), "]")
	var out []int32
	for _, part := range strings.Split(inner, ",") {
		from, to, isRange := strings.Cut(strings.TrimSpace(part), "-")
		if !isRange {
			to = from
		}
		a, err1 := strconv.ParseInt(strings.TrimSpace(from), 10, 31)
		b, err2 := strconv.ParseInt(strings.TrimSpace(to), 10, 31)
		if err1 != nil || err2 != nil {
			f.fail("the annotation strimzi.io/%s is %q; write ids and ranges of ids, as in [0, 1, 10-20]", name, s)
			return nil
		}
		step := int64(1)
		if b < a {
			step = -1
		}
		for id := a; ; id += step {
			if out = append(out, int32(id)); id == b || len(out) >= 10_000 {
				break
			}
		}
	}
	return out
}
