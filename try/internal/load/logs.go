package load

import (
	"time"

	"trial/internal/data/xslices"
	"trial/internal/kafka/record"
	"trial/sim/cluster/scripted"
	"trial/sim/service/rounds"
	"trial/sim/service/spec"
)

// administer makes some changes to the topic of each load that allows them, and notes those that fail.
func (t *Traffic) administer(in *rounds.Injection, allows func(*spec.Load) bool, change func(a *scripted.Admin, topic string) []*scripted.Asked) {
	admin, err := t.w.AdminClient()
	if err != nil {
		t.w.Abort(err)
		return
	}
	for _, topic := range xslices.Union(xslices.Map(xslices.Filter(t.w.Spec.Loads, allows), (*spec.Load).Source)) {
		for _, asked := range change(admin, topic) {
			t.w.At(t.w.Now()+2*time.Second, func() {
				if !asked.OK() {
					in.Explain("the brokers did not confirm %q within two seconds", asked.What)
				}
			})
		}
	}
}

// deleteRecords deletes only records whose offsets the load knows, so that promises can leave them out.
func (t *Traffic) deleteRecords(in *rounds.Injection) {
	t.administer(in, t.w.Spec.CanExpire, func(a *scripted.Admin, topic string) (list []*scripted.Asked) {
		ends := map[int32]int64{}
		for _, s := range t.Records {
			if s.Topic == topic && s.OK() {
				ends[s.Partition] = max(ends[s.Partition], s.Offset+1)
			}
		}
		for p := range t.w.Stage.Partitions(topic) {
			list = append(list, a.DeleteRecords(topic, p, ends[p]))
		}
		return list
	})
}

// compact lets the brokers' own cleaner do in seconds what it does to a real topic in days.
func (t *Traffic) compact(in *rounds.Injection) {
	t.administer(in, t.w.Spec.CanCompact, func(a *scripted.Admin, topic string) (list []*scripted.Asked) {
		for _, c := range [][2]string{{"segment.ms", "1000"}, {"min.cleanable.dirty.ratio", "0"}} {
			list = append(list, a.SetTopicConfig(topic, c[0], c[1]))
			t.w.At(t.w.Now()+time.Duration(in.For), func() { a.SetTopicConfig(topic, c[0], t.w.Spec.TopicConfig(topic, c[0])) })
		}
		return list
	})
}

// oversized returns the value with which the batch of a record fills the limit of its topic.
func oversized(x spec.Template, limit int) spec.Part {
	var b record.Builder
	b.Reset(nil)
	b.Add(0, x.Key.Bytes(), make([]byte, limit), headersOf(x)...)
	overhead := b.Len() - limit
	return spec.Padded(x.Value, limit-overhead)
}
