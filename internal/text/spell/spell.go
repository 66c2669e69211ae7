// Package spell compares words, for error messages that suggest the intended word.
//
// # Invariants
//
//   - a distance is symmetric, and it is 0 only for equal words
//
// Not here: the list of valid words, and the maximum distance of a suggestion (both belong to the
// callers).
package spell

// Closest returns the first of the known words that has the smallest distance to a word. It returns "" if no distance is below a limit.
func Closest(word string, known []string, limit int) (best string) {
	for _, k := range known {
		if d := Distance(word, k); d < limit {
			best, limit = k, d
		}
	}
	return best
}

// Distance returns the Levenshtein distance of two words in bytes: the smallest number of
// insertions, deletions and replacements. So a swap of two adjacent bytes counts as two.
func Distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := 1; i <= len(a); i++ {
		diag := row[0]
		row[0] = i
		for j := 1; j <= len(b); j++ {
			cost := diag
			if a[i-1] != b[j-1] {
				cost++
			}
			diag = row[j]
			row[j] = min(cost, row[j]+1, row[j-1]+1)
		}
	}
	return row[len(b)]
}
