package linux

import "testing"

func TestAThreadIsWithinAGuardUntilItIsSeenElsewhere(t *testing.T) {
	var c codeGuards
	for _, line := range []int{13, 15} {
		c.declareGuard("app.py", site{Line: line, Function: "save", Handler: true, From: 10})
	}
	for _, step := range []struct {
		why, function      string
		thread, line, want int
	}{
		{"before it", "main", 1, 30, 0}, {"in it", "save", 1, 10, 1}, {"in a function that it calls", "post", 1, 2, 1},
		{"another thread", "main", 2, 31, 1}, {"back in the caller", "main", 1, 32, 0},
		{"in it again", "save", 1, 12, 1}, {"in its first handler", "save", 1, 14, 0},
	} {
		c.atNewLine(0, step.thread, CodeFrame{"app.py", step.line, step.function})
		if len(c.visits) != step.want {
			t.Errorf("%s: %d visits", step.why, len(c.visits))
		}
	}
	c.atEvent(&CodeEvent{Kind: Called, Frames: []CodeFrame{{"app.py", 2, "post"}, {"app.py", 11, "save"}}}, 1)
	if len(c.visits) != 1 || c.visits[0].line != 11 || len(c.visits[0].handlers) != 2 {
		t.Errorf("a call below the guard gives %+v", c.visits)
	}
}
