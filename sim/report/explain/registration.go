package explain

import (
	"fmt"
	"slices"

	"trial/clock"
	"trial/engine/kafka/view"
)

// trusted explains a replica that is in the ISR, or leads, although its broker had an unclean shutdown and has not
// caught up since. The controller must remove such a broker from ISR and ELR when it registers.
func trusted(t *teller) {
	n := t.v.Node
	var reg view.BrokerRegistered
	at := clock.Instant(-1)
	for x, f := range t.upto.All(func(f view.BrokerRegistered) bool { return f.ID == n && f.Epoch > reg.Epoch }) {
		reg, at = f, x.At // the first report of its last registration
	}
	list := t.isrChanges()
	var before, after *isrChange // the registration
	for i := range list {
		if list[i].Offset < reg.Offset {
			before = &list[i]
		} else if after == nil {
			after = &list[i]
		}
	}
	if n == 0 || at < 0 || before == nil {
		return
	}
	t.only = true
	t.fault(9, n, 0, at, "")
	if before.Leader < 0 {
		t.tell(7, before.at, 0, "%s had no leader. %s", t.part.name, before.members())
	}
	in := before.where(n)
	_, _, controller := t.past.Last(func(x view.QuorumRole) bool { return x.Role == "leader" })
	what := "joined the ISR of " + t.part.name
	if now := &list[len(list)-1]; now.Leader == n && now.elected {
		what = fmt.Sprintf("became the leader of %s in leader epoch %d", t.part.name, now.LeaderEpoch)
	} else if t.v.Fact == "broker" {
		what = "was unfenced as a member of the ISR of " + t.part.name
	}
	if in == "" {
		t.tell(10, at, n, "n%d registered again, after an unclean shutdown. It was neither in the ISR nor in the ELR of %s", n, t.part.name)
		t.did = fmt.Sprintf("n%d %s, although it had not copied the committed records again since its unclean shutdown.", n, what)
		t.should = fmt.Sprintf("n%d should have stayed out of the ISR until it had fetched up to the high watermark.", n)
		return
	}
	// Only the active controller knows what the broker has reported.
	said, known, _ := t.upto.On(controller).Last(func(x view.BrokerRegistered) bool { return x.Offset == reg.Offset })
	if known >= 0 && said.Clean {
		t.tell(10, at, n, "n%d registered again and reported a clean shutdown, although it had crashed. The controller n%d left it in the %s of %s", n, controller, in, t.part.name)
		t.did = fmt.Sprintf("n%d %s after a crash, because it had reported a clean shutdown when it registered again.", n, what)
		t.should = fmt.Sprintf("n%d should have registered without the broker epoch of a clean shutdown. Then the controller removes it from the %s.", n, in)
		return
	}
	report := chosen(known >= 0, "and reported an unclean shutdown", "after an unclean shutdown")
	t.tell(10, at, controller, "n%d registered again %s. The controller n%d left it in the %s of %s", n, report, controller, in, t.part.name)
	t.did = fmt.Sprintf("n%d %s after its unclean shutdown, because the controller had left it in the %s when it registered again.", n, what, in)
	t.should = fmt.Sprintf("The controller should have removed n%d from the %s when it registered (%s): after an unclean shutdown its log may lack committed records.", n, in, instant(at))
}

// members names ISR and ELR.
func (c *isrChange) members() string {
	return fmt.Sprintf("The ISR was %s, the ELR %s", orEmpty(c.ISR), orEmpty(c.ELR))
}

// where names the list that has a replica: ISR, ELR or "".
func (c *isrChange) where(id int32) string {
	switch {
	case slices.Contains(c.ISR, id):
		return "ISR"
	case slices.Contains(c.ELR, id):
		return "ELR"
	}
	return ""
}

func orEmpty(ids []int32) string { return chosen(len(ids) == 0, "empty", brokers(ids)) }
