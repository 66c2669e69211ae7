package instrument

import (
	"regexp"
	"strings"
)

var unfitFlag = regexp.MustCompile(`(?:^|\s)-?(-overlay|-cover(?:pkg|mode)|-(?:cover|race|msan|asan)(?:\s|$|=true))`)

// UnfitFlag returns the first flag of go build that rewrites files itself, or that would report the reads of the agent, or "".
func UnfitFlag(flags string) string {
	if match := unfitFlag.FindStringSubmatch(flags); match != nil {
		return strings.TrimSpace(match[1])
	}
	return ""
}
