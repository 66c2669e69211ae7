package configs

import (
	"fmt"
	"slices"
	"strings"
)

// relation is a rule between two numbers: a must be less than b, or at most b, or at least b.
type relation struct{ a, op, b string }

const (
	atLeast  = "greater than or equal to"
	atMost   = "less than or equal to"
	lessThan = "less than"
)

// relations are the rules of GroupCoordinatorConfig and ShareGroupConfig, in the same order.
var relations = slices.Concat(ofGroups("consumer"), ofGroups("share"), ofGroups("streams"), []relation{
	{"group.streams.num.standby.replicas", atMost, "group.streams.max.standby.replicas"},
	{"group.streams.task.offset.interval.ms", atLeast, "group.streams.min.task.offset.interval.ms"},
	{"group.streams.num.warmup.replicas", atMost, "group.streams.max.warmup.replicas"},
	{"group.share.max.delivery.count.limit", atLeast, "group.share.delivery.count.limit"},
	{"group.share.delivery.count.limit", atLeast, "group.share.min.delivery.count.limit"},
	{"group.share.max.partition.max.record.locks", atLeast, "group.share.partition.max.record.locks"},
	{"group.share.partition.max.record.locks", atLeast, "group.share.min.partition.max.record.locks"},
	{"group.share.record.lock.duration.ms", atLeast, "group.share.min.record.lock.duration.ms"},
	{"group.share.max.record.lock.duration.ms", atLeast, "group.share.record.lock.duration.ms"},
	{"group.share.max.share.sessions", atLeast, "group.share.max.size"},
})

func ofGroups(kind string) (list []relation) {
	for _, what := range []string{"heartbeat.interval.ms", "session.timeout.ms", "assignment.interval.ms"} {
		own, least, most := "group."+kind+"."+what, "group."+kind+".min."+what, "group."+kind+".max."+what
		list = append(list, relation{most, atLeast, least}, relation{own, atLeast, least}, relation{own, atMost, most})
		if what == "session.timeout.ms" {
			list = append(list, relation{"group." + kind + ".heartbeat.interval.ms", lessThan, own})
		}
	}
	return list
}

// settings are the static configs of a broker. Each value is valid by itself.
type settings map[string]string

func (s settings) text(name string) string {
	d := Broker(name)
	if v, ok := s[name]; ok {
		v, _ = d.Parse(v)
		return v
	}
	return d.Default
}

func (s settings) has(name string) bool {
	_, set := s[name]
	return set
}

func (s settings) number(name string) int64 { return Whole(s.text(name)) }

// CheckTogether returns the error with which Kafka refuses to start if the broker configs
// contradict each other; nil if it starts.
func CheckTogether(static map[string]string) error {
	s := settings(static)
	for _, check := range []func(settings) string{settings.groups, settings.logs, settings.replicas, settings.connections, settings.topicDefaults} {
		if why := check(s); why != "" {
			return Refusal(why)
		}
	}
	return nil
}

const stickyTaskAssignor = "org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor"

func (s settings) groups() string {
	for _, builtIn := range [][]string{{"consumer", "uniform", "range"}, {"share", "simple"}, {"streams", "sticky"}} {
		name := "group." + builtIn[0] + ".assignors"
		for _, class := range strings.Split(s.text(name), ",") {
			if !slices.Contains(builtIn[1:], class) && !strings.HasPrefix(class, "org.apache.kafka.coordinator.group.assignor.") && class != stickyTaskAssignor {
				return fmt.Sprintf("Invalid value %s for configuration %s: Class cannot be found", class, name)
			}
		}
	}
	if why := repeatedTags(s, "group.streams.rack.aware.assignment.tags"); why != "" {
		return why
	}
	for _, name := range []string{"offsets.topic.compression.codec", "share.coordinator.state.topic.compression.codec"} {
		if codec := s.number(name); codec < 0 || codec > 4 {
			return fmt.Sprintf("Unknown compression type id: %d", codec)
		}
	}
	for _, r := range relations {
		if !s.has(r.a) && !s.has(r.b) {
			continue // the defaults agree
		}
		a, b := s.number(r.a), s.number(r.b)
		if r.op == atLeast && a < b || r.op == atMost && a > b || r.op == lessThan && a >= b {
			return fmt.Sprintf("%s must be %s %s", r.a, r.op, r.b)
		}
	}
	if !slices.Contains(List(s.text("group.coordinator.rebalance.protocols")), "classic") {
		return "Disabling the 'classic' protocol is not supported."
	}
	return ""
}

// logs, replicas and connections implement KafkaConfig.validateValues.
func (s settings) logs() string {
	const failed = "requirement failed: "
	switch {
	case s.millis("log.roll") < 1:
		return failed + "log.roll.ms must be greater than or equal to 1"
	case s.millis("log.roll.jitter") < 0:
		return failed + "log.roll.jitter.ms must be greater than or equal to 0"
	case s.millis("log.retention") == 0:
		return failed + "log.retention.ms must be unlimited (-1) or, greater than or equal to 1"
	case s.number("log.cleaner.threads") == 0:
		return "/ by zero"
	case s.number("log.cleaner.dedupe.buffer.size")/s.number("log.cleaner.threads") <= 1<<20:
		return failed + "log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread."
	}
	return ""
}

