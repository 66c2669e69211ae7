package detruntime

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// A binary records neither these flags nor the folder of its go command, from which their relative paths count. This file guesses both.
// A wrong guess does no harm, because verify refuses it.
var unrecordedOptions = []string{"coverpkg", "modfile", "overlay"}

func onlyUnrecorded(args []string) []string {
	flags, _ := buildFlags(args)
	return slices.DeleteFunc(flags, func(f string) bool {
		name, _, _ := cutFlag(f)
		return !slices.Contains(unrecordedOptions, name)
	})
}

// unrecordedFlags asks ps for those of the nearest go command above this process.
func unrecordedFlags() []string {
	const mostAncestors = 4 // -exec adds some
	pid := fmt.Sprint(os.Getppid())
	for range mostAncestors {
		out, _ := exec.Command("ps", "-ww", "-o", "ppid=", "-o", "args=", "-p", pid).Output() // Windows has no ps
		words := strings.Fields(string(out))
		if len(words) < 2 {
			break
		} else if filepath.Base(words[1]) == "go" {
			return onlyUnrecorded(words[2:])
		}
		pid = words[0]
	}
	return nil
}

func isRelative(flag string) bool {
	name, value, _ := cutFlag(flag)
	if name == "coverpkg" {
		return strings.Contains(","+value, ",.")
	}
	return name == "overlay" || !filepath.IsAbs(value) // an overlay can contain relative paths
}

// findDir moves the build to the folder in which relative flags give the running binary: that of the package, or one above it.
func (o *origin) findDir(ctx context.Context) error {
	if o.exact {
		return nil
	}
	tool, err := findToolchain(o.dir, o.env)
	if err != nil || !slices.ContainsFunc(onlyUnrecorded(append(splitGoflags(tool.Flags), o.flags...)), isRelative) {
		return err
	}
	for guess := *o; ; guess.dir = filepath.Dir(guess.dir) {
		guess.scratch, err = os.MkdirTemp(o.scratch, "guess")
		if err != nil {
			return err
		}
		err = guess.verify(ctx)
		if err == nil || guess.dir == filepath.Dir(guess.dir) {
			o.dir = guess.dir
			return err
		}
	}
}
