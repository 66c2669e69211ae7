package phrase

import "strings"

// WithoutValues returns the first line of a text with # in place of quoted text and of words with digits.
func WithoutValues(text string) string {
	text, _, _ = strings.Cut(text, "\n")
	var words []string
	quoted := false
	for _, w := range strings.Fields(text) {
		quotes := strings.Count(w, `"`)
		value := quoted || quotes > 0 || strings.ContainsAny(w, "0123456789")
		quoted = quoted != (quotes%2 == 1)
		if value {
			w = "#"
		}
		if n := len(words); value && n > 0 && (words[n-1] == "#" || words[n-1] == "and" && n > 1 && words[n-2] == "#") {
			if words[n-1] == "and" { // a list is one value: n1, n2 and n3
				words = words[:n-1]
			}
			continue
		}
		words = append(words, w)
	}
	return strings.Join(words, " ")
}
