package kafkaenv

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
)

const (
	kafkaPrefix   = "KAFKA_"
	bitnamiPrefix = "KAFKA_CFG_"
)

// notConfigs are the variables for the JVM, for other programs of the images, and for this package.
var notConfigs = []string{
	"KAFKA_VERSION", "KAFKA_OPTS", "KAFKA_HEAP_OPTS", "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_GC_LOG_OPTS", "KAFKA_TOOLS_LOG4J_LOGLEVEL",
	"KAFKA_CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID", "KAFKA_CREATE_TOPICS",
	"KAFKA_SSL_KEYSTORE_FILENAME", "KAFKA_SSL_KEYSTORE_CREDENTIALS", "KAFKA_SSL_KEY_CREDENTIALS",
	"KAFKA_SSL_TRUSTSTORE_FILENAME", "KAFKA_SSL_TRUSTSTORE_CREDENTIALS",
}

// notConfigPrefixes start further such variables. Kubernetes adds KAFKA_PORT and KAFKA_SERVICE_ for a service named kafka.
var notConfigPrefixes = []string{"KAFKA_LOG4J_", "KAFKA_JMX_", "KAFKA_REST_", "KAFKA_CONFLUENT_", "KAFKA_PORT", "KAFKA_SERVICE_"}

// configName returns the config of a variable: _ is a dot, __ is an underscore, ___ is a dash
// (KafkaDockerWrapper.getServerConfigsFromEnv).
func configName(variable, prefix string) (name string, ok bool) {
	name, ok = strings.CutPrefix(variable, prefix)
	starts := func(p string) bool { return strings.HasPrefix(variable, p) }
	if !ok || name == "" || prefix == kafkaPrefix && starts(bitnamiPrefix) ||
		slices.Contains(notConfigs, variable) || isBitnamiVariable(variable) || slices.ContainsFunc(notConfigPrefixes, starts) {
		return "", false
	}
	name = strings.ReplaceAll(strings.ToLower(name), "_", ".")
	return strings.ReplaceAll(strings.ReplaceAll(name, "...", "-"), "..", "_"), true
}

// configValue returns the value of a variable as Kafka reads it. The images copy it to a properties file, so
// a backslash escapes a character or continues the line (java.util.Properties). A line break without a backslash
// stays in the value; the images would cut the value there.
func configValue(variable, text string) (string, error) {
	const blank = " \t\f"
	rest := strings.TrimLeft(strings.ReplaceAll(text, "\r\n", "\n"), blank)
	rest = strings.TrimRight(rest, "\n") // a block of YAML ends with a line break
	var value strings.Builder
	for {
		before, after, _ := strings.Cut(rest, `\`)
		value.WriteString(before)
		if after == "" {
			return value.String(), nil
		}
		rest = after[1:]
		switch i := strings.IndexByte("tnrf", after[0]); {
		case i >= 0:
			value.WriteByte("\t\n\r\f"[i])
		case after[0] == '\n':
			rest = strings.TrimLeft(rest, blank)
		case after[0] == 'u':
			var units []uint16
			for more := true; more; rest, more = strings.CutPrefix(rest[4:], `\u`) {
				unit, err := strconv.ParseUint(rest[:min(4, len(rest))], 16, 16)
				if err != nil || len(rest) < 4 {
					return "", fmt.Errorf(`%s: \u needs four hexadecimal digits; write a backslash as \\`, variable)
				}
				units = append(units, uint16(unit))
			}
			value.WriteString(string(utf16.Decode(units)))
		default:
			value.WriteByte(after[0])
		}
	}
}
