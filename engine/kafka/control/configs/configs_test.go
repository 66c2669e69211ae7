package configs_test

import (
	"os"
	"slices"
	"sort"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
)

func TestTablesAreSortedAndDefaultsAreValid(t *testing.T) {
	for _, defs := range [][]configs.Def{configs.Topics(), configs.Groups(), configs.Brokers()} {
		if !sort.SliceIsSorted(defs, func(i, j int) bool { return defs[i].Name < defs[j].Name }) {
			t.Error("a table is not sorted")
		}
		for _, d := range defs {
			if err := d.Check(d.Default); err != nil && !d.Null {
				t.Errorf("default of %s: %v", d.Name, err)
			}
			for _, s := range d.Synonyms {
				if b := configs.Broker(s.Name); b == nil || b.Type != d.Type && s.Factor == 1 && d.Name != "streams.assignor.name" { // one name of a list
					t.Errorf("%s: synonym %s is no broker config of its type", d.Name, s.Name)
				}
			}
		}
	}
}

func TestChecksRejectWhatKafkaRejects(t *testing.T) {
	for _, c := range [][2]string{{"min.insync.replicas", "0"}, {"min.insync.replicas", "x"}, {"cleanup.policy", "keep"},
		{"compression.type", "brotli"}, {"preallocate", "yes"}, {"retention.ms", "-2"}, {"segment.bytes", "99999999999"},
		{"min.cleanable.dirty.ratio", "1.1"}, {"flush.messages", "0"}} {
		if configs.Topic(c[0]).Check(c[1]) == nil {
			t.Errorf("%s=%s is accepted", c[0], c[1])
		}
	}
	for _, c := range [][2]string{{"cleanup.policy", "compact, delete"}, {"retention.ms", "-1"}, {"preallocate", "TRUE"},
		{"min.cleanable.dirty.ratio", "0.25"}, {"min.cleanable.dirty.ratio", "1.0"}} {
		if err := configs.Topic(c[0]).Check(c[1]); err != nil {
			t.Error(err)
		}
	}
	if configs.Topic("no.such") != nil || configs.Broker("no.such") != nil || configs.Dynamic("num.partitions") != nil || configs.Setting("num.io.threads") != nil {
		t.Error("an unknown config is in a table, or one in the wrong role")
	}
}

func TestKafkaHas38TopicConfigs(t *testing.T) {
	if n := len(configs.Topics()); n != 38 {
		t.Errorf("%d topic configs", n)
	}
}

// As in ConfigHelper.configSynonyms: the alternative names by level, without those before the
// config itself.
func TestGivenBeginsWithTheConfigItself(t *testing.T) {
	l := configs.Lookup{Image: image.Empty(), Node: 1, Static: map[string]string{"log.roll.ms": "5", "log.roll.hours": " 2"}}
	for name, want := range map[string][]configs.Named{
		"log.roll.ms": {{"log.roll.ms", configs.Value{"5", kmsg.ConfigSourceStaticBrokerConfig}},
			{"log.roll.hours", configs.Value{" 2", kmsg.ConfigSourceStaticBrokerConfig}}, {"log.roll.hours", configs.Value{"168", kmsg.ConfigSourceDefaultConfig}}},
		"log.roll.hours":        {{"log.roll.hours", configs.Value{" 2", kmsg.ConfigSourceStaticBrokerConfig}}, {"log.roll.hours", configs.Value{"168", kmsg.ConfigSourceDefaultConfig}}},
		"log.flush.interval.ms": nil,
		"message.max.bytes":     {{"message.max.bytes", configs.Value{"1048588", kmsg.ConfigSourceDefaultConfig}}},
	} {
		if got := l.Given(name); !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", name, got, want)
		}
	}
}

