package board

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const bugTable = "bugs.txt"

// These columns of the table are the board's. The script reads those before the set.
const (
	nameColumn    = 0
	serviceColumn = 4
	setColumn     = 6
	symptomColumn = 7 // It is the last one, so it may contain the separator.
)

// bugName matches the names that can be part of a file's name.
var bugName = regexp.MustCompile(`^\w[\w.-]*$`)

// bug is a bug of a library, which a later release has fixed.
type bug struct {
	set     string
	symptom *regexp.Regexp
	fatal   bool     // the service doesn't work even without faults
	source  string   // the file or folder of its service
	setup   []string // the columns that the trial depends on
}

// parseBugs returns a service for each row of the table of a folder.
func parseBugs(folder, table string) ([]service, error) {
	var services []service
	for i, line := range strings.Split(table, "\n") {
		if strings.TrimSpace(line) == "" || line[0] == '#' {
			continue
		}
		name, b, err := parseBug(line)
		if err == nil && slices.ContainsFunc(services, func(s service) bool { return s.name == name }) {
			err = fmt.Errorf("an earlier row is called %s, too; rename one", name)
		}
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", filepath.Join(folder, bugTable), i+1, err)
		}
		services = append(services, service{name, folder, b})
	}
	return services, nil
}

func parseBug(line string) (name string, b *bug, err error) {
	cells := strings.SplitN(line, "|", symptomColumn+1)
	for i := range cells {
		cells[i] = strings.TrimSpace(cells[i])
	}
	if len(cells) <= symptomColumn || cells[symptomColumn] == "" {
		return "", nil, fmt.Errorf("a row needs %d columns with | between them, and a symptom in the last", symptomColumn+1)
	}
	name = cells[nameColumn]
	if !bugName.MatchString(name) {
		return "", nil, fmt.Errorf("%q is no name; use letters, digits and hyphens", name)
	}
	symptom, err := regexp.Compile("(?s)" + cells[symptomColumn])
	if err != nil {
		return "", nil, fmt.Errorf("the symptom must be a regular expression: %w", err)
	}
	source, _, _ := strings.Cut(cells[serviceColumn], " ")
	fatal := strings.HasPrefix(cells[symptomColumn], "<not-working>")
	return name, &bug{set: cells[setColumn], symptom: symptom, fatal: fatal, source: source, setup: cells[:setColumn]}, nil
}

// Documented returns the result that the README of a folder has for a bug. That is the first word of its last column.
func Documented(folder, name string) (string, error) {
	file := filepath.Join(folder, "README.md")
	page, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	match := regexp.MustCompile("(?m)^\\| `" + regexp.QuoteMeta(name) + "` .*\\| (\\w+)[^|]*\\|\r?$").FindSubmatch(page)
	if match == nil {
		return "", fmt.Errorf("%s has no row with a result for %s", file, name)
	}
	return string(match[1]), nil
}

// shownBy returns the first complaint of a report that has the symptom.
func (b *bug) shownBy(r report) (complaint, bool) {
	if !r.works() && !b.fatal { // the stack trace of a failed import can match a symptom by accident
		return complaint{}, false
	}
	for _, c := range r.complaints() {
		if b.symptom.MatchString(c.text) {
			return c, true
		}
	}
	return complaint{}, false
}

func (b *bug) isIn(r report) bool {
	_, ok := b.shownBy(r)
	return ok
}

// outcome counts a symptom only if the fixed release has been through the same situation without it.
func (b *bug) outcome(own, fixed report) (outcome, find) {
	shown, ok := b.shownBy(own)
	switch {
	case !ok:
		return missed, find{}
	case b.isIn(fixed):
		return bothFail, shown.find
	case !fixed.decided() || len(fixed.Shortfalls) > 0:
		return noVerdict, shown.find
	case fixed.failed() && fixed.failure().situation == withoutFaults && shown.situation != withoutFaults:
		return noVerdict, shown.find // another bug has ended the twin before the scenario
	}
	return shown.outcome, shown.find
}
