//go:build linux && (amd64 || arm64)

package supervisor

import (
	"bytes"
	"encoding/binary"
	"unsafe"

	"golang.org/x/sys/unix"
)

var le = binary.LittleEndian

// span is a part of the program's memory, as in struct iovec.
type span struct{ at, n uint64 }

// mostSpans is IOV_MAX.
const mostSpans = 1024

func (t *thread) spans(at, n uint64) []span {
	b, spans := t.load(at, 16*int(min(n, mostSpans))), []span(nil)
	for ; len(b) > 0; b = b[16:] {
		spans = append(spans, span{le.Uint64(b), le.Uint64(b[8:])})
	}
	return spans
}

// size returns the number of bytes that one call may move at most.
func size(spans []span) (n int) {
	const most = 0x7fff_f000
	for _, s := range spans {
		n = min(n+int(min(s.n, most)), most)
	}
	return n
}

// after returns the spans without their first n bytes.
func after(spans []span, n int) []span {
	for len(spans) > 0 && uint64(n) >= spans[0].n {
		n, spans = n-int(spans[0].n), spans[1:]
	}
	if n > 0 && len(spans) > 0 {
		spans = append([]span{{spans[0].at + uint64(n), spans[0].n - uint64(n)}}, spans[1:]...)
	}
	return spans
}

func (t *thread) move(nr uintptr, b []byte, spans []span) int {
	if len(b) == 0 || len(spans) == 0 {
		return 0
	}
	local := unix.Iovec{Base: &b[0], Len: uint64(len(b))}
	n, _, no := unix.RawSyscall6(nr, uintptr(t.real), uintptr(unsafe.Pointer(&local)), 1, uintptr(unsafe.Pointer(&spans[0])), uintptr(len(spans)), 0)
	if no == unix.EPERM || no == unix.ENOSYS {
		check(&forbidden{callName(uint64(nr)), no})
	}
	return when(no == 0, int(n))
}

// forbidden reports that the host does not allow what the supervisor needs.
type forbidden struct {
	what string
	err  error
}

// Error includes the remedy. Without SYS_PTRACE, Docker 20.10 refuses process_vm_readv and process_vm_writev, and older profiles
// also ptrace. Only a custom profile refuses the other calls.
func (e *forbidden) Error() string {
	return e.what + " is not allowed here: " + e.err.Error() + ". Start a container with --cap-add SYS_PTRACE and the default seccomp profile; in Kubernetes, that profile needs containerd 1.7"
}

func (e *forbidden) Unwrap() error { return e.err }

func (t *thread) gather(b []byte, spans ...span) int {
	return t.s.tape.fill(b, func() int { return t.move(unix.SYS_PROCESS_VM_READV, b, spans) })
}

func (t *thread) scatter(b []byte, spans ...span) (n int) {
	t.p.noteWrite(len(b), len(spans))
	t.s.tape.ask(askCount, bytesOf(&n), func() { n = t.move(unix.SYS_PROCESS_VM_WRITEV, b, spans) })
	return n
}

// peek reads the program's memory. Bytes that do not exist are zero.
func (t *thread) peek(at uint64, n int) []byte {
	b := make([]byte, n)
	t.gather(b, span{at, uint64(n)})
	return b
}

// load is peek for an argument of a call. A null address gives zeros, and any other bad one makes the call fail with EFAULT.
// A handler checks t.faulted before an effect that those zeros would make wrong.
func (t *thread) load(at uint64, n int) []byte {
	b := make([]byte, n)
	if at != 0 && t.gather(b, span{at, uint64(n)}) < n {
		t.faulted = true
	}
	return b
}

// store writes to the program's memory, unless the address is null. A bad address makes the call fail with EFAULT.
func (t *thread) store(at uint64, b []byte) {
	if at != 0 && t.scatter(b, span{at, uint64(len(b))}) < len(b) {
		t.faulted = true
	}
}

// required returns an address that must not be null.
func (t *thread) required(at uint64) uint64 {
	t.faulted = t.faulted || at == 0
	return at
}

func (t *thread) load32(at uint64) uint32        { return le.Uint32(t.load(at, 4)) }
func (t *thread) load64(at uint64) uint64        { return le.Uint64(t.load(at, 8)) }
func (t *thread) store32(at uint64, v uint32)    { t.store(at, le.AppendUint32(nil, v)) }
func (t *thread) store64(at uint64, v ...uint64) { t.store(at, words(v...)) }

// int returns an argument of the call that has the type int in C.
func (t *thread) int(arg int) int { return int(int32(t.arg[arg])) }

func words(v ...uint64) (b []byte) {
	for _, w := range v {
		b = le.AppendUint64(b, w)
	}
	return b
}

func bytesOf[T any](v *T) []byte { return unsafe.Slice((*byte)(unsafe.Pointer(v)), unsafe.Sizeof(*v)) }

// longestString is MAX_ARG_STRLEN.
const longestString = 128 << 10

// loadString reads a string that ends with a zero byte. It is empty for a null address.
func (t *thread) loadString(at uint64) string {
	t.named = t.readString(at)
	return t.named
}

func (t *thread) readString(at uint64) string {
	var s []byte
	for len(s) < longestString {
		part := t.load(at, int(256-at%256)) // never beyond the end of a page
		if i := bytes.IndexByte(part, 0); i >= 0 {
			return string(append(s, part[:i]...))
		}
		s, at = append(s, part...), at+uint64(len(part))
	}
	return string(s)
}

// loadPointers reads a list that ends with a null pointer.
func (t *thread) loadPointers(at uint64) (list []uint64) {
	for ; ; at += 8 {
		p := t.load64(at)
		if p == 0 {
			return list
		}
		list = append(list, p)
	}
}
