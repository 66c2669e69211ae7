package stacks

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/sim/linux/jvmcode"
)

var (
	// At SIGQUIT: "main" #3 [101] prio=5 tid=0x01. Java 25 continues the stack of a carrier with that of its virtual thread.
	jvmThread  = regexp.MustCompile(`^(".*") (?:#(\d+) )?.*\btid=`)
	jvmState   = regexp.MustCompile(`^\s+java\.lang\.Thread\.State: (.*)`)
	jvmMounted = regexp.MustCompile(`^\s+Mounted virtual thread (?:".*" )?#(\d+)`)
	// From Thread.dump_to_file: #21 "billing" virtual WAITING 2026-01-01T00:00:09Z. Java 21 prints no state and no locks.
	jvmListed = regexp.MustCompile(`^#(\d+) (".*")( virtual)?(?: ([A-Z_]+) \S+)?$`)

	// The module is before the method or before the file.
	jvmFrame = regexp.MustCompile(`^\s+(?:at )?(?:[^/($\s]*/)*([^\d\s(-][^(]*[^\s(])\((?:[^/)]*/)*(.*)\)$`)
	jvmLock  = regexp.MustCompile(`^\s+- (waiting to lock|waiting on|waiting to re-lock in wait\(\)|locked) <(\S+)>`)

	jvmLocking = regexp.MustCompile(`^java\.util\.concurrent\.locks\.\S*\.lock(Interruptibly)? `)
)

const (
	// sharedPoll is where the heartbeat thread of a healthy consumer waits for the lock of the thread that polls.
	sharedPoll = ".ConsumerNetworkClient.pollNoWakeup "
	// pinnedPark is where a virtual thread waits without releasing its carrier, so that the others may not run.
	pinnedPark = "java.lang.VirtualThread.parkOnCarrierThread "
)

// javaThread is a thread with its monitors. The two dumps name a monitor differently, so it may have two entries.
type javaThread struct {
	Thread
	id            string
	holds, awaits []string
}

// OfJVM reads what HotSpot prints at SIGQUIT, and the output of Thread.dump_to_file that may follow. Only that has all virtual threads.
func OfJVM(dump string) (threads []Thread) {
	quit, rest, _ := strings.Cut(dump, "\nJNI global ref") // the threads of a deadlock follow again
	all := readJavaThreads(quit, quitHeader)
	index := map[string]int{}
	for i, t := range all {
		index[t.id] = i
	}
	for _, t := range readJavaThreads(rest, listedHeader) {
		switch i, known := index[t.id]; {
		case known && t.isVirtual():
			all[i] = t
		case known:
			all[i].holds, all[i].awaits = append(all[i].holds, t.holds...), append(all[i].awaits, t.awaits...)
		case t.isVirtual():
			all = append(all, t)
		}
	}
	holders := map[string]string{}
	for _, t := range all {
		for _, monitor := range t.holds {
			if !slices.Contains(t.awaits, monitor) { // wait() has released it
				holders[monitor] = t.Name
			}
		}
	}
	for _, t := range all {
		threads = append(threads, t.explained(holders))
	}
	return threads
}

const virtualPrefix = "virtual thread "

func (t javaThread) isVirtual() bool { return strings.HasPrefix(t.Name, virtualPrefix) }

func quitHeader(line string) *javaThread {
	if m := jvmThread.FindStringSubmatch(line); m != nil {
		return &javaThread{Name: m[1], id: m[2]}
	} else if m := jvmMounted.FindStringSubmatch(line); m != nil {
		return &javaThread{Name: virtualPrefix + "#" + m[1], id: m[1]}
	}
	return nil
}

func listedHeader(line string) *javaThread {
	switch m := jvmListed.FindStringSubmatch(line); {
	case m == nil:
		return nil
	case m[3] == "":
		return &javaThread{Name: m[2], State: m[4], id: m[1]}
	default:
		return &javaThread{Name: virtualPrefix + cmp.Or(strings.TrimPrefix(m[2], `""`), "#"+m[1]), State: m[4], id: m[1]}
	}
}

// readJavaThreads returns the threads of one dump. header returns the thread that begins at a line, or nil.
func readJavaThreads(dump string, header func(line string) *javaThread) (all []javaThread) {
	frames := map[string]Frame{} // by their lines, which thousands of virtual threads may share
	for line := range strings.SplitSeq(dump, "\n") {
		if t := header(line); t != nil {
			all = append(all, *t)
			continue
		} else if all == nil {
			continue
		}
		t := &all[len(all)-1]
		if f, ok := frames[line]; ok {
			t.Frames = append(t.Frames, f)
		} else if m := jvmState.FindStringSubmatch(line); m != nil {
			t.State = m[1]
		} else if m := jvmLock.FindStringSubmatch(line); m != nil && m[1] == "locked" {
			t.holds = append(t.holds, m[2])
		} else if m != nil {
			t.awaits = append(t.awaits, m[2])
		} else if m := jvmFrame.FindStringSubmatch(line); m != nil {
			frames[line] = Frame{m[1] + " (" + m[2] + ")", jvmOrigin(m[1])}
			t.Frames = append(t.Frames, frames[line])
		}
	}
	return all
}

// explained says whether the thread is blocked, and by whom. holders has the names of threads by their monitors.
func (t javaThread) explained(holders map[string]string) Thread {
	t.Blocked = strings.HasPrefix(t.State, "BLOCKED")
	for _, f := range t.Frames {
		pinned := strings.HasPrefix(f.Text, pinnedPark)
		if pinned {
			t.State = strings.TrimPrefix(t.State+", pinned to its carrier", ", ")
		}
		t.Blocked = (t.Blocked || pinned || jvmLocking.MatchString(f.Text)) && !strings.Contains(f.Text, sharedPoll)
	}
	for _, monitor := range t.awaits {
		if holder := holders[monitor]; holder != "" && t.Blocked && strings.HasPrefix(t.State, "BLOCKED") {
			t.State = "BLOCKED on a monitor that " + holder + " holds"
		}
	}
	return t.Thread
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

// Abridge leaves out a virtual thread of a JVM's dump if many before it have the same calls. The whole dump can take 100 MB.
func Abridge(dump string) string {
	const mostAlike = 100
	var kept []string
	seen, omitted := map[string]int{}, 0
	for thread := range strings.SplitSeq(dump, "\n\n") {
		lines := strings.Split(thread, "\n")
		if t := listedHeader(lines[0]); t != nil && t.isVirtual() {
			calls := strings.Join(slices.DeleteFunc(lines[1:], func(l string) bool { return !strings.HasSuffix(l, ")") }), "\n")
			if seen[calls]++; seen[calls] > mostAlike {
				omitted++
				continue
			}
		}
		kept = append(kept, thread)
	}
	if omitted > 0 {
		kept = append(kept, fmt.Sprintf("Omitted: %d more virtual threads with the same stacks as those above.", omitted))
	}
	return strings.Join(kept, "\n\n")
}