// millis is a duration in ms that can be configured in milliseconds, minutes or hours.
func (s settings) millis(name string) int64 {
	for _, unit := range []struct {
		suffix string
		ms     int64
	}{{".ms", 1}, {".minutes", 60_000}, {".hours", 3_600_000}} {
		if d := Broker(name + unit.suffix); d != nil && s.text(d.Name) != "" {
			return s.number(d.Name) * unit.ms
		}
	}
	return 0
}

func (s settings) replicas() string {
	const failed = "requirement failed: "
	wait := s.number("replica.fetch.wait.max.ms")
	if wait > s.number("replica.socket.timeout.ms") {
		return failed + "replica.socket.timeout.ms should always be at least replica.fetch.wait.max.ms to prevent unnecessary socket timeouts"
	}
	if wait > s.number("replica.lag.time.max.ms") {
		return failed + "replica.fetch.wait.max.ms should always be less than or equal to replica.lag.time.max.ms to prevent frequent changes in ISR"
	}
	return ""
}

func (s settings) connections() string {
	const failed = "requirement failed: "
	if queued := s.number("queued.max.request.bytes"); queued > 0 && queued < s.number("socket.request.max.bytes") {
		return failed + "queued.max.request.bytes must be larger or equal to socket.request.max.bytes"
	}
	overrides := s.text("max.connections.per.ip.overrides")
	if s.number("max.connections.per.ip") == 0 && overrides == "" {
		return failed + "max.connections.per.ip can be set to zero only if max.connections.per.ip.overrides property is set."
	}
	if _, err := Overrides(overrides); err != nil {
		return err.Error()
	}
	idle, delay := s.number("connections.max.idle.ms"), s.number("connection.failed.authentication.delay.ms")
	if idle >= 0 && delay >= idle {
		return fmt.Sprintf("%sconnection.failed.authentication.delay.ms=%d should always be less than connections.max.idle.ms=%d to prevent failed authentication responses from timing out", failed, delay, idle)
	}
	return ""
}

// Overrides parses max.connections.per.ip.overrides: a number for each host.
func Overrides(v string) (map[string]int64, error) {
	limits := map[string]int64{}
	for _, pair := range List(v) {
		at := strings.LastIndexByte(pair, ':')
		if at < 0 {
			return nil, Refusef("Error parsing configuration property 'max.connections.per.ip.overrides': begin 0, end -1, length %d", len(pair))
		}
		host, number := strings.TrimSpace(pair[:at]), strings.TrimSpace(pair[at+1:])
		n, ok := parseInt(number, 32)
		if !ok {
			return nil, Refusef("For input string: %q", number)
		}
		if strings.ContainsFunc(host, func(r rune) bool {
			return !(r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || strings.ContainsRune("-%._:", r))
		}) {
			return nil, Refusef("max.connections.per.ip.overrides contains invalid addresses : %s", host)
		}
		limits[host] = Whole(n)
	}
	return limits, nil
}

// topicDefaults checks the values that topics inherit, as LogManager does when it starts.
func (s settings) topicDefaults() string {
	for i := range topicDefs {
		d := &topicDefs[i]
		for _, synonym := range d.Synonyms {
			if _, set := s[synonym.Name]; !set {
				continue
			}
			v := scale(s.text(synonym.Name), synonym.Factor)
			if d.Name == "retention.ms" {
				continue // any negative value becomes -1
			}
			if _, err := d.Parse(v); err != nil {
				return err.Error()
			}
			break
		}
	}
	if least, most := s.number("log.cleaner.min.compaction.lag.ms"), s.number("log.cleaner.max.compaction.lag.ms"); least > most {
		return lagConflict(least, most)
	}
	return ""
}

func lagConflict(least, most int64) string {
	return fmt.Sprintf("conflict topic config setting min.compaction.lag.ms (%d) > max.compaction.lag.ms (%d)", least, most)
}

// CheckCordoned returns the error with which Kafka rejects cordoned.log.dirs, nil if all
// entries are log directories (KafkaConfig.validateCordonedLogDirs).
func CheckCordoned(value string, logDirs []string) error {
	const failed = "requirement failed: "
	list := List(value)
	if slices.Contains(list, "*") {
		if len(list) > 1 {
			return Refusal(failed + "When cordoned.log.dirs is set to *, it must not contain other values")
		}
		return nil
	}
	unknown := slices.DeleteFunc(list, func(dir string) bool { return slices.Contains(logDirs, dir) })
	if len(unknown) > 0 {
		return Refusal(failed + "All entries in cordoned.log.dirs must be present in log.dirs or log.dir. Missing entries : " + strings.Join(unknown, ", "))
	}
	return nil
}
