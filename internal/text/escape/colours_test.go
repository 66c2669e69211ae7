package escape

import "testing"

func TestOnlyColoursAreDropped(t *testing.T) {
	got := WithoutColours("\x1b[31;1mERROR\x1b[0m\x1b[K \x1b[38:5:9mx\x1b(B\x1b[m [1m \x1b[2J")
	if want := "ERROR x [1m \x1b[2J"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
