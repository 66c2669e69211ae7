package formats

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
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

// checkJSON returns an error with the line of the first mistake.
func checkJSON(text string) error {
	err := json.Unmarshal([]byte(text), new(json.RawMessage))
	if wrong, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("line %d: %w", 1+strings.Count(text[:max(wrong.Offset-1, 0)], "\n"), err)
	}
	return err
}
