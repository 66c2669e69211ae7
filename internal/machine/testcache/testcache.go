// Package testcache keeps go test from repeating an old pass. go test does not see the files and variables that other processes read.
//
// Not here: the caches of Trial itself.
package testcache

import (
	"flag"
	"os"
	"strings"
	"sync"
)

// logFlag names the file in which a test lists its inputs. go test caches no result unless that file exists and ends with a line feed.
// It is in the temporary folder of the build, so the place and the permissions of the module do not matter.
const logFlag = "test.testlogfile"

var once sync.Once

// Avoid makes the next go test run the tests of this package again. It has no effect outside a test.
func Avoid() { once.Do(dropLog) }

func dropLog() {
	for i, arg := range os.Args {
		name, isLog := strings.CutPrefix(arg, "-"+logFlag+"=")
		if !isLog {
			continue
		}
		err := os.Remove(name)
		switch {
		case os.IsNotExist(err) && flag.Parsed(): // TestMain has not called m.Run yet, which would create the file
			_ = flag.Set(logFlag, "") // each test binary has this flag
		case os.IsNotExist(err):
			os.Args[i] = "-" + logFlag + "="
		case err != nil: // Windows removes no open file, so the log gets zeros at its end
			const beyondAnyLog = 64 << 20
			_ = os.Truncate(name, beyondAnyLog) // this process has just created it for writing
		}
	}
}
