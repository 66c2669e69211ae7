package stacks

import (
	"path"
	"regexp"
	"strings"
)

var (
	agentThread = regexp.MustCompile(`^(?:(?:Current thread|Thread) (0x\w+).*|(.+)) \(most recent call first\):$`)
	agentName   = regexp.MustCompile(`^Name (0x\w+) (.*)$`)
	agentFrame  = regexp.MustCompile(`^  File "(.*)", line (\d+) in (.*)$`)
	// agentLibrary matches the files of other packages.
	agentLibrary = regexp.MustCompile(`-packages/|/node_modules/`)
)

// OfAgent reads what the agents for Python and Node print, which has the form of Python's faulthandler. own has the user's files.
func OfAgent(dump string, own []string) (threads []Thread) {
	for line := range strings.SplitSeq(dump, "\n") {
		if m := agentThread.FindStringSubmatch(line); m != nil && m[1] != "" {
			threads = append(threads, Thread{Name: "thread " + m[1]})
		} else if m != nil {
			threads = append(threads, Thread{Name: m[2]})
		} else if m := agentFrame.FindStringSubmatch(line); m != nil && threads != nil && !strings.HasPrefix(m[1], "/run/trial/") {
			t := &threads[len(threads)-1]
			t.Frames = append(t.Frames, Frame{m[3] + " (" + path.Base(m[1]) + ":" + m[2] + ")", agentOrigin(m[1], own)})
		} else if m := agentName.FindStringSubmatch(line); m != nil {
			for i := range threads {
				if threads[i].Name == "thread "+m[1] {
					threads[i].Name = `"` + m[2] + `"`
				}
			}
		}
	}
	return threads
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
