package amount

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// unit is the end of a number, with its value.
type unit struct {
	suffix string
	factor float64
}

var counts = []unit{{"", 1}, {"k", 1e3}, {"m", 1e6}, {"g", 1e9}}

var spans = []unit{
	{"ms", 0.001}, {"s", 1}, {"sec", 1}, {"second", 1}, {"m", 60}, {"min", 60}, {"minute", 60}, {"h", 3600}, {"hour", 3600}, {"hours", 3600},
	{"d", 86400}, {"day", 86400}, {"days", 86400}, {"w", 7 * 86400}, {"week", 7 * 86400},
}

var multiples = []unit{
	{"kib", 1 << 10}, {"mib", 1 << 20}, {"gib", 1 << 30}, {"tib", 1 << 40}, {"pib", 1 << 50},
	{"kb", 1e3}, {"mb", 1e6}, {"gb", 1e9}, {"tb", 1e12}, {"pb", 1e15}, {"b", 1}, {"k", 1e3}, {"m", 1e6}, {"g", 1e9}, {"t", 1e12},
}

// ParseBytes reads a number of bytes, such as 1KB, 4TB, 16KiB or 500B. A number without a unit is an error.
func ParseBytes(s string) (float64, error) {
	text := strings.ToLower(strings.ReplaceAll(s, " ", ""))
	if n, ok := withUnit(text, multiples); ok {
		return n, nil
	}
	return 0, noUnit(s, "size", "1KB, 16KiB or 4TB")
}

// ParseRate reads a rate and returns bytes a second: 50MB/s, 10Gbit/s or 2TB/day. If record is the size of a record, the
// rate may count records: 5000/s or 20M records/day. A rate in Mb/s is an error, because many people mean megabits.
func ParseRate(s string, record float64) (float64, error) {
	amount, per, divided := strings.Cut(strings.ReplaceAll(s, " ", ""), "/")
	seconds, known := 1.0, true
	if divided {
		seconds, known = withUnit("1"+strings.ToLower(per), spans)
	}
	if t, ok := strings.CutSuffix(amount, "Bps"); ok {
		amount = t + "B"
	}
	if t, ok := strings.CutSuffix(amount, "b"); ok && strings.TrimRight(t, "0123456789.") != "" {
		return 0, fmt.Errorf("%q can be bits or bytes: write %sB/s or %sbit/s", s, t, t)
	}
	amount = strings.ToLower(amount)
	n, ok := withUnit(amount, multiples)
	if t, bits := cutOne(amount, "bits", "bit", "bps"); bits {
		n, ok = withUnit(t, multiples)
		n /= 8
	}
	examples := "50MB/s or 10Gbit/s"
	if record > 0 {
		examples = "50MB/s, 2TB/day or 5000records/s"
		if t, _ := cutOne(amount, "records", "record", "rec", "messages", "message", "msgs", "msg", "events", "event"); !ok && divided {
			n, ok = withUnit(t, counts)
			n *= record
		}
	}
	if !ok || !known || strings.ContainsAny(per, "0123456789") {
		return 0, noUnit(s, "rate", examples)
	}
	return n / seconds, nil
}

// ParsePeak reads a rate as ParseRate does, or a multiple of the average rate, such as 3x.
func ParsePeak(s string, average, record float64) (float64, error) {
	if n, ok := withUnit(strings.TrimSpace(s), []unit{{"x", average}}); ok {
		return n, nil
	}
	n, err := ParseRate(s, record)
	if err != nil {
		return 0, fmt.Errorf("%w; 3x is three times the average", err)
	}
	return n, nil
}

// ParseSpeed reads what a consumer can process, in bytes a second: a rate as for ParseRate, or the time for one record,
// such as 20ms. 5m stays five megabytes a second.
func ParseSpeed(s string, record float64) (float64, error) {
	n, err := ParseRate(s, record)
	if err == nil {
		return n, nil
	}
	if seconds, noTime := ParseSpan(strings.TrimSuffix(s, "/record")); noTime == nil {
		return record / seconds, nil
	}
	return 0, fmt.Errorf("%w; 20ms is the time for one record", err)
}

// ParseSpan reads a time such as 7d, 12h or 30m, in seconds.
func ParseSpan(s string) (float64, error) {
	if n, ok := withUnit(strings.ReplaceAll(s, " ", ""), spans); ok {
		return n, nil
	}
	return 0, noUnit(s, "time", "7d, 12h or 30m")
}

// withUnit reads a positive number that ends with one of the units.
func withUnit(text string, units []unit) (float64, bool) {
	for _, u := range units {
		if t, ok := strings.CutSuffix(text, u.suffix); ok {
			if n, err := strconv.ParseFloat(t, 64); err == nil && n > 0 && !math.IsInf(n*u.factor, 0) {
				return n * u.factor, true
			}
		}
	}
	return 0, false
}

// cutOne removes the first of the suffixes that a text has.
func cutOne(text string, suffixes ...string) (string, bool) {
	for _, suffix := range suffixes {
		if t, ok := strings.CutSuffix(text, suffix); ok {
			return t, true
		}
	}
	return text, false
}

// noUnit returns the error for a text that is not of a kind.
func noUnit(s, kind, examples string) error {
	if _, err := strconv.ParseFloat(strings.TrimSpace(s), 64); err == nil {
		return fmt.Errorf("%q has no unit: write it as in %s", s, examples)
	}
	return fmt.Errorf("%q is no %s: write it as in %s", s, kind, examples)
}

// Span writes a number of seconds in one unit: 40 seconds, 1.5 hours.
func Span(seconds float64) string {
	name := "second"
	for _, u := range []unit{{"day", 86400}, {"hour", 3600}, {"minute", 60}} {
		if seconds >= u.factor {
			seconds, name = seconds/u.factor, u.suffix
			break
		}
	}
	if short(seconds) != "1" {
		name += "s"
	}
	return Format(seconds, name)
}

// Format writes a number with its unit: 1.5 TB, 875 MB/s, 3.2 cores.
func Format(n float64, unit string) string {
	if unit != "B" && unit != "B/s" {
		return strings.TrimSpace(short(n) + " " + unit)
	}
	prefix := ""
	for _, p := range []string{"k", "M", "G", "T", "P"} {
		if n < 1000 {
			break
		}
		n, prefix = n/1000, p
	}
	return short(n) + " " + prefix + unit
}

// short writes a number with three digits.
func short(n float64) string {
	switch {
	case n > 0 && n < 0.01:
		return strconv.FormatFloat(n, 'g', 2, 64)
	case n >= 100:
		return strconv.FormatFloat(n, 'f', 0, 64)
	case n >= 10:
		return strings.TrimSuffix(strconv.FormatFloat(n, 'f', 1, 64), ".0")
	}
	return strings.TrimSuffix(strings.TrimRight(strconv.FormatFloat(n, 'f', 2, 64), "0"), ".")
}
