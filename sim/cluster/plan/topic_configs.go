package plan

import (
	"fmt"
	"slices"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/internal/text/spell"
)

// checkTopicConfigs returns the error with which a controller would refuse the configs of a new topic.
func checkTopicConfigs(list []Setting, brokers map[string]string) error {
	set := make(map[string]string, len(list))
	for _, s := range list {
		if err := checkTopicConfig(s); err != nil {
			return err
		}
		set[s.Key] = s.Value
	}
	return configs.CheckTopic(set, configs.Lookup{Image: image.Empty(), Node: -1, Static: brokers})
}

// checkTopicUpdate checks a change of a topic config. An empty value restores the default.
func checkTopicUpdate(s Setting) error {
	if s.Value == "" && configs.Topic(s.Key) != nil {
		return nil
	}
	return checkTopicConfig(s)
}

func checkTopicConfig(s Setting) error {
	if def := configs.Topic(s.Key); def != nil {
		return def.Check(s.Value)
	}
	if near := nearTopicWord(s.Key); near != "" {
		return fmt.Errorf("there is no topic config %s; did you mean %s?", s.Key, near)
	}
	return fmt.Errorf("there is no topic config %s", s.Key)
}

// nearTopicWord returns the word of a topic line that a wrong one probably means, or "".
func nearTopicWord(key string) string {
	if strings.Contains(key, "replication") && strings.Contains(key, "factor") {
		return "replicas"
	}
	words := []string{"partitions", "replicas"}
	for _, d := range configs.Topics() {
		words = append(words, d.Name)
	}
	words = slices.DeleteFunc(words, func(w string) bool { return w == key })
	return spell.Closest(strings.TrimPrefix(strings.TrimPrefix(key, "log."), "num."), words, 3)
}
