package monitor

import "trial/engine/kafka/control/image"

func (h *Health) add(o Health) {
	h.Partitions += o.Partitions
	h.Unavailable += o.Unavailable
	h.UnderReplicated += o.UnderReplicated
}

// available reports whether a partition has a leader that processes requests. The metadata show the failure of a
// broker only after its session has expired.
func (s *snapshot) available(p *image.Partition) bool {
	return p.Leader >= 0 && s.states[p.Leader] != down && s.states[p.Leader] != paused
}

func (s *snapshot) topic(t *image.Topic) Topic {
	out := Topic{Name: t.Name, Internal: t.Name == "__consumer_offsets" || t.Name == "__transaction_state" || t.Name == "__share_group_state"}
	for i, p := range t.Partitions {
		out.Replicas = max(out.Replicas, len(p.Replicas))
		switch out.Health.Partitions++; {
		case !s.available(p):
			out.Health.Unavailable++
		case len(p.ISR) < len(p.Replicas):
			out.Health.UnderReplicated++
		}
		r, known := s.replicas[partitionKey{t.ID, int32(i)}]
		out.Records, out.Bytes, out.Partial = out.Records+max(r.HW-r.Start, 0), out.Bytes+r.Bytes, out.Partial || !known
	}
	return out
}

func (s *snapshot) partition(t *image.Topic, id int32) Partition {
	p := t.Partitions[id]
	out := Partition{ID: id, Leader: p.Leader, LeaderEpoch: p.LeaderEpoch, Available: s.available(p), Replicas: orEmpty(p.Replicas), ISR: orEmpty(p.ISR)}
	if r, known := s.replicas[partitionKey{t.ID, id}]; known {
		out.Offsets = new(r.offsets())
	}
	return out
}

// topicDetail returns a topic with the page of its partitions that begins at an index.
func (s *snapshot) topicDetail(t *image.Topic, from int, chosen int32) *TopicDetail {
	out := &TopicDetail{Summary: s.topic(t), Configs: []Config{}}
	for _, e := range s.image.Configs(image.ResourceTopic, t.Name) {
		out.Configs = append(out.Configs, Config{e.Name, e.Value})
	}
	shown, page := paged(t.Partitions, from, detailPage)
	for i := range shown {
		out.Partitions = append(out.Partitions, s.partition(t, int32(page.From+i)))
	}
	out.Partitions, out.Page = orEmpty(out.Partitions), page
	if t.Partition(chosen) == nil {
		chosen = s.firstWithRecords(t)
	}
	if len(t.Partitions) > 0 {
		out.Chosen = s.partition(t, chosen)
	}
	return out
}

func (s *snapshot) firstWithRecords(t *image.Topic) int32 {
	for id := range int32(len(t.Partitions)) {
		if r := s.replicas[partitionKey{t.ID, id}]; r.End > r.Start {
			return id
		}
	}
	return 0
}
