package detruntime

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"time"
)

// origin says how the running test binary was built.
type origin struct {
	user
	exe, dir        string
	flags, packages []string
	fuzz            string
	// begun is when go test began to build the binary. It is zero if the binary was started in another way.
	begun time.Time
	// exact says that the flags are those of the command line. A binary knows only some of them, and no -overlay.
	exact   bool
	scratch string // a directory for the commands
}

// filesPackage is the import path of a test whose files were named one by one.
const filesPackage = "command-line-arguments"

func testedPackage() string {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Path == "" {
		return filesPackage
	}
	return strings.TrimSuffix(info.Path, ".test")
}

func findOrigin(t Twin) (*origin, error) {
	exe, err := os.Executable()
	info, known := debug.ReadBuildInfo()
	if err != nil || !known {
		return nil, cmp.Or(err, errors.New("the go command has not built this binary"))
	}
	o := &origin{user: firstUser, exe: exe, dir: t.Dir, packages: []string{testedPackage()}, fuzz: t.Fuzz}
	main, err := os.Stat(filepath.Join(filepath.Dir(exe), "_testmain.go"))
	if err == nil {
		o.begun = main.ModTime()
	}
	args, dir := goTestAbove()
	o.exact = args != nil && !o.begun.IsZero()
	if o.exact {
		o.dir = dir
	} else {
		args = o.readSettings(info.Settings)
		if !o.begun.IsZero() {
			args = append(args, unrecordedFlags()...)
		}
	}
	flags, files := buildFlags(args)
	o.flags = append(flags, t.Flags...)
	if o.packages[0] == filesPackage {
		o.packages = files
	}
	return o, nil
}

// readSettings returns the flags that a binary has recorded, and adds its variables to the environment.
func (o *origin) readSettings(settings []debug.BuildSetting) (args []string) {
	for _, s := range settings {
		switch text := s.Key + "=" + s.Value; {
		case s.Key == "-buildmode": // the default has another build id than its name
		case strings.HasPrefix(s.Key, "-"):
			args = append(args, text)
		case s.Key == strings.ToUpper(s.Key):
			o.env = append(slices.Clip(o.env), text)
		}
	}
	return args
}

// goTestAbove returns the arguments and the directory of the parent process, if that is go test. Only Linux shows them.
func goTestAbove() (args []string, dir string) {
	proc := fmt.Sprint("/proc/", os.Getppid())
	words := func(name string) []string {
		text, _ := os.ReadFile(proc + name) // without it no word matches
		return strings.Split(string(text), "\x00")
	}
	args = words("/cmdline")
	dir, err := os.Readlink(proc + "/cwd")
	if err != nil || filepath.Base(args[0]) != "go" || !slices.Contains(args, "test") {
		return nil, ""
	}
	for _, variable := range words("/environ") { // Go's cache and overlays know a directory by the name that the shell has for it
		if named, ok := strings.CutPrefix(variable, "PWD="); ok {
			resolved, _ := filepath.EvalSymlinks(named)
			if resolved == dir {
				return args[1:], named
			}
		}
	}
	return args[1:], dir
}

// The flags of go test that change the binary.
var (
	buildSwitches = []string{"asan", "buildvcs", "linkshared", "msan", "race", "trimpath"}
	buildOptions  = []string{"asmflags", "buildmode", "coverpkg", "gcflags", "installsuffix", "ldflags", "mod", "modfile", "overlay", "pgo", "tags", "toolexec"}
)

// buildFlags returns those arguments of go test that change the binary, and those that name Go files.
func buildFlags(args []string) (flags, files []string) {
	for i := 0; i < len(args); i++ {
		name, value, hasValue := cutFlag(args[i])
		isOption := slices.Contains(buildOptions, name)
		if (isOption || slices.Contains(valueMayBeDashed, name)) && !hasValue && i+1 < len(args) {
			i++
			value = args[i]
		}
		switch {
		case name == "args":
			return flags, files
		case isOption:
			flags = append(flags, "-"+name+"="+value)
		case slices.Contains(buildSwitches, name):
			flags = append(flags, args[i])
		case name == "" && strings.HasSuffix(args[i], ".go"):
			files = append(files, args[i])
		}
	}
	return flags, files
}

// moduleOf returns the directory of the go.mod file that applies to a directory.
func moduleOf(dir string) string {
	for up := dir; ; up = filepath.Dir(up) {
		if _, err := os.Stat(filepath.Join(up, "go.mod")); err == nil {
			return up
		}
		if up == filepath.Dir(up) {
			return dir
		}
	}
}
