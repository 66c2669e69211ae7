package supervisor

import (
	"fmt"
	"runtime"
	"slices"
)

// oldestLinux has brought SECCOMP_FILTER_FLAG_SPEC_ALLOW to amd64, and PR_SET_TSC to arm64.
var oldestLinux = map[string]string{"amd64": "4.17", "arm64": "6.12"}[runtime.GOARCH]

// CheckRelease returns an error if a release of Linux, such as 6.8.0-50-generic, is too old for the supervisor on this processor.
// It accepts a text that is no release.
func CheckRelease(release string) error {
	if v := versionOf(release); v != nil && slices.Compare(v, versionOf(oldestLinux)) < 0 {
		return fmt.Errorf("virtual time on %s needs Linux %s or newer, and this is %s", runtime.GOARCH, oldestLinux, release)
	}
	return nil
}

// versionOf returns the first two numbers of a release of Linux, or nil.
func versionOf(release string) []int {
	var major, minor int
	_, err := fmt.Sscanf(release, "%d.%d", &major, &minor)
	if err != nil {
		return nil
	}
	return []int{major, minor}
}
