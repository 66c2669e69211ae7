package workload

import "github.com/twmb/franz-go/pkg/kmsg"

// LegalConfig is a config with its legal values: one of Words, or else a number.
type LegalConfig struct {
	Name        string
	Least, Most int64
	Words       []string
}

// setConfigs replaces most configs of a request. No other client needs the topics of a requester, so they may have
// values with which a workload would make no progress.
func (w *requester) setConfigs(req kmsg.Request) {
	set := func(name *string, value **string) {
		if len(w.run.TopicConfigs) > 0 && w.rng.Chance(3, 4) {
			c := pick(w.rng, w.run.TopicConfigs)
			values := changedConfig{from: c.Least, to: c.Most, words: c.Words}
			*name, *value = c.Name, new(values.draw(w.rng.Between, w.rng.Pick))
		}
	}
	switch req := req.(type) {
	case *kmsg.CreateTopicsRequest:
		for i := range req.Topics {
			t := &req.Topics[i]
			for range w.rng.Pick(4) {
				var c kmsg.CreateTopicsRequestTopicConfig
				if set(&c.Name, &c.Value); c.Name != "" {
					t.Configs = append(t.Configs, c)
				}
			}
		}
	case *kmsg.AlterConfigsRequest:
		for _, r := range req.Resources {
			for i := range r.Configs {
				set(&r.Configs[i].Name, &r.Configs[i].Value)
			}
		}
	case *kmsg.IncrementalAlterConfigsRequest:
		for _, r := range req.Resources {
			for i := range r.Configs {
				set(&r.Configs[i].Name, &r.Configs[i].Value)
			}
		}
	}
}
