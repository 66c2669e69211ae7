package explain

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/report/recording"
)

// Partition tells who led a partition, why that changed, and which records were deleted.
func Partition(r *recording.Recording, name string) (Story, error) {
	t := narrator(r, name, "")
	if list := t.partitions(); !slices.Contains(list, name) {
		return Story{}, fmt.Errorf("the run has no partition %q; there are %s", name, enumerate(list[:min(len(list), 40)]))
	}
	return t.partitionStory(mostLines - 2), nil
}

func (t *teller) partitionStory(steps int) Story {
	name, changes := t.part.name, t.isrChanges()
	leaders, since := 0, clock.Instant(0)
	for i := range changes {
		c := &changes[i]
		switch {
		case c.Removed:
			t.tell(10, c.at, 0, "%s was deleted with its topic", name)
		case i == 0 || c.again:
			t.tell(10, c.at, c.Leader, "%s", c.created(name))
			since = c.at
		case c.elected:
			t.leaderFault(9, changes[i-1].Leader, since, c.at)
			t.newLeader(c)
			if since = c.at; c.Leader >= 0 {
				leaders++
			}
		default:
			t.membership(c)
		}
	}
	for x, f := range t.partition().All(func(f view.Truncated) bool { return f.To < f.End }) {
		t.tell(8, x.At, x.Node, "n%d truncated its log from offset %d to %d%s", x.Node, f.End, f.To, chosen(t.r.Plan.Engine == nil, ", because its leader had other records", ""))
	}
	if hw, at, node := t.partition().Last(func(f view.HWMoved) bool { return f.Leader }); at >= 0 {
		t.tell(10, at, node, "The high watermark reached its last value, %d", hw.To)
	}
	return Story{Tone: Kept, Headline: t.summary(changes, leaders), Partition: name, Offset: -1, Steps: t.chosen(steps)}
}

func (t *teller) newLeader(c *isrChange) {
	if c.Leader < 0 {
		t.tell(9, c.at, 0, "%s had no leader any more. %s", t.part.name, c.inSync())
		return
	}
	t.tell(10, c.at, c.Leader, "n%d became the leader in leader epoch %d%s%s. The ISR was %s", c.Leader, c.LeaderEpoch, c.how(), t.logEnd(c), brokers(c.ISR))
}

func (t *teller) membership(c *isrChange) {
	if len(c.left) > 0 {
		t.tell(7, c.at, c.left[0], "%s left the ISR, which was then %s", brokers(c.left), brokers(c.ISR))
	}
	if len(c.joined) > 0 {
		t.tell(6, c.at, c.joined[0], "%s joined the ISR, which was then %s", brokers(c.joined), brokers(c.ISR))
	}
}

func (t *teller) summary(changes []isrChange, leaders int) string {
	last := &changes[len(changes)-1]
	state := fmt.Sprintf("its leader is n%d, and the ISR %s", last.Leader, brokers(last.ISR))
	switch {
	case last.Removed:
		state = "its topic is deleted"
	case last.Leader < 0:
		state = "it has no leader"
	}
	return fmt.Sprintf("%s changed its leader %s. At the end %s.", t.part.name, times(leaders), state)
}

func times(n int) string {
	switch n {
	case 0:
		return "never"
	case 1:
		return "once"
	case 2:
		return "twice"
	}
	return fmt.Sprintf("%d times", n)
}

// partitions lists the partitions of a run, internal ones last.
func (t *teller) partitions() (list []string) {
	for _, p := range t.index.Partitions {
		if p.Replicas != nil || p.Removed {
			list = xslices.AppendNew(list, p.Name)
		}
	}
	slices.SortFunc(list, func(a, b string) int {
		if x, y := strings.HasPrefix(a, "__"), strings.HasPrefix(b, "__"); x != y {
			return map[bool]int{true: 1, false: -1}[x]
		}
		return strings.Compare(a, b)
	})
	return list
}
