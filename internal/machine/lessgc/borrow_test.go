package lessgc

import (
	"runtime"
	"runtime/debug"
	"testing"
)

func percent() int {
	runtime.GC() // a marker may adjust it
	runtime.GC()
	return int(read("/gc/gogc:percent"))
}

func TestBorrowLastsUntilTheLastCallerRestores(t *testing.T) {
	t.Setenv("GOGC", "")
	defer debug.SetGCPercent(debug.SetGCPercent(usual))
	first, second := Borrow(), Borrow()
	first()
	if got := percent(); got != most {
		t.Errorf("with one caller left the percentage is %d, want %d", got, most)
	}
	second()
	if got := percent(); got != usual {
		t.Errorf("after both callers the percentage is %d, want %d", got, usual)
	}
}

func TestBorrowKeepsTheSettingOfTheProgram(t *testing.T) {
	t.Setenv("GOGC", "")
	defer debug.SetGCPercent(debug.SetGCPercent(50))
	restore := Borrow()
	during := percent()
	restore()
	if after := percent(); during != 50 || after != 50 {
		t.Errorf("the percentage is %d, and then %d; want 50", during, after)
	}
}
