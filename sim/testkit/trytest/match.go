package trytest

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// ExpectJSON checks the exit code of simrun try --json, and that its report matches each pattern. The report is the last line of
// the output that is a JSON object. A pattern is YAML, with or without its outer braces:
//
//	broken: {kind: lost, events: [{kind: committed}, {kind: fault}]}, remarks: {not: [{level: warning}]}
//
// A mapping requires its keys and allows others. A list requires its elements in that order and allows others between them, but []
// requires an empty or absent list. null requires an absent value, and {not: PATTERN} one that does not match. A string that
// begins with ~ is a regular expression, for text that the test itself has supplied, and one such as ">0" or "<5" compares a number
// or the length of a list. Any other value must be equal.
func ExpectJSON(t testing.TB, code int, output string, wantCode int, patterns ...string) {
	t.Helper()
	var report map[string]any
	ReadJSON(t, output, &report)
	if code != wantCode {
		t.Errorf("exit code %d, want %d:\n%s", code, wantCode, report["text"])
	}
	for _, text := range patterns {
		var pattern any
		if !strings.HasPrefix(text, "{") {
			text = "{" + text + "}"
		}
		if err := yaml.Unmarshal([]byte(text), &pattern); err != nil {
			t.Fatalf("pattern %s: %v", text, err)
		}
		if why := mismatch("report", pattern, report); why != "" {
			t.Errorf("%s\npattern: %s\n%s", why, text, report["text"])
		}
	}
}

// ReadJSON decodes the last line of an output that is a JSON object.
func ReadJSON(t testing.TB, output string, report any) {
	t.Helper()
	last := ""
	for line := range strings.Lines(output) {
		if strings.HasPrefix(line, "{") && json.Valid([]byte(line)) {
			last = line
		}
	}
	if err := json.Unmarshal([]byte(last), report); err != nil {
		t.Fatalf("the output has no report: %v\n%s", err, output)
	}
}

// mismatch says where a decoded JSON value differs from a pattern, or returns "".
func mismatch(path string, pattern, value any) string {
	isMatch := false
	switch p := pattern.(type) {
	case map[string]any:
		if not, ok := p["not"]; ok && len(p) == 1 {
			isMatch = mismatch(path, not, value) != ""
		} else if object, ok := value.(map[string]any); ok {
			for key, want := range p {
				if why := mismatch(path+"."+key, want, object[key]); why != "" {
					return why
				}
			}
			return ""
		}
	case []any:
		list, isList := value.([]any)
		rest := p
		for _, x := range list {
			if len(rest) > 0 && mismatch(path, rest[0], x) == "" {
				rest = rest[1:]
			}
		}
		isMatch = (isList || value == nil) && len(rest) == 0 && (len(p) > 0 || len(list) == 0)
	case string:
		isMatch = matchesString(p, value)
	case int:
		isMatch = value == float64(p)
	default:
		isMatch = value == pattern
	}
	if isMatch {
		return ""
	}
	got, _ := json.Marshal(value) // it has come from JSON
	return fmt.Sprintf("%s is %.3000s, want %v", path, got, pattern)
}

var comparison = regexp.MustCompile(`^([<>])(\d+)$`)

func matchesString(pattern string, value any) bool {
	text, isText := value.(string)
	if expression, ok := strings.CutPrefix(pattern, "~"); ok {
		return isText && regexp.MustCompile(expression).MatchString(text)
	}
	m := comparison.FindStringSubmatch(pattern)
	if m == nil {
		return isText && text == pattern
	}
	limit, _ := strconv.ParseFloat(m[2], 64) // it has only digits
	n, isNumber := value.(float64)
	if list, ok := value.([]any); ok {
		n, isNumber = float64(len(list)), true
	}
	return isNumber && (m[1] == ">" && n > limit || m[1] == "<" && n < limit)
}
