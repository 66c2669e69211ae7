package jvmcode

import (
	"io/fs"
	"slices"
	"strings"
	"sync"
)

// Owns decides whether a source file, such as com/shop/Ledger.java, is the user's. guess is what this package
// would decide without the setting of the user.
type Owns func(path string, guess bool) bool

// Found is a class of the user.
type Found struct {
	*Class
	// Apart says that the class is a test or belongs to another program, so the JVM is not expected to load it.
	Apart bool
}

// Find returns the user's classes that a JVM could load, without those that a tool has generated.
//
// machine has the files from the root on. They must implement io.ReaderAt, and are not closed. If Sys of a file is not nil, it must
// be comparable and stand for the content, and the file must stay readable; the file is then read only once in this process.
func Find(machine fs.FS, l Launch, owns Owns) (classes []Found) {
	p := readClassPath(machine, l)
	seen, generated, programs := map[string]bool{}, map[string]bool{}, map[string]bool{}
	var all []Found
	for _, r := range p.roots {
		guess := p.guess(r)
		for _, name := range r.classes {
			outer, _, _ := strings.Cut(name, "$")
			if seen[name] || !owns(outer+".java", guess(name)) {
				continue
			}
			if c := r.class(name); c != nil && c.Name == name && owns(c.Path, guess(name)) {
				seen[name], all = true, append(all, Found{c, r.isTests})
				generated[c.Path] = generated[c.Path] || c.generated
				programs[c.Path] = programs[c.Path] || c.hasMain
			}
		}
	}
	mainPath := ""
	if i := slices.IndexFunc(all, func(c Found) bool { return c.Name == p.main }); i >= 0 {
		mainPath = all[i].Path
	}
	for _, c := range all {
		if !generated[c.Path] && len(c.Sites) > 0 {
			classes = append(classes, Found{c.Class, c.Apart || programs[c.Path] && c.Path != mainPath})
		}
	}
	return classes
}

// IsSource reports whether the JVM compiles its program itself, as for "java Main.java". Find does not see those classes.
func (l Launch) IsSource() bool { return strings.Contains(l.Command, "com.sun.tools.javac.launcher.") }

// class returns nil for a class that cannot be read.
func (r root) class(name string) *Class {
	read := func() *Class {
		data, _ := fs.ReadFile(r.files, name+".class") // then data is no class
		c, _, _ := Rewrite(data, 0)
		return c
	}
	if r.read != nil {
		return rememberedIn(r.read, name, read)
	}
	info, err := fs.Stat(r.files, name+".class")
	if err != nil {
		return nil
	}
	return remembered(info, read)
}

// contents has what was made of files. A trial starts the same JVM hundreds of times.
var contents sync.Map

func remembered[T any](file fs.FileInfo, read func() T) T {
	if file.Sys() == nil {
		return read()
	}
	return rememberedIn(&contents, [2]any{file.Sys(), (*T)(nil)}, read)
}

func rememberedIn[T any](memory *sync.Map, key any, read func() T) T {
	value, ok := memory.Load(key)
	if !ok {
		value, _ = memory.LoadOrStore(key, read())
	}
	return value.(T)
}
