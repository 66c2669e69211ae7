package faults_test

import (
	"strings"
	"testing"

	"trial/faults"
)

func TestDenyIsReadAsItIsPrinted(t *testing.T) {
	for _, text := range []string{"deny write to a, b for 60s", "deny read of orders to a after commit for 1s", "deny group to a for 2s", "deny login to a for 2s"} {
		if f, err := faults.ParseFault("1s " + text); err != nil || f.String() != text {
			t.Errorf("%q is read as %q, %v", text, f, err)
		}
	}
	for _, text := range []string{"deny a for 1s", "deny produce to a for 1s", "deny group of g to a for 1s", "deny write of to a for 1s"} {
		if _, err := faults.ParseFault("1s " + text); err == nil || !strings.Contains(err.Error(), "deny needs write, read, group or login") {
			t.Errorf("%q: %v", text, err)
		}
	}
}
