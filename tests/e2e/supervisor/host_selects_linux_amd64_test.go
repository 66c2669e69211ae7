package supervisor_test

import (
	"strings"
	"testing"

	"trial/sim/linux/supervisor"
)

func TestALoopAroundASelectLetsTimePass(t *testing.T) {
	dir := newDir(t)
	run := func() (string, uint64) {
		l := newLab(t, supervisor.Config{}, dir)
		defer l.Close()
		return l.run("select loop"), l.Hash()
	}
	first, hash := run()
	second, other := run()
	if !strings.HasPrefix(first, "done after") || first != second || hash != other {
		t.Errorf("%x %q, and then %x %q", hash, first, other, second)
	}
}
