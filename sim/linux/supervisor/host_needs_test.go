//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"strings"
	"testing"
)

func TestAKernelThatLacksSomethingIsNamed(t *testing.T) {
	for k, want := range map[hostKernel]string{
		{oldestLinux + ".0-1-cloud", pageSize, sharedAt}: "<nil>",
		{"10.0-rc1", pageSize, sharedAt}:                 "<nil>",
		{"4.9.337", pageSize, sharedAt}:                  "needs Linux " + oldestLinux + " or newer, and this is 4.9.337",
		{"7.0.1", 16 << 10, sharedAt}:                    "this one has 16 KiB",
		{"7.0.1", pageSize, 0x7f_8000_0000}:              "at least 48 bits",
	} {
		if err := k.check(); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%+v: %v, want %q", k, err, want)
		}
	}
}
