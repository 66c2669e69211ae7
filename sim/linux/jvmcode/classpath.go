package jvmcode

import (
	"archive/zip"
	"cmp"
	"io"
	"io/fs"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Launch says how a JVM was started.
type Launch struct {
	Dir string // the working directory
	// ClassPath, ModulePath and Command are the properties java.class.path, jdk.module.path and sun.java.command.
	ClassPath, ModulePath, Command string
}

// root is a directory or a jar with classes.
type root struct {
	files   fs.FS
	classes []string // by their names, in order
	// isOutput says that a build has put only the classes of one project there, as in target/classes or BOOT-INF/classes.
	isOutput bool
	isTests  bool
	read     *sync.Map // the classes of a jar that were read, by name; nil for a directory
}

// classPath has the roots of a JVM, in the order in which it searches them.
type classPath struct {
	machine fs.FS
	roots   []root
	main    string // the name of the main class
	seen    map[string]bool
}

// readClassPath reads the names of all classes. It leaves out what it cannot read, as the JVM does.
func readClassPath(machine fs.FS, l Launch) *classPath {
	p := &classPath{machine: machine, seen: map[string]bool{}}
	first, _, _ := strings.Cut(l.Command, " ")
	module, class, isModule := strings.Cut(first, "/")
	if !isModule {
		class = module
	}
	if !strings.HasPrefix(l.Command+" ", l.ClassPath+" ") || l.ClassPath == "" { // else it is java -jar, and the manifest has the name
		p.main = strings.ReplaceAll(class, ".", "/")
	}
	for entry := range strings.SplitSeq(l.ClassPath, ":") {
		if entry != "" || l.ModulePath == "" {
			p.add(inside(l.Dir, entry))
		}
	}
	for _, entry := range strings.FieldsFunc(l.ModulePath, func(r rune) bool { return r == ':' }) {
		p.addModules(inside(l.Dir, entry))
	}
	return p
}

// inside returns the name that a path has in the fs.FS of a machine.
func inside(dir, name string) string {
	if path.IsAbs(name) {
		dir = ""
	}
	return cmp.Or(path.Join("/", dir, name)[1:], ".")
}

// addModules adds a module, or a directory of modules.
func (p *classPath) addModules(name string) {
	entries, err := fs.ReadDir(p.machine, name)
	if err != nil || slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == "module-info.class" }) {
		p.add(name)
		return
	}
	for _, e := range entries {
		p.add(path.Join(name, e.Name()))
	}
}

func (p *classPath) add(name string) {
	if p.seen[name] {
		return
	}
	p.seen[name] = true
	f, err := p.machine.Open(name)
	if err != nil {
		return
	}
	info, err := f.Stat()
	if err != nil {
		return
	}
	if data, ok := f.(io.ReaderAt); ok && !info.IsDir() {
		p.addJar(name, remembered(info, func() jar { return readJar(data, info.Size()) }))
	} else if dir, err := fs.Sub(p.machine, name); err == nil {
		p.addDirectory(dir, testFolder.MatchString(name))
	}
}

// ownFolders are where Spring Boot and web applications have the classes of the project.
var ownFolders = []string{"BOOT-INF/classes", "WEB-INF/classes"}

// testFolder matches the folders to which Maven, sbt and Gradle compile tests.
var testFolder = regexp.MustCompile(`/(test-classes|classes/\w+/test)$`)

func (p *classPath) addDirectory(dir fs.FS, isTests bool) {
	if start := manifest(dir)["Start-Class"]; start != "" && IsLibrary(p.main) { // a jar of Spring Boot was unpacked
		p.main = strings.ReplaceAll(start, ".", "/")
	}
	p.roots = append(append(p.roots, ownFoldersOf(dir)...), root{files: dir, classes: classesBelow(dir), isOutput: true, isTests: isTests})
}

