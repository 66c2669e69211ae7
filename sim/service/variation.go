package service

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"trial/clock"
	"trial/faults"
)

// Variation says how the record or request of the event VariedRecord differs from the others of its load.
type Variation struct {
	In    string // the topic or the request of the load; "" for the first load that has the field
	Field string // a path with dots, a placeholder such as {{ms}}, or Timestamp
	// Value is the JSON that the field gets. Shift moves a time instead. With neither, the field is absent.
	Value string
	Shift clock.Duration
}

// Timestamp stands for the record's own timestamp in place of a field.
const Timestamp = "(timestamp)"

// longestShift keeps the times of a run after 1970.
const longestShift = 20 * 365 * 24 * clock.Hour

const (
	plainName = `[\w.@${}()-]+`
	anyName   = `("(?:[^"\\]|\\.)*"|` + plainName + `)`
)

var (
	isPlainName = regexp.MustCompile(`^` + plainName + `$`)
	// variationText has the groups: load, absent field, other field, value, shift, direction.
	variationText = regexp.MustCompile(`^(?:in\s+` + anyName + `\s+)?(?:without\s+` + anyName + `|with\s+` + anyName + `(?:\s*=\s*(.+)|\s+(\S+)\s+(ahead|late)))$`)
)

// String returns the words that follow the name of the event.
func (v Variation) String() string {
	if v.In == "" {
		return v.How()
	}
	return "in " + quotedName(v.In) + " " + v.How()
}

// How is String without the load.
func (v Variation) How() string {
	switch field := quotedName(v.Field); {
	case v.Shift > 0:
		return fmt.Sprintf("with %s %s ahead", field, shortDuration(v.Shift))
	case v.Shift < 0:
		return fmt.Sprintf("with %s %s late", field, shortDuration(-v.Shift))
	case v.Value == "":
		return "without " + field
	default:
		return "with " + field + "=" + v.Value
	}
}

func quotedName(name string) string {
	if isPlainName.MatchString(name) {
		return name
	}
	return strconv.Quote(name)
}

// shortDuration writes whole hours and minutes as such.
func shortDuration(d clock.Duration) string {
	switch {
	case d%clock.Hour == 0:
		return fmt.Sprintf("%dh", d/clock.Hour)
	case d%clock.Minute == 0:
		return fmt.Sprintf("%dm", d/clock.Minute)
	}
	return d.String()
}

// VariationOf returns the variation of an event VariedRecord that ParseEntry has accepted.
func VariationOf(f faults.Fault) Variation {
	v, _ := parseVariation(f.Detail)
	return v
}

func parseVariation(text string) (v Variation, ok bool) {
	m := variationText.FindStringSubmatch(strings.TrimSpace(text))
	if m == nil {
		return v, false
	}
	unquoted := func(name string) string {
		text, err := strconv.Unquote(name)
		if err != nil {
			return name
		}
		return text
	}
	v = Variation{In: unquoted(m[1]), Field: unquoted(m[2] + m[3]), Value: m[4]}
	if m[5] == "" {
		return v, v.Field != Timestamp && (v.Value == "" || json.Valid([]byte(v.Value)))
	}
	shift, err := clock.Parse(m[5])
	v.Shift = shift
	if m[6] == "late" {
		v.Shift = -shift
	}
	return v, err == nil && shift > 0 && shift <= longestShift
}

// parseVariedRecord completes the event f from its line.
func parseVariedRecord(f faults.Fault, line string) (faults.Fault, error) {
	_, text, _ := strings.Cut(line, string(VariedRecord))
	v, ok := parseVariation(text)
	if !ok {
		return f, fmt.Errorf(`fault %q: write it as in: 2s %s with amount=0. Other endings are: with name="Zoë", with note=null, without note, `+
			"with at 2h ahead, with %s 5s late. Before them, in orders selects the load", line, VariedRecord, Timestamp)
	}
	f.Detail = v.String()
	return f, nil
}
