// Package phrase writes numbers and lists as parts of English sentences, and picks the log lines that a report quotes.
//
// Not here: times and sizes, whose precision depends on the reader.
package phrase

import (
	"fmt"
	"strings"
)

// Count returns a number with its noun: 1 record, 2 records, 2 batches.
func Count[T int | int32 | int64](n T, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	if strings.HasSuffix(noun, "ch") {
		noun += "e"
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// List returns "a, b and c" for the conjunction "and", and "" without items.
func List(items []string, conjunction string) string {
	if n := len(items) - 1; n > 0 {
		return strings.Join(items[:n], ", ") + " " + conjunction + " " + items[n]
	}
	return strings.Join(items, "")
}

// Range returns "3 to 5", or "3" if both ends are equal.
func Range(first, last int64) string {
	if first == last {
		return fmt.Sprint(first)
	}
	return fmt.Sprintf("%d to %d", first, last)
}
