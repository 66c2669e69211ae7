package faults

import (
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/internal/xslices"
)

// Action is the kind of a fault.
type Action string

// The actions.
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

// actionSyntax describes the parts that a fault of an action has.
type actionSyntax struct {
	action                Action
	sides                 int  // groups of targets: 1, or 2 around "|" or ">"
	oneWay                bool // "a > b" allowed
	hasDuration, hasDelay bool // "for D", "by D"
	hasClass              bool // "hold CLASS from TARGET"
	hasTimer              bool // "latetimer CLASS of TARGET"
	hasError              bool // "refuse CLASS at TARGET with ERROR"
	hasChange             bool // "after CHANGE of TARGET" may follow; "by" may be missing
	loses, downs          bool // may lose unsynced bytes; ends the process
	affectsDisks          bool // affects disks: a target may name one, "volume 1 of n2"
	damages               bool // corrupts synced data
}

var actionSyntaxes = [...]actionSyntax{
	{action: Kill, sides: 1, hasDuration: true, downs: true},
	{action: Power, sides: 1, hasDuration: true, loses: true, downs: true},
	{action: Stop, sides: 1, hasDuration: true, downs: true},
	{action: Pause, sides: 1, hasDuration: true},
	{action: Cut, sides: 2, oneWay: true, hasDuration: true},
	{action: Clog, sides: 2, oneWay: true, hasDuration: true},
	{action: Slow, sides: 2, oneWay: true, hasDuration: true, hasDelay: true},
	{action: Reset, sides: 2},
	{action: SlowDisk, sides: 1, hasDuration: true, hasDelay: true, affectsDisks: true},
	{action: SlowSync, sides: 1, hasDuration: true, hasDelay: true, affectsDisks: true},
	{action: LateTimer, sides: 1, hasDuration: true, hasDelay: true, hasTimer: true},
	{action: ClockAhead, sides: 1, hasDuration: true, hasDelay: true},
	{action: ClockBack, sides: 1, hasDuration: true, hasDelay: true},
	{action: FailAppend, sides: 1, hasDuration: true, downs: true, affectsDisks: true},
	{action: ShortAppend, sides: 1, hasDuration: true, downs: true, affectsDisks: true},
	{action: FailSync, sides: 1, hasDuration: true, loses: true, downs: true, affectsDisks: true},
	{action: FailRead, sides: 1, hasDuration: true, downs: true, affectsDisks: true},
	{action: ShortRead, sides: 1, hasDuration: true, affectsDisks: true},
	{action: FailCreate, sides: 1, hasDuration: true, downs: true, affectsDisks: true},
	{action: FailRename, sides: 1, hasDuration: true, downs: true, affectsDisks: true},
	{action: FailDelete, sides: 1, hasDuration: true, downs: true, affectsDisks: true},
	{action: FailTruncate, sides: 1, hasDuration: true, downs: true, affectsDisks: true},
	{action: FailDirSync, sides: 1, hasDuration: true, loses: true, downs: true, affectsDisks: true},
	{action: FullDisk, sides: 1, hasDuration: true, downs: true, affectsDisks: true},
	{action: Rot, sides: 1, affectsDisks: true, damages: true},
	{action: Misdirect, sides: 1, hasDuration: true, affectsDisks: true, damages: true},
	{action: LoseDisk, sides: 1, hasDuration: true, loses: true, downs: true, affectsDisks: true, damages: true},
	{action: Flip, sides: 2, oneWay: true, hasDuration: true},
	{action: Replace, sides: 1, hasDuration: true, loses: true, downs: true},
	{action: Lose, sides: 1, hasDuration: true, loses: true, downs: true},
	{action: Roll, sides: 1, hasDuration: true, downs: true},
	{action: Hold, sides: 1, hasDuration: true, hasClass: true},
	{action: Late, sides: 1, hasDuration: true, hasDelay: true, hasClass: true, hasChange: true},
	{action: Refuse, sides: 1, hasDuration: true, hasClass: true, hasError: true},
	{action: Stall, sides: 1, hasDuration: true},
	{action: Deny, sides: 1, hasDuration: true},
}

func syntaxOf(a Action) (actionSyntax, bool) {
	for _, s := range actionSyntaxes {
		if s.action == a {
			return s, true
		}
	}
	return actionSyntax{}, false
}

// Actions returns every action, in a fixed order.
func Actions() []Action {
	return xslices.Map(actionSyntaxes[:], func(s actionSyntax) Action { return s.action })
}

// Loses reports whether the action may lose unsynced bytes.
func (a Action) Loses() bool { s, _ := syntaxOf(a); return s.loses }

// Damages reports whether the action corrupts or removes synced data, which can only be restored from
// another copy.
func (a Action) Damages() bool { s, _ := syntaxOf(a); return s.damages }

func (a Action) affectsDisks() bool { s, _ := syntaxOf(a); return s.affectsDisks }

// preposition is the word between the class of requests and the targets.
func (f Fault) preposition() string {
	switch {
	case f.Action == Refuse && !f.OneWay:
		return "at"
	case f.Action == Deny:
		return "to"
	}
	return "from"
}

