package configs_test

import (
	_ "embed"
	"strconv"
	"strings"
	"testing"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
)

// kafkaAnswers contains the results of Kafka 4.4.0 for values around the bounds of each config
// and for other spellings. The first line of a block names the configs that have the same
// results. tests/platforms/kafka/interop generates the file from Kafka's jars.
//
//go:embed testdata/answers.txt
var kafkaAnswers string

// For each value the result must be that of Kafka: the same printed value, or the same error.
func TestValuesAreThoseThatKafkaAccepts(t *testing.T) {
	var names []string
	checked := 0
	for line := range strings.Lines(kafkaAnswers) {
		line = strings.TrimSuffix(line, "\n")
		if list, ok := strings.CutPrefix(line, "# "); ok {
			names = strings.Fields(list)
			continue
		}
		question, want, _ := strings.Cut(line, "\t")
		value := unquote(t, question)
		if names[0] == "together" {
			if got := together(names[1], value); got != want {
				t.Errorf("%s configs %q: %s, Kafka: %s", names[1], value, got, want)
			}
			checked++
			continue
		}
		for _, name := range names {
			kind, name, _ := strings.Cut(name, ":")
			if got := answer(kind, name, value); got != strings.ReplaceAll(want, "$", name) {
				t.Errorf("%s config %s = %q: %s, Kafka: %s", kind, name, value, got, want)
			}
			checked++
		}
	}
	if checked < 9000 {
		t.Errorf("only %d answers were compared", checked)
	}
}

func unquote(t *testing.T, s string) string {
	v, err := strconv.Unquote(s)
	if err != nil {
		t.Fatalf("%s: %v", s, err)
	}
	return v
}

// answer formats a result in the same way as the file.
func answer(kind, name, value string) string {
	d := map[string]func(string) *configs.Def{"broker": configs.Broker, "quota": configs.Broker, "topic": configs.Topic, "group": configs.Group, "metrics": configs.Metrics}[kind](name)
	v, err := d.Parse(value)
	if err == nil || kind == "group" { // CheckGroup has a rule that comes before parsing
		err = check(kind, map[string]string{name: value})
	}
	if err != nil {
		return "no " + quote(err.Error())
	}
	if d.Sensitive() {
		v = "[hidden]"
	}
	return "ok " + quote(v)
}

func together(kind, text string) string {
	set := map[string]string{}
	for _, kv := range strings.Fields(text) {
		name, value, _ := strings.Cut(kv, "=")
		set[name] = value
	}
	if err := check(kind, set); err != nil {
		return "no " + quote(err.Error())
	}
	return "ok"
}

func check(kind string, set map[string]string) error {
	switch kind {
	case "broker":
		return configs.CheckTogether(set)
	case "topic":
		return configs.CheckTopic(set, configs.Lookup{Image: image.Empty(), Node: -1})
	case "group":
		return configs.CheckGroup(set, configs.Lookup{Image: image.Empty(), Node: -1})
	case "metrics":
		return configs.CheckMetrics(set)
	}
	return nil
}

func quote(s string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, "\t", `\t`, "\n", `\n`, "\r", `\r`, `"`, `\"`).Replace(s) + `"`
}
