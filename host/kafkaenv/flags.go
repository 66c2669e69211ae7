package kafkaenv

import (
	"cmp"
	"slices"
	"strings"
)

// Flag is a flag of simrun serve that a variable sets.
type Flag struct{ Variable, Name, Value string }

// flagVariables are the variables for flags. A list has items between its separators.
var flagVariables = []struct {
	variable, flag string
	split          func(string) []string
}{
	{"KAFKA_CREATE_TOPICS", "topic", wurstmeisterTopics},
	{"SIMRUN_TOPICS", "topic", topics},
	{"SIMRUN_USERS", "user", list(",;")},
	{"SIMRUN_FORMAT_USERS", "user", list("")}, // from kafka-storage format --add-scram in the image
	{"SIMRUN_SUPER_USERS", "super-user", list(";")},
	{"SIMRUN_ACLS", "acl", list(";")},
	{"SIMRUN_QUOTAS", "quota", list(";")},
	{"SIMRUN_TLS", "tls", list("")},
	{"SIMRUN_FROM", "from", list("")},
	{"SIMRUN_METRICS", "metrics", list("")},
	{"SIMRUN_REMOTE_CTL", "remote-ctl", list("")},
}

// logLevels has the level of simrun for each level of Log4j.
var logLevels = map[string]string{"ALL": "debug", "TRACE": "debug", "FATAL": "error", "OFF": "error"}

// flags returns the flags that the variables set.
func flags(env map[string]string) (all []Flag) {
	for _, v := range flagVariables {
		for _, value := range v.split(env[v.variable]) {
			all = append(all, Flag{v.variable, v.flag, value})
		}
	}
	const rootLevel = "KAFKA_LOG4J_ROOT_LOGLEVEL"
	if level := strings.TrimSpace(env[rootLevel]); level != "" {
		all = append(all, Flag{rootLevel, "log-level", cmp.Or(logLevels[strings.ToUpper(level)], level)})
	}
	return all
}

// list returns a function that splits a text at the separators. A text with a line break is split only into
// lines, so that an item may contain a separator.
func list(separators string) func(string) []string {
	return func(text string) (items []string) {
		at := separators
		if strings.Contains(text, "\n") {
			at = "\n"
		}
		for item := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(at, r) }) {
			if item = strings.TrimSpace(item); item != "" {
				items = append(items, item)
			}
		}
		return items
	}
}

// topics splits a list of topics. Commas separate topics, too, except next to configs, whose values may have commas.
func topics(text string) (items []string) {
	for _, item := range list(";")(text) {
		if strings.Contains(item, "=") {
			items = append(items, item)
		} else {
			items = append(items, list(",")(item)...)
		}
	}
	return items
}

// wurstmeisterTopics reads the topics of the image wurstmeister/kafka: NAME:PARTITIONS:REPLICAS[:POLICY] with commas.
func wurstmeisterTopics(text string) []string {
	items := list(",")(text)
	for i, item := range items {
		if parts := strings.Split(item, ":"); len(parts) == 4 {
			items[i] = strings.Join(parts[:3], ":") + ":cleanup.policy=" + parts[3]
		}
	}
	return items
}

// unknownVariables returns warnings about variables that look like those of this package.
func unknownVariables(names []string) (warnings []string) {
	known := []string{"SIMRUN_DATA", "SIMRUN_SECRET", "SIMRUN_CTL_TOKEN"}
	for _, v := range flagVariables {
		known = append(known, v.variable)
	}
	for _, name := range names {
		if strings.HasPrefix(name, "SIMRUN_") && !slices.Contains(known, name) {
			warnings = append(warnings, name+" has no effect; simrun container --help lists the variables")
		}
	}
	return warnings
}
