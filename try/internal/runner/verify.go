package runner

import (
	"context"
	"fmt"
	"hash/crc32"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/linux/supervisor"
	"trial/sim/service/promise"
)

// event is a system call, with the checksum and the beginning of its data.
type event struct {
	supervisor.Event
	sum  uint32
	text string
}

func newEvent(e supervisor.Event) event {
	x := event{e, crc32.ChecksumIEEE(e.Data), string(e.Data[:min(len(e.Data), 60)])}
	x.Data = nil
	return x
}

func (e event) equal(o event) bool {
	return e.At == o.At && e.Machine == o.Machine && e.Thread == o.Thread && e.Call == o.Call && e.Result == o.Result && e.sum == o.sum
}

func (e event) String() string {
	if e.Call == "" {
		return "no further call"
	}
	text := fmt.Sprintf("at %.6fs thread %d (%s) of %s calls %s, with the result %d", e.At.Seconds(), e.Thread, e.Name, e.Machine, e.Call, e.Result)
	if e.text != "" {
		text += fmt.Sprintf(" and data that begins with %q (checksum %08x)", e.text, e.sum)
	}
	return text
}

// hostNotes names the mechanisms of determinism that the trial needs and that this computer lacks.
func (t *trial) hostNotes() []string {
	if t.o.RealTime {
		return nil
	}
	return xslices.Map(supervisor.MissingMechanisms(), supervisor.Mechanism.Note)
}

// verified runs an attempt. With Options.Verify it does so twice, and fails if the runs differ. The second run is cold.
func (t *trial) verified(ctx context.Context, a attempt) outcome {
	if !t.o.Verify {
		return t.execute(ctx, a)
	}
	var events []event
	a.trace = func(e supervisor.Event) { events = append(events, newEvent(e)) }
	a.onVoid = func() { events = nil }
	first := t.execute(ctx, a)
	first.attempt.trace, first.attempt.onVoid = nil, nil
	if ctx.Err() != nil {
		return first
	}

	var differs []event
	n := 0
	a.Branch, a.onRound, a.trace = false, nil, func(e supervisor.Event) {
		if x := newEvent(e); differs == nil && (n == len(events) || !x.equal(events[n])) {
			differs = []event{append(events, event{})[n], x}
		} else if differs == nil {
			n++
		}
	}
	second := t.execute(ctx, a)
	if second.Interrupted && !first.Failed() {
		first.Interrupted, first.Where = true, second.Where
	}
	if ctx.Err() != nil {
		return first
	}
	if differs == nil && n < len(events) {
		differs = []event{events[n], {}}
	}
	if first.Err != nil || second.Err != nil || differs == nil && first.Hash == second.Hash {
		return first
	}
	text := fmt.Sprintf("two runs of seed %d differ, after %d equal system calls", a.Seed, n)
	if differs != nil {
		text += fmt.Sprintf(":\n  in the first, %v\n  in the second, %v", differs[0], differs[1])
	}
	if first.branched {
		text += "\nThe first run started from a snapshot, and the second from scratch. With --cold, both start from scratch."
	}
	cause := "A program may be reading a file that changed between the runs, or using the rdrand instruction in generated code"
	if notes := t.hostNotes(); len(notes) > 0 {
		cause = "The cause may be that " + strings.Join(notes, ". Also ")
	}
	first.Failure, first.Err = nil, fmt.Errorf("%s\n%s. The runs ended at %s and %s", text, cause, promise.When(first.Virtual), promise.When(second.Virtual))
	return first
}
