package configs

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// parseAll parses the configs of a resource. For an unknown config it returns an error that
// starts with unknown.
func parseAll(set map[string]string, find func(string) *Def, unknown string) (map[string]string, error) {
	names := slices.Sorted(maps.Keys(set))
	for _, name := range names {
		if find(name) == nil {
			return nil, Refusal(unknown + name)
		}
	}
	parsed := map[string]string{}
	for _, name := range names {
		v, err := find(name).Parse(set[name])
		if err != nil {
			return nil, err
		}
		parsed[name] = v
	}
	return parsed, nil
}

// CheckTopic returns Kafka's error for the configs of a topic, including rules between several
// configs (LogConfig.validate). look provides the inherited values.
func CheckTopic(set map[string]string, look Lookup) error {
	own, err := parseAll(set, Topic, "Unknown topic config name: ")
	if err != nil {
		return err
	}
	number := func(name string) int64 {
		if v, ok := own[name]; ok {
			return Whole(v)
		}
		return Whole(look.Inherited(Topic(name)).Value)
	}
	if least, most := number("min.compaction.lag.ms"), number("max.compaction.lag.ms"); least > most {
		return Refusal(lagConflict(least, most))
	}
	if own["remote.storage.enable"] == "true" {
		return Refusef("Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage.")
	}
	return nil
}

// bound names the broker configs that limit a group config. One of them may be empty.
type bound struct{ name, least, most string }

// groupBounds are the bounds of GroupConfig.validateValues, in the same order.
var groupBounds = slices.Concat(
	ranges("consumer", "heartbeat.interval.ms", "session.timeout.ms", "assignment.interval.ms"),
	ranges("share", "heartbeat.interval.ms", "session.timeout.ms", "record.lock.duration.ms", "delivery.count.limit", "partition.max.record.locks", "assignment.interval.ms"),
	ranges("streams", "heartbeat.interval.ms", "session.timeout.ms"),
	[]bound{{"streams.num.standby.replicas", "", "group.streams.max.standby.replicas"}},
	ranges("streams", "assignment.interval.ms"),
	[]bound{
		{"streams.task.offset.interval.ms", "group.streams.min.task.offset.interval.ms", ""},
		{"streams.num.warmup.replicas", "", "group.streams.max.warmup.replicas"},
	},
)

func ranges(kind string, names ...string) (list []bound) {
	for _, name := range names {
		list = append(list, bound{kind + "." + name, "group." + kind + ".min." + name, "group." + kind + ".max." + name})
	}
	return list
}

func (b bound) limits(l Lookup) (least, most int64) {
	least, most = -1<<63, 1<<63-1
	if b.least != "" {
		least = Whole(l.Broker(Broker(b.least)).Value)
	}
	if b.most != "" {
		most = Whole(l.Broker(Broker(b.most)).Value)
	}
	return least, most
}

func (b bound) check(n int64, l Lookup) error {
	switch least, most := b.limits(l); {
	case least <= n && n <= most:
		return nil
	case b.least == "":
		return Refusef("%s must be %s %d", b.name, atMost, most)
	case b.most == "":
		return Refusef("%s must be %s %d", b.name, atLeast, least)
	default:
		return Refusef("%s must be in the range %d to %d inclusive.", b.name, least, most)
	}
}

// repeatedTags returns Kafka's message if a config of tags has one twice, else "".
func repeatedTags(set map[string]string, name string) string {
	seen := map[string]bool{}
	for tag := range strings.SplitSeq(set[name], ",") {
		if seen[trim(tag)] {
			return name + " must not contain duplicate tag keys."
		}
		seen[trim(tag)] = true
	}
	return ""
}

// CheckGroup returns Kafka's error for the configs of a group, including rules between several
// configs (GroupConfig.validate). look provides the bounds from the broker configs and the
// inherited values.
func CheckGroup(set map[string]string, look Lookup) error {
	if why := repeatedTags(set, "streams.rack.aware.assignment.tags"); why != "" {
		return Refusal(why)
	}
	own, err := parseAll(set, Group, "Unknown group config name: ")
	if err != nil {
		return err
	}
	number := func(name string) int64 {
		if v, ok := own[name]; ok {
			return Whole(v)
		}
		return Whole(look.Inherited(Group(name)).Value)
	}
	for _, b := range groupBounds {
		if v, ok := own[b.name]; ok {
			if err := b.check(Whole(v), look); err != nil {
				return err
			}
		}
	}
	if name, ok := own["streams.assignor.name"]; ok && name != "sticky" {
		return Refusef("streams.assignor.name '%s' is not a registered task assignor. Registered assignors are: [sticky].", name)
	}
	for _, kind := range []string{"consumer", "share", "streams"} {
		if session, beat := kind+".session.timeout.ms", kind+".heartbeat.interval.ms"; number(session) <= number(beat) {
			return Refusef("%s must be greater than %s", session, beat)
		}
	}
	if strings.HasPrefix(own["errors.deadletterqueue.topic.name"], "__") {
		return Refusal("errors.deadletterqueue.topic.name: DLQ topic name must not start with '__'")
	}
	return nil
}

// GroupNumber is the value of a group config that the coordinator uses. If the bounds of
// brokers have changed since it was set, it is moved to the nearest bound
// (GroupConfig.evaluate).
func (l Lookup) GroupNumber(group, name string) int64 {
	v := l.Group(group, Group(name))
	n := Whole(v.Value)
	for _, b := range groupBounds {
		if b.name == name {
			least, most := b.limits(l)
			return min(max(n, least), most)
		}
	}
	return n
}

// clientParams are the client properties that a client metrics subscription can match
// (ClientMetricsConfigs).
var clientParams = []string{"client_instance_id", "client_id", "client_software_name", "client_software_version", "client_source_address", "client_source_port"}

// BadRequest is an error for which Kafka responds with INVALID_REQUEST instead of
// INVALID_CONFIG.
type BadRequest string

func (e BadRequest) Error() string { return string(e) }

// CheckMetrics returns Kafka's error for the configs of a client metrics subscription
// (ClientMetricsConfigs.validate).
func CheckMetrics(set map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(set)) {
		if Metrics(name) == nil {
			return BadRequest("Unknown client metrics configuration: " + name)
		}
	}
	own, err := parseAll(set, Metrics, "Unknown client metrics configuration: ")
	if err != nil {
		return err
	}
	if v, ok := own["interval.ms"]; ok && (Whole(v) < 100 || Whole(v) > 3_600_000) {
		return BadRequest("Invalid value " + v + " for interval.ms, interval must be between 100 and 3600000 (1 hour)")
	}
	for _, pattern := range List(own["match"]) {
		name, match, ok := strings.Cut(pattern, "=")
		_, bad := regexp.Compile(strings.TrimSpace(match))
		if !ok || match == "" || strings.Contains(match, "=") || bad != nil || !slices.Contains(clientParams, strings.TrimSpace(name)) {
			return Refusal("Illegal client matching pattern: " + pattern)
		}
	}
	return nil
}
