package user

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"trial/sim/simtest"
)

func second[T any](_ T, err error) error { return err }

// writers have an open, empty file. Those whose name begins with "safe" leave nothing that a power failure could lose.
var writers = map[string]func(f *os.File) error{
	"writefile": func(f *os.File) error { return os.WriteFile(f.Name(), []byte("x"), 0o600) },
	"writeat":   func(f *os.File) error { return second(f.WriteAt([]byte("x"), 7)) },
	"buffered": func(f *os.File) error {
		w := bufio.NewWriter(f)
		return errors.Join(w.WriteByte('x'), w.Flush())
	},
	"again": func(f *os.File) error {
		return errors.Join(second(f.WriteString("x")), f.Sync(), second(f.WriteString("y")))
	},
	"renamed": func(f *os.File) error {
		return errors.Join(second(f.WriteString("x")), f.Close(), os.Rename(f.Name(), f.Name()+".new"))
	},
	"copied": func(f *os.File) error {
		from, err := os.Open(os.Args[0])
		return errors.Join(err, second(io.CopyN(f, from, 10)))
	},
	"safesync": func(f *os.File) error { return errors.Join(second(f.WriteString("x")), f.Sync()) },
	"safebolt": func(f *os.File) error {
		mapped := second(syscall.Mmap(int(f.Fd()), 0, 1, syscall.PROT_READ, syscall.MAP_SHARED))
		return errors.Join(mapped, second(f.WriteAt([]byte("x"), 0)), syscall.Fdatasync(int(f.Fd())))
	},
	"safeflag": func(f *os.File) error {
		f, err := os.OpenFile(f.Name(), os.O_WRONLY|os.O_SYNC, 0)
		return errors.Join(err, second(f.WriteString("x")))
	},
	"safereopened": func(f *os.File) error { return errors.Join(os.WriteFile(f.Name(), []byte("x"), 0o600), f.Sync()) },
	"safedeleted": func(f *os.File) error {
		return errors.Join(second(f.WriteString("x")), f.Close(), os.Remove(f.Name()))
	},
	"safeprints": func(*os.File) error {
		return errors.Join(second(fmt.Println("x")), second(fmt.Fprintln(os.Stderr, "x")))
	},
}

// TestFiles has a service for each writer whose name begins with WRITERS. Only its first process writes.
func TestFiles(t *testing.T) {
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "t"}}, Idle: true, Strict: true, Seeds: 2, Faults: simtest.Brokers}
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		dir := t.TempDir()
		for _, name := range slices.Sorted(maps.Keys(writers)) {
			if !strings.HasPrefix(name, os.Getenv("WRITERS")) {
				continue
			}
			starts := 0
			c.Service(name, 1, func(ctx context.Context, _ *simtest.Machine) error {
				if starts++; starts == 1 {
					f, err := os.CreateTemp(dir, name)
					c.Must(errors.Join(err, writers[name](f)))
					c.Logf("%s has written", name)
				}
				<-ctx.Done()
				return nil
			})
			for fault := range strings.FieldsSeq(os.Getenv("FAULTS")) {
				c.RunFor(time.Second)
				if fault == "method" {
					c.PowerFail(name + "-1")
				} else {
					c.Fault(fault + " " + name + "-1 for 100ms")
				}
			}
		}
		c.RunFor(time.Second)
	})
}
