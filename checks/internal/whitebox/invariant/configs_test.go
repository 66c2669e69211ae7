package invariant

import (
	"testing"

	"trial/engine/kafka/view"
)

// defaultValues are the values of topic configs if no config is set.
func defaultValues() (v view.TopicValues) {
	for i := range topicConfigs {
		v[i] = topicConfigs[i].missing
	}
	return v
}

// A topic config has priority over the dynamic config of the broker, then of all brokers, and then over the
// static one.
func TestConfigsOfTheCommittedMetadata(t *testing.T) {
	const retention = 10 // index of retention.ms
	static := func(n int32, configs ...view.StaticConfig) func(*world) {
		return func(w *world) { w.fact(n, view.StaticConfigs{Configs: configs}) }
	}
	set := func(offset int64, topic bool, resource, name, value string) func(*world) {
		return func(w *world) {
			w.fact(2, view.ConfigSet{Offset: offset, Topic: topic, Resource: resource, Name: name, Value: value, Removed: value == ""})
		}
	}
	use := func(end, ms int64) func(*world) {
		return func(w *world) {
			v := defaultValues()
			v[retention] = ms
			w.fact(1, view.TopicConfigsUsed{TP: tp, Offset: end, Values: v})
		}
	}
	hours := static(1, view.StaticConfig{Name: "log.retention.hours", Value: "2"})
	all, own, topic := set(10, false, "", "log.retention.ms", "5000"), set(11, false, "1", "log.retention.minutes", "1"), set(12, true, "t", "retention.ms", "7")
	for _, c := range []struct {
		name  string
		steps []func(*world)
		want  string
	}{
		{"no config is set", []func(*world){static(1), use(9, 168*hourMs)}, ""},
		{"the static config", []func(*world){hours, use(9, 2*hourMs)}, ""},
		{"the default of all brokers", []func(*world){hours, all, use(11, 5000)}, ""},
		{"of the broker", []func(*world){hours, all, own, use(12, 60_000)}, ""},
		{"of the topic", []func(*world){hours, all, own, topic, use(13, 7)}, ""},
		{"of another broker", []func(*world){static(1), set(10, false, "2", "log.retention.ms", "5"), use(11, 168*hourMs)}, ""},
		{"not applied yet", []func(*world){hours, all, own, topic, use(11, 5000)}, ""},
		{"removed again", []func(*world){hours, topic, set(13, true, "t", "retention.ms", ""), use(14, 2*hourMs)}, ""},
		{"the topic was deleted", []func(*world){static(1), topic, func(w *world) { w.fact(2, view.PartitionRegistered{TP: tp, Offset: 99, Removed: true}) }, use(100, 168*hourMs)}, ""},
		{"violation: outdated", []func(*world){hours, topic, use(13, 2*hourMs)}, "W24"},
		{"violation: too early", []func(*world){hours, topic, use(12, 7)}, "W24"},
		{"violation: another level", []func(*world){hours, all, own, use(12, 5000)}, "W24"},
		{"violation: of a deleted topic", []func(*world){static(1), topic, func(w *world) { w.fact(2, view.PartitionRegistered{TP: tp, Offset: 99, Removed: true}) }, use(100, 7)}, "W24"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(single())
			for _, step := range c.steps {
				step(w)
			}
			got := ""
			if v := w.Findings().Violations(); len(v) > 0 {
				t.Log(v[0])
				got = v[0].Rule
			}
			if got != c.want {
				t.Errorf("violated rule %q, want %q", got, c.want)
			}
		})
	}
}

func TestParseConfig(t *testing.T) {
	for value, want := range map[string]int64{"7": 7, " 7 ": 7, "true": 1, "FALSE": 0, "LogAppendTime": 1, "CreateTime": 0, "delete": 1, "compact": 2, "compact, delete": 3, "": 0, "-1": -1} {
		if got, known := parseConfig(value, 1); got != want || !known {
			t.Errorf("%q: %d, %v, want %d", value, got, known, want)
		}
	}
	for _, value := range []string{"9223372036854775807", "x"} {
		if _, known := parseConfig(value, hourMs); known {
			t.Errorf("%q is known", value)
		}
	}
}
