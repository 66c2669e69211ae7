//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

var _ = addGuests(map[string]func(){"socket-notes": func() {
	s := ok(unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0))
	set := func(name, value int) error { return unix.SetsockoptInt(s, unix.SOL_SOCKET, name, value) }
	must(set(unix.SO_REUSEPORT, 1), set(unix.SO_PRIORITY, 1), set(unix.SO_RXQ_OVFL, 0),
		errorOf(unix.GetsockoptInt(s, unix.SOL_IP, unix.IP_MINTTL)), unix.BindToDevice(s, "lo"))
	fmt.Println("refused:", set(unix.SO_ZEROCOPY, 1))
	fmt.Println("unknown:", set(9999, 1))
}})

func TestOptionsWithoutEffectAreNamed(t *testing.T) {
	l := newLab(t, Config{}, newDir(t))
	defer l.Close()
	l.run("socket-notes")
	if got, want := append(l.Ignored(), l.Refused()...), []string{"setsockopt with SO_BINDTODEVICE"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
	// The program has done without this option, so it would be named only after a failure.
	if all := l.notes.refusals; len(all) != 1 || all[0].What != "setsockopt with SO_ZEROCOPY" {
		t.Errorf("the refusals are %v", all)
	}
}

func TestEachSocketOptionHasOneRowAndItsName(t *testing.T) {
	seen := map[optionKey]bool{}
	for _, l := range optionLevels {
		for _, o := range l.rows {
			if len(strings.Fields(o.names)) != len(o.keys) {
				t.Errorf("%s: %d keys", o.names, len(o.keys))
			}
			for _, name := range o.keys {
				if seen[optionKey{l.level, name}] {
					t.Errorf("%s: %d has another row", o.names, name)
				}
				seen[optionKey{l.level, name}] = true
			}
		}
	}
}
