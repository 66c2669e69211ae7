package phrase

import (
	"fmt"
	"strconv"
	"strings"
)

// Ranges lists rules, and consecutive ones as in W1-W29.
func Ranges(rules []string) string {
	has := map[string]bool{}
	for _, r := range rules {
		has[r] = true
	}
	beside := func(rule string, by int) string {
		n, err := strconv.Atoi(rule[1:])
		if err != nil { // as LIN
			return ""
		}
		return fmt.Sprint(rule[:1], n+by)
	}
	var list []string
	for _, first := range rules {
		last := first
		for has[beside(last, 1)] {
			last = beside(last, 1)
		}
		if !has[beside(first, -1)] {
			list = append(list, strings.TrimSuffix(first+"-"+last, "-"+first))
		}
	}
	return strings.Join(list, ", ")
}
