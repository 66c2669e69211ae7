package child

import (
	"os"
	"regexp"
	"runtime/debug"
	"slices"
	"sync"

	"trial/sim/internal/gotest"
)

var (
	tracerLine   = regexp.MustCompile(`TracerPid:\s*(\d+)`)
	debuggerName = regexp.MustCompile(`dlv|gdb|lldb`)
)

// Debugged reports whether a debugger has started the test. Only Linux names the tracer. Elsewhere the sign is a binary without
// optimization that go test has not started.
var Debugged = sync.OnceValue(func() bool {
	status, _ := os.ReadFile("/proc/self/status")
	if m := tracerLine.FindSubmatch(status); m != nil {
		name, _ := os.ReadFile("/proc/" + string(m[1]) + "/comm")
		return debuggerName.Match(name)
	}
	info, ok := debug.ReadBuildInfo()
	return ok && RunDir == "" && gotest.Timeout() == 0 && slices.Contains(info.Settings, debug.BuildSetting{Key: "-gcflags", Value: "all=-N -l"})
})
