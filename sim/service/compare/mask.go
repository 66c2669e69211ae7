package compare

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Mask marks the values that faults may change although all runs without faults agree on them. A sequence has gaps after a
// rollback, a date changes only at midnight, and a partition moves to another machine. It only guesses: a Model takes the mask
// off an id unless runs show that the field needs it.
type Mask struct {
	Epoch    time.Time // the wall clock at the start of the run
	Machines []string

	isID map[string]bool // by the name of a field
}

var (
	word     = regexp.MustCompile(`[\pL\pN]+(?:[-_][\pL\pN]+)*`)
	digits   = regexp.MustCompile(`\d+`)
	decimal  = regexp.MustCompile(`^-?\d+(\.\d+)?([eE][-+]?\d+)?$`)
	longReal = regexp.MustCompile(`\b\d{10,19}(\.\d+)?\b`)
	clock    = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d([.,]\d+)?)?(Z|[-+]\d\d(:?\d\d)?)?|\b\d\d:\d\d:\d\d(\.\d+)?`)
	// randomID matches a UUID, an ObjectId or a hash, and a ULID.
	randomID = regexp.MustCompile(`(?i:[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|\b[\da-f]{24,}\b)|\b0[\dA-Z]{25}\b`)
	// loadID matches the ids that Trial gives to the load. They are the same in each run.
	loadID         = regexp.MustCompile(`(rec|key)-\d+`)
	loadIDOrDigits = regexp.MustCompile(loadID.String() + `|\d+`)

	camelHump = regexp.MustCompile(`([a-z\d])([A-Z])`)
	idName    = regexp.MustCompile(`^\(key\)|(^|[._$-])(o?ids?|[a-z]{3,}id|pk|key|no|nr|number|seq|sequence|serial|ref|reference)(\.(long|int|string))?$`)
	// bookkeeping matches the fields that may tell how the work was done.
	bookkeeping = regexp.MustCompile(`(^|[._-])(version|__v|attempts?|retry|retries|tries|(attempt|retry|delivery)_count|redelivered|last_error|` +
		`offset|partition|lsn|tx_?id|next_val|pid|thread|hostname|locked_by|(duration|elapsed|latency|took)(_[a-z]+)?)$`)
)

func snakeCase(name string) string {
	return strings.ToLower(camelHump.ReplaceAllString(name, "${1}_$2"))
}

// namesID reports whether the numbers in a field may come from a sequence.
func (m *Mask) namesID(field string) bool {
	is, known := m.isID[field]
	if !known {
		name := snakeCase(field)
		is = idName.MatchString(name) && !strings.HasSuffix(name, "paid") && !strings.HasSuffix(name, "valid")
		if m.isID == nil {
			m.isID = map[string]bool{}
		}
		m.isID[field] = is
	}
	return is
}

func (m *Mask) cell(field string, texts []string) (c cell) {
	var masked, withIDs []string
	for _, text := range texts {
		timeless := m.withoutTimes(text)
		plain := randomID.ReplaceAllString(timeless, "<id>")
		if m.namesID(field) {
			plain = withoutNumbers(plain)
		}
		c.hasID = c.hasID || plain != timeless
		masked, withIDs = append(masked, rounded(plain)), append(withIDs, rounded(timeless))
	}
	slices.Sort(masked)
	slices.Sort(texts)
	slices.Sort(withIDs)
	c.withIDs = strings.Join(withIDs, ", ")
	c.raw, c.masked = strings.Join(texts, ", "), strings.Join(masked, ", ")
	return c
}

// withoutTimes masks times and the names of machines.
func (m *Mask) withoutTimes(text string) string {
	if slices.Contains(m.Machines, text) {
		return "<machine>"
	}
	if decimal.MatchString(text) && m.isTime(text) {
		return "<time>"
	}
	return longReal.ReplaceAllStringFunc(clock.ReplaceAllString(text, "<time>"), func(number string) string {
		if m.isTime(number) {
			return "<time>"
		}
		return number
	})
}

// isTime reports whether a number is a Unix time from a day before the run to a year after it, in any usual unit.
func (m *Mask) isTime(number string) bool {
	const day = 24 * 60 * 60
	n, _ := strconv.ParseFloat(number, 64)
	return slices.ContainsFunc([]float64{1, 1e3, 1e6, 1e9}, func(unit float64) bool {
		since := n/unit - float64(m.Epoch.Unix())
		return -day < since && since < 367*day
	})
}

func withoutNumbers(text string) string {
	return loadIDOrDigits.ReplaceAllStringFunc(text, func(found string) string {
		if loadID.MatchString(found) {
			return found
		}
		return "#"
	})
}

// rounded hides that a sum of floats depends on their order.
func rounded(text string) string {
	if !strings.Contains(text, ".") || !decimal.MatchString(text) {
		return text
	}
	n, _ := strconv.ParseFloat(text, 64)
	return strconv.FormatFloat(n, 'g', 12, 64)
}

// fieldName masks the key of an object, which is an id or a time if the object is a map.
func (m *Mask) fieldName(name string) string {
	if loadID.MatchString(name) || randomID.MatchString(name) || decimal.MatchString(name) || clock.MatchString(name) {
		return "*"
	}
	return name
}

// Pattern returns a name for all paths or keys that differ only after their first word, as /orders for /orders/7.
func Pattern(name string) string {
	at := word.FindStringIndex(name)
	if at == nil {
		return name
	} else if digits.MatchString(name[:at[1]]) && at[1]-at[0] > len("v1") {
		return name[:at[0]] + "*"
	}
	return name[:at[1]]
}

// hasSequence reports whether a field has texts with consecutive numbers, such as "order 7 is paid".
func hasSequence(rows []Row, field string) bool {
	const least = 8
	byPlace := map[int]map[int]bool{}
	for _, r := range rows {
		text := r[field].masked
		if strings.Trim(text, "0123456789., -") == "" {
			continue
		}
		for i, found := range digits.FindAllString(loadID.ReplaceAllString(text, ""), -1) {
			if byPlace[i] == nil {
				byPlace[i] = map[int]bool{}
			}
			n, _ := strconv.Atoi(found)
			byPlace[i][n] = true
		}
	}
	for _, numbers := range byPlace {
		followed := 0
		for n := range numbers {
			if numbers[n+1] {
				followed++
			}
		}
		if followed >= least && followed == len(numbers)-1 {
			return true
		}
	}
	return false
}
