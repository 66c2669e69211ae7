package project

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/types"

	"trial/internal/file/textfile"
)

// compose-go reads the files that a project names without any limit. So this file reads or checks them first.

var (
	assignment = regexp.MustCompile(`^\s*(?:export\s+)?([\w.-]+)\s*[=:]`)
	reference  = regexp.MustCompile(`\$\{?(\w+)`)
)

// ReadEnvFile returns the text of a file of variables. It refuses one whose references let the values grow too large, as forty
// lines such as B=$A$A do.
func ReadEnvFile(name string) (string, error) {
	const mostExpanded = 16 * textfile.MiB
	text, err := textfile.ReadText(name, "a file of variables", textfile.MiB)
	if err != nil {
		return "", err
	}
	sizes, variable, total := map[string]int{}, "", 0
	for n, line := range strings.Split(text, "\n") {
		size := len(line)
		for _, m := range reference.FindAllStringSubmatch(line, -1) {
			size = min(size+sizes[m[1]], mostExpanded+1)
		}
		if m := assignment.FindStringSubmatch(line); m != nil {
			variable, sizes[m[1]] = m[1], 0
		}
		sizes[variable] += size
		total += size
		if total > mostExpanded {
			return "", fmt.Errorf("%s:%d: the variables expand to more than %d MiB", name, n+1, mostExpanded/textfile.MiB)
		}
	}
	return text + "\n", nil
}

// ParseRaw parses a file of variables in which quotes and $ have no meaning.
func ParseRaw(text string, lookup dotenv.LookupFn) map[string]string {
	values := map[string]string{}
	for line := range strings.SplitSeq(text, "\n") {
		name, value, given := strings.Cut(strings.TrimLeft(line, " \t"), "=")
		if !given {
			value, given = lookup(name)
		}
		if given && name != "" && name[0] != '#' {
			values[name] = value
		}
	}
	return values
}

// resolveEnvironment returns the variables of a service, with those of its env_file.
func resolveEnvironment(s *types.ServiceConfig, ofProject types.Mapping) (types.MappingWithEquals, error) {
	own := s.Environment.Resolve(ofProject.Resolve)
	all, lookup := own.ToMapping(), ofProject.Clone().Merge(own.ToMapping()).Resolve
	for _, f := range s.EnvFiles {
		text, err := ReadEnvFile(f.Path)
		switch {
		case errors.Is(err, fs.ErrNotExist) && !bool(f.Required):
			continue
		case errors.Is(err, fs.ErrNotExist):
			err = fmt.Errorf("env file %s not found", f.Path)
		case err != nil:
		case f.Format == "raw":
			maps.Copy(all, ParseRaw(text, lookup))
		default:
			err = dotenv.ParseWithFormat(strings.NewReader(text), f.Path, all, lookup, f.Format)
		}
		if err != nil {
			return nil, err
		}
	}
	return all.ToMappingWithEquals().OverrideBy(own), nil
}

// endlessFiles is a loader.ResourceLoader that refuses pipes, devices and large files in include and extends. Its value is the
// directory of the project.
type endlessFiles string

// Accept implements loader.ResourceLoader.
func (dir endlessFiles) Accept(path string) bool {
	if !filepath.IsAbs(path) {
		path = filepath.Join(string(dir), path)
	}
	info, err := os.Stat(path)
	return err == nil && path != os.DevNull && (info.Mode()&(fs.ModeNamedPipe|fs.ModeDevice) != 0 || info.Size() > 16*textfile.MiB)
}

// Load implements loader.ResourceLoader.
func (endlessFiles) Load(_ context.Context, path string) (string, error) {
	return "", fmt.Errorf("%s cannot be a Compose file: it must be a regular file of at most 16 MiB", path)
}

// Dir implements loader.ResourceLoader.
func (endlessFiles) Dir(path string) string { return filepath.Dir(path) }
