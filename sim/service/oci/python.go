package oci

import (
	"cmp"
	"encoding/binary"
	"maps"
	"path"
	"regexp"
	"strings"
	"time"

	"trial/sim/linux/supervisor"
)

const bytecodeDir = "__pycache__"

var pythonLibrary = regexp.MustCompile(`^python3\.\d+t?$`)

// LacksBytecode reports whether the image has a standard library of Python in which most modules have no bytecode. The official
// images delete it.
func (im *Image) LacksBytecode() bool { return lacksBytecode("", im.Files, 8) }

func lacksBytecode(name string, dir *supervisor.RootFile, depth int) bool {
	if pythonLibrary.MatchString(name) && dir.Entries["os.py"] != nil {
		compiled := dir.Entries[bytecodeDir]
		return compiled == nil || len(compiled.Entries) < len(dir.Entries)/2
	}
	for name, f := range dir.Entries {
		if depth > 0 && lacksBytecode(name, f, depth-1) {
			return true
		}
	}
	return false
}

// OpenForBytecode returns a copy of a directory in which each user can write the bytecode of all modules. PYTHONPYCACHEPREFIX is no
// alternative: with it Python 3.11 cannot import a module from the directory /.
func OpenForBytecode(dir *supervisor.RootFile) *supervisor.RootFile {
	open, hasModules := *dir, false
	open.Entries = maps.Clone(dir.Entries)
	for name, f := range dir.Entries {
		if f.Entries != nil {
			open.Entries[name] = OpenForBytecode(f)
		}
		hasModules = hasModules || path.Ext(name) == ".py"
	}
	if hasModules {
		cache := *cmp.Or(open.Entries[bytecodeDir], newDirectory())
		cache.Mode |= 0o777
		open.Entries[bytecodeDir] = &cache
	}
	return &open
}

// HasSourceOf reports whether a file is bytecode that Python has compiled from an unchanged file of the image. name is a path such
// as /usr/lib/python3.13/__pycache__/abc.cpython-313.pyc.
func (im *Image) HasSourceOf(name string, bytecode []byte) bool {
	const timeAt, sizeAt, headerSize = 8, 12, 16 // PEP 552
	module, _, _ := strings.Cut(path.Base(name), ".")
	source := im.walk(path.Join(path.Dir(name), "..", module+".py"), false)
	return source != nil && path.Base(path.Dir(name)) == bytecodeDir && path.Ext(name) == ".pyc" && len(bytecode) >= headerSize &&
		binary.LittleEndian.Uint32(bytecode[timeAt:]) == uint32(source.Modified/int64(time.Second)) &&
		binary.LittleEndian.Uint32(bytecode[sizeAt:]) == uint32(source.Size)
}
