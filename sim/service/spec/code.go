package spec

import (
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/linux"
)

// The values of the key code that are no patterns.
var codeOff, codeOn = []string{"off", "false", "no"}, []string{"on", "true", "yes"}

func (v value) code() []string {
	v.items(func(v value) {
		if strings.HasPrefix(v.Tag, "!") && !strings.HasPrefix(v.Tag, "!!") {
			v.failf(`YAML reads %s as a tag; put it in quotes`, v.Tag)
		}
	})
	patterns := v.list()
	v.check(checkCode(patterns))
	return patterns
}

func checkCode(patterns []string) error {
	for _, p := range patterns {
		_, err := path.Match(p, "")
		switch {
		case slices.Contains(codeOff, p) && len(patterns) > 1:
			return errors.New(p + " must stand alone; !NAME leaves out a folder or a package")
		case err != nil || strings.Trim(p, "! ") == "":
			return fmt.Errorf("%q is not a code location; write a folder or a package, as in src/billing or com.shop, or off", p)
		}
	}
	return nil
}

// Watch returns which code of a service is watched, or nil for none. That of a dependency is watched only if the key code says so.
func (v *Service) Watch() *linux.CodeSetting {
	if len(v.Code) == 0 && (v.Single || v.IsStore()) || len(v.Code) > 0 && slices.Contains(codeOff, v.Code[0]) {
		return nil
	}
	patterns := xslices.Filter(v.Code, func(p string) bool { return !slices.Contains(codeOn, p) })
	return &linux.CodeSetting{Patterns: xslices.Map(patterns, v.codePattern)}
}

// codePattern makes a pattern absolute that begins at the working directory, such as ./src or ../lib.
func (v *Service) codePattern(pattern string) string {
	name, _ := strings.CutPrefix(pattern, "!")
	if first, _, _ := strings.Cut(name, "/"); first != "." && first != ".." {
		return pattern
	}
	return pattern[:len(pattern)-len(name)] + path.Join(filepath.ToSlash(v.Dir), name)
}
