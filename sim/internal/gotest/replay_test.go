package gotest

import (
	"strings"
	"testing"
)

func TestTheCommandNamesTheTestedPackage(t *testing.T) {
	if line := Command("", t.Name()); !strings.HasSuffix(line, " trial/sim/internal/gotest") {
		t.Error(line)
	}
}
