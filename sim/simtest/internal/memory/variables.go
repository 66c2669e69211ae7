package memory

import (
	"cmp"
	"debug/elf"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"unsafe"
)

// variable is a package variable, or a static value that one points to, as in "var p = &T{}".
type variable struct {
	name       string
	from, size uintptr
}

func (v variable) object() object {
	return object{bytes: bytesAt(v.from, v.size), inStatic: true, variable: v.name}
}

// variables are sorted by their addresses.
type variables []variable

func (all variables) at(address uintptr) *variable {
	i, _ := slices.BinarySearchFunc(all, address+1, func(v variable, a uintptr) int { return cmp.Compare(v.from, a) })
	if i == 0 || address >= all[i-1].from+all[i-1].size {
		return nil
	}
	return &all[i-1]
}

func (all variables) sort() {
	slices.SortFunc(all, func(a, b variable) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.size, b.size)) })
}

// readVariables returns those of the running binary. It finds none without the symbols of an ELF file.
func readVariables() (all variables) {
	exe, _ := os.Executable() // then Open fails
	f, err := elf.Open(exe)
	if err != nil {
		return nil
	}
	defer f.Close()
	symbols, _ := f.Symbols() // then known is missing
	known := slices.IndexFunc(symbols, func(s elf.Symbol) bool { return s.Name == "runtime.MemProfileRate" })
	if known < 0 {
		return nil
	}
	shift := reflect.ValueOf(&runtime.MemProfileRate).Pointer() - uintptr(symbols[known].Value)
	for _, s := range symbols {
		isData := int(s.Section) < len(f.Sections) && slices.Contains([]string{".data", ".bss", ".noptrdata", ".noptrbss"}, f.Sections[s.Section].Name)
		if isData && !strings.Contains(s.Name, "..stmp_") {
			all = append(all, variable{s.Name, uintptr(s.Value) + shift, uintptr(s.Size)})
		}
	}
	all.sort()
	return all.withValues()
}

// withValues adds the static values without a symbol. Each has the name of a variable that leads to it, and ends where the next thing begins.
func (all variables) withValues() variables {
	var starts []uintptr
	for _, v := range all {
		starts = append(starts, v.from)
	}
	eachPointer(nil, func(_ uintptr, to unsafe.Pointer, _ string) { starts = append(starts, uintptr(to)) })
	slices.Sort(starts)
	named, seen := all, map[uintptr]bool{}
	for i := 0; i < len(all); i++ {
		eachPointer(bytesAt(all[i].from, all[i].size), func(_ uintptr, to unsafe.Pointer, _ string) {
			if at := uintptr(to); at >= named[0].from && at < named[len(named)-1].from && !seen[at] && named.at(at) == nil {
				next, _ := slices.BinarySearch(starts, at+1)
				all, seen[at] = append(all, variable{all[i].name, at, starts[next] - at}), true
			}
		})
	}
	all.sort()
	return all
}
