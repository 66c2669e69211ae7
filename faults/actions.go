package faults

import (
	"slices"

	"trial/clock"
	"trial/faults/catalog"
)

// Action is the kind of a fault.
type Action string

// The actions. Package catalog declares their properties.
const (
	Kill         Action = "kill"         // the process is killed, data that the operating system accepted stays; restarted after For
	Power        Action = "power"        // power failure: unsynced bytes are lost or torn; restarted after For
	Stop         Action = "stop"         // clean shutdown; started after For
	Pause        Action = "pause"        // the process is suspended for For
	Stall        Action = "stall"        // one thread of a program is delayed for For, while the others continue
	Cut          Action = "cut"          // no packet passes between two groups (or in one direction) for For
	Clog         Action = "clog"         // packets between two groups wait until For has passed
	Slow         Action = "slow"         // packets between two groups take By longer for For
	Reset        Action = "reset"        // connections between two groups are reset, perhaps within a frame
	SlowDisk     Action = "slowdisk"     // disk operations of a node take By longer for For
	SlowSync     Action = "slowsync"     // syncs of a node take By longer for For
	LateTimer    Action = "latetimer"    // timers of one class of a node fire By later for For
	ClockAhead   Action = "clockahead"   // the wall clock of a node is set forward by By, and corrected after For
	ClockBack    Action = "clockback"    // the wall clock of a node is set back by By, and corrected after For
	FailAppend   Action = "failappend"   // the next append of a node fails; restarted after For if the process ended
	ShortAppend  Action = "shortappend"  // the next append of a node writes only a part; restarted after For if the process ended
	FailSync     Action = "failsync"     // the next sync of a node fails; restarted after For if the process ended
	FailRead     Action = "failread"     // the next read of a node fails; restarted after For if the process ended
	ShortRead    Action = "shortread"    // the next read of a node returns only a part
	FailCreate   Action = "failcreate"   // the next creation of a file or directory fails; restarted after For if the process ended
	FailRename   Action = "failrename"   // the same, for a rename
	FailDelete   Action = "faildelete"   // the same, for a deletion
	FailTruncate Action = "failtruncate" // the same, for a truncation
	FailDirSync  Action = "faildirsync"  // the same, for the sync of a directory
	FullDisk     Action = "fulldisk"     // the disks of a node are full for For; restarted then if the process ended
	Rot          Action = "rot"          // bits flip in a synced byte of a log of a node
	Misdirect    Action = "misdirect"    // within For, one write of a node goes to a wrong position and still succeeds
	LoseDisk     Action = "losedisk"     // the disks of a node fail permanently; after For it is restarted with empty ones
	Flip         Action = "flip"         // within For, one frame with records from one side to the other arrives with flipped bits in the records
	Replace      Action = "replace"      // the pod is deleted (clean shutdown, killed after Grace) and created again after For: its ephemeral volumes are empty
	Lose         Action = "lose"         // the host of the pod fails (power failure), and the pod is created on another host after For
	Roll         Action = "roll"         // a rolling update: the targets are replaced one after the other, each is down for For
	Hold         Action = "hold"         // requests or responses of one class from a node are delayed until For has passed
	Late         Action = "late"         // the next message of one class from a node arrives only after another change, at the latest after For
	Refuse       Action = "refuse"       // requests of one class, at a node or from a client, get an error for For
	Deny         Action = "deny"         // the brokers withdraw a permission of a client for For
)

// Actions returns every action, in a fixed order.
func Actions() []Action { return actionsThat(func(*catalog.Fault) bool { return true }) }

func actionsThat(is func(*catalog.Fault) bool) (list []Action) {
	for _, d := range catalog.All() {
		if is(&d) {
			list = append(list, Action(d.Name))
		}
	}
	return list
}

// Loses reports whether the action may lose unsynced bytes.
func (a Action) Loses() bool { return catalog.Of(a).Harm.Has(catalog.Loses) }

// Damages reports whether the action corrupts or removes synced data, which can only be restored from
// another copy.
func (a Action) Damages() bool { return catalog.Of(a).Harm.Has(catalog.Damages) }

// Downs reports whether the action ends the process of its target.
func (a Action) Downs() bool { return catalog.Of(a).Harm.Has(catalog.Downs) }

// noEffect is why a fault is skipped that is declared, but that no switch of this package applies.
const noEffect = "package faults has no effect for it"

