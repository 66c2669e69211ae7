package configs

import (
	"math"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// parse parses a value like ConfigDef.parseType, and returns it as Kafka prints it
// (ConfigDef.convertToString): without surrounding blanks, and with numbers and booleans in one
// spelling. ok is false if the value does not have this type.
func parse(t kmsg.ConfigType, value string) (canonical string, ok bool) {
	v := trim(value)
	switch t {
	case kmsg.ConfigTypeBoolean:
		v = strings.ToLower(v)
		return v, v == "true" || v == "false"
	case kmsg.ConfigTypeInt:
		return parseInt(v, 32)
	case kmsg.ConfigTypeShort:
		return parseInt(v, 16)
	case kmsg.ConfigTypeLong:
		return parseInt(v, 64)
	case kmsg.ConfigTypeDouble:
		return parseDouble(v)
	case kmsg.ConfigTypeList:
		words := strings.Split(v, ",")
		for i, w := range words {
			words[i] = strings.Trim(w, " \t\n\v\f\r")
		}
		return strings.Join(words, ","), true
	}
	return v, true
}

// trim implements String.trim, which also removes control characters.
func trim(s string) string { return strings.TrimFunc(s, func(r rune) bool { return r <= ' ' }) }

func parseInt(v string, bits int) (string, bool) {
	n, err := strconv.ParseInt(v, 10, bits)
	return strconv.FormatInt(n, 10), err == nil
}

// parseDouble implements Double.parseDouble and Double.toString. Parsing and printing a number
// gives the same result on every machine, and there is no other floating-point calculation
// here.
func parseDouble(v string) (string, bool) {
	digits := strings.TrimLeft(v, "+-")
	hex := strings.HasPrefix(strings.ToLower(digits), "0x")
	switch digits {
	case "NaN":
		return "NaN", len(v)-len(digits) <= 1
	case "Infinity":
		return strings.TrimPrefix(v, "+"), len(v)-len(digits) <= 1
	}
	if !hex && strings.Trim(digits, "0123456789.eE+-fFdD") != "" || strings.Contains(v, "_") {
		return "", false // Go accepts values such as inf, Java does not
	}
	if n := len(v); n > 1 && strings.ContainsAny(v[n-1:], "fFdD") && (!hex || strings.ContainsAny(v, "pP")) {
		v = v[:n-1]
	}
	f, err := strconv.ParseFloat(v, 64)
	if err != nil && !math.IsInf(f, 0) {
		return "", false
	}
	switch abs := math.Abs(f); {
	case math.IsInf(f, 1):
		return "Infinity", true
	case math.IsInf(f, -1):
		return "-Infinity", true
	case abs != 0 && (abs*1000 < 1 || abs >= 10_000_000):
		mantissa, exponent, _ := strings.Cut(strconv.FormatFloat(f, 'e', -1, 64), "e")
		n, _ := strconv.Atoi(exponent)
		return withPoint(mantissa) + "E" + strconv.Itoa(n), true
	}
	return withPoint(strconv.FormatFloat(f, 'f', -1, 64)), true
}

func withPoint(s string) string {
	if strings.Contains(s, ".") {
		return s
	}
	return s + ".0"
}

// Whole is the integer part of a number. It is limited to the largest integer, and 0 for text
// that is not a number.
func Whole(v string) int64 {
	if v == "" { // the default of many configs; each failed attempt to parse it would allocate an error
		return 0
	}
	if n, err := strconv.ParseInt(v, 10, 64); err == nil {
		return n
	}
	v = trim(v)
	if n, err := strconv.ParseInt(v, 10, 64); err == nil {
		return n
	}
	f, _ := strconv.ParseFloat(v, 64)
	switch {
	case f >= 1<<63:
		return math.MaxInt64
	case f <= -1<<63:
		return math.MinInt64
	case f != f:
		return 0
	}
	return int64(f)
}
