package phrase

import (
	"regexp"
	"slices"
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

// LastLines returns the last n lines of an output. If a program has logged more than that since its last warning or error, as frameworks do
// while they shut down, that line takes the first place.
func LastLines[T any](lines []T, n int, text func(T) string) []T {
	from := max(len(lines)-n, 0)
	tail := slices.Clone(lines[from:])
	for i, line := range slices.Backward(lines) {
		if IsWarning(text(line)) {
			if i < from {
				tail[0] = line
			}
			break
		}
	}
	return tail
}
