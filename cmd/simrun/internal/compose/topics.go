package compose

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"trial/cmd/simrun/internal/kafkaenv"
	"trial/host/serve"
	"trial/sim/cluster"
	"trial/sim/strimzi"
)

var (
	createCommand = regexp.MustCompile(`kafka-topics[^;&|\n]*--create[^;&|\n]*`)
	createOption  = regexp.MustCompile(`--(topic|partitions|replication-factor|replica-assignment|config)[= ]\s*["']?([^\s"']+)`)
	continuedLine = regexp.MustCompile(`\\\n|\n\s*(--)`)
)

// addTopics adds the topics of KAFKA_CREATE_TOPICS, and those of kafka-topics --create in the script of a service.
func addTopics(x *strimzi.Composition, service string, flags []kafkaenv.Flag, script string) error {
	for _, f := range flags {
		if f.Name != "topic" {
			continue
		}
		if err := addTopic(x, f.Value); err != nil {
			return err
		}
	}
	for _, command := range createCommand.FindAllString(continuedLine.ReplaceAllString(script, " $1"), -1) {
		options := map[string]string{}
		for _, m := range createOption.FindAllStringSubmatch(command, -1) {
			if m[1] == "config" {
				m[2] = options["config"] + ":" + m[2]
			}
			options[m[1]] = m[2]
		}
		text := options["topic"] + ":" + options["partitions"] + ":" + options["replication-factor"] + options["config"]
		if options["replica-assignment"] != "" || strings.Contains(text, "$") || addTopic(x, text) != nil {
			x.Unread = append(x.Unread, service+".command")
		}
	}
	return nil
}

func addTopic(x *strimzi.Composition, text string) error {
	parsed, err := serve.ParseTopic(text)
	if err != nil {
		return err
	}
	t := cluster.Topic{Name: parsed.Name, Partitions: int32(min(parsed.Partitions, math.MaxInt32)), Replicas: int32(min(parsed.Replicas, math.MaxInt32))}
	for _, key := range slices.Sorted(maps.Keys(parsed.Configs)) {
		t.Configs = append(t.Configs, cluster.Setting{Key: key, Value: parsed.Configs[key]})
	}
	x.Topics = append(x.Topics, t)
	return nil
}
