package testrun

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"trial/faults"
	"trial/internal/file/textfile"
	"trial/sim/cluster/plan"
	"trial/sim/internal/gotest"
	"trial/sim/service"
	"trial/sim/simtest/internal/testconfig"
)

// The first words of the lines of a plan file that are not part of the plan. They come before
// it.
const (
	withoutKey   = "without"        // omitted faults of the function, counted from 1: without 1 3
	CountKey     = "count"          // a smaller result of a call of Count: count 2 10
	CopiesKey    = "replicas"       // fewer machines of a service: replicas payments 1
	needsKey     = "needs"          // the settings that the failure needs, if any: needs connections.max.idle.ms orders:retention.ms
	SituationKey = "situation"      // a fault or an event of one: situation 12s kill payments-1 after commit for 1s
	paceKey      = "pace"           // how long a record waits for its effect without faults: pace 2m0s
	outputsKey   = "outputs"        // only old files have it: outputs picks
	orderLine    = "order arrival"  // goroutines run in the order in which they became ready
	restartsLine = "restarts quick" // see Attempt.QuickRestarts
	RepeatLine   = "faults repeat"  // see Attempt.RepeatsFaults
)

// Text formats the attempt as a plan file, with the failure report as comments at the
// top.
func (a Attempt) Text(story string) string {
	var b strings.Builder
	b.WriteString(gotest.Comment(story))
	for _, l := range a.choices() {
		b.WriteString(l + "\n")
	}
	b.WriteString(a.Plan.String())
	return b.String()
}

// choices returns the lines for the parts of the attempt beside its plan.
func (a Attempt) choices() (lines []string) {
	if len(a.Skip) > 0 {
		l := withoutKey
		for _, n := range slices.Sorted(slices.Values(a.Skip)) {
			l += " " + strconv.Itoa(n)
		}
		lines = append(lines, l)
	}
	for _, z := range a.Sizes {
		lines = append(lines, fmt.Sprintf("%s %d", z.What, z.N))
	}
	for _, f := range a.Round {
		lines = append(lines, SituationKey+" "+service.WithTime(f))
	}
	if a.Pace > 0 {
		lines = append(lines, paceKey+" "+a.Pace.String())
	}
	if a.InOrder {
		lines = append(lines, orderLine)
	}
	if a.QuickRestarts {
		lines = append(lines, restartsLine)
	}
	if a.RepeatsFaults && len(a.Plan.Faults) > 0 {
		lines = append(lines, RepeatLine)
	}
	if len(a.Needs) > 0 {
		lines = append(lines, needsKey+" "+strings.Join(a.Needs, " "))
	}
	return lines
}

// noSetting stands for an empty list after needsKey. Only old files have it.
const noSetting = "no-setting"

// parseChoice reads a line of choices. It returns false for other lines.
func (a *Attempt) parseChoice(words []string) (is bool, err error) {
	switch {
	case words[0] == withoutKey && a.Skip == nil:
		a.Skip, err = numbers(words[1:])
	case words[0] == CountKey || words[0] == CopiesKey:
		var z Size
		z, err = parseSize(words)
		a.Sizes = append(a.Sizes, z)
	case strings.Join(words, " ") == orderLine:
		a.InOrder = true
	case strings.Join(words, " ") == restartsLine:
		a.QuickRestarts = true
	case strings.Join(words, " ") == RepeatLine:
		a.RepeatsFaults = true
	case words[0] == SituationKey:
		var f faults.Fault
		f, err = service.ParseEntry(strings.Join(words[1:], " "))
		a.Round = append(a.Round, f)
	case words[0] == paceKey:
		a.Pace, err = parsePace(words)
	case words[0] == outputsKey: // every topic is compared now
	case words[0] == needsKey:
		a.Needs = slices.DeleteFunc(words[1:], func(w string) bool { return w == noSetting })
	default:
		return false, nil
	}
	return true, err
}

// ReadPlan reads a plan file.
func ReadPlan(file string) (Attempt, error) {
	text, err := textfile.ReadText(file, "a plan", 16*textfile.MiB)
	if err != nil {
		return Attempt{}, err
	}
	a, err := ParsePlan(text)
	if err != nil {
		return a, fmt.Errorf("%s: %w", file, err)
	}
	return a, nil
}

// ParsePlan is the inverse of Attempt.Text.
func ParsePlan(text string) (a Attempt, err error) {
	lines := strings.Split(text, "\n")
	planned := false
	for i, l := range lines {
		words := strings.Fields(l)
		if len(words) == 0 {
			continue
		}
		planned, a.QuickRestarts = planned || words[0] == "plan", a.QuickRestarts || plan.IsFirstVersion(words)
		if planned && words[0] != withoutKey {
			continue
		}
		is, err := a.parseChoice(words)
		if err != nil {
			return a, fmt.Errorf("line %d: %s: %w", i+1, words[0], err)
		}
		if is {
			lines[i] = "" // the line numbers of the plan must not change
		}
	}
	a.Plan, err = plan.ParsePlan(strings.Join(lines, "\n"))
	if errors.As(err, new(*faults.UnknownNodeError)) {
		err = cmp.Or(testconfig.Validate(&a.Plan), a.Plan.CheckWorkload())
	}
	return a, err
}

// numbers reads the numbers of faults.
func numbers(words []string) ([]int, error) {
	all := []int{}
	for _, w := range words {
		n, err := strconv.Atoi(w)
		if err != nil || n < 1 {
			return nil, fmt.Errorf("%q is not the number of a fault, counted from 1", w)
		}
		all = append(all, n)
	}
	return all, nil
}

// parseSize reads a line such as "replicas payments 1".
func parseSize(words []string) (Size, error) {
	if len(words) == 3 {
		if n, err := strconv.Atoi(words[2]); err == nil && n >= 1 {
			return Size{words[0] + " " + words[1], n}, nil
		}
	}
	return Size{}, fmt.Errorf("write it as in %q or %q", CountKey+" 2 10", CopiesKey+" payments 1")
}

func parsePace(words []string) (time.Duration, error) {
	if len(words) == 2 {
		d, err := time.ParseDuration(words[1])
		if err == nil && d > 0 && d <= 24*time.Hour {
			return d, nil
		}
	}
	return 0, errors.New(`write it with a time of at most a day, as in "` + paceKey + ` 2m"`)
}

// FaultKey identifies a fault of a plan. A trigger replaces a fault's time when it fires.
func FaultKey(f faults.Fault) string {
	if f.Anchored() {
		f.At = 0
	}
	return f.When() + " " + f.String()
}
