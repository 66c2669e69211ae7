package service

import (
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// Window is a time in a run at which a kill may break a promise: a record is committed and has no effect yet, or it has its effect
// and can still come again. Only that kill shows whether the service has kept the record elsewhere.
type Window struct {
	WindowKind
	// Kill is a SuddenKill. Its time counts from the beginning of Round, and that from 1.
	Kill  faults.Fault
	Round int
	// Hold has a SuddenHold if the output is on its way at the commit, because a kill alone would not stop it.
	Hold Round
	// At is when the kill comes, and Released when the commit or the response was sent. Both count from the start of the run.
	At, Released clock.Duration
	// Length is for how long the work on the record has gone on after that.
	Length clock.Duration
}

// WindowKind is equal for windows that the same code seems to cause.
type WindowKind struct {
	Service string
	Repeats bool // the effect comes first
	// Guarded says that a correct service may have such windows: it has stored the record, or its call has an Idempotency-Key.
	Guarded bool
	Edge    Edge
	// Way tells further paths apart, such as the topics and the statements. It has no id and no time.
	Way string
	// Line is a rare line of the code that has run during the work, or "".
	Line string
}

// Edge is the place of a commit among those of a member.
type Edge uint8

// The edges. Other commits have none.
const (
	BeforeRebalance Edge = iota + 1 // the last one before its partitions change
	AfterRebalance                  // the first one after that
)

// Since returns the window with begin subtracted from the times of its kill and its hold.
func (w Window) Since(begin clock.Duration) Window {
	w.Kill.At, w.Hold = w.Kill.At.Add(-begin), w.Hold.Shifted(-begin)
	return w
}

// Machine returns the one that the kill ends.
func (w Window) Machine() string { return w.Kill.Left[0].Node }

// The situation of a window has one of two names. A long window shows work that the service puts off although nothing hinders it.
const (
	inWindow     = "kill in a window"
	inLongWindow = "kill in a long window"
)

// A window counts as long from LongWindow on. A baseline without long windows accepts those below ClearlyLongWindow, so that a small
// change of the timing does not fail its check.
const LongWindow, ClearlyLongWindow = 250 * clock.Millisecond, clock.Second

// Name returns that of its situation. isHindered says that a fault may have delayed the effect.
func (w Window) Name(isHindered bool) string {
	if w.Length >= LongWindow && !w.Repeats && !isHindered {
		return w.Service + ": " + inLongWindow
	}
	return w.Service + ": " + inWindow
}

// NamesWindow reports whether a name is the result of Window.Name.
func NamesWindow(name string) bool { return strings.HasSuffix(name, inWindow) || NamesLongWindow(name) }

// NamesLongWindow reports whether a name is that of a long window.
func NamesLongWindow(name string) bool { return strings.HasSuffix(name, inLongWindow) }

// WindowCount says what some runs have shown about windows.
type WindowCount struct {
	// Commits has those of records whose effects have a time. Acknowledgements in share groups and responses count as commits.
	Commits int `json:"commits"`
	Seen    int `json:"seen"`
	Tried   int `json:"tried"`
	// UntriedKinds counts the kinds of windows in which no kill was tried.
	UntriedKinds int `json:"untriedKinds,omitempty"`
	// Untimed names the effects whose times are not known. They may have further windows.
	Untimed []string `json:"untimed,omitempty"`
}

// Join adds the counts of other runs.
func (c *WindowCount) Join(other WindowCount) {
	c.Commits, c.Seen, c.Tried = c.Commits+other.Commits, c.Seen+other.Seen, c.Tried+other.Tried
	c.UntriedKinds, c.Untimed = c.UntriedKinds+other.UntriedKinds, xslices.Union(c.Untimed, other.Untimed)
}

// String returns the text for a pass, or "" if no run was examined.
func (c WindowCount) String() string {
	var parts []string
	if c.Commits+c.Seen > 0 {
		parts = append(parts, phrase.Count(c.Commits, "commit")+" checked"+c.kills())
	}
	if c.UntriedKinds > 0 {
		parts = append(parts, phrase.Count(c.UntriedKinds, "kind")+" of crash window not tested")
	}
	if len(c.Untimed) > 0 {
		parts = append(parts, "not checked for outputs whose write time is unknown: "+phrase.List(c.Untimed, "and"))
	}
	return strings.Join(parts, "; ")
}

// kills leaves out the number of windows. One code path opens a window for each record, so a few kills can cover thousands of them.
func (c WindowCount) kills() string {
	switch {
	case c.Seen == 0:
		return ", no crash window found"
	case c.Tried == 0:
		return ", crash windows found but not tested"
	}
	return ", crash windows tested with " + phrase.Count(c.Tried, "kill")
}

// Windows is what one run has shown.
type Windows struct {
	Count WindowCount
	// Longest has one of each kind, in the order of the run.
	Longest []Window
	// KilledAt is when its sudden kill has come, or 0.
	KilledAt clock.Duration
}

// Add keeps a window unless its kind has a longer one. After a rare line, the first one belongs to the record that has needed it.
func (all *Windows) Add(w Window) {
	i := slices.IndexFunc(all.Longest, func(old Window) bool { return old.WindowKind == w.WindowKind })
	if i < 0 {
		all.Longest = append(all.Longest, w)
	} else if old := all.Longest[i]; w.Line == "" && w.Length > old.Length || w.Line != "" && w.At < old.At {
		all.Longest[i] = w
	}
}

// Join adds the windows of another promise in the same run. The promises of a run share their commits.
func (all *Windows) Join(other Windows) {
	c := &all.Count
	c.Commits, c.Seen, c.Untimed = max(c.Commits, other.Count.Commits), max(c.Seen, other.Count.Seen), xslices.Union(c.Untimed, other.Count.Untimed)
	for _, w := range other.Longest {
		all.Add(w)
	}
}
