package baseline

import (
	"maps"
	"slices"
	"strings"

	"trial/internal/xslices"
)

// Code has the files that a failure is blamed on, by their roles in a report. Their paths start at the folder of the trial, or
// with Anywhere.
type Code map[string][]string

// Anywhere stands for the folders of a path that differ between machines.
const Anywhere = ".../"

// roles are sorted by how precisely they locate a mistake. One wrong setting or handler may serve the calls of many files.
var roles = []string{"handler", "setting", "acknowledgement", "commit", "exception", "send", "call", "statement"}

// covers reports whether c has all files that a run blames. Runs with one mistake show different parts of it, so only the first role
// that both have counts.
func (c Code) covers(seen Code) bool {
	for _, role := range roles {
		isNew := func(file string) bool {
			return !slices.ContainsFunc(c[role], func(own string) bool { return standsFor(own, file) || standsFor(file, own) })
		}
		if len(c[role]) > 0 && len(seen[role]) > 0 {
			return !slices.ContainsFunc(seen[role], isNew)
		}
	}
	return true
}

func standsFor(name, file string) bool {
	end, isOpen := strings.CutPrefix(name, Anywhere)
	return name == file || isOpen && strings.HasSuffix("/"+file, "/"+end)
}

// With returns the files of both. It leaves out the roles of more that do not count, such as callers.
func (c Code) With(more Code) Code {
	all := Code{}
	maps.Copy(all, c)
	for _, role := range roles {
		if len(more[role]) > 0 {
			all[role] = xslices.Union(c[role], more[role])
		}
	}
	return all
}

func (c Code) hasUnknownRole() bool { return len(Code{}.With(c)) < len(c) }
