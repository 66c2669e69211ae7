//go:build linux && go1.21

package agent

import (
	"runtime"
	"sort"
	"strconv"
	"strings"
	"syscall"
	"unsafe"
)

const flagNew, flagAwaited, flagDetails = 1, 2, 4

const mostFrames = 8

// part has sites of one file.
type part struct {
	path, trimmed string // trimmed is the path with -trimpath
	first         int    // its first flag
	sites         string // as JSON
	table         string // the number that Trial has given it
}

// paths has those of the user's files as JSON, by the names that stacks have.
var paths = map[string]string{}

func init() {
	if send(`"op":"settings"`, false) == "" {
		return
	}
	copy(Flags[:], firstFlags)
	for i := range parts {
		p := &parts[i]
		path, address := quote(p.path), strconv.FormatUint(uint64(uintptr(unsafe.Pointer(&Flags[p.first]))), 10)
		paths[p.path], paths[p.trimmed] = path, path
		p.table = send(`"op":"file","path":`+path+`,"trimmed":`+quote(p.trimmed)+`,"flags":`+address+`,"sites":`+p.sites, false)
	}
}

// send returns Trial's reply. The scheduler of Go learns only of a call that may wait, and lets other goroutines run meanwhile.
func send(fields string, mayWait bool) string {
	var reply [16]byte
	var n uintptr
	var failed syscall.Errno
	path, workingDir := []byte("/run/trial/agent/{"+fields+"}\x00"), -100
	if mayWait {
		n, _, failed = syscall.Syscall6(syscall.SYS_READLINKAT, uintptr(workingDir), uintptr(unsafe.Pointer(&path[0])), uintptr(unsafe.Pointer(&reply)), uintptr(len(reply)), 0, 0)
	} else {
		n, _, failed = syscall.RawSyscall6(syscall.SYS_READLINKAT, uintptr(workingDir), uintptr(unsafe.Pointer(&path[0])), uintptr(unsafe.Pointer(&reply)), uintptr(len(reply)), 0, 0)
	}
	if failed != 0 {
		return ""
	}
	return string(reply[:n])
}

func quote(text string) string {
	b := append(make([]byte, 0, len(text)+len(text)/4+2), '"')
	for _, c := range []byte(text) {
		if c == '"' || c == '\\' {
			b = append(b, '\\')
		}
		b = append(b, max(c, ' '))
	}
	return string(append(b, '"'))
}

// Hit is called before a statement whose flag is set.
//
//go:noinline
func Hit(site int, variables ...any) { Caught(site, 0, nil, variables...) }

// Caught is Hit for the beginning of a handler. origin is the line that has made the error, -1 for the caller, or else 0.
func Caught(site, origin int, err any, variables ...any) {
	flag := Flags[site]
	Flags[site] = flag &^ flagNew
	place := placeOf(site)
	fields := `"op":"hit","flags":` + strconv.Itoa(int(flag)) + place
	if flag&flagDetails != 0 {
		frames := callers()
		fields += `,"frames":` + framesText(frames) + valuesOf(append(variables[:len(variables):len(variables)], err))
		if err != nil {
			fields += `,"error":{"frames":` + framesText(originIn(frames, origin)) + describe(err) + "}"
		}
	}
	if send(fields, flag&flagAwaited != 0) == "step" {
		send(`"op":"step"`+place+valuesOf(variables), false)
	}
}

// Raised is called before an error leaves the handler at a site. exits says that the handler ends the process.
func Raised(site int, exits bool) {
	if Flags[site]&flagDetails == 0 {
		return
	}
	send(`"op":"raised"`+placeOf(site), false)
	if exits {
		send(`"op":"exits"`+placeOf(site), false)
	}
}

// placeOf returns the fields that name a site and the goroutine.
func placeOf(site int) string {
	p := &parts[sort.Search(len(parts), func(i int) bool { return parts[i].first > site })-1]
	var head [32]byte
	id, _, _ := strings.Cut(strings.TrimPrefix(string(head[:runtime.Stack(head[:], false)]), "goroutine "), " ")
	return `,"file":` + p.table + `,"site":` + strconv.Itoa(site-p.first) + `,"goroutine":` + id
}

// callers returns the frames of the user, the innermost first.
func callers() (own []runtime.Frame) {
	var counters [4 * mostFrames]uintptr
	frames := runtime.CallersFrames(counters[:runtime.Callers(3, counters[:])])
	for more := true; more && len(own) < mostFrames; {
		var f runtime.Frame
		f, more = frames.Next()
		if paths[f.File] != "" {
			own = append(own, f)
		}
	}
	return own
}

// originIn changes the frames of a handler to those in which its error was made.
func originIn(frames []runtime.Frame, origin int) []runtime.Frame {
	if origin == 0 || len(frames) == 0 {
		return nil
	} else if origin < 0 {
		return frames[1:]
	}
	frames[0].Line = origin
	return frames
}

func framesText(frames []runtime.Frame) string {
	items := make([]string, len(frames))
	for i, f := range frames {
		items[i] = `{"path":` + paths[f.File] + `,"line":` + strconv.Itoa(f.Line) + `,"function":` + quote(f.Function) + "}"
	}
	return "[" + strings.Join(items, ",") + "]"
}
