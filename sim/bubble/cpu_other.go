//go:build !unix

package bubble

import "time"

func cpuTime() time.Duration { return 0 }