// begin chooses the effect of a fault.
func (in *Injector) begin(f Fault) {
	if in.stopped || in.quiet {
		return
	}
	left, right, ok := in.resolve(f)
	if !ok {
		in.skip(f, nil, ErrNobody.Error())
		return
	}
	if catalog.Of(f.Action).Target == catalog.Link {
		in.injectIntoLinks(f, left, right)
		return
	}
	if f.Action == Late {
		in.late(f, left)
		return
	}
	if f.Action == Stall {
		in.stall(f, left[0])
		return
	}
	if f.Action == Roll {
		if in.roll(f, left) {
			in.injected++
		}
		return
	}
	if f.waitsForFile() {
		in.awaitFile(f)
		return
	}
	if f.Timer.Class != "" {
		in.awaitTimer(f, left)
		return
	}
	struck := false
	for _, v := range in.victims(f.Left) {
		struck = in.injectIntoNode(f, v) || struck
	}
	if struck {
		in.injected++
	}
}

// injectIntoNode injects a one-sided fault into one node and schedules its end.
func (in *Injector) injectIntoNode(f Fault, v victim) bool {
	w, n := in.world, v.node
	if in.hitsMachineVolumes(f, n) {
		in.breakVolumes(f, v)
		return false // it counts when it affects an operation
	}
	if f.Action == Deny {
		return in.deny(f, n)
	}
	if f.RefusesClient() {
		return in.refuseClient(f, n)
	}
	if !w.Up(n) {
		in.skip(f, []string{n}, "its process is down already")
		return false
	}
	if f.Action == Pause && w.Paused(n) {
		in.skip(f, []string{n}, "it is paused already")
		return false
	}
	if in.budget != nil {
		if ok, why := in.budget.Allow(f.Action, n); !ok {
			in.skip(f, []string{n}, refusal(in.budget, why))
			return false
		}
	}
	restart := in.restart(f, n)
	if catalog.Of(f.Action).Target == catalog.Disk {
		why := in.injectIntoDisk(f, v, restart)
		if why != "" {
			in.skip(f, []string{n}, why)
		}
		return why == ""
	}
	if f.Action == ClockAhead || f.Action == ClockBack {
		return in.setClock(f, n)
	}
	if f.Action == Refuse {
		return in.refuseCalls(f, n) || in.refuse(f, n)
	}
	if f.Action == Hold && f.Until.When != "" {
		return in.holdUntilMoment(f, n)
	}
	return in.injectIntoProcess(f, n, restart)
}

// injectIntoProcess ends or pauses the process of a node, or holds its requests.
func (in *Injector) injectIntoProcess(f Fault, n string, restart func()) bool {
	w := in.world
	in.log(f, []string{n}, "", false)
	switch f.Action {
	case Kill:
		w.Kill(n)
		in.until(f, []string{n}, restart)
	case Power:
		w.PowerFail(n)
		in.until(f, []string{n}, restart)
	case Lose:
		in.lose(n)
		in.until(f, []string{n}, restart)
	case Replace:
		in.ends = append(in.ends, in.replace(n, f.At, f.For, nil).heal)
	case Stop:
		life := w.Life(n)
		w.Stop(n)
		in.untilTime(f, []string{n}, func(at clock.Instant) { in.afterStop(n, life, at, restart) })
	case Pause:
		w.SetPaused(n, true)
		in.until(f, []string{n}, func() {
			if w.Paused(n) {
				w.SetPaused(n, false)
			}
		})
	case Hold:
		if !w.Hold(n, f.Class, f.At.Add(f.For)) {
			in.skip(f, []string{n}, "this simulation has no requests of class "+f.Class)
			return false
		}
	default:
		in.skip(f, []string{n}, noEffect)
		return false
	}
	return true
}

// injectIntoLinks injects a two-sided fault for every pair of nodes and schedules its end.
func (in *Injector) injectIntoLinks(f Fault, left, right []string) {
	var pairs [][2]string
	for _, a := range left {
		for _, b := range right {
			if a == b {
				continue
			}
			pairs = append(pairs, [2]string{a, b})
			if !f.OneWay {
				pairs = append(pairs, [2]string{b, a})
			}
		}
	}
	if len(pairs) == 0 {
		in.skip(f, left, "the two sides are the same node")
		return
	}
	if in.budget != nil {
		for _, n := range slices.Concat(left, right) {
			if ok, why := in.budget.Allow(f.Action, n); !ok {
				in.skip(f, []string{n}, refusal(in.budget, why))
				return
			}
		}
	}
	in.injected++
	in.log(f, slices.Concat(left, right), "", false)
	set := func(on bool) {
		for _, p := range pairs {
			switch f.Action {
			case Cut:
				in.world.Cut(p[0], p[1], on)
			case Clog:
				in.world.Clog(p[0], p[1], on)
			case Slow:
				in.world.Slow(p[0], p[1], f.By, on)
			case Reset:
				in.world.ResetConns(p[0], p[1])
			case Flip:
				in.world.Flip(p[0], p[1], f.At.Add(f.For))
			default:
				in.skip(f, p[:], noEffect)
			}
		}
	}
	set(true)
	if f.Action != Reset && f.Action != Flip {
		in.until(f, slices.Concat(left, right), func() { set(false) })
	}
}
