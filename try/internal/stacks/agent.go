package stacks

import (
	"cmp"
	"path"
	"regexp"
	"strconv"
	"strings"
)

var (
	agentThread = regexp.MustCompile(`^(?:(?:Current thread|Thread) (0x\w+)(?: \[(.*)\])?|(.+)) \(most recent call first\):$`)
	agentName   = regexp.MustCompile(`^Name (0x\w+) (.*)$`)
	agentFrame  = regexp.MustCompile(`^  File "(.*)", line (\d+) in (.*)$`)
	// agentLibrary matches the files of other packages.
	agentLibrary = regexp.MustCompile(`-packages/|/node_modules/`)
)

// OfAgent reads what the agents for Python and Node print, which has the form of Python's faulthandler. own has the user's files.
// source returns the content of a file, or nil.
func OfAgent(dump string, own []string, source func(file string) []byte) (threads []Thread) {
	byID := map[string]int{}
	for line := range strings.SplitSeq(dump, "\n") {
		if m := agentThread.FindStringSubmatch(line); m != nil {
			name := cmp.Or(m[3], "thread "+m[1])
			if m[2] != "" { // from Python 3.14 on; the agent adds the full name only if the main thread still runs Python
				name = `"` + m[2] + `"`
			}
			byID[m[1]], threads = len(threads), append(threads, Thread{Name: name})
		} else if m := agentFrame.FindStringSubmatch(line); m != nil && threads != nil && !strings.HasPrefix(m[1], "/run/trial/") {
			t := &threads[len(threads)-1]
			if t.Frames == nil {
				t.noteLock(source(m[1]), m[2])
			}
			t.Frames = append(t.Frames, Frame{m[3] + " (" + path.Base(m[1]) + ":" + m[2] + ")", agentOrigin(m[1], own)})
		} else if m := agentName.FindStringSubmatch(line); m != nil {
			if i, ok := byID[m[1]]; ok {
				threads[i].Name = `"` + m[2] + `"`
			}
		}
	}
	return threads
}

// takesLock matches a line of Python that waits for a lock. No frame shows that, because locks are native code.
var takesLock = regexp.MustCompile(`(?i)^\s*with ([\w., ]*(?:lock|mutex)\w*):|([\w.]*(?:lock|mutex)\w*)\.(?:acquire|__enter__)\(\)`)

// noteLock takes the state of a thread from its innermost line.
func (t *Thread) noteLock(source []byte, line string) {
	n, _ := strconv.Atoi(line) // 0 is no line
	lines := strings.Split(string(source), "\n")
	if n < 1 || n > len(lines) {
		return
	}
	if takesLock.MatchString(lines[n-1]) {
		t.State, t.Blocked = "waits for a lock", true
	}
}

func agentOrigin(file string, own []string) Origin {
	for _, name := range own {
		if strings.HasSuffix(name, path.Join("/", file)) { // Python 3.8 keeps the path of a script as it was given
			return Own
		}
	}
	if agentLibrary.MatchString(file) {
		return Library
	}
	return Runtime
}