func TestNearestValueIsEffective(t *testing.T) {
	str := func(s string) *string { return &s }
	im := image.Empty()
	look := func(node int32) configs.Lookup {
		return configs.Lookup{Image: im, Node: node, Static: map[string]string{"log.retention.hours": "2"}}
	}
	d := configs.Topic("retention.ms")
	want := func(l configs.Lookup, topic, value string, source kmsg.ConfigSource) {
		t.Helper()
		if got := l.Topic(topic, d); got != (configs.Value{value, source}) {
			t.Errorf("got %+v, want %s from %v", got, value, source)
		}
	}
	set := func(typ int8, res, name string, v *string) {
		e := im.Edit()
		if err := e.Apply(&image.ConfigRecord{ResourceType: typ, ResourceName: res, Name: name, Value: v}, 0); err != nil {
			t.Fatal(err)
		}
		im, _ = e.Done(1, 1)
	}
	want(configs.Lookup{Image: im, Node: 1}, "t", "604800000", kmsg.ConfigSourceDefaultConfig)
	want(look(1), "t", "7200000", kmsg.ConfigSourceStaticBrokerConfig)
	set(image.ResourceBroker, "", "log.retention.ms", str("5"))
	want(look(1), "t", "5", kmsg.ConfigSourceDynamicDefaultBrokerConfig)
	set(image.ResourceBroker, "1", "log.retention.ms", str("6"))
	want(look(1), "t", "6", kmsg.ConfigSourceDynamicBrokerConfig)
	want(look(-1), "t", "5", kmsg.ConfigSourceDynamicDefaultBrokerConfig)
	set(image.ResourceTopic, "t", "retention.ms", str("7"))
	want(look(1), "t", "7", kmsg.ConfigSourceDynamicTopicConfig)
	want(look(1), "u", "6", kmsg.ConfigSourceDynamicBrokerConfig)
	set(image.ResourceTopic, "t", "retention.ms", nil)
	want(look(1), "t", "6", kmsg.ConfigSourceDynamicBrokerConfig)
}

// docs/reference/kafka.md links to the list of the broker configs that have no effect. UPDATE_GOLDEN=1 writes it.
func TestConfigsWithoutEffectAreDocumented(t *testing.T) {
	const path = "testdata/without_effect.txt"
	listed, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var list strings.Builder
	for _, d := range configs.Brokers() {
		if d.Inert {
			list.WriteString(d.Name + "\n")
		}
	}
	want := list.String()
	if os.Getenv("UPDATE_GOLDEN") != "" {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if string(listed) != want {
		t.Errorf("%s has another list of configs without effect; UPDATE_GOLDEN=1 writes it", path)
	}
}

// The settings that Kafka does not have are off by default, and docs/reference/kafka.md explains each.
func TestOwnSettingsAreOffAndDocumented(t *testing.T) {
	manual, err := os.ReadFile("../../../../docs/reference/kafka.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range configs.Own() {
		if !strings.HasPrefix(d.Name, configs.Prefix) || d.Default != "false" || configs.Setting(d.Name) == nil {
			t.Errorf("%+v: want a setting that begins with %s and is off", d, configs.Prefix)
		}
		if !strings.Contains(string(manual), "| `"+d.Name+"` |") {
			t.Errorf("docs/reference/kafka.md has no row for %s", d.Name)
		}
	}
	if !slices.IsSortedFunc(configs.Own(), func(a, b configs.Def) int { return strings.Compare(a.Name, b.Name) }) {
		t.Error("the table is not sorted by name")
	}
}

// If the bounds of brokers have changed since a group config was set, its value is moved to the
// nearest bound (GroupConfig.evaluate).
func TestGroupConfigsRespectBrokerBounds(t *testing.T) {
	e := image.Empty().Edit()
	for name, v := range map[string]string{"consumer.session.timeout.ms": "45000", "consumer.heartbeat.interval.ms": "5000"} { // unordered: they go into an image
		if err := e.Apply(&image.ConfigRecord{ResourceType: image.ResourceGroup, ResourceName: "g", Name: name, Value: &v}, 0); err != nil {
			t.Fatal(err)
		}
	}
	im, _ := e.Done(1, 1)
	l := configs.Lookup{Image: im, Node: 1, Static: map[string]string{"group.consumer.max.session.timeout.ms": "30000", "group.consumer.min.heartbeat.interval.ms": "6000"}}
	for name, want := range map[string]int64{"consumer.session.timeout.ms": 30_000, "consumer.heartbeat.interval.ms": 6000, "consumer.assignment.interval.ms": 1000} {
		if got := l.GroupNumber("g", name); got != want {
			t.Errorf("%s is %d, want %d", name, got, want)
		}
	}
}
