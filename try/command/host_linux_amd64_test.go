package command

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"trial/internal/cli"
	"trial/internal/testkit/faultyhost"
	"trial/sim/program/rdtsc"
)

// generatedReaderFlag makes the test binary print the counter. It reads it in code that no file has, so Trial cannot rewrite it.
const generatedReaderFlag = "-generated-reader"

func init() {
	if len(os.Args) == 2 && os.Args[1] == generatedReaderFlag {
		code := fatal(unix.Mmap(-1, 0, len(rdtsc.Function), unix.PROT_READ|unix.PROT_WRITE|unix.PROT_EXEC, unix.MAP_PRIVATE|unix.MAP_ANON))
		copy(code, rdtsc.Function)
		closure := new(&code[0])
		fmt.Println((*(*func() uint64)(unsafe.Pointer(&closure)))())
		os.Exit(1)
	}
}

func TestTryNamesATrapWithoutEffect(t *testing.T) {
	t.Parallel()
	faultyhost.Run(t, faultyhost.CounterTrap(), func() {
		const trap = "the trap of the processor's counter"
		code, output := tryService(t, "--out,invoices,--faults,none,--verify", "exits")
		expect(t, code, output, cli.ExitPass, "PASS", "note: +"+trap+" has no effect")

		dir := t.TempDir()
		try := func(flag string) (int, string) {
			code, stdout, stderr := simrun(t, "try", "--in=orders", "--out=invoices", "--faults=none", "--artifacts", dir, flag, "--", testBinary(), generatedReaderFlag)
			return code, stdout + stderr
		}
		code, output = try("--verify=false")
		expect(t, code, output+readText(t, dir, "run.json"), cli.ExitFail, trap, `"the mechanism without effect": "[^"]*`+trap)
		_, output = try("--verify")
		_, cause, _ := strings.Cut(output, "The cause may be")
		if !strings.Contains(cause, trap) || strings.Contains(output, "rdrand") {
			t.Error(output)
		}
	})
}
