package stacks

import (
	"regexp"
	"strings"

	"trial/internal/program/jvmcode"
)

var (
	jvmThread = regexp.MustCompile(`^(".*") .*\btid=`)
	jvmState  = regexp.MustCompile(`^\s+java\.lang\.Thread\.State: (.*)`)
	jvmFrame  = regexp.MustCompile(`^\s+at ([^(]+)\((?:[^/)]*/)*(.*)\)$`)
	jvmLock   = regexp.MustCompile(`^\s+- (waiting to lock|waiting on|waiting to re-lock in wait\(\)|locked) <(0x\w+)>`)

	jvmLocking = regexp.MustCompile(`^java\.util\.concurrent\.locks\.\S*\.lock(Interruptibly)?$`)
)

// sharedPoll is where the heartbeat thread of a healthy consumer waits for the lock of the thread that polls.
const sharedPoll = ".ConsumerNetworkClient.pollNoWakeup"

// OfJVM reads what HotSpot prints at SIGQUIT.
func OfJVM(dump string) (threads []Thread) {
	dump, _, _ = strings.Cut(dump, "\nJNI global ref") // the threads of a deadlock follow again
	holders, wanted := map[string]string{}, map[int]string{}
	for line := range strings.SplitSeq(dump, "\n") {
		if m := jvmThread.FindStringSubmatch(line); m != nil {
			threads = append(threads, Thread{Name: m[1]})
		}
		last := len(threads) - 1
		if last < 0 {
			continue
		}
		t := &threads[last]
		if m := jvmState.FindStringSubmatch(line); m != nil {
			t.State, t.Blocked = m[1], strings.HasPrefix(m[1], "BLOCKED")
		} else if m := jvmFrame.FindStringSubmatch(line); m != nil {
			t.Frames = append(t.Frames, Frame{m[1] + " (" + m[2] + ")", jvmOrigin(m[1])})
			t.Blocked = (t.Blocked || jvmLocking.MatchString(m[1])) && !strings.HasSuffix(m[1], sharedPoll)
		} else if m := jvmLock.FindStringSubmatch(line); m != nil && m[1] != "locked" {
			wanted[last] = m[2]
		} else if m != nil && wanted[last] != m[2] { // wait() has released the monitor
			holders[m[2]] = t.Name
		}
	}
	for i := range threads {
		if holder := holders[wanted[i]]; holder != "" && threads[i].Blocked {
			threads[i].State = "BLOCKED on a monitor that " + holder + " holds"
		}
	}
	return threads
}

func jvmOrigin(method string) Origin {
	switch {
	case jvmcode.IsRuntime(method) || strings.Contains(method, "$$") || strings.HasPrefix(method, "trial.agent."): // $$ marks generated classes
		return Runtime
	case jvmcode.IsLibrary(method):
		return Library
	}
	return Own
}
