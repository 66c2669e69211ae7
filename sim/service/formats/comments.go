package formats

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

var stringOrComment = regexp.MustCompile(`(?s)"(?:[^"\\]|\\.)*"|//[^\n]*|/\*.*?\*/`)

// withoutComments removes the comments that Avro's parser for Java allows in JSON. Other clients refuse them, so the registry
// must not have them. Lines keep their numbers.
func withoutComments(text string) string {
	return stringOrComment.ReplaceAllStringFunc(text, func(found string) string {
		if found[0] == '"' {
			return found
		}
		return " " + strings.Repeat("\n", strings.Count(found, "\n"))
	})
}

// checkJSON returns an error with the line of the first mistake. It also refuses what the compilers need too much time or memory
// for: a number above the range of a double, and deep nesting.
func checkJSON(text string) error {
	var value any
	err := json.Unmarshal([]byte(text), &value)
	if wrong, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("line %d: %w", 1+strings.Count(text[:max(wrong.Offset-1, 0)], "\n"), err)
	} else if err == nil && depthOf(value) > mostLevels {
		return fmt.Errorf("it has more than %d levels", mostLevels)
	}
	return err
}

const mostLevels = 500

func depthOf(value any) (depth int) {
	list, _ := value.([]any)
	if object, ok := value.(map[string]any); ok {
		list = slices.Collect(maps.Values(object))
	}
	for _, inner := range list {
		depth = max(depth, 1+depthOf(inner))
	}
	return depth
}
