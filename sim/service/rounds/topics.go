package rounds

import (
	"time"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/scripted"
	"trial/sim/service"
)

// AddTopics causes that event for one topic of the load. The new topics have its partitions and configs. created gets each name.
func (j *Injector) AddTopics(in *Injection, admin *scripted.Admin, like string, created func(name string)) {
	p := j.Stage.Plan()
	t := plan.Topic{Partitions: max(j.Stage.Partitions(like), 1), Replicas: int32(min(3, len(p.BrokerNames())))}
	for _, own := range p.Topics {
		if own.Name == like {
			t = own
		}
	}
	for _, name := range service.SimilarTopics(like) {
		if j.Stage.Partitions(name) > 0 {
			continue
		}
		t.Name = name
		asked := admin.CreateTopic(t)
		j.Host.At(time.Duration(j.Stage.Now())+time.Second, func() {
			if asked.OK() {
				created(name)
			} else {
				in.Explain("there is no topic %s after a second: %v", name, asked.Err)
			}
		})
	}
}
