package explain

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/report/recording"
)

// Partition tells who led a partition, why that changed, and which records were deleted.
func Partition(r *recording.Recording, name string) (Story, error) {
	if list := partitions(r); !slices.Contains(list, name) {
		return Story{}, fmt.Errorf("the run has no partition %q; there are %s", name, enumerate(list[:min(len(list), 40)]))
	}
	return partitionStory(r, name, mostLines-2), nil
}

func partitionStory(r *recording.Recording, name string, steps int) Story {
	t := newTeller(r, checks.Violation{At: math.MaxInt64 - 1, Offset: -1, Partition: name})
	changes := t.isrChanges()
	leaders, since := 0, clock.Instant(0)
	for i := range changes {
		c := &changes[i]
		switch {
		case c.deleted:
			t.tell(10, c.at, 0, "%s was deleted with its topic", name)
		case i == 0 || c.again:
			t.tell(10, c.at, c.leader, "%s", c.created(name))
			since = c.at
		case c.elected:
			t.leaderFault(9, changes[i-1].leader, since, c.at)
			t.newLeader(c)
			if since = c.at; c.leader >= 0 {
				leaders++
			}
		default:
			t.membership(c)
		}
	}
	t.truncations()
	t.tail(changes)
	return Story{Tone: Kept, Headline: t.summary(changes, leaders), Partition: name, Offset: -1, Steps: t.chosen(steps)}
}

func (t *teller) newLeader(c *isrChange) {
	if c.leader < 0 {
		t.tell(9, c.at, 0, "%s had no leader any more. %s", t.part.name, c.inSync())
		return
	}
	t.tell(10, c.at, c.leader, "n%d became the leader in leader epoch %d%s%s. The ISR was %s", c.leader, c.epoch, c.how(), t.logEnd(c), brokers(c.isr))
}

func (t *teller) membership(c *isrChange) {
	if len(c.left) > 0 {
		t.tell(7, c.at, c.left[0], "%s left the ISR, which was then %s", brokers(c.left), brokers(c.isr))
	}
	if len(c.joined) > 0 {
		t.tell(6, c.at, c.joined[0], "%s joined the ISR, which was then %s", brokers(c.joined), brokers(c.isr))
	}
}

// truncations tells the records that followers deleted because their leader did not have them.
func (t *teller) truncations() {
	for i := range t.past {
		f, ok := t.past[i].Fact.(view.Truncated)
		if ok && t.part.is(&f.TP) && f.To < f.End {
			t.tell(8, t.past[i].At, int32(t.past[i].Node), "n%d truncated its log from offset %d to %d%s", t.past[i].Node, f.End, f.To,
				chosen(t.r.Plan.Engine == nil, ", because its leader had other records", ""))
		}
	}
}

// tail tells where the partition ended.
func (t *teller) tail(changes []isrChange) {
	if len(changes) == 0 {
		return
	}
	hw, at, node := latest(t.past, func(_ int32, f *view.HWMoved) bool { return f.Leader && t.part.is(&f.TP) })
	if at >= 0 {
		t.tell(10, at, node, "The high watermark reached its last value, %d", hw.To)
	}
}

func (t *teller) summary(changes []isrChange, leaders int) string {
	last := &changes[len(changes)-1]
	state := fmt.Sprintf("its leader is n%d, and the ISR %s", last.leader, brokers(last.isr))
	switch {
	case last.deleted:
		state = "its topic is deleted"
	case last.leader < 0:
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
func partitions(r *recording.Recording) (list []string) {
	for _, x := range r.Facts {
		if f, ok := x.Fact.(view.PartitionRegistered); ok && x.New && !slices.Contains(list, nameOf(&f.TP)) {
			list = append(list, nameOf(&f.TP))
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
