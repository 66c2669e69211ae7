package linux

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// CodeSetting says which code is the user's.
type CodeSetting struct {
	// Patterns are folders, files or packages, such as src/billing, com.shop or *_handler.py. Those that begin with ! are left out.
	// If there are no others, all code outside of libraries is the user's.
	Patterns []string
}

var (
	// libraryFolder matches a path up to the last folder to which libraries are installed.
	libraryFolder = regexp.MustCompile(`^.*/(site-packages|dist-packages|node_modules|\.yarn|\.pnpm)/|^/(usr/share/nodejs|opt/yarn[^/]*)/`)
	generatedFile = regexp.MustCompile(`(_pb2(_grpc)?\.py|_pb\.js|/\.pnp\.[\w.]+)$`)
)

func (s *CodeSetting) includesNothing() bool {
	return !slices.ContainsFunc(s.Patterns, func(p string) bool { return !strings.HasPrefix(p, "!") })
}

// Owns reports whether a file outside of libraries is the user's.
func (s *CodeSetting) Owns(file string) bool { return s.owns(file, nil) }

// owns reports whether a file is the user's. library, unless it is nil, is the folder of libraries in which an agent has found it.
// A pattern includes a library only if it reaches into that folder, so /app does not include /app/node_modules.
func (s *CodeSetting) owns(file string, library *string) bool {
	folder := libraryFolder.FindString(file)
	if library != nil && len(*library) > len(folder) {
		folder = *library
	}
	own := s.includesNothing() && folder == "" && library == nil && !generatedFile.MatchString(file)
	for _, p := range s.Patterns {
		p, excludes := strings.CutPrefix(p, "!")
		end := max(matchEnd(p, file), matchEnd(strings.ReplaceAll(p, ".", "/"), file))
		if excludes && end > 0 {
			return false
		}
		own = own || end > len(pathParts(folder))
	}
	return own && !strings.HasPrefix(file, filesAt+"/")
}

func pathParts(name string) []string {
	return strings.FieldsFunc(name, func(r rune) bool { return r == '/' })
}

// matchEnd returns the number of parts of a path up to the end of the last match of a pattern, or 0.
func matchEnd(pattern, file string) (end int) {
	wanted, parts := pathParts(path.Clean(pattern)), pathParts(file)
	for i := 0; i+len(wanted) <= len(parts) && (i == 0 || !path.IsAbs(pattern)); i++ {
		if slices.EqualFunc(wanted, parts[i:i+len(wanted)], matchesPart) {
			end = i + len(wanted)
		}
	}
	return end
}

// matchesPart also accepts the name of a module, which has no extension.
func matchesPart(pattern, name string) bool {
	whole, _ := path.Match(pattern, name)
	return whole || pattern == strings.TrimSuffix(name, path.Ext(name))
}
