package digest

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
)

// Project says where a trial is. All paths are absolute.
type Project struct {
	// Dir is the folder of the trial, at which the names of files begin. Root is that folder or one above it.
	Dir, Root string
	// Ignored are files and folders that Trial writes.
	Ignored []string
	// IsSecret reports whether a file must have no checksum.
	IsSecret func(file string) bool
}

// Recorder fills a Digest.
type Recorder struct {
	Digest
	project  Project
	relative *strings.Replacer   // makes the paths of the checkout relative
	runtimes []string            // their folders
	seen     map[string]bool     // files that were added
	aliases  map[string][]string // further names of the files that settings name
}

// New returns a recorder that has only the nearby files.
func New(p Project) *Recorder {
	up, _ := filepath.Rel(p.Dir, p.Root)
	var pairs []string
	for _, x := range [][2]string{{p.Dir, "."}, {resolved(p.Dir), "."}, {p.Root, up}, {resolved(p.Root), up}} {
		if !isTop(x[0]) {
			pairs = append(pairs, x[0], x[1])
		}
	}
	p.Dir, p.Root, p.Ignored = resolved(p.Dir), resolved(p.Root), xslices.Map(p.Ignored, resolved)
	p.Ignored = slices.DeleteFunc(p.Ignored, func(dir string) bool { return isIn(p.Dir, dir) })
	r := &Recorder{Digest: Digest{map[string]Sum{}, map[string]Sum{}, map[string]Sum{}}, project: p,
		relative: strings.NewReplacer(pairs...), seen: map[string]bool{}, aliases: map[string][]string{}}
	r.listNearby()
	return r
}

func resolved(name string) string {
	target, _ := filepath.EvalSymlinks(name)
	return cmp.Or(target, name)
}

func isTop(dir string) bool { return dir == filepath.Dir(dir) }

func isIn(file string, dirs ...string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return file == dir || strings.HasPrefix(file, dir+string(filepath.Separator)) })
}

var absolutePath = regexp.MustCompile(`(^|[\s=:,"'@\[])(/[^/\s:,"'\]][^\s:,"'\]]*)`)

// Text returns the Sum of a setting with a name. A path outside the project may be temporary, so only the content of its file counts.
func (r *Recorder) Text(name, text string) Sum {
	paths := 0
	portable := absolutePath.ReplaceAllStringFunc(r.relative.Replace(text), func(match string) string {
		m := absolutePath.FindStringSubmatch(match)
		_, err := os.Stat(filepath.Dir(m[2]))
		if err != nil || isTop(filepath.Dir(m[2])) { // it may be the path of a URL
			return match
		}
		paths++
		file := resolved(m[2])
		r.aliases[file] = append(r.aliases[file], fmt.Sprintf("file %d in %s", paths, name))
		return m[1] + "/..."
	})
	return SumOf(text, portable)
}

// Set adds a setting.
func (r *Recorder) Set(name, text string) { r.Given[name] = r.Text(name, text) }

// Ignore keeps a file out of Read.
func (r *Recorder) Ignore(file string) { r.seen[resolved(file)] = true }

var (
	// The computers of one CI service differ in their updates of the system and of runtimes.
	systemFile = regexp.MustCompile(`^(/usr)?/(lib\w*|s?bin|share)/|^/(etc|run|proc|sys|dev|var/cache|usr/local/(lib|share))/|/\.(pyenv|rbenv|asdf|nvm|sdkman)/`)
	runtimeAt  = regexp.MustCompile(`^(.*)/bin/(python[\d.]*|java|node|ruby|php|perl)$`)
	library    = regexp.MustCompile(`/((?:site-packages|dist-packages|node_modules|\.m2|gems)/.*)`)
)

// AddFiles adds files of this computer that were read. A file keeps the Sum that it has had first.
func (r *Recorder) AddFiles(files ...string) {
	for _, file := range files {
		if m := runtimeAt.FindStringSubmatch(file); m != nil && m[1] != r.project.Dir && m[1] != r.project.Root {
			r.runtimes = append(r.runtimes, file, m[1]+"/lib", m[1]+"/lib64", m[1]+"/conf")
		}
	}
	for _, file := range files {
		file = resolved(SourceOf(file))
		name := r.nameOf(file)
		if name == "" || r.seen[file] || r.project.IsSecret(file) {
			continue
		}
		r.seen[file] = true
		r.AddAs(file, append([]string{name}, r.aliases[file]...)...)
	}
}

// AddAs adds a file that was read under some names. Two installations of a library share theirs.
func (r *Recorder) AddAs(file string, names ...string) {
	sum := r.File(file)
	for _, name := range names {
		if sum != "" && !stamp.MatchString(name) {
			r.Read[name] = Sum(strings.TrimSpace(string(r.Read[name] + " " + sum)))
		}
	}
}

// AddText adds a secret file that was read. A short Sum of its harmless text stands for it.
func (r *Recorder) AddText(file, text string, digits int) {
	if name := r.nameOf(file); name != "" {
		r.Read[name] = r.Text(name, text).Short(digits)
	}
}

// nameOf returns a name that a file also has in another checkout, or "" for one that does not count.
func (r *Recorder) nameOf(file string) string {
	root, inLibrary := r.project.Root, library.FindStringSubmatch(file)
	switch {
	case isIn(file, r.project.Ignored...):
		return ""
	case inLibrary != nil && !isIn(file, root):
		return ".../" + inLibrary[1]
	case inLibrary == nil && slices.ContainsFunc(r.runtimes, func(dir string) bool { return isIn(file, dir) && !isIn(root, dir) }):
		return ""
	case systemFile.MatchString(file) && !isIn(file, root):
		return ""
	case isIn(file, root, filepath.Dir(root), filepath.Dir(filepath.Dir(root))): // without git, the checkout may begin further up
		return r.fromDir(file)
	}
	return file
}

func (r *Recorder) fromDir(file string) string {
	name, _ := filepath.Rel(r.project.Dir, file)
	return filepath.ToSlash(name)
}

// The limits of Nearby. Its checksums are short, because no program may ever read these files.
const mostNearby, mostNearbyBytes, nearbyDigits = 3000, 32 << 20, 4

// listNearby lists the folders of the project, the nearest first.
func (r *Recorder) listNearby() {
	var size int64
	for queue := []string{r.project.Dir}; len(queue) > 0 && len(r.Nearby) < mostNearby; queue = queue[1:] {
		dir := queue[0]
		_, isListed := r.Nearby[r.fromDir(dir)+"/"]
		entries, err := os.ReadDir(dir)
		if err != nil || isListed || isTop(dir) || len(r.Nearby)+len(entries) > mostNearby {
			continue
		}
		r.Nearby[r.fromDir(dir)+"/"] = ""
		for _, e := range entries {
			file := filepath.Join(dir, e.Name())
			info, err := e.Info()
			skips := err != nil || e.Name()[0] == '.' || isIn(file, r.project.Ignored...)
			switch {
			case e.IsDir():
				if !skips && e.Name() != "__pycache__" && !library.MatchString(file+"/") {
					queue = append(queue, file)
				}
			case skips || !e.Type().IsRegular() || info.Size() > smallFile || size > mostNearbyBytes || r.project.IsSecret(file):
				r.Nearby[r.fromDir(file)] = ""
			default:
				r.Nearby[r.fromDir(file)], size = r.File(file).Short(nearbyDigits), size+info.Size()
			}
		}
		if isIn(filepath.Dir(dir), r.project.Root) && isIn(r.project.Dir, dir) {
			queue = append(queue, filepath.Dir(dir))
		}
	}
}