func ownFoldersOf(files fs.FS) (roots []root) {
	for _, folder := range ownFolders {
		if sub, err := fs.Sub(files, folder); err == nil {
			roots = append(roots, root{files: sub, classes: classesBelow(sub), isOutput: true})
		}
	}
	return roots
}

// quarkusLauncher is the main class of quarkus-run.jar, which loads the project from the folder app.
const quarkusLauncher = "io.quarkus.bootstrap.runner.QuarkusEntryPoint"

func (p *classPath) addJar(name string, j jar) {
	if start := j.manifest["Start-Class"]; p.main == "" || start != "" && IsLibrary(p.main) {
		p.main = strings.ReplaceAll(cmp.Or(start, j.manifest["Main-Class"]), ".", "/")
	}
	p.roots = append(p.roots, j.roots...)
	for _, link := range strings.Fields(j.manifest["Class-Path"]) {
		if u, err := url.Parse(link); err == nil && u.Host == "" {
			p.add(inside(path.Dir(name), u.Path))
		}
	}
	if j.manifest["Main-Class"] == quarkusLauncher {
		first := len(p.roots)
		p.addModules(path.Join(path.Dir(name), "app"))
		for i := range p.roots[first:] {
			p.roots[first+i].isOutput = true
		}
	}
}

type jar struct {
	manifest map[string]string
	roots    []root
}

func readJar(data io.ReaderAt, size int64) jar {
	files, err := zip.NewReader(data, size)
	if err != nil {
		return jar{}
	}
	j := jar{manifest(files), append(ownFoldersOf(files), entriesOf(files))}
	for _, f := range files.File { // Spring Boot stores the other modules of a project without compression
		if !strings.HasSuffix(f.Name, ".jar") || f.Method != zip.Store {
			continue
		}
		at, err := f.DataOffset()
		if err != nil {
			continue
		}
		size := int64(f.UncompressedSize64)
		if nested, err := zip.NewReader(io.NewSectionReader(data, at, size), size); err == nil {
			j.roots = append(j.roots, entriesOf(nested))
		}
	}
	for i := range j.roots {
		j.roots[i].read = new(sync.Map)
	}
	return j
}

func entriesOf(files *zip.Reader) root {
	r := root{files: files}
	for _, f := range files.File {
		if name, ok := className(f.Name); ok {
			r.classes = append(r.classes, name)
		}
	}
	slices.Sort(r.classes)
	return r
}

// className returns the class that a file of a root would have. Folders such as META-INF are no packages.
func className(file string) (string, bool) {
	name, ok := strings.CutSuffix(file, ".class")
	return name, ok && !strings.ContainsAny(name, "-.")
}

// mostEntries limits the search in a directory, because a class path may have the home directory or the root.
const mostEntries = 20_000

// noPackages matches the folders that have no classes to watch, and may be large.
var noPackages = regexp.MustCompile(`.[-.]|^\..|(^|/)node_modules$|^(proc|sys|usr|var)$`)

func classesBelow(dir fs.FS) (classes []string) {
	entries := 0
	_ = fs.WalkDir(dir, ".", func(file string, e fs.DirEntry, err error) error {
		entries++
		switch name, isClass := className(file); {
		case entries > mostEntries:
			return fs.SkipAll
		case err != nil:
		case e.IsDir() && noPackages.MatchString(file):
			return fs.SkipDir
		case isClass:
			classes = append(classes, name)
		}
		return nil
	})
	return classes
}

const manifestName = "META-INF/MANIFEST.MF"

// manifest returns the main attributes of a jar.
func manifest(files fs.FS) map[string]string {
	data, _ := fs.ReadFile(files, manifestName) // a jar need not have one
	text := strings.ReplaceAll(strings.ReplaceAll(string(data), "\r\n", "\n"), "\n ", "")
	text, _, _ = strings.Cut(text, "\n\n")
	attributes := map[string]string{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(line, ":")
		attributes[name] = strings.TrimSpace(value)
	}
	return attributes
}
