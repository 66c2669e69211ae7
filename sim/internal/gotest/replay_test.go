package gotest_test

import (
	"strings"
	"testing"

	"trial/sim/internal/gotest"
)

func TestTheCommandNamesTheTestedPackage(t *testing.T) {
	if line := gotest.Command("", t.Name()); !strings.HasSuffix(line, " trial/sim/internal/gotest") {
		t.Error(line)
	}
}
