//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

func TestAReplayGetsTheAnswersWithoutAsking(t *testing.T) {
	asked := 0
	play := func(tp *tape) string {
		large := make([]byte, 2*tapeChunk)
		tp.do(func() { taped(tp, func() int { asked++; return 1 }) })
		n := tp.fill(large, func() int { asked++; return tapeChunk + copy(large[tapeChunk:], "end") })
		err := taped(tp, func() error { asked++; return nil })
		return fmt.Sprint(string(large[tapeChunk:n]), err)
	}
	first := tape{mode: tapeRecords}
	want := play(&first)
	second := tape{mode: tapeReplays, answers: first.answers}
	got := play(&second)
	if got != want || asked != 3 || second.broken {
		t.Errorf("%q, want %q; %d questions; broken: %v", got, want, asked, second.broken)
	}
	for _, tp := range []*tape{&second, {mode: tapeReplays, answers: first.answers}} { // at its end, and at another question
		answer := []byte{1}
		tp.keep(askStop, answer)
		if !tp.broken || answer[0] != 0 {
			t.Errorf("%v, broken: %v", answer, tp.broken)
		}
	}
}

// A handler that asks the kernel itself would get another answer in a replay.
func TestOnlyOneLayerUsesTheKernel(t *testing.T) {
	layer := regexp.MustCompile(`^(kernel|ptrace|memory|content|pages|shared|host\w*|spin|capacity|snapshot_(descriptors|mappings|process|world)|thaw|puppet|\w+_test)\.go$`)
	call := regexp.MustCompile(`\b(os|unix|syscall)\.[A-Z][a-z]\w*\(|\.proc\(`)
	harmless := regexp.MustCompile(`\.(Errno|Signal\w*|WaitStatus|Cmsg\w+|NsecTo\w+|Mkdev|Major|Minor|Getpid|Getrlimit)\(`)
	for _, name := range slices.DeleteFunc(ok(filepath.Glob("*.go")), layer.MatchString) {
		if found := slices.DeleteFunc(call.FindAllString(string(ok(os.ReadFile(name))), -1), harmless.MatchString); len(found) > 0 {
			t.Errorf("%s calls %q; move that to kernel.go, and see tape.go", name, found)
		}
	}
}