// Downs reports whether the action ends the process of its target.
func (a Action) Downs() bool { s, _ := syntaxOf(a); return s.downs }

// Fault is one fault: an action on targets, at a given time or when a trigger occurs. It ends by itself
// after For.
type Fault struct {
	At     clock.Instant // time of the fault; with Steps, the time from which on their events are counted
	Steps  []Step        // its trigger: the fault is injected when the last condition is met
	Before Event         // the fault is skipped if this has happened after the last event of Steps; What is "" without it
	Action Action
	Class  string     // of Hold, Late and Refuse: the class of requests, as the simulation names it. Of Deny: the permission
	Error  string     // of Refuse: the name of the error
	File   FileFault  // the operation on a file with which the fault begins, if any
	Timer  TimerFault // the timer with which the fault begins, if any
	Left   []Target   // the targets; the sending side if OneWay
	Right  []Target   // the other side of a cut, clog, slow, reset or flip
	OneWay bool       // only packets from Left to Right. Of Refuse: see RefusesClient
	After  Change     // of Late: the messages arrive after this change, and By later
	By     clock.Duration
	For    clock.Duration

	Request RequestFault // the moment of a client with which the fault begins, if any
	Thread  string       // of Stall, in the log: the name of the thread that was delayed
	Topic   string       // of Deny and Refuse: the only topic that it concerns, if any. Refuse may name a partition
	Text    string       // of Refuse: selects the statements or calls, if not all
	Detail  string       // of an event of a service's load: the words after the action
	// Until is an injection point that ends the fault, once For has also passed; For may then be zero. The fault also ends
	// if the wait for that point times out. When the end is logged, For is the actual duration.
	Until RequestFault
}

// String returns the fault without its time or trigger, in the form that Parse reads.
func (f Fault) String() string {
	var b strings.Builder
	b.WriteString(string(f.Action))
	if f.Detail != "" {
		b.WriteString(" " + f.Detail)
	}
	if f.Topic != "" {
		b.WriteString(" " + f.Class + " of " + f.Topic + " " + f.preposition())
	} else if f.Text != "" {
		b.WriteString(" " + f.Class + " " + strconv.Quote(f.Text) + " " + f.preposition())
	} else if f.Class != "" {
		b.WriteString(" " + f.Class + " " + f.preposition())
	}
	if f.File.Kind != "" && f.File.When == "" {
		b.WriteString(" " + f.File.Kind + " of")
	}
	if f.Timer.Class != "" && f.Timer.When == "" {
		b.WriteString(" " + f.Timer.Class + " of")
	}
	writeTargets(&b, f.Left)
	if f.Timer.When != "" {
		b.WriteString(" " + f.Timer.moment())
	}
	if f.File.When != "" {
		b.WriteString(" " + f.File.moment())
	}
	if f.Right != nil {
		if f.OneWay {
			b.WriteString(" >")
		} else {
			b.WriteString(" |")
		}
		writeTargets(&b, f.Right)
	}
	if f.Error != "" {
		b.WriteString(" with " + f.Error)
	}
	if f.After.Kind != "" {
		b.WriteString(" after " + f.After.String())
	}
	if f.By != 0 {
		b.WriteString(" by " + f.By.String())
	}
	if f.Request.waits() {
		b.WriteString(" " + f.Request.String())
	}
	if f.For != 0 {
		b.WriteString(" for " + f.For.String())
	}
	if f.Until.When != "" {
		b.WriteString(" " + untilWord + " " + f.Until.asEnd())
	}
	return b.String()
}

func writeTargets(b *strings.Builder, ts []Target) {
	for i, t := range ts {
		if i > 0 {
			b.WriteByte(',')
		}
		b.WriteString(" " + t.String())
	}
}

// Schedule is a list of faults, ordered by time. Faults with equal times keep their order.
type Schedule []Fault

// Sorted returns the schedule ordered by time. A fault with a trigger stays after the fault before it.
func (s Schedule) Sorted() Schedule {
	type placed struct {
		at clock.Instant
		i  int
	}
	list := make([]placed, len(s))
	for i, f := range s {
		list[i] = placed{f.At, i}
		if f.Anchored() && i > 0 {
			list[i].at = max(f.At, list[i-1].at)
		}
	}
	slices.SortStableFunc(list, func(a, b placed) int { return int(min(1, max(-1, a.at-b.at))) })
	out := slices.Clone(s)
	for i := range list {
		out[i] = s[list[i].i]
	}
	return out
}

// End returns the time at which the last fault of the schedule has ended. For a fault with a trigger it
// uses the earliest possible start.
func (s Schedule) End() clock.Instant {
	var end clock.Instant
	for _, f := range s {
		end = max(end, f.At.Add(f.Longest()))
	}
	return end
}

// String returns one fault a line, with times and triggers first.
func (s Schedule) String() string {
	width := 0
	for _, f := range s {
		if !f.Anchored() {
			width = max(width, len(f.At.String()))
		}
	}
	var b strings.Builder
	for _, f := range s {
		when, gap := f.When(), " "
		if !f.Anchored() {
			gap = strings.Repeat(" ", width-len(when)+2)
		}
		b.WriteString("  " + when + gap + f.String() + "\n")
	}
	return b.String()
}
