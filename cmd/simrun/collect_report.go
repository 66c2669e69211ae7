package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
)

// upperBound returns the largest share of seeds that fail, with a confidence of 95 %, if failed of n seeds did. For rare
// events it is the bound of a Poisson distribution (Garwood 1936), found by bisection.
func upperBound(failed, n int) float64 {
	if n == 0 {
		return 1
	}
	// atMost is the probability of at most this many failures. The sum starts with its largest term, from logarithms,
	// because exp(-mean) is 0 for a mean above 745.
	atMost := func(mean float64) float64 {
		factorial, _ := math.Lgamma(float64(failed) + 1)
		term, sum := math.Exp(float64(failed)*math.Log(mean)-mean-factorial), 0.0
		for k := failed; k >= 0 && term > sum*1e-17; k-- {
			sum += term
			term *= float64(k) / mean
		}
		return sum
	}
	lo, hi := float64(failed), float64(failed)+4*math.Sqrt(float64(failed)+1)+4
	for range 60 {
		if mid := (lo + hi) / 2; atMost(mid) > 0.05 {
			lo = mid
		} else {
			hi = mid
		}
	}
	return min(1, hi/float64(n))
}

func (c *collectCommand) print(out *screen) {
	gaps := c.gaps()
	where := ""
	if n := gaps.shards; n > 0 {
		where = " in " + times(n, "part")
	}
	if !gaps.none() {
		where += ", but the hunt is incomplete"
	}
	out.say(0, fmt.Sprintf("%s in %s%s.", capital(kinds(len(c.failures))), times(len(c.runs), "run"), where))
	out.say(0, boundText(c.failed, c.seeds))
	for _, f := range c.failures {
		out.say(4, "\n"+out.verdict(cmp.Or(f.Reason, "fail: "+f.Kind)))
		out.say(4, fmt.Sprintf("  %s failed in this way, the first after %.0f CPU seconds", times(f.Runs, "run"), f.CPUSeconds))
		if f.Problem != "" {
			out.say(4, "  The plan needs another simrun: "+f.Problem)
		}
		switch {
		case f.File != "":
			out.command(2, "replay", command("simrun replay "+planArg(f.File)))
		case f.Plan != "":
			out.plan(f.Plan)
		}
	}
	if c.summaries > 0 {
		out.say(0, fmt.Sprintf("\n%.0f CPU seconds", c.cpu))
	}
	if n := gaps.absent; n > 0 {
		out.say(4, fmt.Sprintf("incomplete: the lines of %s are missing, so that failures may be missing, too. Was the beginning of a log deleted?", times(n, "run")))
	}
	if len(gaps.unfinished) > 0 {
		out.say(4, "did not end: "+strings.Join(gaps.unfinished, ", "))
	}
	if len(gaps.missing) > 0 {
		out.say(4, "no output of: "+strings.Join(gaps.missing, ", "))
	}
	if n := len(c.unreached); c.summaries > 0 && n > 0 {
		out.say(4, fmt.Sprintf("%s that no part has reached (--json lists them)", times(n, "rare situation")))
	}
	if c.skipped > 0 {
		out.say(4, times(c.skipped, "line")+" skipped that did not come from simrun, or were cut off")
	}
}

// boundText says how many seeds failed, and how many can fail at most.
func boundText(failed, seeds int) string {
	if seeds == 0 {
		return "No new seed has run."
	}
	return fmt.Sprintf("%s of %s failed. With a confidence of 95 %%, at most %s %% of all seeds fail.", group(int64(failed)), times(seeds, "seed"), percent(upperBound(failed, seeds)))
}

// capital begins a sentence.
func capital(s string) string { return strings.ToUpper(s[:1]) + s[1:] }

// percent writes an upper bound with two significant digits. It rounds up, so that the result is still a bound.
func percent(share float64) string {
	decimals := max(0, 1-int(math.Floor(math.Log10(100*share))))
	unit := math.Pow10(decimals)
	return strconv.FormatFloat(math.Ceil(100*share*unit)/unit, 'f', decimals, 64)
}

// times returns 1 run, 2 runs.
func times(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return group(int64(n)) + " " + what + "s"
}

// collectJSON is the merged report. Its field names must not change, because users parse them.
type collectJSON struct {
	Runs       int          `json:"runs"`
	Seeds      int          `json:"seeds"`
	Failed     int          `json:"failed"`     // of the seeds
	UpperBound float64      `json:"upperBound"` // largest share of seeds that fail, with a confidence of 95 %
	CPUSeconds float64      `json:"cpuSeconds"`
	Failures   []*collected `json:"failures"`
	Unreached  []string     `json:"unreached"`
	Unfinished []string     `json:"unfinished"`
	Missing    []string     `json:"missing"`
	AbsentRuns int          `json:"absentRuns"` // runs whose lines are missing, because the beginning of an output is
}

func (c *collectCommand) printJSON(w io.Writer) {
	gaps := c.gaps()
	b, _ := json.Marshal(collectJSON{ // cannot fail: it has only strings and numbers
		len(c.runs), c.seeds, c.failed, upperBound(c.failed, c.seeds), c.cpu, append([]*collected{}, c.failures...), sorted(c.unreached),
		append([]string{}, gaps.unfinished...), append([]string{}, gaps.missing...), gaps.absent,
	})
	fmt.Fprintf(w, "%s\n", b)
}
