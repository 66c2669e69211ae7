package exits

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// RaceStatus is the exit status of a Go program that has reported a data race.
const RaceStatus = 66

// RaceReader finds the reports of Go's race detector in the standard error of one process.
type RaceReader struct {
	// Found says that it has returned a race.
	Found bool

	inReport          bool
	access, function  string // of the stack and the frame whose lines come next
	functions, places []string
}

var (
	raceAccess   = regexp.MustCompile(`^((?:Previous )?(?i:(?:atomic )?(?:read|write))) at 0x`)
	raceFunction = regexp.MustCompile(`^  (\S.*)\(\)$`)
	raceFile     = regexp.MustCompile(`^      (.+:\d+)`)
	// closure matches the part of a function's name that changes when the code gets another closure.
	closure = regexp.MustCompile(`\.(func|gowrap|deferwrap)\d.*`)
)

// Read takes the next line, and returns a race at the end of its report. Its Error has the functions of both accesses, whichever came first.
func (r *RaceReader) Read(line string) *Cause {
	switch {
	case line == "WARNING: DATA RACE":
		*r = RaceReader{Found: r.Found, inReport: true}
	case !r.inReport:
	case line == "==================":
		r.inReport, r.Found = false, true
		slices.Sort(r.functions)
		return &Cause{Error: strings.Join(slices.Compact(r.functions), " and "), Message: strings.Join(r.places, ", ")}
	default:
		r.readStack(line)
	}
	return nil
}

// readStack keeps the first frame of each access that is not in the runtime.
func (r *RaceReader) readStack(line string) {
	switch access, function, file := raceAccess.FindStringSubmatch(line), raceFunction.FindStringSubmatch(line), raceFile.FindStringSubmatch(line); {
	case line == "":
		r.access = ""
	case access != nil:
		r.access = strings.ToLower(access[1])
	case function != nil:
		r.function = function[1]
	case file != nil && r.access != "" && !ofRuntime.MatchString(r.function+" "+file[1]):
		name := path.Base(r.function)
		r.functions = append(r.functions, closure.ReplaceAllString(name, ""))
		r.places, r.access = append(r.places, r.access+" in "+name+" ("+path.Base(file[1])+")"), ""
	}
}
