//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"debug/elf"
	"encoding/binary"
	"fmt"
	"path"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// The kernel would look for the loader of a program among the files of the host. So on a machine with a Root the kernel executes
// the loader of the image, and the supervisor maps the program beside it.

// binaryFile is an ELF file of a machine.
type binaryFile struct {
	*inode
	header   elf.Header64
	segments []elf.Prog64 // that are loaded
	loader   string
}

// readAt returns up to n bytes of a regular file.
func (m *Machine) readAt(in *inode, at int64, n int) []byte {
	if in.data == nil {
		b, _ := m.s.hostRead(in.host, at, n)
		return b
	}
	b := make([]byte, n)
	return b[:in.data.read(b, at)]
}

// readBinary returns nil unless a file is a program for this processor.
func (m *Machine) readBinary(in *inode) *binaryFile {
	const largest = heapAt - programAt
	b := &binaryFile{inode: in}
	h := &b.header
	_, err := binary.Decode(m.readAt(in, 0, binary.Size(h)), le, h)
	if err != nil || string(h.Ident[:4]) != elf.ELFMAG || elf.Class(h.Ident[elf.EI_CLASS]) != elf.ELFCLASS64 ||
		elf.Machine(h.Machine) != elfMachine || h.Phoff > largest {
		return nil
	}
	all := make([]elf.Prog64, h.Phnum)
	_, err = binary.Decode(m.readAt(in, int64(h.Phoff), binary.Size(all)), le, all)
	if err != nil {
		return nil
	}
	for _, s := range all {
		switch kind := elf.ProgType(s.Type); {
		case kind != elf.PT_INTERP && kind != elf.PT_LOAD:
		case max(s.Off, s.Vaddr, s.Memsz) > largest || s.Filesz > s.Memsz:
			return nil
		case kind == elf.PT_INTERP:
			b.loader, _, _ = strings.Cut(string(m.readAt(in, int64(s.Off), int(min(s.Filesz, longestPath)))), "\x00")
		default:
			b.segments = append(b.segments, s)
		}
	}
	return b
}

// executableAt returns a file that somebody may execute.
func (m *Machine) executableAt(dir *inode, name string) (found, unix.Errno) {
	f, no := m.walk(nil, dir, name, true)
	if no != 0 || f.inode == nil {
		return f, cmp.Or(no, unix.ENOENT)
	}
	return f, when(!f.inode.isRegular() || f.inode.mode&0o111 == 0, unix.EACCES)
}

// withLoader returns the file that the kernel executes for a program. If that is a loader, it also returns what to map beside it.
func (m *Machine) withLoader(dir, in *inode) (*inode, *binaryFile, unix.Errno) {
	b := m.readBinary(in)
	if b == nil {
		return nil, nil, unix.ENOEXEC
	} else if b.loader == "" {
		return in, nil, 0
	}
	f, no := m.executableAt(dir, b.loader)
	if no != 0 {
		return nil, nil, no
	}
	if loader := m.readBinary(f.inode); loader == nil || loader.loader != "" {
		return nil, nil, unix.ELIBBAD
	}
	return f.inode, b, 0
}

// launch says how the process of a command has begun.
type launch struct {
	real      int
	name, exe string
	beside    *binaryFile
}

// launch starts the process of a command. It is stopped before its first instruction.
func (m *Machine) launch(c Command) (launch, error) {
	if !m.hasRoot() {
		file, real, err := m.s.spawn(c)
		if err == nil {
			m.s.markRead(file)
		}
		return launch{real: real, name: path.Base(file), exe: file}, err
	}
	dir := m.directory(c.Dir)
	for _, name := range c.candidates() {
		if _, no := m.executableAt(dir, name); no == 0 {
			return m.launchInRoot(c, dir, name)
		}
	}
	return launch{}, NoProgramError(fmt.Sprintf("its image has no executable file %q%s", c.Args[0], when(c.inPath(), " in PATH")))
}

func (m *Machine) launchInRoot(c Command, dir *inode, name string) (launch, error) {
	l := launch{name: path.Base(name)}
	for range mostInterpreters {
		f, no := m.executableAt(dir, name)
		if no != 0 {
			return l, NoProgramError(fmt.Sprintf("the interpreter %q of %s: %v", name, l.name, no))
		}
		if line := m.interpreterLine(f); line != nil {
			c.Args, name = slices.Concat(line, []string{name}, c.Args[1:]), line[0]
			continue
		}
		first, beside, no := m.withLoader(dir, f.inode)
		if no == unix.ENOEXEC {
			return l, fmt.Errorf("%s is no program for linux/%s, and no script with #! in its first line", name, runtime.GOARCH)
		} else if no != 0 {
			return l, fmt.Errorf("the loader %q of %s: %w", m.readBinary(f.inode).loader, name, no)
		}
		var err error
		c.Dir, l.exe, l.beside = "/", path.Join(f.dir.path(), f.name), beside
		l.real, err = m.s.spawnFile(first.real(), c)
		return l, err
	}
	return l, fmt.Errorf("the interpreters of %s: %w", l.name, unix.ELOOP)
}

// ownVector maps a program beside its loader, unless b is nil. It returns the entries of the auxiliary vector that differ from
// the kernel's.
func (t *thread) ownVector(b *binaryFile) map[uint64]uint64 {
	vector := processorVector()
	if b == nil {
		return vector
	}
	base := when[uint64](elf.Type(b.header.Type) == elf.ET_DYN, programAt)
	vector[atPhnum], vector[atBase], vector[atEntry] = uint64(b.header.Phnum), loaderAt, base+b.header.Entry
	fd := t.must("open of the program", t.syscall(unix.SYS_OPENAT, cwdFD, t.scratch(b.real()), unix.O_RDONLY))
	for _, s := range b.segments {
		if at := b.header.Phoff; s.Off <= at && at < s.Off+s.Filesz {
			vector[atPhdr] = base + s.Vaddr + at - s.Off
		}
		t.mapSegment(s, base, fd)
	}
	t.syscall(unix.SYS_CLOSE, fd)
	return vector
}

func (t *thread) mapSegment(s elf.Prog64, base, fd uint64) {
	has := func(flag elf.ProgFlag) bool { return elf.ProgFlag(s.Flags)&flag != 0 }
	access := when[uint64](has(elf.PF_R), unix.PROT_READ) | when[uint64](has(elf.PF_W), unix.PROT_WRITE) | when[uint64](has(elf.PF_X), unix.PROT_EXEC)
	at, before := base+s.Vaddr, s.Vaddr%pageSize
	zeros := at - before
	if s.Filesz > 0 {
		t.must("mmap of the program", t.mapFile([6]uint64{at - before, s.Filesz + before, access, unix.MAP_PRIVATE | unix.MAP_FIXED, fd, s.Off - before}))
		zeros = wholePages(at + s.Filesz)
		if s.Memsz > s.Filesz && has(elf.PF_W) {
			t.store(at+s.Filesz, zeroPage[:zeros-at-s.Filesz])
		}
	}
	if end := wholePages(at + s.Memsz); end > zeros {
		t.must("mmap of the program's zeros", t.syscall(unix.SYS_MMAP, zeros, end-zeros, access, anonymous))
	}
}
