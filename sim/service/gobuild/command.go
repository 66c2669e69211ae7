package gobuild

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// flagsWithValue are the flags of go run whose value may be the next word.
var flagsWithValue = strings.Fields("C p asmflags buildmode compiler covermode coverpkg exec gccgoflags gcflags installsuffix ldflags " +
	"mod modfile overlay pgo pkgdir tags toolexec")

// OfCommand returns the package that a command in dir names, and the arguments of its program. That is a go run, or a folder with
// Go files. The package is nil for other commands.
func OfCommand(dir string, command []string) (p *Package, args []string, err error) {
	if len(command) > 1 && command[0] == "go" && command[1] == "run" {
		return ofGoRun(dir, command[2:])
	}
	name := command[0]
	isPath := name == "." || name == ".." || filepath.Base(name) != name
	entries, _ := os.ReadDir(resolve(dir, name))
	if !isPath || !slices.ContainsFunc(entries, func(e os.DirEntry) bool { return isGoFile(e.Name()) }) {
		return nil, nil, nil
	}
	folder := resolve(dir, name) // it may be in another module than dir
	return &Package{Dir: folder, Names: []string{folder}}, command[1:], nil
}

func ofGoRun(dir string, words []string) (*Package, []string, error) {
	p := &Package{Dir: dir}
	for len(words) > 0 && strings.HasPrefix(words[0], "-") {
		name, n := strings.TrimLeft(words[0], "-"), 1
		if slices.Contains(flagsWithValue, name) {
			n = min(2, len(words))
		}
		switch name, _, _ = strings.Cut(name, "="); name {
		case "": // --
		case "C":
			return nil, nil, errors.New("go run -C does not work here; name the folder of the package alone, as in ./billing, or set working_dir")
		case "exec", "n":
			return nil, nil, fmt.Errorf("go run -%s does not work here, because Trial starts the program itself", name)
		default:
			p.Flags = append(p.Flags, words[:n]...)
		}
		words = words[n:]
	}
	if len(words) == 0 {
		return nil, nil, errors.New("go run needs a package, as in: go run ./cmd/billing")
	}
	if first := words[0]; strings.Contains(first, "@") && !strings.HasPrefix(first, ".") && !filepath.IsAbs(first) {
		return nil, nil, fmt.Errorf("%s is not a package of your module; build it with go install, and name the result", first)
	}
	n := 1
	for isGoFile(words[0]) && n < len(words) && isGoFile(words[n]) {
		n++
	}
	p.Names = words[:n]
	return p, words[n:], nil
}

func isGoFile(name string) bool { return strings.HasSuffix(name, ".go") }

func resolve(dir, name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(dir, name)
}
