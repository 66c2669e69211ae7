package supervisor

import "golang.org/x/sys/unix"

// hostFeatures returns AT_HWCAP of this process. It never changes, so it needs no tape.
func hostFeatures() uintptr {
	vector, _ := unix.Auxv()
	for _, entry := range vector {
		if entry[0] == atFeatures {
			return entry[1]
		}
	}
	return 0
}
