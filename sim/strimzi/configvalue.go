package strimzi

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// nodeConfig returns a value of spec.kafka.config. The operator rejects lists and empty
// values there (OrderedProperties.addIterablePairs).
func (v value) nodeConfig() (string, bool) {
	switch {
	case v.node.Kind == yaml.SequenceNode:
		v.fail("%s is a list, which Strimzi rejects; write the values separated by commas, as in a,b", v.path)
		return "", false
	case v.null():
		v.fail("%s has no value, which Strimzi rejects; write a value or remove the line", v.path)
		return "", false
	}
	return v.configText()
}

// topicConfig returns a config of a KafkaTopic. The topic operator joins lists with
// commas (TopicOperatorUtil.configValueAsString). The result is false for a config
// without a value.
func (v value) topicConfig() (string, bool) {
	if v.null() {
		return "", false
	}
	if v.node.Kind != yaml.SequenceNode {
		return v.configText()
	}
	var words []string
	for _, e := range v.list() {
		s, ok := e.configText()
		if !ok {
			return "", false
		}
		words = append(words, s)
	}
	return strings.Join(words, ","), true
}

// configText returns a scalar as Kafka gets it. Kubernetes reads YAML 1.1, where yes without quotes
// is true, and it writes whole numbers in decimal. Kafka removes the spaces around a value.
func (v value) configText() (string, bool) {
	s, ok := v.text()
	if n, whole := v.whole(); whole {
		return strconv.FormatInt(n, 10), true
	}
	switch word := strings.ToLower(s); {
	case v.node.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle|yaml.LiteralStyle|yaml.FoldedStyle) != 0:
	case slices.Contains([]string{"y", "yes", "on", "true"}, word):
		return "true", true
	case slices.Contains([]string{"n", "no", "off", "false"}, word):
		return "false", true
	}
	return strings.TrimSpace(s), ok
}

// providerReference matches ${provider:key} and ${provider:path:key} (ConfigTransformer), but not
// the ${NAME:-default} of a shell.
var providerReference = regexp.MustCompile(`\$\{[^}:]+:[^-=?}][^}]*\}`)

// helmFloat matches a large whole number as Helm prints it.
var helmFloat = regexp.MustCompile(`^-?\d(\.\d+)?e\+\d+$`)

// wrongConfig reports a value that Kafka rejects, with the cause if a tool has written it.
func (v value) wrongConfig(text, reason string) {
	switch {
	case helmFloat.MatchString(text):
		reason += "; Helm prints large numbers in this form unless the template converts them with int64"
	case providerReference.MatchString(text):
		reason += "; config providers apply only to the configs of nodes"
	}
	v.fail("%s", reason)
}
