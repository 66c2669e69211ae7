package exits

import (
	"regexp"
	"slices"

	"trial/internal/xslices"
)

// logLevel matches the level of a log line, or the name of an exception. The group is set for a warning or worse. librdkafka writes
// syslog's numbers, as in "%3|".
var logLevel = regexp.MustCompile(`(?i:\b(?:trace|debug|info|notice)\b)|\b(?:DBG|INF)\b|%[5-7]\||` +
	`((?i:\b(?:warn|warning|error|fatal|severe|critical|panic)\b)|\b(?:WRN|ERR|FTL)\b|%[0-4]\||[a-z](?:Exception|Error)\b)`)

// IsWarning reports whether a line of output is a warning or an error. Its first level counts, so "INFO error.handler=none" is neither.
func IsWarning(line string) bool {
	match := logLevel.FindStringSubmatch(line)
	return match != nil && match[1] != ""
}

// Tail returns the last n lines of an output. If a program has logged more than that since its last warning or error, as frameworks do
// while they shut down, that line takes the first place.
func Tail[T any](lines []T, n int, text func(T) string) []T {
	from := max(len(lines)-n, 0)
	tail := slices.Clone(lines[from:])
	if i := xslices.LastIndex(lines, func(l T) bool { return IsWarning(text(l)) }); 0 <= i && i < from {
		tail[0] = lines[i]
	}
	return tail
}
