package timeline

// mostSteps limits the steps of all logs in a page. With more of them, the logs are shown less exactly, except those of
// the partition that the story is about.
const mostSteps = 150_000

// logs adds the partitions with their logs as columns.
func (b *builder) logs() {
	every := int64(0)
	for b.steps() > mostSteps && every < 1e6 {
		every = max(1000, every*2)
		for i, p := range b.parts {
			if i != b.doc.Story.Partition {
				p.thin(every)
			}
		}
	}
	b.doc.Partitions = []Partition{}
	for _, p := range b.parts {
		for _, n := range p.Replicas {
			l := p.log(n)
			p.Logs = append(p.Logs, Log{differences(l.EndT), differences(l.EndV), differences(l.HwT), differences(l.HwV), differences(l.KnownT), differences(l.KnownV)})
		}
		b.doc.Partitions = append(b.doc.Partitions, p.Partition)
	}
}

func (b *builder) steps() (n int) {
	for _, p := range b.parts {
		for _, l := range p.logs { // unordered: a sum
			n += len(l.EndT) + len(l.HwT)
		}
	}
	return n
}

// thin keeps the values at multiples of a time. So the high watermark stays at or below the log end.
func (p *part) thin(every int64) {
	for _, l := range p.logs { // unordered: each log on its own
		l.EndT, l.EndV = Thin(l.EndT, l.EndV, every)
		l.HwT, l.HwV = Thin(l.HwT, l.HwV, every)
	}
}

// Thin returns a series of times and values with at most one step for each multiple of a time, and the same values there.
func Thin(ts, vs []int64, every int64) (t, v []int64) {
	for i, at := range ts {
		t, v = set(t, v, (at+every-1)/every*every, vs[i])
	}
	return t, v
}
