//go:build linux && (amd64 || arm64)

package supervisor

import (
	"errors"
	"maps"
	_ "net" // with cgo it links the C library, as most programs do
	"os"
	"os/exec"

	"golang.org/x/sys/unix"
)

// The test binary is also the program that the tests run: with the argument guestFlag it calls one of guests.
const guestFlag = "-guest"

func init() {
	if len(os.Args) > 2 && os.Args[1] == guestFlag {
		guests[os.Args[2]]()
		os.Exit(0)
	}
}

var guests = map[string]func(){}

// addGuests registers guest programs. Call it in the declaration of a variable, because init needs them all.
func addGuests(more map[string]func()) bool {
	maps.Copy(guests, more)
	return true
}

var _ = addGuests(map[string]func(){
	"count": func() {
		for n := 1; n != 0; n++ {
		}
	},
})

func self(args ...string) *exec.Cmd {
	exe, _ := os.Executable()
	return exec.Command(exe, append([]string{guestFlag}, args...)...)
}

func ok[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func must(errs ...error) { ok(0, errors.Join(errs...)) }

func errorOf[T any](_ T, err error) error { return err }

func openFile(name string, flags int) int { return ok(unix.Open(name, flags|unix.O_CLOEXEC, 0o644)) }

func statOf(name string) (st unix.Stat_t) {
	must(unix.Lstat(name, &st))
	return st
}
