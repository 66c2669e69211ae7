package explore

import (
	"strings"

	"trial/sim/cluster/run"
)

// FailureKind identifies failures with the same rule and situation: the rule that was violated first, and
// its reason without nodes, partitions, offsets and other names that contain numbers.
func FailureKind(r *run.Result) string {
	reason := r.Note
	if len(r.Violations) > 0 {
		reason = r.Violations[0].Reason
	}
	reason, _, _ = strings.Cut(reason, "\n")
	var words []string
	quoted := false
	for _, w := range strings.Fields(reason) {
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
	return r.First() + " " + strings.Join(words, " ")
}
