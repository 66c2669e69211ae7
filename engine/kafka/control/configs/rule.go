package configs

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// rule is one of Kafka's validators (ConfigDef.Validator).
type rule struct {
	kind     string   // class name in Kafka
	least    string   // lower bound of a Range; empty: none
	most     string   //
	words    []string // valid words of ValidString, CaseInsensitiveValidString and ValidList; none: any word
	nonEmpty bool     // a ValidList that must not be empty
}

// newRule parses the description of a validator in the table: its class, and the text that it
// prints for itself.
func newRule(text string) rule {
	kind, text, _ := strings.Cut(text, " ")
	r := rule{kind: kind}
	if at := strings.IndexByte(text, '['); at >= 0 && strings.HasSuffix(text, "]") && kind != "ThrottledReplicaListValidator" {
		inner := text[at+1 : len(text)-1]
		if kind == "Range" {
			r.least, r.most, _ = strings.Cut(inner, ",...")
			r.most = strings.TrimPrefix(r.most, ",")
		} else if inner != "" {
			r.words = strings.Split(inner, ", ")
		}
	}
	r.nonEmpty = kind == "list" && strings.Contains(" "+text+" ", " filled ")
	return r
}

// check returns Kafka's message for an invalid value that has the right type; empty if the
// value is valid.
func (d *Def) check(v string) string {
	invalid := func(format string, args ...any) string {
		return fmt.Sprintf("Invalid value %s for configuration %s: %s", v, d.Name, fmt.Sprintf(format, args...))
	}
	switch d.rule.kind {
	case "Range":
		if d.rule.least != "" && lessThanNumber(v, d.rule.least) {
			return invalid("Value must be at least %s", d.rule.least)
		}
		if d.rule.most != "" && lessThanNumber(d.rule.most, v) {
			return invalid("Value must be no more than %s", d.rule.most)
		}
	case "LambdaValidator": // compression.gzip.level
		if n := Whole(v); n != -1 && (n < 1 || n > 9) {
			return invalid("Value must be between 1 and 9 or equal to -1")
		}
	case "ValidString":
		if !slices.Contains(d.rule.words, v) {
			return invalid("String must be one of: %s", strings.Join(d.rule.words, ", "))
		}
	case "CaseInsensitiveValidString":
		if !slices.Contains(d.rule.words, strings.ToUpper(v)) {
			return invalid("String must be one of (case insensitive): %s", strings.Join(d.rule.words, ", "))
		}
	case "NonEmptyString":
		if v == "" {
			return invalid("String must be non-empty")
		}
	case "ThrottledReplicaListValidator":
		if !replicaList(v) {
			return fmt.Sprintf("Invalid value [%s] for configuration %[2]s: %[2]s must be the literal '*' or a list of replicas in the following format: [partitionId]:[brokerId],[partitionId]:[brokerId],...",
				strings.ReplaceAll(v, ",", ", "), d.Name)
		}
	case "Validator": // share.auto.offset.reset
		if !resetStrategy(v) {
			return invalid("Invalid value `%s` for configuration %s. The value must be either 'earliest', 'latest' or of the format 'by_duration:<PnDTnHnMn.nS>'.", v, d.Name)
		}
	case "list":
		return d.checkList(v)
	}
	return ""
}

// checkList implements ConfigDef.ValidList.
func (d *Def) checkList(v string) string {
	if v == "" {
		if d.rule.nonEmpty {
			legal := "any non-empty value"
			if len(d.rule.words) > 0 {
				legal = "[" + strings.Join(d.rule.words, ", ") + "]"
			}
			return fmt.Sprintf("Configuration '%s' must not be empty. Valid values include: %s", d.Name, legal)
		}
		return ""
	}
	for _, w := range strings.Split(v, ",") {
		if w == "" {
			return fmt.Sprintf("Configuration '%s' values must not be empty.", d.Name)
		}
		if len(d.rule.words) > 0 && !slices.Contains(d.rule.words, w) {
			return fmt.Sprintf("Invalid value %s for configuration %s: String must be one of: %s", w, d.Name, strings.Join(d.rule.words, ", "))
		}
	}
	return ""
}

// lessThanNumber reports whether the number a is less than b.
func lessThanNumber(a, b string) bool {
	x, errX := strconv.ParseInt(a, 10, 64)
	y, errY := strconv.ParseInt(b, 10, 64)
	if errX == nil && errY == nil {
		return x < y
	}
	f, _ := strconv.ParseFloat(a, 64)
	g, _ := strconv.ParseFloat(b, 64)
	return f < g
}

// replicaList implements ThrottledReplicaListValidator.
func replicaList(v string) bool {
	if strings.Trim(v, ",") == "*" {
		return true
	}
	for _, w := range strings.Split(v, ",") {
		partition, broker, ok := strings.Cut(w, ":")
		if w != "" && (!ok || partition == "" || broker == "" || strings.Trim(partition+broker, "0123456789") != "") {
			return false
		}
	}
	return true
}

// isoDuration matches the text that Duration.parse accepts, without negative durations.
var isoDuration = regexp.MustCompile(`^(?i:P(?:\+?(\d+)D)?(?:T(?:\+?(\d+)H)?(?:\+?(\d+)M)?(?:\+?(\d+)(?:[.,](\d{0,9}))?S)?)?)$`)

// resetStrategy implements AutoOffsetResetStrategy without "none".
func resetStrategy(v string) bool {
	_, byDuration := ByDuration(v)
	return v == "latest" || v == "earliest" || byDuration
}

// ByDuration returns the milliseconds of a reset strategy such as by_duration:PT1H.
func ByDuration(v string) (ms int64, ok bool) {
	span, ok := strings.CutPrefix(v, "by_duration:")
	m := isoDuration.FindStringSubmatch(span)
	if !ok || m == nil || !strings.ContainsAny(span, "0123456789") {
		return 0, false
	}
	for i, unit := range []int64{86_400_000, 3_600_000, 60_000, 1000} {
		ms += min(Whole(m[i+1]), 1<<32) * unit // no overflow, and still before 1970
	}
	return ms + Whole((m[5] + "000")[:3]), true
}

// bounds are the smallest and the largest valid integer.
func (d *Def) bounds() (least, most int64) {
	least, most = -1<<63, 1<<63-1
	switch d.Type {
	case kmsg.ConfigTypeInt:
		least, most = -1<<31, 1<<31-1
	case kmsg.ConfigTypeShort:
		least, most = -1<<15, 1<<15-1
	}
	if d.rule.least != "" {
		least = max(least, Whole(d.rule.least))
	}
	if d.rule.most != "" {
		most = min(most, Whole(d.rule.most))
	}
	return least, most
}
